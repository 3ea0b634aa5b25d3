/**
 * Guards against SSRF. URLs from an inventory, a secret or a cluster object must not reach endpoints that trust the
 * worker's machine.
 */

/** The expected form, for error messages. */
export const allowedUrlDescription =
  'an https URL (http only for localhost) without credentials, such as https://hooks.example.com/rekindle';

const loopback = /^(localhost|127(?:\.\d{1,3}){3}|\[::1\])$/;

export function isAllowedUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, hostname, username, password } = new URL(text);
  const safe = protocol === 'https:' || (protocol === 'http:' && loopback.test(hostname));
  return safe && username === '' && password === '' && !isLinkLocal(hostname);
}

/**
 * Cloud metadata services, which hand out the machine's credentials. `hostname` must come from a `URL`, which
 * normalizes addresses.
 */
export function isLinkLocal(hostname: string): boolean {
  const host = hostname.toLowerCase().replace(/\.$/, '');
  return (
    host.startsWith('169.254.') ||
    /^\[fe[89ab]/.test(host) ||
    host === '[fd00:ec2::254]' ||
    host.startsWith('[::ffff:a9fe:') ||
    host === 'metadata.google.internal'
  );
}
