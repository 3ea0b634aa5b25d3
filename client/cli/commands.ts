/** Every command with its summary, in the order of `rekindle --help`. `commands/loaders.ts` loads the implementations. */
export const commands = {
  recover: 'Plan, approve and follow a recovery in one command',
  start: 'Start a recovery, backup or drill',
  run: 'Run a recovery locally, without a Temporal service',
  backups: 'List restore points and unprotected PVCs',
  'host-files': 'List and extract files saved from control-plane hosts',
  list: 'List running and recent recoveries',
  show: 'Show the state, plan and steps of a recovery',
  watch: 'Follow one recovery, or all running recoveries',
  approve: 'Approve or reject a recovery plan',
  pause: 'Pause a recovery after its current step',
  resume: 'Resume a paused recovery',
  decide: 'Retry, skip or abort a blocked step',
  cancel: 'Cancel a recovery and roll back where possible',
  terminate: 'Terminate a stuck run without rollback',
  report: 'Print, export or verify a recovery report',
  undo: 'Return to the data that a recovery replaced',
  cleanup: 'Delete the old volumes of finished recoveries',
  evidence: 'Export the reports and approvals of a period for an audit',
  readiness: 'Check whether clusters can be recovered now',
  'test-restore': 'Start a copy of a database from its snapshots, and check it',
  schedules: 'Manage scheduled backups and drills',
  runbook: 'Generate the disaster recovery runbook of a cluster',
  init: 'Generate the inventory, keys and permissions of a cluster',
  doctor: 'Check the configuration, connections and permissions',
  rbac: 'Print the Kubernetes permissions of a cluster',
  config: 'Validate the inventory',
  migrate: 'Migrate the open runs of earlier releases',
  worker: 'Run a recovery worker',
  server: 'Run the HTTP API and web console',
  agent: 'Run the etcd agent on a control-plane host',
  'codec-server': 'Run the codec server that decrypts payloads for the Temporal UI',
} as const satisfies Readonly<Record<string, string>>;

export type CommandName = keyof typeof commands;

/** The heading that each of these commands starts. */
export const headings: Partial<Readonly<Record<CommandName, string>>> = {
  recover: 'Recover:',
  list: 'Follow and steer:',
  report: 'After a recovery:',
  readiness: 'Prepare:',
  init: 'Install and operate:',
};

const claim = 'volume-rebind/prod/shop/data-db-0';

/** Shown at the start of each command's `--help`. A test parses every example. */
export const examples: Readonly<Record<CommandName, readonly string[]>> = {
  recover: [
    'rekindle recover pvc data-db-0 -n shop',
    'rekindle recover pvc data-db-0 -n shop --as-of 2h',
    'rekindle recover namespace shop',
    'rekindle recover namespace shop --as-of 2h --dry-run',
    'rekindle recover zone us-east-1a -c prod --incident INC-42',
    'rekindle recover nodes',
    'rekindle recover etcd',
    'rekindle recover cluster',
  ],
  undo: [`rekindle undo ${claim}`, 'rekindle undo namespace-restore/prod/shop --dry-run'],
  cleanup: ['rekindle cleanup --dry-run', 'rekindle cleanup -n shop --older-than 2d'],
  'test-restore': [
    'rekindle test-restore -n shop',
    'rekindle test-restore -n shop --pvc data-db-0 --as-of 2h --keep 2h',
  ],
  start: [
    'rekindle start volume-rebind -c prod -n shop --pvc data-db-0 --dry-run --wait',
    'rekindle start volume-rebind -c prod -i pvc.json --reason "volume deleted" --incident INC-42',
    "jq '.input' alert.json | rekindle start volume-rebind -i - --wait --timeout 30m -o json",
  ],
  run: [
    'rekindle run volume-rebind -c prod -n shop --pvc data-db-0 --dry-run',
    'rekindle run node-replacement -c prod --approval required',
  ],
  list: ['rekindle list --running', 'rekindle list -c prod -s etcd-backup -n 5 -o json'],
  show: [`rekindle show ${claim}`, 'rekindle show data-db-0'],
  watch: [`rekindle watch ${claim}`, 'rekindle watch --timeout 2h'],
  approve: [
    `rekindle approve ${claim}`,
    `rekindle approve ${claim} --plan f3bc40d5d039 --comment "checked with the database team"`,
    `rekindle approve ${claim} --reject --comment "the volume still exists"`,
  ],
  pause: [`rekindle pause ${claim} --comment "wait for the release to end"`],
  resume: [`rekindle resume ${claim}`],
  cancel: [`rekindle cancel ${claim} --comment "wrong PVC"`],
  terminate: [`rekindle terminate ${claim} --reason "started with a key that was lost"`],
  decide: [`rekindle decide ${claim} retry`, `rekindle decide ${claim} abort --comment "the KMS key was deleted"`],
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
  readiness: [
    'rekindle readiness --eks Shop_Prod --region eu-central-1',
    'rekindle readiness -c prod',
    'rekindle readiness --page readiness.html',
  ],
  migrate: ['rekindle migrate --dry-run', 'rekindle migrate -o json'],
  init: [
    'rekindle init --eks Shop_Prod --region eu-central-1',
    'rekindle init --eks Shop_Prod --features volume-rebind,node-replacement',
    'rekindle init --context prod staging --bucket rekindle-artefacts',
    'rekindle init --bucket rekindle-artefacts --region eu-central-1',
  ],
  rbac: ['rekindle rbac -c prod', 'rekindle rbac -c dr --features recovery-drill'],
  doctor: ['rekindle doctor', 'rekindle doctor -o json'],
  worker: ['rekindle worker'],
  config: ['rekindle config check'],
  server: ['rekindle server', 'rekindle server --tls-cert server.crt --tls-key server.key --client-ca clients-ca.crt'],
  agent: ['rekindle agent --config /etc/rekindle/agent.yaml'],
  'codec-server': ['rekindle codec-server --token-file secrets/codec-token --ui-origin https://temporal.example.com'],
};

export function formatExamples(name: CommandName, subcommand = ''): string {
  const lines = examples[name].filter((line) => line.includes(`rekindle ${name} ${subcommand}`.trim()));
  return lines.length === 0 ? '' : `Examples:\n${lines.map((line) => `  ${line}\n`).join('')}`;
}
