/** What is taken out of an object of each kind before it is created, and what must stay in it. */

import { describe, expect, it } from 'vitest';
import { crdResource } from '../../../../../activities/restore/plan/definitions.ts';
import { applyItemActions } from '../../../../../activities/restore/transform/item-actions.ts';
import { readOperation } from '../../../../../activities/restore/transform/modifiers.ts';
import { getCreationSkip } from '../../../../../activities/restore/transform/skipped-objects.ts';
import { classifyVolumes, noVolumes, prepareVolume } from '../../../../../activities/restore/transform/volumes.ts';
import type { BackupMethod } from '../../../../../activities/velero/api/volume-infos.ts';
import { objectOf, savedAs } from '../apply/objects-of.ts';

const context = { mapping: {}, keepNodePorts: false, volumes: noVolumes };
const acted = (resource: string, rest: object, metadata: object = {}) =>
  applyItemActions(resource, objectOf('web', rest, metadata), context);
const called = (...names: string[]) => names.map((name) => ({ name }));

it('a pod loses the token of its account in every container, and no other volume', () => {
  const spec = (volumes: object) => ({
    serviceAccountName: 'web',
    volumes,
    containers: [{ volumeMounts: volumes }],
    initContainers: [{ volumeMounts: volumes }],
  });
  expect(acted('pods', { spec: spec(called('web-token-x', 'api-token-x')) }).spec).toEqual(spec(called('api-token-x')));
});

it('only the token of a service account is emptied, and its account forgets it', () => {
  const data = { token: 'a', 'ca.crt': 'b', namespace: 'c' };
  const type = 'kubernetes.io/service-account-token';
  expect(acted('secrets', { data }).data).toEqual(data);
  expect(acted('secrets', { data, type }, { annotations: { 'kubernetes.io/service-account.uid': '1' } })).toEqual(
    objectOf('web', { type, data: { namespace: 'c' } }, { annotations: {} }),
  );
  expect(acted('serviceaccounts', { secrets: called('web-token-x', 'own') }).secrets).toEqual(called('own'));
});

it.each([
  ['v1', true, true],
  ['v1', false, false],
  ['v1beta1', true, false],
])('a definition of %s with preserveUnknownFields %s is rewritten: %s', (version, preserve, rewritten) => {
  const spec = (preserveUnknownFields: boolean, openAPIV3Schema = {}) => ({
    preserveUnknownFields,
    versions: [{ schema: { openAPIV3Schema } }],
  });
  expect(acted(crdResource, { apiVersion: `apiextensions.k8s.io/${version}`, spec: spec(preserve) }).spec).toEqual(
    rewritten ? spec(false, { 'x-kubernetes-preserve-unknown-fields': true }) : spec(preserve),
  );
});

it.each([
  ['v1', 'Some', 'None'],
  ['v1', 'NoneOnDryRun', 'NoneOnDryRun'],
  ['v1beta1', 'Some', 'Some'],
])('a webhook of %s with the side effects %s gets %s', (version, sideEffects, after) => {
  const group = 'admissionregistration.k8s.io';
  expect(
    acted(`mutatingwebhookconfigurations.${group}`, { apiVersion: `${group}/${version}`, webhooks: [{ sideEffects }] })
      .webhooks,
  ).toEqual([{ sideEffects: after }]);
});

describe('a Service', () => {
  const applied = (spec: object) => ({
    annotations: { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec }) },
  });
  const managed = (spec: object) => ({ managedFields: [{}, { fieldsV1: { 'f:spec': spec } }] });
  const ports = [
    { name: 'http', port: 80, protocol: 'TCP', nodePort: 30001 },
    { port: 81, protocol: 'TCP', nodePort: 30002 },
  ];

  it.each<[object, object, readonly number[]]>([
    [{}, {}, []],
    [{ type: 'ExternalName' }, {}, [30001, 30002, 30003]],
    [{ externalTrafficPolicy: 'Cluster' }, {}, [30003]],
    [{}, applied({ ports: [{ name: 'http', nodePort: 30002 }] }), [30001]],
    [{}, applied({ ports: [{ name: 'http', nodePort: 0 }, { nodePort: 30002 }] }), [30002]],
    [{}, applied({ healthCheckNodePort: 30003 }), [30003]],
    [{}, managed({ 'f:healthCheckNodePort': {} }), [30003]],
    [{}, managed({ 'f:ports': { 'k:{"port":81,"protocol":"TCP"}': { 'f:nodePort': {} } } }), [30002]],
  ])('with %j and %j keeps the node ports %j', (change, metadata, kept) => {
    const { spec } = acted(
      'services',
      { spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local', ports, healthCheckNodePort: 30003, ...change } },
      metadata,
    );
    expect(
      JSON.stringify(spec)
        .match(/3000\d/g)
        ?.map(Number) ?? [],
    ).toEqual(kept);
  });
});

describe('volumes', () => {
  const volume = (name: string, policy = 'Retain') =>
    savedAs('persistentvolumes', name, { spec: { persistentVolumeReclaimPolicy: policy } });
  const saved = [volume('kept'), volume('empty', 'Delete'), volume('csi'), volume('files'), volume('ebs', 'Delete')];
  const data = new Map<string, BackupMethod>([
    ['csi', 'csi-snapshot'],
    ['files', 'file-system'],
    ['ebs', 'native-snapshot'],
  ]);

  it('come back by where their data is, and never before their EBS volume is made', () => {
    const ends = (made = {}) =>
      saved.map((one) => getCreationSkip(one, classifyVolumes(saved, data, made))?.kind ?? 'create');
    expect(ends()).toEqual(['create', 'skip', 'skip', 'skip', 'refuse']);
    expect(ends({ ebs: 'vol-2' }).at(-1)).toBe('create');
  });

  it.each([
    [{}, 'vol-2'],
    [{ 'failure-domain.beta.kubernetes.io/zone': 'a' }, 'aws://a/vol-2'],
  ])('in-tree with the labels %j name %s', (labels, volumeID) => {
    const object = objectOf('ebs', { spec: { awsElasticBlockStore: { volumeID: 'vol-1' } } }, { labels });
    expect(prepareVolume(object, { ...noVolumes, made: { ebs: 'vol-2' } }, {}).spec).toEqual({
      awsElasticBlockStore: { volumeID },
    });
    expect(prepareVolume(object, noVolumes, {}).spec).toEqual(object.spec);
  });

  it('are claimed without what the old cluster bound and chose', () => {
    const old = [
      'pv.kubernetes.io/bound-by-controller',
      'volume.kubernetes.io/storage-provisioner',
      'volume.beta.kubernetes.io/storage-provisioner',
      'volume.kubernetes.io/selected-node',
      'velero.io/volume-snapshot-name',
      'velero.io/data-upload-name',
    ];
    const claim = { spec: { volumeName: 'kept' } };
    expect(
      acted('persistentvolumeclaims', claim, { annotations: Object.fromEntries(old.map((name) => [name, 'x'])) }),
    ).toEqual(objectOf('web', claim));
  });
});

describe('the value of a patch is read as Velero reads it', () => {
  const read = (value: string) => readOperation({ operation: 'add', path: '/a', value });

  it.each([
    ['-12.25e+10', -12.25e10],
    ['1e3', 1000],
    ['null', null],
    ['"12"', '12'],
    ['[1, 2]', [1, 2]],
  ])('%s is %j', (text, value) => {
    expect(read(text)).toMatchObject({ value });
  });

  it.each(['', 'v1', '1Gi', 'untrue', 'nullable', '0x1f'])('%j is text', (value) => {
    expect(read(value)).toMatchObject({ value });
  });

  it.each(['.25', '0x1f.a8p-10', '0x1p1', '0x.a8p1', 'NaN', '"open', 'closed"'])('%s is no JSON', (text) => {
    expect(() => read(text)).toThrow('not valid JSON');
  });
});
