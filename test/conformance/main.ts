/** `npm run conformance:restores`: restores by Velero and by us, object by object, also of manifests that others have published. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesObject } from '../../activities/kubernetes/api/port.ts';
import { fieldsOf, objectsOf } from '../../lib/objects.ts';
import { readOptions } from '../read-options.ts';
import { conformanceCases } from './cases.ts';
import { readManifests } from './objects.ts';
import { openConformance } from './run-case.ts';

const usage = `npm run conformance:restores [-- options]

  --manifests DIR   also the objects of all YAML files in that folder
  --objects N       also so many ConfigMaps (default 2000)`;

const { values } = readOptions(
  { options: { manifests: { type: 'string' }, objects: { type: 'string', default: '2000' } } },
  usage,
);

const builtIn = readManifests(readFileSync(new URL('./built-in.yaml', import.meta.url), 'utf8'));
const many = Array.from({ length: Number(values.objects) }, (_, index): KubernetesObject => {
  const metadata = { namespace: 'blog', name: `page-${index}` };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { index: `${index}` } };
});
const conformance = await openConformance(
  [...builtIn, ...published(values.manifests), ...many],
  console.log,
  (error, { kind, metadata }) => console.log(`left out: ${kind} ${metadata.name}: ${(error as Error).message}`),
);
let differences = 0;
try {
  for (const wanted of conformanceCases) {
    const { phase, failed, compared, differing } = await conformance.run(wanted);
    differences += differing.length;
    console.log(`${wanted.title}: ${compared} objects, ${differing.length} differences (Velero: ${phase})`);
    for (const line of [...differing, ...failed.map((why) => `not created: ${why}`)]) console.log(`    ${line}`);
  }
} finally {
  await conformance.close();
}
// Hooks and restarts need a worker and running pods, which the Velero tests' sandbox has.
const behaviour = ['vitest', 'run', '--project', 'velero', 'test/sandbox/namespace-restore/behaviour'];
const { status } = spawnSync('npx', behaviour, { stdio: 'inherit' });
process.exit(differences === 0 && status === 0 ? 0 : 1);

/** Definitions first, then the namespaces that the manifests name, whether they have them or not. */
function published(folder: string | undefined): KubernetesObject[] {
  if (folder === undefined) return [];
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => /\.ya?ml$/.test(file));
  const objects = files
    .sort()
    .flatMap((file) => readManifests(readFileSync(join(folder, file), 'utf8')))
    .flatMap(withoutOperator);
  const definitions = objects.filter(({ kind }) => kind === 'CustomResourceDefinition');
  const named = objects.flatMap(({ kind, metadata }) =>
    kind === 'Namespace' ? metadata.name : (metadata.namespace ?? []),
  );
  const namespaces = [...new Set(named)].map((name): KubernetesObject => {
    const own = objects.find(({ kind, metadata }) => kind === 'Namespace' && metadata.name === name);
    return own ?? { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
  });
  const rest = objects.filter(({ kind }) => kind !== 'CustomResourceDefinition' && kind !== 'Namespace');
  return [...definitions, ...namespaces, ...rest];
}

/** The objects of a document, for clusters in which no operator runs: nothing waits for its webhooks, and no status is its own. */
function withoutOperator({ status: _status, ...object }: KubernetesObject): KubernetesObject[] {
  if (Array.isArray(object.items)) return object.items.flatMap(withoutOperator);
  if (object.kind === 'CustomResourceDefinition')
    return [{ ...object, spec: { ...fieldsOf(object.spec), conversion: { strategy: 'None' } } }];
  if (object.webhooks === undefined) return [object];
  const objectSelector = { matchLabels: { asked: 'never' } };
  return [{ ...object, webhooks: objectsOf(object.webhooks).map((webhook) => ({ ...webhook, objectSelector })) }];
}
