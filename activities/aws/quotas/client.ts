import type { Instance } from '@aws-sdk/client-ec2';
import { EC2Client, paginateDescribeInstances } from '@aws-sdk/client-ec2';
import { GetServiceQuotaCommand, ServiceQuotasClient } from '@aws-sdk/client-service-quotas';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { abortOptions, withMiddleware } from '../core/client.ts';
import { clientsByAccess, type RoleResolver } from '../core/cluster-scope.ts';
import { roleConnection } from '../core/connection.ts';
import type { AwsAccess } from '../core/port.ts';
import { translateAwsError } from '../core/translate.ts';
import { type CountedMachine, type QuotaRegion, type QuotaRegions, standardVcpus } from './port.ts';

/** The maximum for DescribeInstances. */
const pageSize = 1_000;

export function awsQuotaRegions(getRole: RoleResolver = () => null): QuotaRegions & { close(): void } {
  return clientsByAccess(getRole, awsRegion);
}

function awsRegion(access: AwsAccess): QuotaRegion & { close(): void } {
  const { region } = access;
  const quotas = withMiddleware(new ServiceQuotasClient(roleConnection('servicequotas', access)));
  const ec2 = withMiddleware(new EC2Client(roleConnection('ec2', access)));
  const call = async <Answer>(operation: string, target: string, run: () => Promise<Answer>): Promise<Answer> => {
    try {
      return await run();
    } catch (error) {
      throw translateAwsError(error, { operation, target, region, effect: false });
    }
  };
  return {
    close() {
      quotas.destroy();
      ec2.destroy();
    },
    standardVcpus: (signal) =>
      call('Service Quotas GetServiceQuota', standardVcpus, async () => {
        const command = new GetServiceQuotaCommand({ ServiceCode: 'ec2', QuotaCode: standardVcpus });
        const { Quota } = await quotas.send(command, abortOptions(signal));
        if (Quota?.Value === undefined)
          throw new RekindleError('not-found', `Service Quotas returned no value for quota ${standardVcpus}`);
        return Quota.Value;
      }),
    machines: (signal) =>
      call('EC2 DescribeInstances', 'all instances', async () => {
        const machines: CountedMachine[] = [];
        for await (const page of paginateDescribeInstances(
          { client: ec2, pageSize },
          { IncludeManagedResources: true },
          abortOptions(signal),
        )) {
          for (const { Instances = [] } of page.Reservations ?? []) machines.push(...Instances.map(countedMachine));
        }
        return machines;
      }),
  };
}

/**
 * A, C, D, H, I (with Im and Is), M, R, T and Z, each followed by its generation. Accelerated (`dl1`, `inf2`), HPC (`hpc7a`), Mac and
 * high-memory types (`u-6tb1`) have quotas of their own.
 */
const standardFamily = /^(?:[acdhimrtz]|im|is)\d/;

export function countedMachine({ InstanceType, InstanceLifecycle, State, CpuOptions, Tags }: Instance): CountedMachine {
  const counts = InstanceLifecycle === undefined && standardFamily.test(InstanceType ?? '');
  const { CoreCount = 0, ThreadsPerCore = 1 } = CpuOptions ?? {};
  return {
    group: Tags?.find(({ Key }) => Key === 'aws:autoscaling:groupName')?.Value ?? null,
    vcpus: counts ? CoreCount * ThreadsPerCore : 0,
    runs: State?.Name === 'running' || State?.Name === 'pending',
  };
}
