import type { Cluster, Inventory } from '../../../config/schema.ts';
import { ownValue } from '../../../lib/objects.ts';
import { quote } from '../../../lib/shell-quote.ts';
import { markdown } from '../../../lib/shown-text.ts';

/** One step that a person does: what it is for, the commands for bash, and what to see before going on. Texts are Markdown. */
export interface Step {
  readonly what: string;
  /** An empty line begins another block: what the reader fills in stands at the beginning of one, or at its end. */
  readonly commands?: string;
  readonly note?: string;
}

/** How Rekindle is started. Words in capitals within the input are for the reader to replace. */
export interface Start {
  readonly when: string;
  /** The cluster that is acted on. */
  readonly cluster: string;
  readonly input: Readonly<Record<string, unknown>>;
}

/** By-hand steps of one situation. */
export interface ByHand {
  readonly title: string;
  /** What must be known before the first step. */
  readonly before?: string;
  readonly steps: readonly Step[];
}

/** What the runbook says about a scenario, for one cluster. Pure. */
export interface Procedure {
  /** Whether it repairs something; the others keep it repairable. */
  readonly repairs: boolean;
  /** How to recognise that this is the scenario; or when it is due. */
  symptom(cluster: NamedCluster): string;
  starts(cluster: NamedCluster): readonly Start[];
  byHand(cluster: NamedCluster): readonly ByHand[];
}

/** Names within a sentence: `` `a`, `b` ``, or what stands for none. */
export function listed(names: readonly string[], none: string): string {
  return names.length === 0 ? none : names.map((name) => markdown`${inCode(name)}`).join(', ');
}

/** Text from the inventory within a row of a table, where a bar would end the cell. */
export function cell(text: string): string {
  return text.replaceAll('|', '/');
}

/** A name as a code span: its backticks, which cannot be escaped there, become apostrophes. */
export function inCode(name: string): string {
  return `\`${name.replaceAll('`', "'")}\``;
}

/** A cluster of the inventory, with the beginnings of its commands: each names its cluster, so that none acts on another by accident. */
export interface NamedCluster {
  readonly name: string;
  readonly inventory: Inventory;
  readonly facts: Cluster;
  /** The inventory's context, or the one that the runbook's first commands create. */
  readonly context: string;
  /** `kubectl --context prod` */
  readonly kubectl: string;
  /** `aws --region us-east-1`; with `--profile` if the cluster has a role. */
  readonly aws: string;
  /** The same, in the region of each bucket. */
  readonly awsForBucket: Readonly<Record<'artefacts' | 'etcd', string>>;
  /** The account of `roleArn`. */
  readonly account: string | undefined;
  /** `velero --kubecontext prod --namespace velero` */
  readonly velero: string;
  /** Critical namespaces that come back together, in the order of their priorities. */
  readonly priorities: readonly { readonly priority: number; readonly namespaces: readonly string[] }[];
}

/** Null when the inventory has no cluster of that name. */
export function namedCluster(inventory: Inventory, name: string): NamedCluster | null {
  const facts = ownValue(inventory.clusters, name);
  if (facts === undefined) return null;
  const { context = `rekindle-${name}` } = facts;
  const account = facts.roleArn?.split(':')[4];
  // Not the role itself: it trusts the worker only, and its policy denies changes that no recovery has tagged.
  const aws = (region = facts.region) =>
    `aws${account === undefined ? '' : ` --profile account-${account}`} --region ${quote(region)}`;
  return {
    name,
    inventory,
    facts,
    context,
    kubectl: `kubectl --context ${quote(context)}`,
    aws: aws(),
    awsForBucket: { artefacts: aws(facts.buckets.artefactsRegion), etcd: aws(facts.buckets.etcdRegion) },
    account,
    velero: `velero --kubecontext ${quote(context)} --namespace ${quote(facts.velero.namespace)}`,
    priorities: byPriority(facts),
  };
}

/** The other clusters of the inventory, in its order. */
export function otherClusters({ inventory, name }: NamedCluster): NamedCluster[] {
  return Object.keys(inventory.clusters).flatMap((other) =>
    other === name ? [] : (namedCluster(inventory, other) ?? []),
  );
}

function byPriority({ criticalNamespaces }: Cluster): NamedCluster['priorities'] {
  const priorities = [...new Set(criticalNamespaces.map(({ priority }) => priority))].sort((a, b) => a - b);
  return priorities.map((priority) => ({
    priority,
    namespaces: criticalNamespaces.filter((one) => one.priority === priority).map(({ name }) => name),
  }));
}
