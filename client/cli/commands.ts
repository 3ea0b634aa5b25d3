/** Every command with its summary, in the order of `rekindle --help`. `commands/loaders.ts` loads the implementations. */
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
  terminate: 'end a run that cannot be cancelled, without rollback',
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

const claim = 'volume-rebind/prod/shop/data-db-0';

/** Shown at the end of each command's `--help`. A test parses every example. */
export const examples: Partial<Readonly<Record<CommandName, readonly string[]>>> = {
  start: [
    `rekindle start volume-rebind -c prod -i '{"namespace":"shop","pvc":"data-db-0"}' --dry-run --wait`,
    'rekindle start volume-rebind -c prod -i claim.json --reason "volume deleted" --incident INC-42',
    "jq '.input' alert.json | rekindle start volume-rebind -i - --wait --timeout 30m -o json",
  ],
  run: [
    `rekindle run volume-rebind -c prod -i '{"namespace":"shop","pvc":"data-db-0"}' --dry-run`,
    'rekindle run node-replacement -c prod --approval required',
  ],
  list: ['rekindle list --running', 'rekindle list -c prod -s etcd-backup -n 5 -o json'],
  show: [`rekindle show ${claim}`],
  watch: [`rekindle watch ${claim}`, 'rekindle watch --timeout 2h'],
  approve: [
    `rekindle approve ${claim}`,
    `rekindle approve ${claim} --plan 3f9c… --comment "checked with the database team"`,
    `rekindle approve ${claim} --reject --comment "the volume is still there"`,
  ],
  pause: [`rekindle pause ${claim} --comment "wait for the release to end"`],
  resume: [`rekindle resume ${claim}`],
  cancel: [`rekindle cancel ${claim} --comment "wrong claim"`],
  terminate: [`rekindle terminate ${claim} --reason "started with a key that was lost"`],
  decide: [`rekindle decide ${claim} retry`, `rekindle decide ${claim} abort --comment "the key is gone"`],
  report: [`rekindle report ${claim}`, `rekindle report ${claim} -o report.html`],
  evidence: ['rekindle evidence -c prod --from 2026-10-01 --to 2026-12-31 --output audit'],
  schedules: ['rekindle schedules apply', 'rekindle schedules trigger etcd-backup/prod'],
  runbook: ['rekindle runbook -c prod --output runbooks', 'rekindle runbook -c prod --live --store'],
  backups: ['rekindle backups -c prod', 'rekindle backups -c prod --namespace shop --claim data-db-0 -o json'],
  'host-files': [
    'rekindle host-files list --bucket acme-rekindle -c prod --region eu-central-1',
    'rekindle host-files show s3://acme-rekindle/hosts/prod/cp-1/RECOVERY_ID.json -o json',
    'rekindle host-files extract s3://acme-rekindle/hosts/prod/cp-1/RECOVERY_ID.json --to cp-1',
  ],
  readiness: ['rekindle readiness -c prod', 'rekindle readiness --page readiness.html'],
  init: [
    'rekindle init --eks Shop_Prod --region eu-central-1 --bucket rekindle-artefacts',
    'rekindle init --context prod staging --bucket rekindle-artefacts',
    'rekindle init --bucket rekindle-artefacts --region eu-central-1',
  ],
  config: ['rekindle config check'],
  server: ['rekindle server', 'rekindle server --tls-cert server.crt --tls-key server.key --client-ca clients-ca.crt'],
  agent: ['rekindle agent --config /etc/rekindle/agent.yaml'],
  'codec-server': ['rekindle codec-server --token-file secrets/codec-token --ui-origin https://temporal.example.com'],
};

export function formatExamples(name: CommandName): string {
  const lines = examples[name] ?? [];
  return lines.length === 0 ? '' : `\nExamples:\n${lines.map((line) => `  ${line}`).join('\n')}`;
}
