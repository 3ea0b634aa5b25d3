import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';
import { failureConverterPath } from '../temporal/data-converter.ts';

export const repository = fileURLToPath(new URL('..', import.meta.url));
/** The workflow bundle that `npm run build` writes. */
export const builtWorkflows = join(repository, 'dist', 'workflows.js');
/** Workflow interceptors that every bundle includes. */
const recoveryInterceptors = [
  'interceptors/summaries.ts',
  'interceptors/authenticity.ts',
  'interceptors/abandoned-attempts.ts',
  'interceptors/heartbeat-timeout.ts',
  'interceptors/live-page.ts',
].map((file) => join(repository, 'workflows', 'engine', file));
const migrationInterceptor = join(repository, 'workflows', 'engine', 'migration', 'interceptor.ts');

interface CompilerRule {
  readonly use?: { readonly options?: { readonly jsc?: object } };
}

/**
 * The SDK compiles to ES2017, where object spread becomes slow helper functions. With thousands of volumes they bring a workflow task
 * close to the SDK's limit of 5 s, at which Node.js ends the worker.
 */
function withNativeSpread<Rule>(rule: Rule): Rule {
  const { use } = (rule ?? {}) as CompilerRule;
  if (use?.options?.jsc === undefined) return rule;
  return { ...rule, use: { ...use, options: { ...use.options, jsc: { ...use.options.jsc, target: 'es2018' } } } };
}

/** Bundles a module's exports as workflows. `madeOf` lists the absolute paths of the source files. */
export async function bundleWorkflows(
  workflowsPath: string,
  extraInterceptors: readonly string[] = [],
): Promise<{ code: string; madeOf: readonly string[] }> {
  const workflowInterceptorModules = [...recoveryInterceptors, ...extraInterceptors, migrationInterceptor];
  let madeOf: readonly string[] = [];
  const { code } = await bundleWorkflowCode({
    workflowsPath,
    workflowInterceptorModules,
    failureConverterPath,
    // Evaluated once for all runs, not once for each: docs/decisions/workflow-bundle.md.
    preloadModules: [workflowsPath, ...workflowInterceptorModules],
    logger: new DefaultLogger('WARN'),
    webpackConfigHook: ({ output, plugins = [], ...config }) => ({
      ...config,
      module: { ...config.module, rules: (config.module?.rules ?? []).map(withNativeSpread) },
      // Line mappings only: columns and source text would each cost every worker 15 MiB.
      devtool: 'inline-nosources-cheap-module-source-map',
      output: {
        ...output,
        devtoolModuleFilenameTemplate: ({ absoluteResourcePath }: { absoluteResourcePath: string }) =>
          relative(repository, absoluteResourcePath),
      },
      plugins: [
        ...plugins,
        {
          apply(compiler) {
            compiler.hooks.done.tap('inputs', ({ compilation }) => {
              madeOf = [...compilation.fileDependencies].filter((path) => /\.c?[jt]s$/.test(path)); // the list also has directories
            });
          },
        },
      ],
    }),
  });
  return { code, madeOf };
}
