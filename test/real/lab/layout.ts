/** Names, addresses and paths of the lab. The addresses exist only in the lab's own network namespace, which has no route out. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { homeRegion } from '../../../sandbox/aws/account.ts';
import { openContext, type SandboxContext } from '../../../sandbox/context.ts';
import { partsCacheDirectory } from '../../../sandbox/environment.ts';
import { sandboxCredentials } from '../../../sandbox/environment-file.ts';
import type { PartName } from '../../../sandbox/parts/catalogue.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';

export const cluster = 'prod';
export const gateway = '10.77.0.1';
export const apiEndpoint = `${gateway}:6443`;
export const temporalAddress = `${gateway}:7233`;
export const awsEndpoint = `http://${gateway}:4566`;
export const serviceSubnet = '10.96.0.0/12';

export const awsEnvironment: Readonly<Record<string, string>> = {
  AWS_ENDPOINT_URL: awsEndpoint,
  AWS_REGION: homeRegion,
  AWS_ACCESS_KEY_ID: sandboxCredentials.accessKeyId,
  AWS_SECRET_ACCESS_KEY: sandboxCredentials.secretAccessKey,
  AWS_EC2_METADATA_DISABLED: 'true',
};

/** Beside the parts, so that their files can be hard-linked. */
export const labCache: string = join(dirname(partsCacheDirectory()), 'real');

const began = Date.now();

export function report(line: string): void {
  console.log(`real: ${line} [${Math.round((Date.now() - began) / 1000)} s]`);
}

/** The state of one run; deleted when the run ends. */
export const lab: SandboxContext = openContext(join(labCache, 'run'), report);

/** The fact that lists the parts which were fetched for the selected tests, separated by spaces. */
export const partsFact = 'real-parts';

/** A file of this folder. */
export function labSource(name: string): string {
  return fileURLToPath(new URL(name, import.meta.url));
}

export async function partPath(name: PartName, ...below: string[]): Promise<string> {
  return join((await ensurePart(name, report)).path, ...below);
}
