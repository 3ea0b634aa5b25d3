/**
 * Addresses that Rekindle calls by itself, because an inventory, a secret or an object of a cluster names them. Whoever can write one of
 * those must not get what the worker's machine alone may ask for. Pure.
 */

/** What is expected, as an error says it. */
export const outgoing =
  'an https address (http on this machine) without a password in it, such as https://hooks.example.com/rekindle';

const ownMachine = /^(localhost|127(?:\.\d{1,3}){3}|\[::1\])$/;

/** Whether it may be called. */
export function isOutgoing(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, hostname, username, password } = new URL(text);
  const safe = protocol === 'https:' || (protocol === 'http:' && ownMachine.test(hostname));
  return safe && username === '' && password === '' && !isLinkLocal(hostname);
}

/** Where clouds answer with the machine's own credentials. `hostname` is that of a `URL`, which writes every form of an address in one. */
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
