/** cluster-backup with an off-site destination: whatever happens to the worker, there is one copy, and no snapshot stays shared. */
import type { RecoveryStatus } from '../../contracts/recovery/result.ts';
import { deployLightWorkloads } from '../../sandbox/seed/light-workloads.ts';
import { workflowId, workflowType } from '../../workflows/scenarios/cluster-backup/contract.ts';
import { offsite, openDestination } from '../worlds/restores/offsite-world.ts';
import { readSharing } from '../worlds/restores/shared-snapshots.ts';
import { backupsOf } from '../worlds/restores/velero-world.ts';
import type { ScenarioMatrix, Situation } from './scenario-matrix.ts';

const cluster = 'prod';

function copying(end: RecoveryStatus, cancelledIn?: string): Situation {
  return {
    workflowId: (policy) => workflowId({ cluster, policy }),
    ...(cancelledIn !== undefined && { cancelledIn }),
    inventory: (name) => ({
      policies: {
        backups: {
          [name]: { namespaces: [name], copies: [{ ...offsite, ...(end === 'recovered' && { lockDays: 1 }) }] },
        },
      },
    }),
    async prepare({ sandbox, access }, name) {
      await deployLightWorkloads(access, name, 1);
      return {
        input: { cluster, policy: name, approval: 'automatic' },
        async problems(result, recoveryId) {
          const backup = (await backupsOf(access, recoveryId))[0]?.metadata?.name ?? '';
          const destination = openDestination(sandbox);
          const states = (await destination.listSnapshots(backup)).map(({ State }) => State).join();
          const keys = (await destination.listFiles(backup)).map(({ Key = '' }) => Key);
          const isFinished = keys.some((key) => key.startsWith('manifests/'));
          const sharing = await readSharing(sandbox, access, backup);
          return [
            ...(result.status === end ? [] : [`the run ended ${JSON.stringify(result)} instead of ${end}`]),
            ...(isFinished || end !== 'recovered' ? [] : ['the copy has no manifest']),
            ...(states === (isFinished ? 'completed' : '')
              ? []
              : [`the destination has snapshots in the states [${states}]`]),
            ...(new Set(keys).size === keys.length ? [] : ['a file was stored twice']),
            ...sharing.flatMap(({ accounts, tags }) => [...accounts, ...tags]).map((left) => `still shared: ${left}`),
          ];
        },
        remove: async () => {},
      };
    },
  };
}

const situations = {
  'off-site': copying('recovered'),
  'off-site-cancelled': copying('cancelled', 'finishOffsiteCopy'),
};
const always = [{ situation: 'off-site' }] as const;
const once = [{ situation: 'off-site', points: ['after'] }] as const;

export const matrix: ScenarioMatrix<keyof typeof situations> = {
  slug: 'cluster-backup',
  workflowType,
  apart: true,
  extras: ['velero', 'regions'],
  situations,
  entries: {
    surveyOffsiteCopies: once,
    readOffsiteTargets: once,
    prepareOffsiteBucket: always,
    copyOffsiteSnapshots: always,
    finishOffsiteCopy: always,
    releaseOffsiteSource: always,
    expireOffsiteCopies: always,
    readOffsiteCopy: once,
    discardOffsiteCopies: [{ situation: 'off-site-cancelled' }],
  },
};
