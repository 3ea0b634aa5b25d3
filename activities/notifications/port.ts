/** Sends notices. Errors never quote a URL, header or body, because those contain secrets. */
export interface Outbox {
  /** Returns the HTTP status, whatever it is. Throws if there is no response. */
  post(request: HttpRequest, signal: AbortSignal): Promise<number>;
  /** Throws MailRefused for a permanent rejection, and another Error otherwise. */
  mail(server: MailServer, letter: Email, signal: AbortSignal): Promise<void>;
}

export interface HttpRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface MailServer {
  readonly host: string;
  readonly port: number;
  readonly tls: 'starttls' | 'implicit' | 'none';
  readonly login: { readonly user: string; readonly password: string } | null;
}

export interface Email {
  readonly from: string;
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
  /** Without angle brackets; the same in every attempt. */
  readonly messageId: string;
  /** Message id that groups the emails about one recovery into a thread. */
  readonly thread: string;
}

/** A permanent rejection by a mail server, such as an unknown recipient. */
export class MailRefused extends Error {
  override readonly name = 'MailRefused';
}
