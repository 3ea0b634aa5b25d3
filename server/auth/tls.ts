import type { X509Certificate } from 'node:crypto';
import type { ServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { readCertificates, readPem, readPrivateFile } from '../../config/files/private-file.ts';

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  /** CA bundle for the client certificates of webhook senders. Null: no certificate is requested. */
  readonly clientCaFile: string | null;
}

/** Client certificates are optional, because other callers use tokens. */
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

/** The peer's certificate, if a trusted CA signed it and it is valid now. */
export function getVerifiedCertificate(socket: Socket, now = Date.now()): X509Certificate | null {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return null;
  // Node.js reports a resumed session as authorized even if no certificate was presented.
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return null;
  // A connection can outlive its certificate.
  return Date.parse(certificate.validFrom) <= now && now <= Date.parse(certificate.validTo) ? certificate : null;
}
