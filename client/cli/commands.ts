/** Every command with what `rekindle --help` says of it, in the order in which people read them. What runs them is in `commands/every.ts`. */
export const commands = {
  start: 'start a recovery',
  run: 'start a recovery without a Temporal of your own, and follow it to its report',
  list: 'recoveries: running ones first, then the last that ended',
  show: 'state, plan and steps of a recovery',
  watch: 'follow a recovery to its end, or all that are under way',
  approve: 'approve (or reject) the plan of a recovery',
  pause: 'let the running step finish and hold the next one',
  resume: 'go on after a pause',
  cancel: 'undo what may be undone and end in a declared state',
  decide: 'decide about a step that ran out of retries',
  report: 'the report of a recovery: timeline, evidence, post-mortem',
  evidence: 'the recoveries and drills of a period for an auditor: reports, digests, approvals',
  schedules: 'what is started by itself: the schedules of the inventory in Temporal',
  runbook: 'write the runbook of a cluster: contacts, order, and each recovery step by step, also by hand',
  backups: 'what a cluster could be restored from, over all backup tools, and which claims have no usable copy',
  'host-files': 'list and extract the certificates, keys and manifests saved from control-plane hosts',
  readiness: 'whether a cluster could be recovered now, with a score and what is missing',
  doctor: 'say what is missing and how to fix it',
  init: 'write a first inventory from the kubeconfig and the AWS account',
  config: 'the inventory',
  worker: 'run the worker of the recoveries until SIGTERM',
  server: 'serve the HTTP API until SIGTERM',
  agent: 'run the agent of a control-plane host until SIGTERM',
  'codec-server': 'let the Temporal UI read encrypted recoveries',
} as const satisfies Readonly<Record<string, string>>;

export type CommandName = keyof typeof commands;
