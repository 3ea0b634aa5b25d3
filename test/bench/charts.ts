/** `npm run bench -- charts`: from the command to Ready pods for a deleted namespace, against a plain Velero Restore. */

import { median } from '../../lib/median.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { writeData } from '../apps/data.ts';
import { enlargeNodes, openGround } from '../apps/ground.ts';
import { listApplications } from '../apps/manifests.ts';
import { defineInstallation } from '../apps/trial.ts';
import bringUpToDate from '../built.ts';
import { applyAwsTiming, waits } from './rto/conditions.ts';
import { renderHeading, renderTable } from './sections.ts';

const restores = { apiVersion: 'velero.io/v1', kind: 'Restore', plural: 'restores', namespaced: true };
const patience = { timeoutMs: 300_000, intervalMs: 250 };

export async function benchCharts(sandbox: Sandbox, folder: string): Promise<string> {
  bringUpToDate();
  const ground = await openGround(sandbox);
  const { api, front } = ground.prod;
  const rows = [];
  try {
    await enlargeNodes(ground);
    await applyAwsTiming(front);
    await front.delay({ userAgent: 'aws-sdk-go', service: 'ec2' }, waits.apiCall * 1000);
    for (const application of listApplications(folder).filter(({ name }) => !name.includes('+'))) {
      const app = defineInstallation(ground.prod, application);
      const { namespace } = app;
      await app.install();
      await writeData(app, 'saved');
      const backupName = await app.backUp(false);
      const time = async (restore) => {
        await sandbox.break('namespace-deleted', { namespace });
        const isGone = async () =>
          (await app.list(resources.volumes)).every(({ spec }) => spec.claimRef?.namespace !== namespace);
        await waitFor('the deletion of the volumes', isGone, patience);
        const began = Date.now();
        const ready = waitFor('the pods', async () => (await app.listUnready()).length === 0, patience).then(Date.now);
        return ((await Promise.all([ready, restore()]))[0] - began) / 1000;
      };
      const velero = await time(() =>
        api.create(restores, { metadata: { namespace: 'velero', name: backupName }, spec: { backupName } }),
      );
      const own = await time(async () => {
        const run = await ground.recover('recover', 'namespace', namespace, '-c', 'prod');
        if (run.status !== 'recovered') throw new Error(`${application.name}: ${JSON.stringify(run)}`);
      });
      console.log(`${application.name}: Rekindle ${own} s, Velero ${velero} s`);
      rows.push({ own, velero });
    }
  } finally {
    await ground.close();
  }
  const [own, velero, ratio] = [(one) => one.own, (one) => one.velero, (one) => one.own / one.velero].map((pick) =>
    median(rows.map(pick)),
  );
  return [
    ...renderHeading('charts', ['charts', '--charts', 'DIR']),
    'Medians from the command to Ready pods, for a deleted namespace with [AWS-like timing](#emulated-timing). Each chart runs once. Only Rekindle’s time includes starting a CLI.',
    '',
    ...renderTable([
      ['Charts', 'Rekindle, s', 'Velero, s', 'Ratio'],
      [String(rows.length), own.toFixed(1), velero.toFixed(1), `**${ratio.toFixed(2)}**`],
    ]),
  ].join('\n');
}
