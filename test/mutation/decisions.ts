import { readdirSync, readFileSync } from 'node:fs';

/** Folders whose every module is measured: a mistake there may cost data, or the key to it. */
const whole = ['activities/etcd/agent', 'activities/restore', 'temporal/codec', 'config'];

/** Decisions that wait for people and undos; their tests stand in for both. */
const waiting = ['steering/gate', 'undo-stack', 'verify'].map((name) => `workflows/engine/${name}.ts`);

/** What unit tests must hold. In `workflows/` the modules that wait for nothing and call no activity: steps are proved on real parts. */
export function decisions(): string[] {
  const modules = [...whole, 'workflows'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  );
  return modules
    .filter((name) => name.endsWith('.ts') && !name.endsWith('.d.ts') && (isWhole(name) || decides(name)))
    .sort();
}

const isWhole = (name: string) => whole.some((folder) => name.startsWith(`${folder}/`));

/** Loaded once for all mutants, by `scenarios/index.ts` and `procedures.ts` (`bundle.ts`): the tests of the catalogue hold them. And the wiring of each workflow. */
const ofCatalogue = /\/(by-hand|contract|input-schema|index|workflow)\.ts$/;
const waits = /\bawait\b|from '@temporalio\/workflow'|\/proxies\.ts'/;

function decides(name: string): boolean {
  return waiting.includes(name) || !(ofCatalogue.test(name) || waits.test(readFileSync(name, 'utf8')));
}
