/** Turns the agents' certificate facts into refusals, warnings and preconditions. */

import type { CertificateFacts, HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { formatTime, plural } from '../../../lib/text.ts';

/** Warn this long before expiry. kubeadm renews certificates only during upgrades, and assumes one per year. */
const soonDays = 30;

interface HostCertificate extends CertificateFacts {
  readonly host: string;
}

/** Unusable certificates, one clause each. Older agents report none. */
export function badCertificates(hosts: readonly HostFacts[]): readonly string[] {
  return all(hosts).flatMap(({ host, file, problem }) => (problem === null ? [] : [`${file} on ${host} ${problem}`]));
}

/**
 * Certificates that do not cover their host's address, one clause each. This looks like a network partition, but is
 * only a hint, because etcd flags can change the expected name.
 */
export function misnamedCertificates(hosts: readonly HostFacts[]): readonly string[] {
  return all(hosts).flatMap(({ host, file, unnamed }) =>
    unnamed === undefined
      ? []
      : [`${file} on ${host} is not valid for ${unnamed}, the address that peers and clients use`],
  );
}

/** Certificates that expire within 30 days, one sentence each. */
export function expiringCertificates(hosts: readonly HostFacts[]): readonly string[] {
  return all(hosts)
    .filter(({ daysLeft, problem }) => problem === null && daysLeft !== null && daysLeft < soonDays)
    .map(
      ({ host, file, expiresAt }) => `The certificate ${file} on ${host} expires at ${formatTime(expiresAt ?? '')}.`,
    );
}

/** Preconditions on expiry and host names. Empty if no certificates were reported. */
export function certificatePreconditions(hosts: readonly HostFacts[]): Precondition[] {
  const misnamed = misnamedCertificates(hosts);
  const seen = all(hosts).length;
  const named = {
    name: 'etcd certificates match their hosts',
    problem: 'etcd certificates do not match their hosts',
    blocking: false,
    fix: 'Reissue the listed certificates with the name and address of their host (`kubeadm init phase certs`).',
    met: misnamed.length === 0,
    detail: misnamed.length === 0 ? `no host name mismatch in ${plural(seen, 'certificate')}` : misnamed.join('; '),
  };
  return [...expiryPreconditions(hosts), ...(seen > 0 ? [named] : [])];
}

function expiryPreconditions(hosts: readonly HostFacts[]): Precondition[] {
  const [first] = all(hosts)
    .filter(({ expiresAt }) => expiresAt !== null)
    .sort((left, right) => Date.parse(left.expiresAt ?? '') - Date.parse(right.expiresAt ?? ''));
  if (first === undefined) return [];
  const { host, file, expiresAt, daysLeft } = first;
  const met = (daysLeft ?? 0) >= soonDays;
  const told = `the first to expire is ${file} on ${host}, at ${formatTime(expiresAt ?? '')}`;
  return [
    {
      name: 'control-plane certificates are not about to expire',
      problem: 'control-plane certificates are about to expire',
      blocking: false,
      fix: 'Run `kubeadm certs renew all` on the host, and restart the control-plane pods.',
      met,
      detail: met ? told : `${told} (${plural(daysLeft ?? 0, 'day')} left)`,
    },
  ];
}

function all(hosts: readonly HostFacts[]): HostCertificate[] {
  return hosts.flatMap(({ host, certificates = [] }) => certificates.map((one) => ({ host, ...one })));
}
