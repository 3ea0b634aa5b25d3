/** The parts of the sandbox. Their order comes from `dependsOn`; what does not depend on each other starts side by side. */

import { eksPart } from './aws/eks/eks-part.ts';
import { awsFrontPart, awsSeedPart, motoPart } from './aws/parts.ts';
import { kwokPart } from './cluster/kwok-part.ts';
import { workerRightsPart } from './cluster/worker-rights.ts';
import type { SandboxContext } from './context.ts';
import { controllersPart } from './controllers/controllers-part.ts';
import { controlPlanePart } from './hosts/control-plane-part.ts';
import { karpenterPart } from './karpenter/karpenter-part.ts';
import { kastenPart } from './kasten/kasten-part.ts';
import { operatorsPart } from './operators/operators-part.ts';
import type { ManagedPart } from './processes/managed-part.ts';
import { ledgerPart } from './seed/ledger-part.ts';
import { seedPart } from './seed/seed-part.ts';
import { serversPart } from './seed/servers-part.ts';
import { temporalPart } from './temporal/temporal-part.ts';
import { temporalUiPart } from './temporal/ui-part.ts';
import {
  type ClusterTopology,
  clustersOf,
  drCluster,
  hasAccounts,
  hasRegions,
  isEks,
  isInstalled,
} from './topology.ts';
import { veleroPart } from './velero/velero-part.ts';

const awsSeed = awsSeedPart(clustersOf);

const commonParts: readonly ManagedPart[] = [
  temporalPart,
  temporalUiPart,
  { ...motoPart, volatile: true },
  awsFrontPart,
  awsSeed,
];

function clusterParts({ name, workloads }: ClusterTopology): readonly ManagedPart[] {
  const seed = seedPart(name, { workloads });
  return [
    controlPlanePart({ name }),
    workerRightsPart(name),
    eksPart(name),
    kwokPart(name),
    controllersPart(name),
    { ...seed, dependsOn: [...seed.dependsOn, awsSeed.name] },
  ];
}

/** What not every use needs, by the word of `up --with`, and what it brings with it: a second cluster is there to be restored into. */
const extras: Readonly<Record<string, readonly string[]>> = {
  velero: ['velero'],
  eks: ['eks'],
  install: ['install', 'eks'],
  kasten: ['kasten'],
  karpenter: ['karpenter'],
  operators: ['operators'],
  databases: ['databases'],
  ledger: ['ledger'],
  schedules: ['schedules', 'velero'],
  [drCluster.name]: [drCluster.name, 'velero'],
  accounts: ['accounts', drCluster.name, 'velero'],
  regions: ['regions', 'accounts', drCluster.name, 'velero'],
};

const extraNames: readonly string[] = Object.keys(extras);

/** The parts of this sandbox: the usual ones, and the extras that an `up` has asked for. */
export function partsOf(context: SandboxContext): readonly ManagedPart[] {
  const clusters = clustersOf(context);
  const extra = (name: string) => context.state.read().extras?.includes(name) ?? false;
  return [
    ...commonParts,
    ...clusters.flatMap(clusterParts),
    ...(extra('velero') ? clusters.map(({ name }) => veleroPart(name)) : []),
    ...(extra('kasten') ? clusters.map(({ name }) => kastenPart(name)) : []),
    ...(extra('karpenter') ? clusters.filter(({ workloads }) => workloads).map(({ name }) => karpenterPart(name)) : []),
    ...(extra('operators') ? clusters.filter(({ workloads }) => workloads).map(({ name }) => operatorsPart(name)) : []),
    ...(extra('databases') ? clusters.filter(({ workloads }) => workloads).map(({ name }) => serversPart(name)) : []),
    ...(extra('ledger') ? clusters.filter(({ workloads }) => workloads).map(({ name }) => ledgerPart(name)) : []),
  ];
}

/** Remembers that the sandbox has these extras from now on. */
export function chooseExtras(context: SandboxContext, names: readonly string[]): void {
  for (const name of names) {
    if (!extraNames.includes(name)) throw new Error(`no extra ${name}; there is: ${extraNames.join(', ')}`);
  }
  const wanted = names.flatMap((name) => extras[name] ?? []);
  if (wanted.includes('regions') && !hasRegions(context) && context.state.fact('aws-seed.prod') !== undefined) {
    throw new Error('--with regions moves a cluster, so it needs a new REKINDLE_SANDBOX_DIR');
  }
  if (wanted.includes('install') && !isInstalled(context) && context.state.fact('aws-seed.prod') !== undefined) {
    throw new Error('--with install grants fewer permissions, so it needs a new REKINDLE_SANDBOX_DIR');
  }
  if (wanted.includes('accounts') && !hasAccounts(context) && context.state.fact('aws-seed.prod') !== undefined) {
    throw new Error('--with accounts moves a cluster and a bucket, so it needs a new REKINDLE_SANDBOX_DIR');
  }
  if (wanted.includes('eks') && !isEks(context) && context.state.fact('aws-seed.prod') !== undefined) {
    throw new Error('--with eks changes the AWS tags of the clusters, so it needs a new REKINDLE_SANDBOX_DIR');
  }
  context.state.update((state) => {
    state.extras = [...new Set([...(state.extras ?? []), ...wanted])];
  });
}
