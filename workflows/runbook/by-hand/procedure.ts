import { markdown } from '../../../contracts/shown-text.ts';
import type { NamedCluster } from './named-cluster.ts';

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
