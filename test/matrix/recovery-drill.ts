import { workflowType } from '../../workflows/scenarios/recovery-drill/contract.ts';
import { rehearsing } from './rehearsing.ts';
import type { ScenarioMatrix } from './scenario-matrix.ts';

const rehearsed = [{ situation: 'rehearsed' }] as const;
const end = 'cancelled';

const cancelled = {
  'cancelled-proving': rehearsing({ end, cancelledIn: 'probeProduction' }),
  'cancelled-syncing': rehearsing({ end, cancelledIn: 'waitBackupSynced', withVolume: true }),
  'cancelled-restoring': rehearsing({ end, cancelledIn: 'watchRestore', withVolume: true }),
  'cancelled-applying': rehearsing({ end, cancelledIn: 'applyObjects' }),
  'cancelled-judging': rehearsing({ end, cancelledIn: 'judgeRestored' }),
  'cancelled-waiting': rehearsing({ end, cancelledIn: 'waitRestoredReady' }),
  'cancelled-checking': rehearsing({ end, cancelledIn: 'checkDrillData' }),
  'cancelled-proving-again': rehearsing({ end, cancelledIn: 'probeProduction#2' }),
};
/** The other points of a restore are cases of the scenarios that restore. */
const atEffect = [{ situation: 'rehearsed', points: ['effect'] }] as const;

export const matrix: ScenarioMatrix = {
  slug: 'recovery-drill',
  workflowType,
  extras: ['dr'],
  // Lanes share no lease, so each drill would take the namespaces of the others for leftovers.
  hosts: 1,
  situations: {
    rehearsed: rehearsing({ end: 'recovered' }),
    'with-volume': rehearsing({ end: 'recovered', withVolume: true }),
    'cancelled-isolating': rehearsing({ end, cancelledIn: 'isolateNamespaces' }),
    ...cancelled,
  },
  steeredIn: { situation: 'rehearsed', activity: 'acquireScopes' },
  entries: {
    surveyDrillGround: rehearsed,
    findEarlierDrills: rehearsed,
    isolateNamespaces: rehearsed,
    probeProduction: [{ situation: 'rehearsed' }, { situation: 'rehearsed', call: 2, points: ['effect'] }],
    ensureReadOnlyLocation: [{ situation: 'with-volume', points: ['effect'] }],
    createRestore: [{ situation: 'with-volume', points: ['effect'] }],
    applyObjects: atEffect,
    judgeRestored: atEffect,
    waitRestoredReady: atEffect,
    checkDrillData: rehearsed,
    // Cancelled so early, it has nothing to remove.
    findDrillRemains: [...rehearsed, { situation: 'cancelled-isolating', points: ['effect'] }],
    removeDrillRemains: [
      ...rehearsed,
      ...Object.keys(cancelled).map((situation) => ({ situation, points: ['effect'] as const })),
    ],
  },
};
