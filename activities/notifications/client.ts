import { createTransport } from 'nodemailer';
import { isAllowedUrl } from '../../lib/outgoing-address.ts';
import { confirmAttempt } from '../runtime/attempt-fence.ts';
import { type Email, MailRefused, type MailServer, type Outbox } from './port.ts';

/** Below the activity's timeout, so that the error states the cause, but long enough for a slow receiver. */
const limitMs = 50_000;
const connectMs = 10_000;

/** Over HTTP and SMTP. */
export const outbox: Outbox = {
  async post({ url, headers, body }, signal) {
    // The URL may come from a secret, which no schema validates.
    if (!isAllowedUrl(url))
      throw new Error(
        'the URL is not allowed: it must use https (or http on localhost), without credentials or a link-local host',
      );
    await confirmAttempt();
    try {
      const answer = await fetch(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'user-agent': 'rekindle', ...headers },
        body,
        // Following a redirect would send the request's secrets to another host.
        redirect: 'manual',
        signal: AbortSignal.any([signal, AbortSignal.timeout(limitMs)]),
      });
      await answer.body?.cancel();
      return answer.status;
    } catch (error) {
      signal.throwIfAborted();
      throw new Error(reasonOf(error));
    }
  },

  async mail(server, letter, signal) {
    await confirmAttempt();
    const transport = transportTo(server);
    const stop = () => transport.close();
    signal.addEventListener('abort', stop, { once: true });
    try {
      await transport.sendMail(message(letter));
    } catch (error) {
      signal.throwIfAborted();
      const { responseCode } = error as { readonly responseCode?: unknown };
      if (typeof responseCode === 'number' && responseCode >= 500)
        throw new MailRefused(`the mail server returned ${responseCode}`);
      throw new Error(typeof responseCode === 'number' ? `the mail server returned ${responseCode}` : reasonOf(error));
    } finally {
      signal.removeEventListener('abort', stop);
      transport.close();
    }
  },
};

function transportTo({ host, port, tls, login }: MailServer) {
  return createTransport({
    host,
    port,
    secure: tls === 'implicit',
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'none',
    connectionTimeout: connectMs,
    greetingTimeout: connectMs,
    socketTimeout: limitMs,
    disableFileAccess: true,
    disableUrlAccess: true,
    ...(login !== null && { auth: { user: login.user, pass: login.password } }),
  });
}

function message({ from, to, subject, text, messageId, thread }: Email) {
  return {
    from: { name: 'Rekindle', address: from },
    to: [...to],
    subject,
    text,
    messageId: `<${messageId}>`,
    references: `<${thread}>`,
    headers: { 'auto-submitted': 'auto-generated' },
  };
}

/** Uses only the error code: messages from `fetch` and mail servers can quote secrets. */
function reasonOf(error: unknown): string {
  const { name, code, cause } = error as Error & { readonly code?: unknown };
  if (name === 'TimeoutError') return `no response within ${limitMs / 1000} s`;
  const told = code ?? (cause as { readonly code?: unknown } | undefined)?.code;
  return typeof told === 'string' && /^\w{1,60}$/.test(told) ? `no response (${told})` : 'no response';
}
