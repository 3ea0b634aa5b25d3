import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { Coverage, JudgeData, Verdict } from './judge.ts';

/**
 * A test takes milliseconds. One that never ends takes so much of the processor, or stands still for so long. Neither is read from the
 * clock alone: on a busy machine a test that is about to pass waits for its turn.
 */
const never = { processorMs: 8_000, idleMs: 10_000 };
/** Of the processor's time: what the look itself takes stays far below it, and a test that does anything above. */
const idleShare = 0.01;

type Answer =
  | { readonly coverage: ReadonlyMap<string, Coverage> }
  | { readonly mutant: string; readonly verdict: Verdict };

/** Threads take no TypeScript from their parent. */
const judgeProgram = `import('tsx/esm/api').then(({ register }) => register()).then(() => import(${JSON.stringify(
  new URL('./judge.ts', import.meta.url).href,
)}))`;

/** Judges one mutant after another. One that never ends is noticed, and its judge replaced. */
export async function* verdicts(
  mutants: readonly string[],
  code: string,
  testFiles: readonly string[],
): AsyncGenerator<{ readonly mutant: string; readonly verdict: Verdict }> {
  let coverage: JudgeData['coverage'] = null;
  const progress = new Int32Array(new SharedArrayBuffer(8));
  let judge: Worker | null = null;
  for (const mutant of mutants) {
    if (judge === null) {
      const workerData: JudgeData = { code, testFiles, coverage, progress };
      judge = new Worker(judgeProgram, { eval: true, workerData });
      // What a mutant throws beside its test ends the judge, which is noticed by its exit.
      let cause: unknown;
      judge.on('error', (error) => {
        cause = error;
      });
      const ready = await answerOf(judge, null);
      if (ready === null || !('coverage' in ready)) throw new Error('the tests crash without any mutant', { cause });
      coverage = ready.coverage;
    }
    judge.postMessage(mutant);
    const answer = await answerOf(judge, progress);
    if (answer !== null && 'verdict' in answer) {
      yield answer;
      continue;
    }
    await judge.terminate();
    judge = null;
    yield { mutant, verdict: { killedBy: testFiles[Atomics.load(progress, 1)] ?? '' } };
  }
  await judge?.terminate();
}

/** Null when none comes, or `progress` is watched and one test takes too long. */
async function answerOf(judge: Worker, progress: Int32Array | null): Promise<Answer | null> {
  const settled = new AbortController();
  const { signal } = settled;
  const ends: Promise<Answer | null>[] = [
    once(judge, 'message', { signal }).then(([answer]) => answer as Answer),
    once(judge, 'exit', { signal }).then(() => null),
  ];
  if (progress !== null) ends.push(overtime(progress, signal));
  for (const end of ends) end.catch(() => {});
  try {
    return await Promise.race(ends).catch(() => null);
  } finally {
    settled.abort();
  }
}

async function overtime(progress: Int32Array, signal: AbortSignal): Promise<null> {
  const processorMs = () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  };
  let before = processorMs();
  let begun = Atomics.load(progress, 0);
  for (let idleSince = { at: performance.now(), used: before }; ; ) {
    await setTimeout(500, null, { signal });
    const now = { at: performance.now(), used: processorMs() };
    // The limit is for one test: a mutant that passes many of them is not noticed by their sum.
    if (begun !== Atomics.load(progress, 0)) [begun, before, idleSince] = [Atomics.load(progress, 0), now.used, now];
    if (now.used - before > never.processorMs) return null;
    const isIdle = now.used - idleSince.used < idleShare * (now.at - idleSince.at);
    if (!isIdle) idleSince = now;
    else if (now.at - idleSince.at > never.idleMs) return null;
  }
}
