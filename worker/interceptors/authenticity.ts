import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { withAwsCluster } from '../../activities/aws/core/cluster-scope.ts';
import { distrusted } from '../../contracts/unauthenticated.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { unmarkedArguments } from '../../workflows/engine/interceptors/run-mark.ts';

/**
 * With codec keys no activity runs on an input that was not encrypted for it, in this very run of its workflow: whoever may only write to
 * Temporal commands nothing, nor repeats what an earlier run has commanded.
 * AWS calls use the role of the cluster that the input names, else of the cluster that the workflow acts on.
 *
 * @param hasKeys - whether this worker has codec keys; without them an input that names no run is taken
 */
export function authenticityInterceptor(hasKeys: boolean): ActivityInterceptorsFactory {
  return ({ info: { activityType, workflowExecution } }) => {
    const refusal = (because: string) => {
      const of = `${activityType} of ${workflowExecution?.workflowId ?? 'no workflow'}`;
      return new RekindleError('codec-payload-foreign', `${of} was refused: its input cannot be trusted, ${because}`);
    };
    return {
      inbound: {
        async execute(input, next) {
          for (const argument of input.args) {
            const because = distrusted(argument);
            if (because !== null) throw refusal(because);
          }
          const { args, writtenFor, cluster, answer } = unmarkedArguments(workflowExecution?.runId ?? '', input.args);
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
