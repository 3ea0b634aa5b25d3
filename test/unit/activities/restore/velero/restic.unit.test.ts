import { describe, expect, it } from 'vitest';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import { assertUploaderSupported, hasRestic } from '../../../../../activities/restore/velero/file-volumes.ts';

describe('data that restic has saved', () => {
  const claim: PlannedObject = {
    ...{ resource: 'persistentvolumeclaims', kind: 'PersistentVolumeClaim', from: 'shop', namespace: 'shop' },
    ...{ name: 'data', action: 'create' },
  };
  const infosOf = (uploaderType: string) =>
    JSON.stringify([
      { pvcNamespace: 'shop', pvcName: 'data', pvbInfo: { uploaderType } },
      { pvbInfo: { uploaderType, podNamespace: 'shop', podName: 'db-0', volumeName: 'scratch' } },
    ]);
  const demand =
    (planned: readonly PlannedObject[], version: string, uploader = 'restic') =>
    () =>
      assertUploaderSupported(planned, { infos: infosOf(uploader), file: 'f', version });

  it('is refused by name where Velero has no restic any more', () => {
    const pod: PlannedObject = { ...claim, resource: 'pods', kind: 'Pod', name: 'db-0' };
    expect(demand([claim, pod], 'v1.19.0')).toThrow(/PVC shop\/data, volume scratch of pod shop\/db-0 .*restic/);
  });

  it.each([
    ['Velero can read it', [claim], 'v1.18.3', 'restic'],
    ['kopia has saved it', [claim], 'v1.19.0', 'kopia'],
    ['it does not come back', [{ ...claim, action: 'same' }], 'v1.19.0', 'restic'],
    ['nobody knows the version', [claim], '', 'restic'],
  ] as const)('is no reason where %s', (_why, planned, version, uploader) => {
    expect(demand(planned, version, uploader)).not.toThrow();
  });

  it.each([
    ['v1.18.3', true],
    ['v1.19.0-rc.1', false],
    ['v2.0.0', false],
    ['main', true],
  ])('Velero %s reads it: %s', (version, reads) => {
    expect(hasRestic(version)).toBe(reads);
  });
});
