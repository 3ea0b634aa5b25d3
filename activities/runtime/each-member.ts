import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { limitConcurrency } from '../../lib/concurrency.ts';

/** Below the AWS SDK's limit of 50 sockets, so that other activities get some. */
const concurrency = 25;

/** Does the work of one activity for each member of a batch. A member whose call fails gets null, and holds up no other. */
export function runForEachMember<Input, Result>(
  inputs: readonly Input[],
  run: (input: Input) => Promise<Result>,
): Promise<(Result | null)[]> {
  const runOne = async (input: Input): Promise<Result | null> => {
    const result = await catchFailure(run(input));
    return result instanceof RekindleError ? null : result;
  };
  const inTurn = limitConcurrency(concurrency);
  return Promise.all(inputs.map((input) => inTurn('', () => runOne(input))));
}
