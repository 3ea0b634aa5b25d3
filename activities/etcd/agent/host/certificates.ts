/**
 * Checks the certificates of etcd, the API server and the agent, by the host's clock. With expired certificates every
 * member looks dead although its data is intact. A restore would lose data and fix nothing.
 */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { formatTime } from '../../../../lib/text.ts';
import type { CertificateFacts } from './contract.ts';
import { firstUrl, type Host } from './host.ts';
import { onHost } from './host-paths.ts';
import { findManifest } from './manifests.ts';
import type { StaticPodFacts } from './static-pod.ts';

interface Files {
  readonly certificate: string;
  readonly key?: string | undefined;
  /** The CA file with which the other side verifies the certificate. */
  readonly authority?: string | undefined;
  /** The URL at which the certificate is served. */
  readonly url?: string | undefined;
}

/** PEM contents. Null if the file is missing or unreadable. */
export interface CertificateTexts {
  readonly certificate: string | null;
  readonly key?: string | null | undefined;
  readonly authority?: string | null | undefined;
  /** A name or an address that the certificate should have. */
  readonly name?: string | undefined;
}

const dayMs = 24 * 60 * 60 * 1000;

export function readCertificates(host: Host, now: number): CertificateFacts[] {
  const etcd = filesOf(findManifest(host, 'etcd')?.pod);
  const api = filesOf(findManifest(host, 'kube-apiserver')?.pod);
  const pki = (file: string) => join(host.settings.pki, 'etcd', file);
  const used: (Files | null)[] = [
    pair(etcd['cert-file'], etcd['key-file'], pki('ca.crt'), firstUrl(etcd['advertise-client-urls'])),
    pair(
      etcd['peer-cert-file'],
      etcd['peer-key-file'],
      etcd['peer-trusted-ca-file'],
      firstUrl(etcd['initial-advertise-peer-urls']),
    ),
    pair(etcd['trusted-ca-file']),
    pair(etcd['peer-trusted-ca-file']),
    etcd['cert-file'] === undefined
      ? null
      : pair(pki('healthcheck-client.crt'), pki('healthcheck-client.key'), etcd['trusted-ca-file']),
    pair(api['etcd-certfile'], api['etcd-keyfile'], etcd['trusted-ca-file']),
    pair(api['tls-cert-file'], api['tls-private-key-file']),
  ];
  const files = used.filter((one) => one !== null);
  const unique = files.filter(
    ({ certificate }, index) => files.findIndex((other) => other.certificate === certificate) === index,
  );
  return unique.map(({ certificate, key, authority, url }) => ({
    file: certificate,
    ...evaluateCertificate(
      {
        certificate: textOf(certificate),
        name: nameIn(url),
        ...(key !== undefined && { key: textOf(key) }),
        ...(authority !== undefined && { authority: textOf(authority) }),
      },
      now,
    ),
  }));
}

/** A pod's flags, with container paths mapped to host paths. */
function filesOf(pod: StaticPodFacts | undefined): Readonly<Record<string, string>> {
  const flags = Object.entries(pod?.flags ?? {});
  return Object.fromEntries(flags.map(([flag, value]) => [flag, onHost(pod?.mounts ?? [], value) ?? value]));
}

/** A file without a key or CA is treated as a CA bundle, in which the certificate that expires last counts. */
export function evaluateCertificate(
  { certificate, key, authority, name }: CertificateTexts,
  now: number,
): Omit<CertificateFacts, 'file'> {
  const chain = certificatesIn(certificate);
  const [leaf] = authority === undefined && key === undefined ? [...chain].sort(longestFirst) : chain;
  if (leaf === undefined) return { expiresAt: null, daysLeft: null, problem: 'cannot be read' };
  const [from, until] = [Date.parse(leaf.validFrom), Date.parse(leaf.validTo)];
  return {
    expiresAt: new Date(until).toISOString(),
    daysLeft: Math.floor((until - now) / dayMs),
    problem: problemOf(leaf, chain, { key, authority }, { from, until, now }),
    ...(name !== undefined && !hasName(leaf, name) && { unnamed: name }),
  };
}

/** Matches SANs only, as Go's TLS does. */
function hasName(leaf: X509Certificate, name: string): boolean {
  const found = isIP(name) === 0 ? leaf.checkHost(name, { subject: 'never' }) : leaf.checkIP(name);
  return found !== undefined;
}

function nameIn(url: string | undefined): string | undefined {
  if (url === undefined || !URL.canParse(url)) return undefined;
  return new URL(url).hostname.replace(/^\[(.*)\]$/, '$1') || undefined;
}

function problemOf(
  leaf: X509Certificate,
  chain: readonly X509Certificate[],
  { key, authority }: Omit<CertificateTexts, 'certificate'>,
  { from, until, now }: { readonly from: number; readonly until: number; readonly now: number },
): string | null {
  if (now > until) return `expired at ${formatTime(until)}`;
  if (now < from) return `is not valid before ${formatTime(from)}, and the host's clock shows ${formatTime(now)}`;
  // An unreadable CA or key file does not make the certificate invalid.
  const signers = [...certificatesIn(authority ?? null), ...chain.filter((other) => other !== leaf)];
  if (
    typeof authority === 'string' &&
    !signers.some((signer) => leaf.checkIssued(signer) && leaf.verify(signer.publicKey))
  ) {
    return 'is not signed by a trusted CA';
  }
  if (typeof key === 'string' && !matchesKey(leaf, key)) return 'does not match its private key';
  return null;
}

function matchesKey(leaf: X509Certificate, key: string): boolean {
  try {
    return leaf.checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

function certificatesIn(text: string | null): X509Certificate[] {
  const blocks = text?.match(/-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g) ?? [];
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch {
    return [];
  }
}

function longestFirst(left: X509Certificate, right: X509Certificate): number {
  return Date.parse(right.validTo) - Date.parse(left.validTo);
}

function pair(certificate: string | undefined, key?: string, authority?: string, url?: string): Files | null {
  return certificate === undefined ? null : { certificate, key, authority, url };
}

function textOf(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}
