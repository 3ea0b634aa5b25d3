import { builtinModules } from 'node:module';
import { posix } from 'node:path';
import { slugs } from '../../../contracts/catalogue.ts';
import type { ImportedModule, SourceFile } from './source-file.ts';

/** One module that breaks a rule, in words that say what to do. */
export type Violation = string;

type Rule = (files: readonly SourceFile[]) => Violation[];

const product = [
  'activities',
  'client',
  'config',
  'contracts',
  'errors',
  'lib',
  'server',
  'temporal',
  'worker',
  'workflows',
] as const;

function area(path: string): string {
  return path.split('/')[0] ?? '';
}

function isFile({ target }: ImportedModule): boolean {
  return /\.(ts|js|cjs|json)$/.test(target) && !target.startsWith('@') && !isBuiltin(target) && target.includes('/');
}

function isBuiltin(target: string): boolean {
  return target.startsWith('node:') || builtinModules.includes(target);
}

/** What a person does without Rekindle lies beside the steps that it mirrors. The runbook writes it for the clusters of the inventory. */
const byHand = /^workflows\/.+\/by-hand(\/[^/]+)?\.ts$/;

/** Modules of `workflows/` that no workflow may reach: what they bring along is not for workflow code. */
function isForClients(path: string): boolean {
  return /(^|\/)input-schema\.ts$|^workflows\/scenarios\/index\.ts$/.test(path) || byHand.test(path);
}

const isWorkflow = (path: string) => /^workflows\/.+\/workflow\.ts$/.test(path);

/** Every file in `area` against a test of each of its imports; `say` makes the sentence. */
function eachImport(
  files: readonly SourceFile[],
  within: (path: string) => boolean,
  forbidden: (imported: ImportedModule, path: string) => boolean,
  why: string,
): Violation[] {
  return files
    .filter(({ path }) => within(path))
    .flatMap(({ path, imports }) =>
      imports.filter((imported) => forbidden(imported, path)).map(({ target }) => `${path} imports ${target}: ${why}`),
    );
}

/** Which areas an area may import, and whether at run time. What is missing here is forbidden. */
const allowedAreas: Readonly<Record<(typeof product)[number], Readonly<Record<string, 'runtime' | 'types'>>>> = {
  errors: {},
  lib: { errors: 'runtime' },
  contracts: { errors: 'types' },
  config: { contracts: 'runtime', errors: 'runtime' },
  workflows: { contracts: 'runtime', errors: 'runtime', activities: 'types' },
  activities: { contracts: 'runtime', errors: 'runtime', config: 'runtime' },
  temporal: { contracts: 'runtime', errors: 'runtime', config: 'runtime' },
  client: {
    contracts: 'runtime',
    errors: 'runtime',
    config: 'runtime',
    workflows: 'runtime',
    temporal: 'runtime',
    worker: 'runtime',
    server: 'runtime',
  },
  server: {
    contracts: 'runtime',
    errors: 'runtime',
    config: 'runtime',
    workflows: 'runtime',
    temporal: 'runtime',
    client: 'runtime',
  },
  worker: {
    contracts: 'runtime',
    errors: 'runtime',
    config: 'runtime',
    workflows: 'runtime',
    temporal: 'runtime',
    activities: 'runtime',
  },
};
/** Pure functions of the inventory. */
const inventoryReaders = ['config/schema.ts', 'config/copy-destinations.ts', 'config/offsite-access.ts'];

const areas: Rule = (files) =>
  product.flatMap((from) =>
    eachImport(
      files,
      (path) => area(path) === from,
      (imported, path) => {
        if (byHand.test(path) && inventoryReaders.includes(imported.target)) return false;
        // A stored format that workflows and activities both read checks its version itself.
        if (from === 'contracts' && imported.target === 'errors/formats.ts') return false;
        const to = area(imported.target);
        if (!isFile(imported) || to === from || (to === 'lib' && from !== 'errors')) return false;
        const allowed = allowedAreas[from][to];
        return allowed === undefined || (allowed === 'types' && imported.runtime);
      },
      `${from}/ may import ${Object.entries(allowedAreas[from])
        .map(([to, how]) => (how === 'types' ? `types of ${to}/` : `${to}/`))
        .join(', ')} and nothing else of the repository`,
    ),
  );

/** Modules of `workflows/` that hold no workflow: what the outside may take at run time. */
const contracts = /^workflows\/(scenarios\/index|.+\/(contract|input-schema))\.ts$/;

const contractsOnly: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) === 'client' || area(path) === 'server',
    (imported) =>
      area(imported.target) === 'workflows' &&
      imported.runtime &&
      !contracts.test(imported.target) &&
      !byHand.test(imported.target),
    'of workflows/ only contracts, schemas and procedures by hand exist outside of a workflow; import the type',
  );

const workerCommand: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) === 'client',
    (imported) =>
      area(imported.target) === 'worker' &&
      !/^worker\/(main|agent|doctor\/|host-files\/|reports\/main|embedded\/(main|checks))/.test(imported.target),
    'the command line starts programs of worker/ and uses nothing else of it',
  );

/** Packages that may be in the bundle of the workflows. */
const inWorkflows = /^@temporalio\/(workflow|common)$|^@noble\/(hashes|curves)\//;

/** Follows what exists at run time from the modules of the workflows. */
const workflowBundle: Rule = (files) => {
  const byPath = new Map(files.map((file) => [file.path, file]));
  const violations: Violation[] = [];
  const seen = new Set<string>();
  const open = files.map(({ path }) => path).filter(isWorkflow);
  for (let path = open.pop(); path !== undefined; path = open.pop()) {
    const file = byPath.get(path);
    if (file === undefined || seen.has(path)) continue;
    seen.add(path);
    for (const imported of file.imports.filter(({ runtime }) => runtime)) {
      const { target, dynamic } = imported;
      if (dynamic) violations.push(`${path} imports ${target} dynamically: a workflow must be one bundle`);
      else if (!isFile(imported)) {
        if (!inWorkflows.test(target)) violations.push(`${path} imports ${target}: not in workflow code`);
      } else if (isForClients(target))
        violations.push(`${path} imports ${target}: schemas stay outside of workflow code`);
      else open.push(target);
    }
  }
  return violations;
};

/** Packages of no vendor: any module of an adapter may use them. */
const plainPackages = /^@temporalio\/(activity|client|common|proto)$|^(yaml|zod|pino|croner|p-limit|re2js|rfc6902)$/;

const vendors: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) === 'activities',
    (imported, path) => {
      if (isFile(imported) || isBuiltin(imported.target) || plainPackages.test(imported.target)) return false;
      if (/^activities\/.+\/client\.ts$/.test(path)) return false;
      return imported.runtime || !/^activities\/.+\/translate\.ts$/.test(path);
    },
    'a vendor is imported in activities/<system>/client.ts; translate.ts beside it may name its types',
  );

const vendorsElsewhere: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) !== 'activities' && (product as readonly string[]).includes(area(path)),
    ({ target }) => /^@(aws-sdk|smithy|kubernetes)\//.test(target),
    'vendors are known to adapters only',
  );

const schemasAtTheEdge: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) === 'workflows' && !isForClients(path),
    ({ target }) => target === 'zod' || isBuiltin(target),
    'zod belongs into input-schema.ts, built-in modules into activities',
  );

const environment: Rule = (files) =>
  files
    .filter(({ readsEnvironment }) => readsEnvironment)
    .filter(({ path }) => !/^(config|bin|test|acceptance)\/|^sandbox\/environment\.ts$|^vitest\.config\.ts$/.test(path))
    .map(({ path }) => `${path} reads the environment: only config/ does, and sandbox/environment.ts for the sandbox`);

const namedExports: Rule = (files) =>
  files
    .filter(({ path, exportsEverything }) => area(path) === 'workflows' && exportsEverything)
    .map(({ path }) => `${path} has an "export *": nobody sees what it exports`);

const scenarioOf = (path: string) => slugs.find((slug) => path.startsWith(`workflows/scenarios/${slug}/`));

/** Above the scenarios: it plans with them and starts none. */
const plansOnly = /^workflows\/services\/readiness\//;

/** The scenarios whose assessment or steps a scenario embeds. It may import any of their modules. */
const buildsOn = {
  'cluster-recovery': ['etcd-restore', 'volume-rebind'],
  'cross-cluster-restore': ['namespace-restore'],
  'recovery-drill': ['cross-cluster-restore', 'namespace-restore'],
  undo: ['volume-rebind'],
  readiness: ['cross-cluster-restore', 'etcd-restore', 'zone-evacuation'],
};

/** `workflows/scenarios/index.ts` reads the catalogue; the engine and shared code import no scenario. */
const scenariosApart: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) === 'workflows',
    ({ target }, path) => {
      const [own, other] = [plansOnly.test(path) ? 'readiness' : scenarioOf(path), scenarioOf(target)];
      if (other === undefined || other === own || buildsOn[own]?.includes(other)) return false;
      return own === undefined || !/^workflows\/scenarios\/[^/]+\/(contract|workflow)\.ts$/.test(target);
    },
    "a scenario imports another's contract.ts or workflow.ts, unless it is listed in `buildsOn`; shared code imports no scenario",
  );

/** Only the engine and its flags know that a run may come from an earlier release. */
const releasesApart: Rule = (files) =>
  eachImport(
    files,
    (path) => /^workflows\/(scenarios|shared|services)\//.test(path),
    ({ target }) => target.startsWith('workflows/engine/migration/'),
    'name the difference in workflows/engine/flags.ts',
  );

/** What passes through Temporal's history lies in one module of a system; the shapes of Kubernetes' own objects, which it may hold, beside the API. */
const oneContract: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) === 'workflows',
    ({ target }) =>
      area(target) === 'activities' &&
      target !== 'activities/kubernetes/api/objects.ts' &&
      !/^activities\/.+\/contract\.ts$/.test(target),
    'a workflow knows of a system what passes through the history: the types of its contract.ts',
  );

/** Types count as well: a circle has no floor from which it could be read. */
const noCircles: Rule = (files) => {
  const ours = files.filter(({ path }) => (product as readonly string[]).includes(area(path)));
  return findCircles(new Map(ours.map(({ path, imports }) => [path, imports.map(({ target }) => target)])));
};

function findCircles(importsOf: ReadonlyMap<string, Iterable<string>>): Violation[] {
  const done = new Set<string>();
  const circles: Violation[] = [];
  const visit = (path: string, way: readonly string[]) => {
    const at = way.indexOf(path);
    if (at !== -1) circles.push(`${[...way.slice(at), path].join(' -> ')}: move what both need to a module below them`);
    if (at !== -1 || done.has(path)) return;
    for (const target of importsOf.get(path) ?? []) visit(target, [...way, path]);
    done.add(path);
  };
  for (const path of importsOf.keys()) visit(path, []);
  return circles;
}

/** They load what each scenario has under a name that follows from the catalogue. */
const byCatalogue: readonly string[] = [
  'workflows/scenarios/index.ts',
  'client/runbook/procedures.ts',
  'worker/direct/scenarios.ts',
];

const computedImports: Rule = (files) =>
  eachImport(
    files,
    (path) => (product as readonly string[]).includes(area(path)) && !byCatalogue.includes(path),
    ({ target }) => target === '(computed)',
    `name the module, so that it can be judged; only ${byCatalogue.join(' and ')} find modules by the catalogue`,
  );

/** The command line starts the server. Nothing else in `client/` uses the server, and the server does not use the command line. */
const serverAboveLibrary: Rule = (files) =>
  eachImport(
    files,
    (path) => area(path) === 'server' || (area(path) === 'client' && !path.startsWith('client/cli/')),
    ({ target }, path) => (area(path) === 'server' ? target.startsWith('client/cli/') : area(target) === 'server'),
    'move the shared code to client/recoveries/',
  );

/** The sibling folders in which two paths part. A folder's own files count as one sibling, `<folder>/.`. */
function partingFolders(from: string, to: string): readonly [string, string] {
  const [left, right] = [`${posix.dirname(from)}/.`.split('/'), `${posix.dirname(to)}/.`.split('/')];
  const depth = left.findIndex((name, index) => name !== right[index]) + 1;
  return [left.slice(0, depth).join('/'), right.slice(0, depth).join('/')];
}

/** Imports between the folders of `activities/` go one way, at every level. */
const noFolderCircles: Rule = (files) => {
  const importsOf = new Map<string, Set<string>>();
  for (const { path, imports } of files.filter(({ path }) => area(path) === 'activities')) {
    for (const { target } of imports.filter(({ target }) => area(target) === 'activities')) {
      const [from, to] = partingFolders(path, target);
      if (from !== to) importsOf.set(from, (importsOf.get(from) ?? new Set<string>()).add(to));
    }
  }
  return findCircles(importsOf);
};

export const importRules = {
  areas,
  contractsOnly,
  workerCommand,
  workflowBundle,
  vendors,
  vendorsElsewhere,
  schemasAtTheEdge,
  environment,
  namedExports,
  scenariosApart,
  releasesApart,
  oneContract,
  noCircles,
  noFolderCircles,
  serverAboveLibrary,
  computedImports,
} as const satisfies Record<string, Rule>;
