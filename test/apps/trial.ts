/** Runs cases one after another on one installation, so that each recovers what the previous one has restored. */
import type { ClusterAccess } from '../../sandbox/seed/cluster-access.ts';
import { type CaseName, cases, type Prepared, prepare } from './cases.ts';
import { listVolumes } from './data.ts';
import type { Ground } from './ground.ts';
import { Installation, makeUnique } from './installation.ts';
import { type Application, readManifest, toLabel } from './manifests.ts';

export function defineInstallation(
  access: ClusterAccess,
  { file, name, release }: Application,
  { tool = 'helm4', namespace = makeUnique(toLabel(name)) } = {},
) {
  return new Installation({ access, namespace, release, tool, objects: readManifest(file, namespace).objects });
}

/** Whether Rekindle's result agrees with what the oracle has found. */
function classify(status: string, faults: readonly string[]) {
  if (status === 'recovered') return faults.length === 0 ? 'right' : 'wrong good result';
  if (status === 'refused') return 'refused';
  return faults.length === 0 ? 'false alarm' : 'not recovered';
}

function listUncheckedDatabases(volumes, { notes = [] }) {
  const words = notes.filter((note) => note.includes('no data check applies')).flatMap((note) => note.split(/[ ,/]/));
  return volumes
    .filter(({ engine, pvc }) => engine && words.includes(pvc))
    .map(({ pvc }) => `the database on PVC ${pvc} was not recognised`);
}

/** After a case that is not right, the next one gets a new installation. */
export async function* runCases(ground: Ground, application: Application, names: readonly CaseName[], tool?: string) {
  let app: Installation | undefined;
  let prepared: Prepared | undefined;

  async function runCase(name: CaseName, later: readonly CaseName[]) {
    let verdict = 'not installed';
    try {
      if (app === undefined) {
        app = defineInstallation(ground.prod, application, { tool });
        prepared = undefined;
        await app.install();
      }
      const volumes = await listVolumes(app);
      const hasVolume = volumes.length > 0;
      if (cases[name].needsVolume && !hasVolume) return { verdict: 'no volume', details: [] };
      prepared ??= await prepare(app, cases[name].wide);

      verdict = 'error';
      const { run, faults } = await cases[name].play({ ...prepared, ground });
      faults.push(...listUncheckedDatabases(volumes, run.result));
      verdict = classify(run.status, faults);
      if (verdict !== 'right') return { verdict, details: [...faults, `${run.status}: ${JSON.stringify(run.result)}`] };

      verdict = 'next deploy fails';
      await app.deploy();
      verdict = 'next backup fails';
      const next = later.find((one) => !cases[one].needsVolume || hasVolume);
      prepared = await prepare(app, cases[next]?.wide ?? false);
      return { verdict: 'right', details: [] };
    } catch (error) {
      return { verdict, details: [error.message] };
    }
  }

  for (const [index, name] of names.entries()) {
    const outcome = await runCase(name, names.slice(index + 1));
    yield { name, ...outcome };
    if (outcome.details.length === 0 && index < names.length - 1) continue;
    await app?.remove().catch((error) => console.error(`${application.name} was not removed: ${error.message}`));
    app = undefined;
  }
}
