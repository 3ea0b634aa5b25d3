/** `npm run bench -- objects`: a deleted namespace with many objects of four kinds, from the command to the result. */

import { randomUUID } from 'node:crypto';
import { kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { median } from '../../../lib/median.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { runRekindle } from '../../sandbox/cli/run-rekindle.ts';
import { auditSince, isOurs } from '../../worlds/audit-log.ts';
import { configMapKind, openPort, takeBackup, webNamespace } from '../../worlds/restores/restore-world.ts';
import type { BenchGround } from '../bench-ground.ts';
import { peakResidentBytes } from '../etcd-restore/memory.ts';
import { renderProcessorTime, watchProcessorTime } from '../processor-time.ts';
import { renderHeading, renderTable } from '../sections.ts';
import { renderProfile, timeProfile } from '../time-profile.ts';
import { restoreByVelero } from './ground.ts';

const text = 'x'.repeat(200);
/** Each kind with the fields of its objects. */
const shapes = [
  [configMapKind, { data: { text } }],
  [kind('v1', 'Secret', 'secrets'), { stringData: { text } }],
  [kind('v1', 'ServiceAccount', 'serviceaccounts'), {}],
  [
    kind('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'),
    { spec: { podSelector: { matchLabels: { app: 'other' } }, policyTypes: ['Ingress'] } },
  ],
] as const;

export async function benchFourKinds(ground: BenchGround, objects: number, rounds: number): Promise<string> {
  const { sandbox, temporal } = ground;
  const port = openPort(sandbox);
  const bulk = connectKubernetes({ prod: { context: 'prod', kubeconfig: sandbox.kubeconfigPath } }).bulk('prod');
  const namespace = `bench-${randomUUID().slice(0, 6)}`;
  const patience = { timeoutMs: 300_000 + objects * 60, intervalMs: 250 };
  await webNamespace(port, namespace);
  const began = performance.now();
  await forEachLimited([...Array(objects).keys()], 64, async (index) => {
    const [one, fields] = shapes[index % shapes.length];
    await bulk.create(one, { metadata: { namespace, name: `object-${index}` }, ...fields });
  });
  const floor = (performance.now() - began) / 1000;
  await takeBackup(port, namespace, [namespace], {}, patience.timeoutMs / 1000);

  async function time(title: string, restore: () => Promise<unknown>): Promise<number> {
    await port.remove(kinds.namespace, { name: namespace });
    const isGone = async () => (await port.read(kinds.namespace, { name: namespace })) === null;
    await waitFor(`the deletion of ${namespace}`, isGone, patience);
    const [since, getUsed] = [Date.now(), watchProcessorTime(ground)];
    await restore();
    const seconds = (Date.now() - since) / 1000;
    const used = renderProcessorTime(getUsed());
    const calls = auditSince(sandbox.context, 'prod', since).filter(isOurs).length;
    console.log(`${title}: ${seconds.toFixed(1)} s; CPU: ${used}; ${calls} API calls by the worker`);
    const restored = (await Promise.all(shapes.map(([one]) => port.list(one, { namespace })))).flat().length;
    if (restored < objects) throw new Error(`${title} restored ${restored} of ${objects} objects`);
    return seconds;
  }

  const runs = [];
  while (runs.length < rounds) {
    let workflowId = '';
    const recover = async () => {
      const command = ['recover', 'namespace', namespace, '-c', 'prod', '--approval', 'automatic', '-o', 'json'];
      const { code, stdout, stderr } = await runRekindle(temporal.env, ...command);
      if (code !== 0) throw new Error(`the recovery ended with exit code ${code}: ${stderr}`);
      workflowId = JSON.parse(stdout).workflowId;
    };
    runs.push(await time('Rekindle', recover));
    const history = await temporal.client.workflow.getHandle(workflowId).fetchHistory();
    console.log(`  ${renderProfile(timeProfile(history), 14, 2)}`);
  }
  const velero = await time('Velero', () => restoreByVelero(port, namespace, namespace, patience));
  const own = median(runs);
  const peakMiB = peakResidentBytes(ground.worker().pid) / 1024 ** 2;
  return [
    ...renderHeading('objects'),
    'A deleted namespace with equally many ConfigMaps, Secrets, ServiceAccounts and NetworkPolicies, and one Deployment. ' +
      `Rekindle's time is that of \`rekindle recover namespace\` with its defaults, from the command to the verified result (median of ${rounds}). ` +
      "Velero's is one plain Restore, with its default client rate limits.",
    '',
    ...renderTable([
      ['Objects', 'Rekindle, s', 'Velero, s', 'Speedup', 'API server alone, s', 'Worker peak, MiB'],
      [
        objects.toLocaleString('en'),
        own.toFixed(1),
        velero.toFixed(1),
        `**${(velero / own).toFixed(1)}**`,
        floor.toFixed(1),
        peakMiB.toFixed(0),
      ],
    ]),
  ].join('\n');
}
