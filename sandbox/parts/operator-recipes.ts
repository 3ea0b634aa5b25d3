/** How to get the operators and GitOps controllers that only `test:full` and `test:real` start. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type PartName, partVersions } from './catalogue.ts';
import { installFromConda } from './conda-packages.ts';
import { buildFromModule, moduleDirectory } from './go-build.ts';
import { cachedOnly, type Recipe } from './recipe.ts';
import { runInstaller } from './run-tool.ts';

interface Program {
  readonly goModule: string;
  /** Below the Go module, or `.` for the main package of the folder in `modules/`. */
  readonly main: string;
  /** Files and folders of the Go module. */
  readonly manifests: readonly string[];
  readonly linkerFlags?: string;
}

/** The program under the part's name, and its manifests in `manifests`. `folder` is in `modules/`, and pins the same version. */
function controller(name: PartName, folder: string, { goModule, main, manifests, linkerFlags }: Program): Recipe {
  return cachedOnly(name, '.', async (dir, report) => {
    const goPackage = main === '.' ? main : goModule + main;
    await buildFromModule(folder, goPackage, join(dir, name), `${name}: building from source`, report, linkerFlags);
    const source = await moduleDirectory(goModule, partVersions[name]);
    for (const path of manifests) {
      const target = join(dir, 'manifests', path.endsWith('.yaml') ? basename(path) : '');
      cpSync(join(source, path), target, { recursive: true });
    }
  });
}

/** Where the image of the plugin's sidecar has the environment. */
export const barmanPrefix = '/opt/barman';

/** It needs a newer Python than Debian has. */
const barman = cachedOnly('barman', 'conda', async (dir, report) => {
  const [prefix, task] = [join(dir, 'conda'), `barman ${partVersions.barman}: installing`];
  const advice = 'Install micromamba, and run the command again.';
  await installFromConda(prefix, { packages: ['python=3.13', 'pip', 'psycopg2'], task, advice }, report);
  const pip = ['-m', 'pip', 'install', '--no-input', `barman[cloud]==${partVersions.barman}`];
  await runInstaller(join(prefix, 'bin/python'), pip, { task, report });
  for (const script of readdirSync(join(prefix, 'bin')).filter((file) => file.startsWith('barman'))) {
    const path = join(prefix, 'bin', script);
    writeFileSync(path, readFileSync(path, 'utf8').replace(/^#!.*/, `#!${barmanPrefix}/bin/python`));
  }
});

const cloudNativePg = 'github.com/cloudnative-pg/cloudnative-pg';

export const operatorRecipes = {
  'cloudnative-pg': controller('cloudnative-pg', 'cloudnative-pg', {
    goModule: cloudNativePg,
    main: '/cmd/manager',
    manifests: [`releases/cnpg-${partVersions['cloudnative-pg']}.yaml`],
    linkerFlags: `-X ${cloudNativePg}/pkg/versions.buildVersion=${partVersions['cloudnative-pg']}`,
  }),
  'barman-plugin': controller('barman-plugin', 'cloudnative-pg', {
    goModule: 'github.com/cloudnative-pg/plugin-barman-cloud',
    main: '/cmd/manager',
    manifests: ['manifest.yaml'],
  }),
  barman,
  'prometheus-operator': controller('prometheus-operator', 'controllers', {
    goModule: 'github.com/prometheus-operator/prometheus-operator',
    main: '/cmd/operator',
    manifests: ['example/prometheus-operator-crd'],
  }),
  'flux-source': controller('flux-source', 'controllers', {
    goModule: 'github.com/fluxcd/source-controller',
    main: '',
    manifests: ['config/crd/bases'],
  }),
  'flux-kustomize': controller('flux-kustomize', 'controllers', {
    goModule: 'github.com/fluxcd/kustomize-controller',
    main: '',
    manifests: ['config/crd/bases'],
  }),
  'argo-cd': controller('argo-cd', 'argo-cd', {
    goModule: 'github.com/argoproj/argo-cd/v3',
    main: '.',
    manifests: ['application', 'appproject'].map((kind) => `manifests/crds/${kind}-crd.yaml`),
  }),
} as const satisfies Partial<Record<PartName, Recipe>>;
