/** What the activities of a worker let in, each by its own schema. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { Input } from '../../../activities/runtime/checked-inputs.ts';
import { activityInputs, mergeActivities } from '../../../worker/activity-inputs.ts';

const schemas = Object.values(activityInputs).flatMap((system) => Object.entries<z.ZodType>(system));
const recoveryId = '01234567-89ab-7cde-8f01-23456789abcd';
const identity = { recoveryId, workflowId: 'volume-rebind/prod/shop/data' };

const refusal = (schema: z.ZodType, input: unknown) => {
  const [issue] = schema.safeParse(input).error?.issues ?? [];
  return issue === undefined ? null : issue.path.join('.');
};

/** Drawn once for all schemas: making the values costs more than judging them. */
const anyJson = fc.sample(fc.jsonValue(), 200);

it.each(schemas)('%s takes nothing that it does not know', (_name, schema) => {
  expect(schema.safeParse({ command: 'rm' }).error?.issues).toContainEqual(
    expect.objectContaining({ code: 'unrecognized_keys', keys: ['command'] }),
  );
  expect(anyJson.filter((input) => schema.safeParse(input).success)).toEqual([]);
});

describe('a worker refuses', () => {
  const { ec2, claims, nodes, s3, restores, etcd, volumeSets } = activityInputs;
  const listed = { region: 'us-east-1', bucket: 'lists' };
  const list = { bucket: 'lists', key: 'reports/x/list.json', sha256: 'a'.repeat(64), objects: 1 };

  it.each<[string, z.ZodType, object, string]>([
    [
      'a path as a namespace',
      claims.readClaimFacts,
      { cluster: 'prod', namespace: 'a/pods/x?', claim: 'c' },
      'namespace',
    ],
    ['a path as a claim', claims.readClaimFacts, { cluster: 'prod', namespace: 'a', claim: '../../secrets' }, 'claim'],
    ['a path as a recovery', nodes.unfenceNodes, { cluster: 'prod', recoveryId: '../x' }, 'recoveryId'],
    ['a list as a cluster', etcd.readControlPlane, { cluster: ['prod'] }, 'cluster'],
    ['a host as a region', ec2.readVolume, { region: 'evil.example/', volumeId: 'vol-1' }, 'region'],
    [
      'another folder as a bucket',
      s3.saveReport,
      { region: 'minio', bucket: 'a/../b', prefix: 'p', json: '', markdown: '' },
      'bucket',
    ],
    [
      'a key that leaves its folder',
      restores.waitRestoredReady,
      { cluster: 'prod', lists: listed, list: { ...list, key: 'reports/../etcd/x' }, limitSeconds: 1 },
      'list.key',
    ],
    [
      'a PersistentVolume whose name is a path',
      volumeSets.revertVolumeSets,
      withPvc({ oldPv: { name: 'pv', uid: 'a', definition: { metadata: { name: '../nodes/x' } } } }),
      'sets.0.pvcs.0.oldPv.definition.metadata.name',
    ],
    [
      'a namespace without a name',
      volumeSets.bindVolumeSets,
      withPvc({ newNamespace: { labels: {}, annotations: {} } }),
      'sets.0.pvcs.0.newNamespace.name',
    ],
  ])('%s', (_what, schema, input, path) => {
    expect(refusal(schema, input)).toBe(path);
  });
});

it('objects of Kubernetes come in whole, whatever their kind has', () => {
  const original = {
    apiVersion: 'v1',
    metadata: { name: 'pv', labels: { a: 'b' } },
    spec: { csi: { fsType: 'ext4' } },
  };
  const input = withPvc({ oldPv: { name: 'pv', uid: 'a', definition: original } });
  expect(activityInputs.volumeSets.revertVolumeSets.parse(input)).toEqual(input);
});

it('an activity cannot be registered without a schema', () => {
  const system = { look: async () => 'seen', act: async () => 'done' };
  const inputs = { look: z.undefined() } as never;
  expect(() => mergeActivities({ system }, { system: inputs })).toThrow('the activity act has no schema');
  expect(() => mergeActivities({ system }, {} as never)).toThrow('the system system has no schemas');
});

it('an input type has the fields of its schema, and no others', () => {
  const schema = z.strictObject({ name: z.string() });
  const known: Input<typeof schema> = { name: 'a' };
  // @ts-expect-error `deep` is not in the schema
  const unknown: Input<typeof schema> = { name: 'a', deep: true };
  expect([known, unknown].map((input) => schema.safeParse(input).success)).toEqual([true, false]);
});

function withPvc(fields: object) {
  const pvcs = [{ namespace: 'shop', name: 'data', bind: 'swap-pv', source: { kind: 'pv' }, ...fields }];
  return { cluster: 'prod', region: 'us-east-1', ...identity, sets: [{ id: 'shop/data', holds: [], pvcs }] };
}
