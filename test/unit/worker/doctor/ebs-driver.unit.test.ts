import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { requireStorageClass } from '../../../../acceptance/storage.ts';
import { autoModeDriver, ebsDriver, inTreeEbs } from '../../../../contracts/ebs-driver.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { checkEbsDriver, evaluateStorageSetup } from '../../../../worker/doctor/check-ebs-driver.ts';
import { checkPermissions } from '../../../../worker/doctor/check-permissions.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';

const cluster = { kind: 'eks', region: 'eu-west-1', eks: { name: 'Shop' }, features: ['volume-rebind'] };
const target = { name: 'prod', cluster, kubectl: { prepare: [], command: 'kubectl' } };
const classOf = (name, provisioner) => ({ metadata: { name }, provisioner });
const gp2 = classOf('gp2', inTreeEbs);
const inTreePv = { spec: { awsElasticBlockStore: { volumeID: 'vol-01' } }, status: { phase: 'Bound' } };

function chooseClass(drivers, storageclasses, wanted?) {
  const objects = { csidrivers: drivers.map((name) => ({ metadata: { name } })), storageclasses };
  return requireStorageClass({ context: 'prod', list: async (kind) => objects[kind] }, 'prod', cluster, wanted);
}

it.each([
  ['a new cluster', ['efs.csi.aws.com'], [gp2], [], ['warn', 'ok']],
  ['a cluster with neither', [], [], [], ['warn', 'warn']],
  ['a cluster with the add-on', [ebsDriver], [gp2], [inTreePv], ['ok', 'ok']],
  ['a new Auto Mode cluster', [autoModeDriver], [gp2], [], ['ok', 'warn']],
  ['a cluster that moved to Auto Mode without its PVs', [autoModeDriver], [gp2], [inTreePv], ['fail', 'warn']],
])('checks the driver and the class of %s', (_title, drivers, classes, pvs, states) => {
  expect(evaluateStorageSetup(target, { drivers, classes, pvs }).map(({ state }) => state)).toEqual(states);
});

it('prints a command whose class has a free name, and is the one that the acceptance run then takes', async () => {
  const classes = [gp2, classOf('gp3', ebsDriver)];
  const [, { mend }] = evaluateStorageSetup(target, { drivers: [autoModeDriver], classes, pvs: [] });
  const created = JSON.parse(execFileSync('sh', ['-c', `kubectl() { cat; }; ${mend}`], { encoding: 'utf8' }));
  expect(await chooseClass([autoModeDriver], [...classes, created])).toBe('gp3-2');
  await expect(chooseClass([autoModeDriver], [...classes, created], 'gp2')).rejects.toThrow('has: gp3-2');
});

it('stops the acceptance run on a new cluster, with the command that adds the driver', async () => {
  await expect(chooseClass([], [gp2])).rejects.toThrow(/eksctl create addon .*Shop.* aws-ebs-csi-driver/);
});

it('does not report a missing driver if it may not list them', async () => {
  const port = { list: () => Promise.reject(new RekindleError('forbidden', 'no')) };
  expect(await checkEbsDriver(target, port)).toMatchObject([{ state: 'warn', unknown: 'forbidden' }]);
});

it.each([
  ['patch volumeattachments', 'warn', 0],
  ['patch persistentvolumes', 'fail', 1],
])('reports a role without %s as %s', async (denied, state, obstacles) => {
  const port = Object.assign(new FakeKubernetes(), { allows: (permission) => permission !== denied });
  const { findings, permissions } = await checkPermissions('prod', cluster, {
    port,
    veleroNamespace: null,
    getFix: () => 'fix',
  });
  expect(findings.filter((one) => one.state !== 'ok')).toMatchObject([{ state, mend: 'fix' }]);
  expect(permissions.missing.get('volume-rebind')).toHaveLength(obstacles);
});
