/** `npm run acceptance` with real kubelets, the EBS CSI driver and Velero. */
import { delimiter, dirname } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { renderRbac } from '../../config/rbac.ts';
import { listFeatures } from '../../contracts/features.ts';
import { frontAdmin } from '../../sandbox/aws/parts.ts';
import { listResources, runAcceptance } from '../worlds/acceptance-run.ts';
import { installVelero } from './lab/add-ons.ts';
import { postgresImage } from './lab/images.ts';
import { adminKubeconfig, apply, kubectl, production } from './lab/kubernetes.ts';
import { awsEnvironment, cluster, lab, partPath } from './lab/layout.ts';
import { configureRekindle, describeInventory, workerKubeconfig } from './lab/rekindle.ts';

const options = ['--yes', '--size', '32Mi', '--image', postgresImage, '--storage-class', 'acceptance'];
let env: Record<string, string>;
let before: string[];

beforeAll(async () => {
  await installVelero(production, 'rekindle-velero');
  const inventory = describeInventory();
  const entry = inventory.clusters[cluster];
  Object.assign(entry, { kubeconfig: workerKubeconfig, buckets: { ...entry.buckets, velero: 'rekindle-velero' } });
  const features = [...listFeatures(entry)];
  await configureRekindle(inventory, features);
  await kubectl(['apply', '-f', '-'], { input: renderRbac(features, 'velero') });
  const storageClass = { provisioner: 'ebs.csi.aws.com', volumeBindingMode: 'WaitForFirstConsumer' };
  await apply(null, [
    { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'acceptance' }, ...storageClass },
  ]);
  await kubectl(['-n', 'velero', 'wait', '--for=jsonpath={.status.phase}=Available', 'bsl', '--all', '--timeout=4m']);
  env = {
    ...awsEnvironment,
    PATH: [await partPath('kubeadm', 'bin'), dirname(await partPath('temporal')), process.env.PATH].join(delimiter),
    KUBECONFIG: adminKubeconfig,
    KUBECACHEDIR: lab.path('kubectl-cache'),
    REKINDLE_CONFIG: lab.path('rekindle.yaml'),
    REKINDLE_CODEC_KEYS: lab.path('secrets', 'codec-keys.json'),
  };
  before = await listResources(env);
});

const listAdded = async () => (await listResources(env)).filter((name) => !before.includes(name));

test('the acceptance run passes, and leaves nothing', async () => {
  const { output } = await runAcceptance(env, options);
  console.log(output);

  expect(output).toMatch(/\n6 passed, 0 failed\n$/);
  expect(await listAdded()).toEqual([]);
});

test('it names a CSI driver that may not attach volumes, and leaves nothing', async ({ onTestFinished }) => {
  const front = frontAdmin(lab);
  onTestFinished(() => front.removeFaults());
  for (const action of ['AttachVolume', 'DeleteVolume'])
    await front.fail({ userAgent: 'aws-ebs-csi-driver', action, code: 'UnauthorizedOperation', status: 403 });

  const { output, record } = await runAcceptance(env, options);
  console.log(output);

  expect(output).toMatch(/the EBS CSI driver lacks an AWS permission.*passed, 1 failed\n$/s);
  expect(JSON.parse(record).awsErrors).toContain('UnauthorizedOperation');
  expect(await listAdded()).toEqual([]);
});
