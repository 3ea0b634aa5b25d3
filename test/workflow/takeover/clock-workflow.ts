import { condition, defineQuery, defineSignal, setHandler } from '@temporalio/workflow';

/** Answers the query `time` with the workflow's time at the signal `tick`. */
export async function clock() {
  let time = 0;
  setHandler(defineSignal('tick'), () => {
    time = Date.now();
  });
  setHandler(defineQuery('time'), () => time);
  await condition(() => false);
}
