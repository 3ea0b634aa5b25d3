/**
 * The order in which objects are created: what the API server or a controller enforces, and nothing more, so that a wave is long. Pure.
 *
 * 1. A custom resource is refused until its definition is established, and for two seconds after that the API server holds it back: definitions
 *    come first of all, and custom resources as late as may be.
 * 2. Namespaces come before their content; classes, service accounts and limits before pods; volumes before claims.
 * 3. What judges other objects (webhooks, admission policies, quotas) or takes requests over (API services) comes last: its backend is only
 *    restored here.
 */
import { grouped } from '../../../lib/objects.ts';
import type { PlannedObject } from '../core/contract.ts';

const waves = [
  ['customresourcedefinitions.apiextensions.k8s.io'],
  ['namespaces'],
  [
    'storageclasses.storage.k8s.io',
    'volumeattributesclasses.storage.k8s.io',
    'csidrivers.storage.k8s.io',
    'volumesnapshotclasses.snapshot.storage.k8s.io',
    'priorityclasses.scheduling.k8s.io',
    'runtimeclasses.node.k8s.io',
    'ingressclasses.networking.k8s.io',
    'deviceclasses.resource.k8s.io',
    'clusterroles.rbac.authorization.k8s.io',
    'roles.rbac.authorization.k8s.io',
    'serviceaccounts',
  ],
  [
    'clusterrolebindings.rbac.authorization.k8s.io',
    'rolebindings.rbac.authorization.k8s.io',
    'secrets',
    'configmaps',
    'limitranges',
    'networkpolicies.networking.k8s.io',
    'poddisruptionbudgets.policy',
    'persistentvolumes',
    'endpoints',
    'endpointslices.discovery.k8s.io',
  ],
  ['persistentvolumeclaims', 'services'],
] as const satisfies readonly (readonly string[])[];

const late: readonly string[] = [
  'validatingwebhookconfigurations.admissionregistration.k8s.io',
  'mutatingwebhookconfigurations.admissionregistration.k8s.io',
  'validatingadmissionpolicies.admissionregistration.k8s.io',
  'validatingadmissionpolicybindings.admissionregistration.k8s.io',
  'mutatingadmissionpolicies.admissionregistration.k8s.io',
  'mutatingadmissionpolicybindings.admissionregistration.k8s.io',
  'apiservices.apiregistration.k8s.io',
  'resourcequotas',
];

const early = new Map<string, number>(waves.flatMap((kinds, wave) => kinds.map((kind) => [kind, wave] as const)));
const workloads = waves.length;
const custom = workloads + 1;
const last = custom + 1;

/** Groups of Kubernetes itself; a project's own end in `.k8s.io` or `.x-k8s.io` as well, and are custom. */
const ownGroup =
  /^(apps|batch|autoscaling|policy|(coordination|discovery|events|networking|node|resource|scheduling|storage)\.k8s\.io)$/;

function waveOf(resource: string): number {
  const known = early.get(resource);
  if (known !== undefined) return known;
  if (late.includes(resource)) return last;
  const group = resource.includes('.') ? resource.slice(resource.indexOf('.') + 1) : '';
  return group === '' || ownGroup.test(group) ? workloads : custom;
}

/** Whether workloads and custom resources want it there before them. */
export function isNeededFirst(resource: string): boolean {
  return waveOf(resource) < workloads;
}

/** Objects that may be created side by side, once all before them are there. */
export interface Wave {
  /** Position of the first in the whole order. */
  readonly from: number;
  readonly objects: readonly PlannedObject[];
}

/**
 * All waves. `priorities`: namespaces as the backup has them, the most urgent first, each group in all of its waves before the next; the cluster's
 * own objects and namespaces themselves come before all of them, and what judges others after them.
 */
export function wavesOf(
  planned: readonly PlannedObject[],
  priorities: readonly (readonly string[])[],
): readonly Wave[] {
  const ranks = new Map(priorities.flatMap((names, rank) => names.map((name) => [name, rank + 1] as const)));
  const placeOf = ({ resource, from }: PlannedObject) => {
    const wave = waveOf(resource);
    const rank = wave === last ? priorities.length + 2 : from === null ? 0 : (ranks.get(from) ?? priorities.length + 1);
    return rank * 100 + wave;
  };
  let from = 0;
  return [...grouped(planned, placeOf)]
    .sort(([left], [right]) => left - right)
    .map(([, objects]) => {
      const wave = { from, objects };
      from += objects.length;
      return wave;
    });
}

/** The part of the waves between two positions of the order. */
export function cutWaves(all: readonly Wave[], from: number, count: number): readonly (readonly PlannedObject[])[] {
  return all
    .map((wave) => wave.objects.slice(Math.max(0, from - wave.from), Math.max(0, from + count - wave.from)))
    .filter((objects) => objects.length > 0);
}
