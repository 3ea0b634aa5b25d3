import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { fromMarkdown } from '../../../../client/reports/html/from-markdown.ts';
import { html } from '../../../../client/reports/html/html.ts';
import { procedures } from '../../../../client/runbook/procedures.ts';
import { startCommand } from '../../../../client/runbook/render-procedure.ts';
import { renderRunbook } from '../../../../client/runbook/runbook.ts';
import { parseInventory } from '../../../../config/load.ts';
import { scenarios } from '../../../../workflows/scenarios/index.ts';
import { namedCluster } from '../../../../workflows/shared/by-hand/procedure.ts';

const inventory = parseInventory(
  `
version: 1
temporal: {address: temporal.example.com:7233, namespace: recoveries, apiKeyFile: /etc/rekindle/key}
contacts:
  - {name: On call, role: first responder, phone: '+1 555 0100'}
  - {name: Jo Meyer, email: jo@example.com, escalateAfterMinutes: 30}
clusters:
  prod:
    kind: self-managed
    context: it's $(prod) | now
    region: us-east-1
    controlPlane: {hosts: [{name: prod-1, address: 10.0.0.11}, {name: prod-2, address: 'fd00::2'}, {name: prod-3}]}
    autoScalingGroups: [workers a, 'b; reboot']
    velero: {namespace: backups, readCredential: {secret: reader}}
    buckets: {artefacts: some-artefacts, etcd: some-etcd, velero: some-velero, veleroPrefix: east}
    criticalNamespaces: [{name: shop, priority: 2}, {name: ingress, priority: 1}, {name: mail, priority: 2}]
    targets: {recoveryTimeMinutes: 60}
    configBackup: {recipients: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p]}
    policies: {backups: {shop: {namespaces: [shop], ttlHours: 24}}}
    consistencyChecks:
      - {name: orders, kind: postgresql, namespace: shop, selector: app in (db), database: the orders}
      - {name: tables, kind: mysql, namespace: shop, selector: app=my}
      - {name: front, kind: http, namespace: shop, service: web, port: 80, expectBody: 'a \`\`\` b'}
      - {name: own, kind: command, namespace: shop, selector: app=x, command: [sh, -c, "echo '\`\`\`'\\n\`\`\`\\nrm -r /"]}
  bare: {kind: self-managed, context: bare, region: us-east-1, controlPlane: {hosts: [{name: one}]}, buckets: {artefacts: some-artefacts}}
  cloud: {kind: eks, context: 'arn:aws:eks:eu-west-1:123456789012:cluster/cloud', region: eu-west-1, buckets: {artefacts: west}}
`,
  'rekindle.yaml',
);
const lonely = { ...inventory, contacts: [], clusters: { bare: inventory.clusters.bare ?? never() } };
const source = { inventory, inventorySha256: 'a'.repeat(64), now: Date.UTC(2026, 10, 5, 3, 4) };
const runbook = (cluster: string) => renderRunbook({ ...source, cluster }) ?? '';
const books: readonly (readonly [string, string])[] = [
  ...Object.keys(inventory.clusters).map((cluster) => [cluster, runbook(cluster)] as const),
  ['the only cluster', renderRunbook({ ...source, inventory: lonely, cluster: 'bare' }) ?? ''],
];

function never(): never {
  throw new Error('the inventory of this test has no such cluster');
}

/** What stands between fences, as a renderer of Markdown finds it. */
function blocks(markdown: string): string[] {
  return [...markdown.matchAll(/^(`{3,})bash\n([\s\S]*?)\n\1$/gm)].map(([, , commands = '']) => commands);
}

describe('the runbook', () => {
  it.each(scenarios)('has a procedure for $slug', ({ slug }) => {
    expect(Object.keys(procedures)).toContain(slug);
    expect(runbook('prod')).toContain(`\n## ${slug}\n`);
    expect(runbook('prod')).toContain(`](#${slug}) |`);
  });

  it.each(Object.keys(inventory.clusters))(
    'starts recoveries of %s with inputs that their scenarios accept',
    (name) => {
      const cluster = namedCluster(inventory, name) ?? never();
      for (const { slug, schema } of scenarios) {
        for (const start of procedures[slug]?.starts(cluster) ?? []) {
          const filled = JSON.parse(JSON.stringify(start.input).replaceAll(/"(NAMESPACE|CLAIM)"/g, '"filled-in"'));
          expect(schema.safeParse({ cluster: start.cluster, ...filled }), startCommand(slug, start)).toMatchObject({
            success: true,
          });
        }
      }
    },
  );

  it.each(books)('of %s says nothing that is missing, and every block is one that bash can read', (_, book) => {
    expect(book).not.toMatch(/undefined|\[object|NaN|(?<![/:])\bnull\b/);
    const commands = blocks(book);
    expect(commands.length).toBeGreaterThan(20);
    const read = spawnSync('bash', ['-n'], { input: commands.join('\n'), encoding: 'utf8' });
    expect(read).toMatchObject({ status: 0, stderr: '' });
  });

  it('quotes every name, whatever it holds', () => {
    const commands = blocks(runbook('prod')).join('\n');
    expect(commands).toContain(`kubectl --context 'it'\\''s $(prod) | now' get nodes`);
    expect(commands).toContain(`velero --kubecontext 'it'\\''s $(prod) | now' --namespace backups backup get`);
    expect(commands).toContain(`--auto-scaling-group-names 'workers a' 'b; reboot'`);
    expect(commands).toContain(`--selector 'app in (db)'`);
    expect(commands).toContain(`--database 'the orders'`);
    expect(commands).not.toMatch(/^rm -r/m);
    expect(commands.replaceAll(`'it'\\''s $(prod) | now'`, '')).not.toContain('$(prod)');
  });

  it('names the hosts of etcd by their addresses, and asks for those that the inventory lacks', () => {
    const commands = blocks(runbook('prod')).join('\n');
    expect(commands).toContain(
      `INITIAL_CLUSTER=prod-1=https://10.0.0.11:2380,prod-2=https://'[fd00::2]':2380,prod-3=https://"\${ADDRESS_OF_PROD_3:?}":2380`,
    );
    expect(commands).toContain('\nADDRESS_OF_PROD_3=\n');
    expect(commands).toContain('--prefix etcd/prod/snapshots/');
  });

  it.each([
    ['ip-10-0-0-4.ec2.internal, cp-2', ['ADDRESS_OF_IP_10_0_0_4_EC2_INTERNAL', 'ADDRESS_OF_CP_2']],
    ['cp.1, cp-1', ['ADDRESS_OF_HOST_1', 'ADDRESS_OF_HOST_2']],
  ])('gives each of the hosts %s its own valid shell variable', (names, variables) => {
    const hosts = names.split(', ').map((name) => ({ name }));
    const bare = { ...(inventory.clusters.bare ?? never()), controlPlane: { hosts } };
    const text = renderRunbook({ ...source, inventory: { ...inventory, clusters: { bare } }, cluster: 'bare' }) ?? '';
    expect([...new Set(text.match(/^ADDRESS_OF_.*(?==$)/gm))]).toEqual(variables);
  });

  it('has no step on etcd for EKS, and none that replaces the only member', () => {
    expect(runbook('cloud')).not.toMatch(/etcdctl|etcdutl|crictl|rekindle-agent/);
    expect(runbook('prod')).toContain('member promote');
    expect(runbook('bare')).not.toContain('member promote');
  });

  it('tells whom to call and when, and what comes back first', () => {
    const book = runbook('prod');
    expect(book).toContain('| 2 | no progress for 30 min | Jo Meyer |');
    expect(book).toMatch(/priority 1: `ingress`\n\d\. priority 2: `shop`, `mail`/);
    expect(books.at(-1)?.[1]).toContain('no contacts');
  });

  it('names the inventory that it was made from, and the time', () => {
    expect(runbook('prod')).toContain(`SHA-256 \`${'a'.repeat(64)}\``);
    expect(runbook('prod')).toMatch(/2026-11-05 03:04:\d\d UTC/);
    expect(renderRunbook({ ...source, cluster: 'prodd' })).toBeNull();
  });
});

it('each storage location that it makes has the folder of the backups', () => {
  const alone = { ...inventory, clusters: { prod: inventory.clusters.prod ?? never() } };
  for (const book of [runbook('prod'), renderRunbook({ ...source, inventory: alone, cluster: 'prod' }) ?? ''])
    expect(book).toMatch(/--provider aws .*--bucket \S+ --prefix east /);
});

it('says why it has no dry runs where nobody answered', () => {
  const plans = { silence: 'Temporal does not answer' };
  expect(renderRunbook({ ...source, cluster: 'prod', plans })).toContain('not possible: Temporal does not answer');
});

describe('as a page', () => {
  it('has each line of its commands as the Markdown has it, and a target for each link', () => {
    const book = runbook('bare');
    const { text } = fromMarkdown(book);
    const commands = [...book.matchAll(/```\w+\n([\s\S]*?)\n *```/g)].flatMap(([, block = '']) => block.split('\n'));
    const links = [...text.matchAll(/href="#([^"]+)"/g)].map(([, anchor]) => anchor);
    expect(Math.min(commands.length, links.length)).toBeGreaterThan(10);
    expect(commands.filter((line) => !text.includes(html`${line.trim()}`.text))).toEqual([]);
    expect(links.filter((anchor) => !text.includes(`id="${anchor}"`))).toEqual([]);
  });

  it('acts on no markup and leads nowhere else', () => {
    const hostile = '<script>a</script>\n\n# <img src=x> " b\n\n[c](javascript:d) ![e](//f) <https://g> `<h>`';
    expect(fromMarkdown(hostile).text.match(/<\w+/g)).toEqual(['<h1', '<p', '<code']);
  });
});
