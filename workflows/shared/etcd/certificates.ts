/** What the certificates of the control plane let happen. Pure. */
import type { CertificateFacts, HostFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';

/** Reported before it is too late: kubeadm renews them with each upgrade, and an upgrade a year is what it counts on. */
const soonDays = 30;

interface OfHost extends CertificateFacts {
  readonly host: string;
}

/** Those with which nothing can be reached, one clause each; none where an older agent does not report them. */
export function badCertificates(hosts: readonly HostFacts[]): readonly string[] {
  return all(hosts).flatMap(({ host, file, problem }) => (problem === null ? [] : [`${file} of ${host} ${problem}`]));
}

/**
 * Those that do not have the name by which their host is reached, one clause each. It keeps members apart as a cut network does, but is no proof:
 * flags of etcd can have another name looked for.
 */
export function misnamedCertificates(hosts: readonly HostFacts[]): readonly string[] {
  return all(hosts).flatMap(({ host, file, unnamed }) =>
    unnamed === undefined ? [] : [`${file} of ${host} does not name ${unnamed}, by which others reach it`],
  );
}

/** Those that run out within a month, one sentence each. */
export function endingCertificates(hosts: readonly HostFacts[]): readonly string[] {
  return all(hosts)
    .filter(({ daysLeft, problem }) => problem === null && daysLeft !== null && daysLeft < soonDays)
    .map(({ host, file, expiresAt }) => `The certificate ${file} of ${host} runs out at ${expiresAt}.`);
}

/** That they last, and name their hosts. None where no certificates were reported. */
export function soundCertificates(hosts: readonly HostFacts[]): Precondition[] {
  const misnamed = misnamedCertificates(hosts);
  const seen = all(hosts).length;
  const named = {
    name: 'the certificates of etcd name their hosts',
    blocking: false,
    fix: 'Reissue the listed certificates with the name and address of their host (`kubeadm init phase certs`).',
    met: misnamed.length === 0,
    detail: misnamed.length === 0 ? `none of ${seen} certificates lacks the name of its host` : misnamed.join('; '),
  };
  return [...lasting(hosts), ...(seen > 0 ? [named] : [])];
}

function lasting(hosts: readonly HostFacts[]): Precondition[] {
  const [first] = all(hosts)
    .filter(({ expiresAt }) => expiresAt !== null)
    .sort((left, right) => Date.parse(left.expiresAt ?? '') - Date.parse(right.expiresAt ?? ''));
  if (first === undefined) return [];
  const { host, file, expiresAt, daysLeft } = first;
  const met = (daysLeft ?? 0) >= soonDays;
  const told = `the first that runs out is ${file} of ${host}, at ${expiresAt}`;
  return [
    {
      name: 'the certificates of the control plane last',
      blocking: false,
      fix: 'Run `kubeadm certs renew all` on the host, and restart the control-plane pods.',
      met,
      detail: met ? told : `${told}: ${daysLeft} days are left, renew it soon (\`kubeadm certs renew all\`)`,
    },
  ];
}

function all(hosts: readonly HostFacts[]): OfHost[] {
  return hosts.flatMap(({ host, certificates = [] }) => certificates.map((one) => ({ host, ...one })));
}
