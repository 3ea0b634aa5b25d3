import type { CommandName } from './commands.ts';

const claim = 'volume-rebind/prod/shop/data-db-0';

/** What `--help` of a command ends with. A test reads each of them as the command would. */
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

/** Empty for a command without any. */
export function examplesOf(name: CommandName): string {
  const lines = examples[name] ?? [];
  return lines.length === 0 ? '' : `\nExamples:\n${lines.map((line) => `  ${line}`).join('\n')}`;
}
