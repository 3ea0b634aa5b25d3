import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { groupBy } from '../lib/objects.ts';

/** Vitest's own order, the longest file first, stays within each project. */
export class FileOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return inTurns(await super.sort(files), ({ project }) => project.name);
  }
}

/** The stretch of its round, from 0 to 1, over which the files of a project are spread. Default: all of it. */
const stretches: Readonly<Record<string, readonly [from: number, to: number]>> = {
  // They wait for each other, and together take longer than all others: they begin first, and the last is not left to run alone.
  velero: [0, 0.8],
  // Each has control planes of its own, which leave no processor time for a third kind.
  faults: [0, 0.36],
  // They need no control plane, and use the time in which the rest of `velero` waits.
  workflow: [0.35, 1],
};

/** Pure. */
export function inTurns<T>(files: readonly T[], projectOf: (file: T) => string): T[] {
  return [...groupBy(files, projectOf)]
    .flatMap(([project, own]) => {
      const [from, to] = stretches[project] ?? [0, 1];
      return own.map((file, index) => ({ file, at: from + ((to - from) * index) / own.length }));
    })
    .sort((left, right) => left.at - right.at)
    .map(({ file }) => file);
}
