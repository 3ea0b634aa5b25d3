/** What `helm install` would create, judged by a real API server. Nothing of it stays. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { maxHoldMs } from '../../../activities/etcd/agent/host/restore-hold.ts';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const sandbox = sharedSandbox();
const namespace = `chart-${randomBytes(2).toString('hex')}`;
const chart = 'deploy/chart';
const schema = JSON.parse(readFileSync(`${chart}/values.schema.json`, 'utf8'));
const features: string[] = schema.properties.rbac.properties.features.items.enum;
const monitored = ['podmonitors', 'prometheusrules'].map((plural) => `${plural}.monitoring.coreos.com`);
const programs = { helm: '', kubectl: '' };

const prod = { kind: 'eks', eks: { name: 'acme-prod' }, region: 'us-east-1', buckets: { artefacts: 'artefacts' } };
const least = { inventory: { clusters: { prod } } };
const versioning = { deploymentName: 'rekindle', previous: [{ buildId: '0.2.0', image: 'rekindle:0.2.0' }] };
/** Everything that a value switches on. */
const most = {
  ...least,
  image: { repository: 'registry.example.com/rekindle', digest: `sha256:${'0'.repeat(64)}` },
  credentials: { secretProviderClass: 'rekindle', kubeconfig: 'kubeconfig', clientCa: 'clients-ca.crt' },
  serviceAccount: { annotations: { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::123456789012:role/rekindle' } },
  rbac: { features, veleroNamespace: namespace },
  worker: { clusters: ['prod', 'dr'], autoscaling: { enabled: true }, versioning },
  server: { enabled: true, tlsSecret: 'tls' },
  agent: { enabled: true, cluster: 'prod', env: { HTTPS_PROXY: 'http://proxy.example.com:3128' } },
  networkPolicy: { from: [{ namespaceSelector: { matchLabels: { team: 'platform' } } }] },
  monitoring: { podMonitor: true, rules: true, dashboard: true, server: { tokenSecret: 'viewer' } },
};

function run(program: string, args: readonly string[], input = '') {
  const ran = spawnSync(program, args, { input, encoding: 'utf8', maxBuffer: 1 << 26 });
  return { code: ran.status, said: `${ran.stdout}${ran.stderr}`, printed: ran.stdout };
}
const kubectl = (args: readonly string[], input?: string) =>
  run(programs.kubectl, ['--kubeconfig', sandbox.kubeconfigPath, '--context', 'prod', ...args], input);
const render = (values: object) =>
  run(programs.helm, ['template', 'rekindle', chart, '-n', namespace, '-f', '-'], JSON.stringify(values));

beforeAll(async () => {
  programs.helm = (await ensurePart('helm')).path;
  programs.kubectl = (await ensurePart('kubectl')).path;
  const { path } = await ensurePart('prometheus-operator-crds');
  expect(kubectl(['create', 'namespace', namespace])).toMatchObject({ code: 0 });
  for (const file of ['podmonitors', 'prometheusrules'])
    kubectl(['create', '-f', join(path, `monitoring.coreos.com_${file}.yaml`)]);
  const established = ['wait', '--for=condition=Established', '--timeout=120s'];
  expect(kubectl([...established, ...monitored.map((name) => `crd/${name}`)])).toMatchObject({ code: 0 });
}, 900_000);

afterAll(() => {
  kubectl(['delete', 'crd', ...monitored]);
  kubectl(['delete', 'namespace', namespace, '--wait=false']);
});

describe('the chart', () => {
  it('mounts an inventory with `eks: {name}` that loads, and names no credentials file', () => {
    const { printed } = render({ ...least, server: { enabled: true } });
    const { data } = parseAllDocuments(printed)
      .map((one) => one.toJS())
      .find((one) => one?.kind === 'ConfigMap');
    expect(parseInventory(data['rekindle.yaml'], 'rekindle.yaml').clusters.prod).toMatchObject({ eks: prod.eks });
    expect(printed).not.toMatch(/KUBECONFIG|\/etc\/rekindle\/credentials/);
  });

  it('gives workers their clusters', () => {
    expect(render(most).printed).toContain('args: [worker, "--clusters=prod,dr"]');
  });

  const listDeployments = (values: object) =>
    parseAllDocuments(render(values).printed)
      .map((one) => one.toJS())
      .filter((one) => one?.kind === 'Deployment' && one.metadata.name.includes('worker'));

  it('keeps the name and selector of unversioned workers', () => {
    const [worker, ...others] = listDeployments(least);
    expect([worker.metadata.name, others]).toEqual(['rekindle-worker', []]);
    expect(Object.keys(worker.spec.selector.matchLabels)).toHaveLength(3);
    expect(JSON.stringify(worker)).not.toContain('TEMPORAL_');
  });

  it('does not restart the workers of a previous build, and scales only the current one', () => {
    const worker = { replicas: 1, versioning: { deploymentName: 'rekindle' } };
    const [before] = listDeployments({ ...least, image: { tag: '0.2.0' }, worker });
    const upgraded = { ...least, image: { tag: '0.3.0_RC1' }, worker: { versioning, autoscaling: { enabled: true } } };
    const [current, previous] = listDeployments(upgraded);
    expect(previous).toEqual(before);
    expect(current.metadata.name).toBe('rekindle-worker-0-3-0-rc1');
    expect(current.spec.selector).not.toEqual(previous.spec.selector);
    const [{ env, image }] = current.spec.template.spec.containers;
    const variables = Object.fromEntries(env.map(({ name, value }: Record<string, string>) => [name, value]));
    expect([image, readEnvironment(variables).deployment]).toEqual([
      'rekindle:0.3.0_RC1',
      { deploymentName: 'rekindle', buildId: '0.3.0_RC1' },
    ]);
    expect(render(upgraded).printed).toContain(`kind: Deployment, name: ${current.metadata.name} }`);
  });

  it('gives agents their environment, the parent of their directories, and time to finish a restore', () => {
    const objects = parseAllDocuments(render(most).printed).map((one) => one.toJS());
    const { spec } = objects.find((one) => one?.kind === 'DaemonSet').spec.template;
    const [{ env, volumeMounts }] = spec.containers;
    expect(env).toContainEqual({ name: 'HTTPS_PROXY', value: most.agent.env.HTTPS_PROXY });
    expect(env).toContainEqual({ name: 'DAEMON_SET', value: `${namespace}/rekindle-agent` });
    expect(
      volumeMounts.filter(({ mountPath }: { mountPath: string }) => mountPath.startsWith('/var/lib')),
    ).toMatchObject([{ mountPath: '/var/lib', mountPropagation: 'HostToContainer' }]);
    expect(spec.terminationGracePeriodSeconds * 1000).toBeGreaterThan(maxHoldMs + 60_000);
  });

  it.each([
    ['with the inventory alone', least, 4],
    ['with everything switched on', most, 30],
  ])('%s is accepted by the linter and by the API server, object by object', (_what, values, atLeast) => {
    const linted = run(programs.helm, ['lint', chart, '--strict', '-f', '-'], JSON.stringify(values));
    expect(linted.said).toContain('0 chart(s) failed');
    const { code, said, printed } = render(values);
    expect(said).not.toContain('Error');
    expect(code).toBe(0);
    const objects = parseAllDocuments(printed).filter((one) => one.toJS() !== null);
    expect(objects.length).toBeGreaterThanOrEqual(atLeast);
    // As `helm install` does it: what names no namespace comes into that of the release.
    const isPlaced = (one: (typeof objects)[number]) => one.hasIn(['metadata', 'namespace']);
    const parts = [
      { to: ['-n', namespace], meant: objects.filter((one) => !isPlaced(one)) },
      { to: [], meant: objects.filter(isPlaced) },
    ];
    for (const { to, meant } of parts.filter((part) => part.meant.length > 0)) {
      const applying = [...to, 'apply', '--server-side', '--force-conflicts', '--dry-run=server', '-f', '-'];
      const applied = kubectl(applying, meant.map((one) => `---\n${one.toString({ directives: false })}`).join(''));
      expect(applied).toMatchObject({ code: 0, said: expect.not.stringMatching(/error|warning/i) });
      expect(applied.printed.match(/\(server dry run\)/g)).toHaveLength(meant.length);
    }
  });

  it('gives the worker the rights of deploy/rbac for the features that are named, and of no other', () => {
    const rolesOf = (named: readonly string[]) =>
      parseAllDocuments(render({ ...least, rbac: { features: named } }).printed)
        .map((one) => one.toJS())
        .filter((one) => /Role$/.test(one?.kind ?? ''));
    expect(rolesOf([])).toEqual([]);
    for (const feature of features) {
      const own = parseAllDocuments(readFileSync(`deploy/rbac/${feature}.yaml`, 'utf8'))
        .map((one) => one.toJS())
        .filter(({ kind }) => /Role$/.test(kind));
      const given = rolesOf([feature]);
      expect(own.length).toBeGreaterThan(0);
      for (const { kind, metadata, rules } of own)
        expect(given).toContainEqual(
          expect.objectContaining({ kind, rules, metadata: expect.objectContaining({ name: metadata.name }) }),
        );
    }
  });

  it.each([
    ['no inventory', {}, 'inventory'],
    ['a tag that moves', { ...least, image: { tag: 'latest' } }, 'tag'],
    ['a feature that nobody knows', { ...least, rbac: { features: ['volume-rebnd'] } }, 'features'],
    ['an unknown value', { ...least, workers: 3 }, 'workers'],
    [
      'client certificates without TLS',
      { ...least, server: { enabled: true }, credentials: { clientCa: 'ca.crt' } },
      'credentials.clientCa',
    ],
    [
      'a token for a server that is not scraped',
      { ...least, monitoring: { server: { tokenSecret: 'viewer' } } },
      'monitoring.podMonitor',
    ],
    [
      'a previous build that is also the current one',
      { ...least, image: { tag: '0.2.0' }, worker: { versioning } },
      'used twice',
    ],
    [
      'previous builds without a deployment name',
      { ...least, worker: { versioning: { previous: versioning.previous } } },
      'deploymentName',
    ],
    ['agents without their cluster', { ...least, agent: { enabled: true } }, 'agent.cluster'],
  ])('refuses %s, and names the field', (_what, values, named) => {
    const { code, said } = render(values);
    expect(code).not.toBe(0);
    expect(said).toContain(named);
  });
});
