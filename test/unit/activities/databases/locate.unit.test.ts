import { describe, expect, it } from 'vitest';
import { assignChecks } from '../../../../activities/databases/locate.ts';
import type { Pod, Service } from '../../../../activities/kubernetes/api/objects.ts';
import { type ConsistencyCheck, consistencyCheckSchema } from '../../../../config/schema/consistency.ts';

function pod(name: string, image: string, options: { claim?: string; ready?: boolean } = {}): Pod {
  const { claim, ready = true } = options;
  const volumes = claim === undefined ? [] : [{ name: 'data', persistentVolumeClaim: { claimName: claim } }];
  const ports = [{ name: 'http', containerPort: 8080 }];
  return {
    metadata: { name, namespace: 'shop', labels: { app: name.replace(/-\d+$/, '') } },
    spec: {
      containers: [
        { name: 'main', image, ports, volumeMounts: volumes.map(() => ({ name: 'data', mountPath: '/data' })) },
      ],
      volumes,
    },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
  };
}

const declared = consistencyCheckSchema.parse({
  name: 'orders',
  kind: 'postgresql',
  namespace: 'shop',
  selector: 'app=db',
});
const page = consistencyCheckSchema.parse({ name: 'page', kind: 'http', namespace: 'shop', service: 'web', port: 80 });
const service: Service = {
  metadata: { name: 'web', namespace: 'shop' },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 'http' }] },
};
const none: ReadonlyMap<ConsistencyCheck, Service | null> = new Map();

describe('checks of the inventory', () => {
  it('run in a ready pod of their selector', () => {
    const pods = [pod('db-0', 'postgres:16', { claim: 'a', ready: false }), pod('db-1', 'postgres:16', { claim: 'b' })];
    const { checks } = assignChecks([declared], pods, none, false);
    expect(checks).toMatchObject([{ name: 'orders', pod: 'db-1', container: 'main', claims: ['b'], because: null }]);
  });

  it('say why they have no place', () => {
    expect(assignChecks([declared], [], none, false).checks).toMatchObject([
      { pod: null, because: expect.stringContaining('app=db') },
    ]);
  });

  it.each([
    [service, [pod('web-0', 'nginx')], { pod: 'web-0', port: 8080, because: null }],
    [
      service,
      [pod('web-0', 'nginx', { ready: false })],
      { pod: null, because: expect.stringContaining('no ready pod') },
    ],
    [null, [], { pod: null, because: 'Service shop/web does not exist' }],
    [{ ...service, spec: {} }, [], { pod: null, because: 'Service web has no port 80' }],
  ] as const)('of a Service lead to the port of a ready pod: %#', (given, pods, expected) => {
    expect(assignChecks([page], pods, new Map([[page, given]]), false).checks).toMatchObject([expected]);
  });
});

describe('databases that nobody has named', () => {
  it('get a check of their own, by their claim; those that are covered do not get a second', () => {
    const pods = [
      pod('db-0', 'postgres:16', { claim: 'data-db-0' }),
      pod('cache-0', 'redis:7', { claim: 'data-cache-0' }),
    ];
    const { checks, unchecked } = assignChecks([declared], pods, none, true);
    expect([checks.map(({ name }) => name), unchecked]).toEqual([['orders', 'redis data-cache-0'], []]);
  });

  it('are named by their claims where nobody knows how to ask them', () => {
    const { checks, unchecked } = assignChecks([], [pod('files-0', 'minio', { claim: 'data-files-0' })], none, true);
    expect([checks, unchecked]).toEqual([
      [],
      [{ claim: 'shop/data-files-0', why: expect.stringContaining('files-0') }],
    ]);
  });
});

describe('a database check vouches for', () => {
  /** `mounts` maps a volume to its mount path. `scratch` is an emptyDir; every other volume is a PVC of the same name. */
  function mounting(image: string, mounts: Record<string, string>, more: object = {}): Pod {
    const volumeMounts = Object.entries(mounts).map(([name, mountPath]) => ({ name, mountPath }));
    const volumes = [...Object.keys(mounts), 'logs'].map((name) =>
      name === 'scratch' ? { name } : { name, persistentVolumeClaim: { claimName: name } },
    );
    const sidecar = { name: 'shipper', image: 'fluent-bit', volumeMounts: [{ name: 'logs', mountPath: '/data' }] };
    return {
      ...pod('db-0', image),
      spec: { volumes, containers: [sidecar, { name: 'main', image, volumeMounts, ...more }] },
    };
  }
  const pgdata = (value: string) => ({ env: [{ name: 'PGDATA', value }] });

  it.each<[string, string, Record<string, string>, object, string[]]>([
    ['its data, not its dumps', 'postgres:16', { dumps: '/backup', data: '/var/lib/postgresql/data' }, {}, ['data']],
    [
      'its WAL and tablespaces',
      'crunchy-postgres',
      { data: '/pgdata', wal: '/pgwal', fast: '/tablespaces/fast' },
      pgdata('/pgdata/pg16'),
      ['data', 'wal', 'fast'],
    ],
    [
      'the directory in PGDATA',
      'postgres:16',
      { old: '/var/lib/postgresql/data', data: '/srv' },
      pgdata('/srv/pg'),
      ['data'],
    ],
    ['nothing if PGDATA is on no volume', 'postgres:16', { data: '/srv' }, pgdata('/srv2/pg'), []],
    ['nothing if the data is on an emptyDir', 'redis:7', { scratch: '/data', dumps: '/backup' }, {}, []],
    [
      'the directory in its arguments',
      'mysql:8',
      { dumps: '/backup', data: '/srv' },
      { args: ['--datadir=/srv/db'] },
      ['data'],
    ],
    [
      'the parent of a known directory',
      'bitnami/mongodb',
      { dumps: '/backup', data: '/bitnami/mongodb' },
      {},
      ['data'],
    ],
    ['its only PVC', 'mariadb:11', { data: '/srv' }, {}, ['data']],
    ['none of several unknown PVCs', 'mariadb:11', { first: '/a', second: '/b' }, {}, []],
  ])('%s', (_title, image, mounts, more, expected) => {
    const { checks, unchecked } = assignChecks([], [mounting(image, mounts, more)], none, true);
    const others = [...Object.keys(mounts), 'logs'].filter((name) => name !== 'scratch' && !expected.includes(name));
    expect(checks).toMatchObject([{ claims: expected }]);
    expect(unchecked.map(({ claim }) => claim)).toEqual(others.map((name) => `shop/${name}`));
  });

  it('the files of the server when a declared check runs in a sidecar', () => {
    const { checks } = assignChecks(
      [declared],
      [mounting('postgres:16', { data: '/var/lib/postgresql/data' })],
      none,
      true,
    );
    expect(checks).toMatchObject([{ container: 'shipper', claims: ['data'] }]);
  });
});
