/** The pods of restore tests, in place of the activities that create and run them. A copy holds what its snapshot holds. */
import { type Cloud, type Data, getSnapshotState } from '../aws/cloud.ts';
import { minute, sleep } from '../clock.ts';

export function simulateTestCopies(cloud: Cloud) {
  /** By recovery id, for each pod. */
  const copies = new Map<string, (Data | string)[]>();

  function createVolume(snapshotId: string): Data | string {
    const snapshot = cloud.snapshots.get(snapshotId);
    if (snapshot === undefined) return `The snapshot '${snapshotId}' does not exist.`;
    if (getSnapshotState(snapshot) !== 'completed' || snapshot.isArchived)
      return `${snapshotId} is in an invalid state`;
    const { state } = cloud.keys.get(snapshot.keyArn);
    return state === 'Enabled' ? snapshot.data : `the volume's KMS key is ${state}`;
  }

  return {
    async createTestCopies({ recoveryId, copies: wanted }) {
      const volumes = wanted.map(({ requests: [{ snapshotId }] }) => createVolume(snapshotId));
      copies.set(recoveryId, volumes);
    },
    async startTestCopy({ recoveryId, index }) {
      await sleep(minute);
      const data = copies.get(recoveryId)[index];
      if (typeof data === 'string') return { outcome: 'untested', detail: data };
      if (!data.cannotStart) cloud.passedTests.set(data.writer, Date.now());
      return data.cannotStart
        ? { outcome: 'failed', detail: 'the snapshot holds no database: there is no file global/pg_control' }
        : { outcome: 'started', detail: 'PostgreSQL started' };
    },
    runCheck: async () => ({
      server: 'PostgreSQL 16.4',
      findings: [{ question: 'integrity', outcome: 'proved', detail: 'read 1 table', decides: true }],
      figures: { 'rows shop.orders': 1000 },
    }),
    deleteTestCopies: async ({ recoveryId }) => void copies.delete(recoveryId),
  };
}
