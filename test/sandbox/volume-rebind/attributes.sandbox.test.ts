import { describe, expect, it } from 'vitest';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { readMark } from '../../../sandbox/seed/light-workloads.ts';
import { deployTunedWorkload } from '../../worlds/tuned-workload.ts';
import { rebindGround } from './rebind-ground.ts';

const ground = rebindGround('rebind-attributes');

describe.concurrent('the new EBS volume', () => {
  it('has the type and IOPS of the VolumeAttributesClass, and the tag of the cluster-scoped driver policy', async () => {
    const { access } = ground;
    const app = await deployTunedWorkload(access, ground.namespace('io2'), { type: 'io2', iops: '8000' });
    await ground.loseVolume(app.namespace, app.name);

    const { result, report } = await ground.recover({ namespace: app.namespace, pvc: app.name });

    expect(result).toMatchObject({ status: 'recovered' });
    const volume = await access.cloud.volume((await ground.handleOf(app.volumeName)) ?? '');
    expect(volume).toMatchObject({ VolumeType: 'io2', Iops: 8000 });
    expect(volume?.Tags).toContainEqual({ Key: 'ebs.csi.aws.com/cluster-name', Value: 'prod' });
    expect(report.evidence[0]?.detail).toContain(`as requested by VolumeAttributesClass ${app.namespace}`);
    await access.api.delete(resources.attributesClasses, { name: app.namespace });
  });

  it('replaces an impaired gp3a volume only with force, with the same performance, and the old volume is kept', async () => {
    const { access } = ground;
    const parameters = { type: 'gp3a', iops: '6000', throughput: '500' };
    const app = await deployTunedWorkload(access, ground.namespace('impaired'), parameters);
    await access.front.impairVolume(app.volumeId);
    const input = { namespace: app.namespace, pvc: app.name };

    expect((await ground.recover(input)).result).toMatchObject({
      status: 'refused',
      reason: 'volume-impaired',
      next: expect.stringContaining(`enable-volume-io --region us-east-1 --volume-id ${app.volumeId}`),
    });
    expect((await ground.recover({ ...input, force: true })).result).toMatchObject({ status: 'recovered' });

    const volumeId = (await ground.handleOf(app.volumeName)) ?? '';
    expect(volumeId).not.toBe(app.volumeId);
    expect(await access.cloud.volume(volumeId)).toMatchObject({ VolumeType: 'gp3a', Iops: 6000, Throughput: 500 });
    expect([app.volumeId, volumeId].map((id) => readMark(access.context, id))).toEqual([app.mark, app.mark]);
    await access.api.delete(resources.attributesClasses, { name: app.namespace });
  });
});
