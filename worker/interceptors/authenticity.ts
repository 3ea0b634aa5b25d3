import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { withAwsCluster } from '../../activities/aws/core/cluster-scope.ts';
import { findAuthenticityProblem } from '../../contracts/unauthenticated.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { unmarkArguments } from '../../workflows/engine/interceptors/run-mark.ts';

/**
 * With codec keys, an activity runs only on input that was encrypted for this workflow run. So write access to
 * Temporal is not enough to forge or replay a command. AWS calls use the role of the input's cluster, else of the
 * workflow's.
 *
 * @param hasKeys - without codec keys, input that names no run is accepted
 */
export function authenticityInterceptor(hasKeys: boolean): ActivityInterceptorsFactory {
  return ({ info: { activityType, workflowExecution } }) => {
    const refusal = (because: string) => {
      const of = `${activityType} of ${workflowExecution?.workflowId ?? 'no workflow'}`;
      return new RekindleError('codec-payload-foreign', `${of} was refused: its input cannot be trusted: ${because}`);
    };
    return {
      inbound: {
        async execute(input, next) {
          for (const argument of input.args) {
            const because = findAuthenticityProblem(argument);
            if (because !== null) throw refusal(because);
          }
          const { args, writtenFor, cluster, answer } = unmarkArguments(workflowExecution?.runId ?? '', input.args);
          if (writtenFor === 'another run' || (writtenFor === 'none' && hasKeys)) {
            throw refusal('it was not written for this run of the workflow');
          }
          const { cluster: named } = Object(args[0]) as { cluster?: unknown };
          const awsCluster = typeof named === 'string' ? named : (cluster ?? null);
          return answer(await withAwsCluster(awsCluster, () => next({ ...input, args })));
        },
      },
    };
  };
}
