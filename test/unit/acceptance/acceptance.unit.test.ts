import { expect, it } from 'vitest';
import { isOwnSnapshot } from '../../../acceptance/clean-up.ts';
import { chooseStorageClass, Database } from '../../../acceptance/database.ts';
import { parseSize } from '../../../acceptance/options.ts';
import { buildRecord } from '../../../acceptance/report.ts';
import { translateAwsError } from '../../../activities/aws/core/translate.ts';

it('reads sizes, and rejects one without a unit or beyond its bounds', () => {
  expect(['64Mi', '10GiB', '0.5g'].map(parseSize)).toEqual([64, 10_240, 512]);
  for (const text of ['10', '0Mi', '-1Gi', '2000Gi']) expect(() => parseSize(text)).toThrow('such as 10Gi');
});

it('uses the in-tree class of a new EKS cluster, and no class of another driver', () => {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const classes = [
    { metadata: { name: 'efs', annotations }, provisioner: 'efs.csi.aws.com' },
    { metadata: { name: 'gp2' }, provisioner: 'kubernetes.io/aws-ebs' },
  ];
  expect(chooseStorageClass(classes, undefined)).toBe('gp2');
  expect(() => chooseStorageClass(classes, 'efs')).toThrow('The cluster has: gp2');
});

it.each([
  [{ 'rekindle.io/acceptance': 'run' }, true],
  [{ 'velero.io/backup': 'run-1' }, true],
  [{ 'rekindle.io/recovery': 'r' }, true],
  [{ 'rekindle.io/recovery': 'r', 'velero.io/backup': 'nightly' }, false],
  [{ 'rekindle.io/recovery': 'r', 'aws:dlm:lifecycle-policy-id': 'p' }, false],
  [{}, false],
])('deletes a snapshot of its volume with the tags %j: %s', (tags, isOwn) => {
  expect(isOwnSnapshot({ Tags: Object.entries(tags).map(([Key, Value]) => ({ Key, Value })) }, 'run')).toBe(isOwn);
});

it('records the codes of errors, and nothing else of them', () => {
  const denied = { name: 'UnauthorizedOperation', message: 'User: arn:aws:sts::111122223333:assumed-role/acme/jo' };
  const call = { operation: 'EC2 CreateVolume', target: 'a volume from snap-01', region: 'eu-west-1', effect: true };
  const { message } = translateAwsError(denied, call);
  const run = { slug: 'volume-rebind', result: { status: 'refused', reason: 'forbidden', message }, steps: [] };

  const record = buildRecord(
    1,
    [{ title: 'lost volume', detail: message }],
    [run],
    'api error InvalidVolume.NotFound: vol-01',
  );

  expect(record.awsErrors).toEqual(['EC2 CreateVolume: UnauthorizedOperation', 'InvalidVolume.NotFound']);
  expect(JSON.stringify(record)).not.toMatch(/111122223333|acme|-01/);
});

it('blames the role of the driver for a denial, unless the run has deleted that volume', async () => {
  const message = 'Could not attach volume "vol-01" to node "i-1": api error UnauthorizedOperation';
  const database = new Database({ list: async () => [{ reason: 'FailedAttachVolume', message }] }, 'run');
  await expect(database.checkDriver()).rejects.toThrow('lacks an AWS permission');
  database.deletedVolumeIds.add('vol-01');
  await expect(database.checkDriver()).resolves.toBeUndefined();
});
