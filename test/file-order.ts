import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { grouped } from '../contracts/grouped.ts';

/** Vitest's own order, the longest file first, stays within each project. */
export class FileOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return inTurns(await super.sort(files), ({ project }) => project.name);
  }
}

/** The stretch of its round, from 0 to 1, over which the files of a project are spread. Default: all of it. */
const stretches: Readonly<Record<string, readonly [from: number, to: number]>> = {
  // One project after the other, because a process is kept only for a file of the same one. The short files fill the end.
  sandbox: [0, 0.5],
  workflow: [0.5, 1],
  // Between those of `velero`, which wait for each other; and early, so that none is left to run alone for minutes at the end.
  faults: [0, 0.5],
};

/** Pure. */
export function inTurns<T>(files: readonly T[], projectOf: (file: T) => string): T[] {
  return [...grouped(files, projectOf)]
    .flatMap(([project, own]) => {
      const [from, to] = stretches[project] ?? [0, 1];
      return own.map((file, index) => ({ file, at: from + ((to - from) * index) / own.length }));
    })
    .sort((left, right) => left.at - right.at)
    .map(({ file }) => file);
}
