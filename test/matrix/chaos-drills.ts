/** Drills that break the drill cluster on purpose. One after another, on a sandbox of their own: others would notice. */
import { workflowType } from '../../workflows/scenarios/recovery-drill/contract.ts';
import { rehearsing } from './rehearsing.ts';
import type { ScenarioMatrix } from './scenario-matrix.ts';

const end = 'recovered';

export const matrix: ScenarioMatrix<
  'namespace' | 'volume' | 'node' | 'zone' | 'zone-evacuation' | 'etcd' | 'cancelled-breaking'
> = {
  slug: 'recovery-drill',
  workflowType,
  extras: ['dr'],
  hosts: 1,
  situations: {
    namespace: rehearsing({ end, kind: 'namespace' }),
    volume: rehearsing({ end, kind: 'volume' }),
    node: rehearsing({ end, kind: 'node' }),
    zone: rehearsing({ end, kind: 'zone' }),
    'zone-evacuation': rehearsing({ end, kind: 'zone-evacuation', withVolume: true }),
    etcd: rehearsing({ end, kind: 'etcd' }),
    'cancelled-breaking': rehearsing({ end: 'cancelled', kind: 'zone', cancelledIn: 'breakDrillCluster' }),
  },
  entries: {
    breakDrillCluster: [
      { situation: 'namespace' },
      { situation: 'volume', points: ['effect'] },
      { situation: 'node', points: ['effect'] },
      { situation: 'zone', points: ['effect'] },
      { situation: 'etcd', points: ['effect'] },
    ],
    previewRecovery: [{ situation: 'volume', points: ['effect'] }],
    deleteEvacuatedVolumes: [{ situation: 'zone-evacuation' }],
    resumeReplacement: [{ situation: 'node' }, { situation: 'cancelled-breaking', points: ['effect'] }],
  },
};
