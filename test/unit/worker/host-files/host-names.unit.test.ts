import { expect, it } from 'vitest';
import { parseInventory } from '../../../../config/load.ts';
import { objectKey, objectName } from '../../../../contracts/names.ts';
import { parseArchiveUri } from '../../../../worker/host-files/archive.ts';

function parseHost(name: string) {
  const prod = { kind: 'self-managed', context: 'prod', region: 'us-east-1', buckets: { artefacts: 'acme' } };
  const inventory = { version: 1, clusters: { prod: { ...prod, controlPlane: { hosts: [{ name }] } } } };
  return parseInventory(JSON.stringify(inventory), 'rekindle.yaml').clusters.prod;
}

it.each(['cp-1', 'ip-10-0-0-11.ec2.internal', 'Master_1', `${'a.'.repeat(126)}a`])(
  'the host name %s works in the inventory, in activity inputs and in S3 keys',
  (name) => {
    expect(parseHost(name)).toMatchObject({ controlPlane: { hosts: [{ name }] } });
    expect(objectName.accepts(name)).toBe(true);
    expect(objectKey.accepts(`hosts/prod/${name}/id.json`)).toBe(true);
    expect(parseArchiveUri(`s3://acme/hosts/prod/${name}/id.json`)).toMatchObject({ cluster: 'prod', host: name });
  },
);

it.each(['', '.', '..', 'a/b', 'a b', 'a,b=c', '$(id)', '-a', 'a'.repeat(254)])(
  'the host name %j is rejected',
  (name) => {
    expect(() => parseHost(name)).toThrow('a host name');
  },
);
