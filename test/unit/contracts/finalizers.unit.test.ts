import { describe, expect, it } from 'vitest';
import {
  getFinalizerAdvice,
  listBlockingPvcFinalizers,
  listBlockingPvFinalizers,
} from '../../../contracts/finalizers.ts';

describe('a finalizer guards', () => {
  it.each([
    ['kubernetes.io/pv-protection', false],
    ['kubernetes.io/pv-controller', false],
    ['external-provisioner.volume.kubernetes.io/finalizer', false],
    ['external-attacher/ebs-csi-aws-com', false],
    ['example.com/external-attacher/mine', true],
    ['kubernetes.io/pvc-protection', true],
  ])('a PersistentVolume that nothing uses: %s %s', (finalizer, guards) => {
    expect(listBlockingPvFinalizers([finalizer])).toEqual(guards ? [finalizer] : []);
  });

  it.each([
    ['kubernetes.io/pvc-protection', false],
    ['snapshot.storage.kubernetes.io/pvc-as-source-protection', true],
    ['provisioner.storage.kubernetes.io/cloning-protection', true],
    ['example.com/mine', true],
  ])('a claim that no pod uses: %s %s', (finalizer, guards) => {
    expect(listBlockingPvcFinalizers([finalizer])).toEqual(guards ? [finalizer] : []);
  });

  it('until a person does what its owner waits for', () => {
    expect(getFinalizerAdvice('snapshot.storage.kubernetes.io/pvc-as-source-protection')).toContain('VolumeSnapshots');
    expect(getFinalizerAdvice('constructor')).toContain('remove it manually');
  });
});
