/** What a StorageClass says of a volume that is made in place of its driver. */

import { describe, expect, it } from 'vitest';
import type { StorageClassState } from '../../../activities/kubernetes/volumes/contract.ts';
import { classTags, classWarnings, fileSystemOf } from '../../../contracts/class-parameters.ts';
import { ebsDriver, parameterOf } from '../../../contracts/ebs-driver.ts';

const made = { namespace: 'shop', claim: 'data', volumeName: 'pvc-1' };
const classOf = (parameters: Record<string, string>): StorageClassState => {
  return { name: 'fast', provisioner: ebsDriver, parameters, bindingMode: 'Immediate', mountOptions: [] };
};

it('a parameter is found in any case; an empty one is none, and so is that of no class', () => {
  const storageClass = classOf({ TYPE: 'io2', iops: '' });
  expect(parameterOf(storageClass, 'Type')).toBe('io2');
  expect(parameterOf(storageClass, 'iops')).toBeNull();
  expect(parameterOf(storageClass, 'throughput')).toBeNull();
  expect(parameterOf(null, 'type')).toBeNull();
});

it('the file system by its new name wins over the old one', () => {
  expect(fileSystemOf(classOf({ fsType: 'ext3', 'csi.storage.k8s.io/fstype': 'xfs' }))).toBe('xfs');
});

describe('the tags of a class', () => {
  it.each<[string, Record<string, string>, Record<string, string>]>([
    ['none', {}, {}],
    [
      'a ratio that does not grow',
      { allowAutoIOPSIncreaseOnModify: 'no' },
      { [`${ebsDriver}/AllowAutoIOPSIncreaseOnModify`]: 'false' },
    ],
    ['a tag in any case', { TagSpecification_1: 'team=shop' }, { team: 'shop' }],
    ['a tag whose name is one letter', { tagSpecification_1: 'a=b' }, { a: 'b' }],
    ['no tag without a name, or without a value', { tagSpecification_1: '=b', tagSpecification_2: 'b' }, {}],
    ['nothing of what only looks like a tag', { type: 'a=b' }, {}],
    ['no tag with a template that stands for nothing here', { tagSpecification_1: 'a={{ .toString }}' }, {}],
    ['templates with many blanks', { tagSpecification_1: 'a={{    .PVCName    }}' }, { a: 'data' }],
  ])('%s', (_what, parameters, tags) => {
    expect(classTags(classOf(parameters), made)).toEqual(tags);
  });

  it('are none without a class, and then there is nothing to warn of', () => {
    expect(classTags(null, made)).toEqual({});
    expect(classWarnings(null)).toEqual([]);
  });
});

it('warns of what is on, not of what is off or known', () => {
  const off = { blockAttachUntilInitialized: 'false', type: 'gp3', tagSpecification_1: 'a=b' };
  expect(classWarnings(classOf(off))).toEqual([]);
  const on = { blockAttachUntilInitialized: 'true', constructor: 'x', tagSpecification_1: 'a={{ .Other }}' };
  expect(classWarnings(classOf(on))).toEqual([
    expect.stringMatching(/^StorageClass fast, blockAttachUntilInitialized: .*hours$/),
    'StorageClass fast: Rekindle does not support parameter constructor, so it has no effect on the new volume',
    'StorageClass fast: the template of tag a is not supported; add the tag to the new volume manually',
  ]);
});
