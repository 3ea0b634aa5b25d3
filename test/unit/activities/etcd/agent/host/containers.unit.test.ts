/** When a static pod is believed to be stopped, and which containers are its own. */
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { containersOf } from '../../../../../../activities/etcd/agent/host/containers.ts';
import { proveStopped, stopPods } from '../../../../../../activities/etcd/agent/host/pods.ts';
import { TestPace } from '../../../../../adapters/test-pace.ts';
import {
  containerOf,
  etcdManifest,
  type HostFolder,
  hostFolder,
  setRuntime,
} from '../../../../../worlds/etcd/host-folder.ts';

let here: HostFolder;

beforeEach(() => {
  here = hostFolder();
  here.write('manifests/etcd.yaml', etcdManifest(here));
  setRuntime(here, []);
});
afterEach(() => here.remove());

describe('the proof that etcd does not run', () => {
  const proof = () => proveStopped(here.host, ['etcd'], new TestPace());
  const parked = (text = etcdManifest(here)) => {
    rmSync(here.at('manifests/etcd.yaml'));
    here.write('parked/etcd.yaml', text);
  };

  it('names its containers that exited and its ports that are closed; other pods do not matter', async () => {
    parked();
    setRuntime(here, [containerOf('kube-apiserver', 'RUNNING'), containerOf('etcd', 'EXITED')]);
    expect(await proof()).toMatchObject([
      { pod: 'etcd', exitedContainers: ['abcdefabcdefabcdef'], closedPorts: ['127.0.0.1:1'] },
    ]);
    expect(here.read('asked')).toBe('ps -a -o json\n');
  });

  it.each(['RUNNING', 'CREATED', 'UNKNOWN'])('is not given by a container that is %s', async (state) => {
    parked();
    setRuntime(here, [containerOf('etcd', state)]);
    await expect(proof()).rejects.toMatchObject({ code: 'not-proved-stopped' });
  });

  it('waits for a container that the kubelet restarted just after the manifest was parked', async () => {
    parked();
    setRuntime(here, [containerOf('etcd', 'RUNNING')]);
    const pace = new TestPace();
    pace.onSleep = () => setRuntime(here, [containerOf('etcd', 'EXITED')]);
    expect(await proveStopped(here.host, ['etcd'], pace)).toMatchObject([{ pod: 'etcd' }]);
  });

  it('is not given by a manifest that is in place, specifies no port, or is not there', async () => {
    await expect(proof()).rejects.toThrow('etcd manifest is still in');
    parked(etcdManifest(here, { flags: { 'listen-client-urls': '' } }));
    await expect(proof()).rejects.toThrow('specifies no port');
    rmSync(here.at('parked/etcd.yaml'));
    await expect(proof()).rejects.toThrow('no manifest of etcd');
  });

  it('is not given by a runtime that fails or talks nonsense', async () => {
    parked();
    setRuntime(here, [], 1);
    await expect(proof()).rejects.toMatchObject({ code: 'unavailable' });
    for (const answer of ['', 'null', '{"containers": {}}', '[']) {
      here.write('crictl', `#!/bin/sh\necho '${answer}'\n`, 0o755);
      await expect(proof()).rejects.toMatchObject({ code: 'unavailable' });
    }
  });
});

describe('containers of a static pod', () => {
  const pod = { name: 'etcd', namespace: 'kube-system', uid: null };
  const label = (key: string, value: string) => ({ [`io.kubernetes.pod.${key}`]: value });

  it('are its own by namespace, name and the uid of a pod of a file', () => {
    const ids = ['abcdefabcdefabcdef'];
    expect(containersOf(pod, [containerOf('etcd', 'RUNNING')])).toEqual({ running: ids, exited: [], doubtful: [] });
    expect(containersOf(pod, [containerOf('etcd', 'EXITED')])).toEqual({ running: [], exited: ids, doubtful: [] });
    for (const state of ['CREATED', 'UNKNOWN'])
      expect(containersOf(pod, [containerOf('etcd', state)]).running).toEqual(ids);
  });

  it.each([
    ['of another namespace', label('namespace', 'apisix')],
    ['of a pod of the API server', label('uid', '01234567-89ab-7cde-8f01-23456789abcd')],
    ['of another pod', label('name', 'apisix-0')],
    ['of a static pod whose name begins alike', label('name', 'etcd-events-ip-10-0-0-1')],
  ])('are none that only have the name: %s', (_whose, labels) => {
    const found = containersOf(pod, [containerOf('etcd', 'RUNNING', labels)], ['etcd', 'etcd-events']);
    expect(found).toEqual({ running: [], exited: [], doubtful: [] });
  });

  it('count against a proof and are never stopped where nothing tells whose they are', async () => {
    setRuntime(here, [{ ...containerOf('etcd', 'RUNNING'), labels: {} }]);
    const stopping = stopPods(here.host, { pods: ['etcd'], limitSeconds: 0.2, graceSeconds: 0.1 }, new TestPace());
    await expect(stopping).rejects.toMatchObject({ code: 'static-pod-running' });
    expect(here.read('asked')).not.toContain('stop');
  });
});
