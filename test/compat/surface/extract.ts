import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runInNewContext } from 'node:vm';
import { z } from 'zod';
import { inventoryJsonSchema, reportJsonSchema } from '../../../config/json-schema.ts';
import { exitCodes } from '../../../contracts/recovery/result.ts';
import { recoveryAttributes } from '../../../contracts/recovery/search-attributes.ts';
import { codes } from '../../../errors/codes.ts';
import { builtWorkflows } from '../../../worker/workflow-bundle.ts';
import { scenarios } from '../../../workflows/scenarios/index.ts';
import { extractFromProgram } from './from-program.ts';
import { extractFromTypes } from './from-types.ts';
import { mergeSurfaces, type Surface } from './surface.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const readJson = (path: string) => JSON.parse(readFileSync(join(root, path), 'utf8'));

/** The public surface of this checkout. `rekindle server` is started against the Temporal at `temporalAddress`. */
export async function extractSurface(temporalAddress: string): Promise<Surface> {
  const { bin, exports } = readJson('package.json');
  const client: { types: string; default: string } = exports['./client'];
  const fromProgram = await extractFromProgram(join(root, bin.rekindle), temporalAddress);
  const library = await import(pathToFileURL(join(root, client.default)).href);
  const names = [
    ...Object.keys(exports).map((path) => `package export ${path}`),
    ...Object.keys(library).map((name) => `library export ${name}`),
    ...Object.entries(exitCodes).map(([result, code]) => `exit code ${code} of the result ${result}`),
    ...Object.keys(codes).map((code) => `error code ${code}`),
    ...Object.values(recoveryAttributes).map(({ name, type }) => `search attribute ${name} (${type})`),
    ...listWorkflowNames(),
  ];
  const inputs = Object.fromEntries([
    ['inventory', JSON.parse(inventoryJsonSchema())],
    ...scenarios.map(({ workflowType, schema }) => [
      `input of workflow ${workflowType}`,
      z.toJSONSchema(schema, { io: 'input' }),
    ]),
  ]);
  const surface = mergeSurfaces([
    fromProgram,
    extractFromTypes(root, join(root, client.types.replace('dist/types/', '').replace('.d.ts', '.ts'))),
    { names, inputs, outputs: { 'report.json': JSON.parse(reportJsonSchema()) } },
  ]);
  return JSON.parse(JSON.stringify(surface, dropProse));
}

/** A field that is itself named `title` or `description` has a schema as its value, and stays. */
function dropProse(key: string, value: unknown): unknown {
  return ['title', 'description', '$schema'].includes(key) && typeof value === 'string' ? undefined : value;
}

/** Workflow types, queries, updates and signals, from the bundle that a worker loads. */
function listWorkflowNames(): string[] {
  const names: string[] = [];
  // Webpack registers a module here before it evaluates it, so the SDK's functions can be wrapped as they are exported.
  const moduleCache = new Proxy<Record<string, { exports: object }>>(
    {},
    {
      set(cache, id: string, module: { exports: object }) {
        if (id.endsWith('@temporalio/workflow/lib/workflow.js'))
          module.exports = new Proxy({}, { set: wrapDefinition });
        return Reflect.set(cache, id, module);
      },
    },
  );
  function wrapDefinition(exported: object, key: string, value: (name: string) => unknown): boolean {
    const [, kind] = /^define(Query|Update|Signal)$/.exec(key) ?? [];
    const record = (name: string) => {
      names.push(`workflow ${kind?.toLowerCase()} ${name}`);
      return value(name);
    };
    return Reflect.set(exported, key, kind === undefined ? value : record);
  }
  const code = `${readFileSync(builtWorkflows, 'utf8')}\n;__TEMPORAL__.importWorkflows()`;
  const globals = { __webpack_module_cache__: moduleCache, AsyncLocalStorage: class {}, URL, TextEncoder, TextDecoder };
  const workflows = Object.keys(runInNewContext(code, globals));
  // The contracts define their messages without the SDK.
  const contracts = Object.entries(moduleCache).filter(([id]) => id.includes('/contracts/'));
  for (const value of contracts.flatMap(([, module]) => Object.values(module.exports)))
    if (['query', 'update', 'signal'].includes(value?.type)) names.push(`workflow ${value.type} ${value.name}`);
  return [...names, ...workflows.map((type) => `workflow type ${type}`)];
}
