import type { X509Certificate } from 'node:crypto';
import type { ServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { readCertificates, readPem, readPrivateFile } from '../../config/files/private-file.ts';

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  /** The authorities whose client certificates count at the webhooks; null: nobody is asked for one. */
  readonly clientCaFile: string | null;
}

/** Nobody is turned away for want of a certificate: people and tools show a token instead. */
export function readTls({ certFile, keyFile, clientCaFile }: TlsFiles): ServerOptions & { readonly cert: Buffer } {
  return {
    cert: readCertificates(certFile),
    key: readPem(keyFile, readPrivateFile),
    ...(clientCaFile !== null && {
      ca: readCertificates(clientCaFile),
      requestCert: true,
      rejectUnauthorized: false,
    }),
  };
}

/** The certificate that a caller has proved to be theirs, signed by one of the authorities and valid now; null without one. */
export function provedCertificate(socket: Socket, now = Date.now()): X509Certificate | null {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return null;
  // Node calls a resumed session authorized also where no certificate was ever shown.
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return null;
  // A connection may outlive the certificate that it began with.
  return Date.parse(certificate.validFrom) <= now && now <= Date.parse(certificate.validTo) ? certificate : null;
}
