import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { repositoryRoot } from '../../sandbox/environment.ts';
import { dockerUnits, Host } from './lab/host.ts';
import { writeImageArchive } from './lab/image-archive.ts';
import { listComposeImages } from './lab/images.ts';
import { awsEnvironment, gateway, lab } from './lab/layout.ts';
import { productImage } from './lab/product.ts';
import { apiTokensFile, describeInventory, workerKubeconfig } from './lab/rekindle.ts';

const host = new Host('docker', 4);
/** Not the lab's cluster: the worker would take over that cluster's restores from their checkpoints in the bucket. */
const cluster = 'dr';
const home = '/etc/rekindle';
const user = '1000:1000';
const composeFile = readFileSync(join(repositoryRoot, 'docker-compose.yml'), 'utf8');

/** As an EKS cluster: its etcd is out of reach, so the recovery below needs only the bucket and leaves the hosts alone. */
const { clusters, ...settings } = describeInventory();
const inventory = {
  ...settings,
  clusters: { [cluster]: { ...clusters.prod, kind: 'eks', controlPlane: undefined } },
};

const compose = (...args: string[]) =>
  host.exec(['docker-compose', '--file=/srv/docker-compose.yml', ...args], {
    env: { ...awsEnvironment, REKINDLE_HOME: home, REKINDLE_USER: user },
  });

/** Docker forwards unknown names here. Without an answer, gRPC's TXT lookup outlasts the timeout of Temporal's CLI. */
const dns = createSocket('udp4', (query, { port, address }) => {
  const nameError = Buffer.from(query);
  nameError.writeUInt16BE(0x8183, 2);
  dns.send(nameError, port, address);
});

beforeAll(async () => {
  dns.bind(53, gateway);
  await writeImageArchive(lab.path('share', 'compose-images.tar'), await listComposeImages(composeFile));
  await host.powerOn();
  await host.sh(`systemctl unmask ${dockerUnits.join(' ')}; systemctl start docker`);
  for (const archive of ['compose-images', 'rekindle']) await host.sh(`docker load --input /share/${archive}.tar`);
  const { repository, tag } = productImage;
  await host.sh(`docker tag ${repository}:${tag} rekindle:${tag}`);

  await host.writeFile('/srv/docker-compose.yml', composeFile);
  await host.writeFile(`${home}/rekindle.yaml`, stringify(inventory));
  await host.writeFile(`${home}/database-password`, 'not-a-secret\n');
  await host.writeFile(`${home}/codec-token`, `${'0123456789abcdef'.repeat(4)}\n`);
  await host.writeFile(`${home}/kubeconfig`, readFileSync(workerKubeconfig, 'utf8'));
  for (const file of ['codec-keys.json', 'api-tokens.json'])
    await host.writeFile(`${home}/${file}`, readFileSync(lab.path('secrets', file), 'utf8'));
  await host.sh(`chown -R ${user} ${home}`);
});

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.log(await compose('logs', '--tail=15'));
});
afterAll(async () => {
  dns.close();
  await host.powerOff();
});

/** From the host, where the API's port is published on the loopback. */
async function callApi(path: string, body?: object) {
  const { operator } = JSON.parse(readFileSync(apiTokensFile, 'utf8'));
  const headers = {
    authorization: `Bearer ${operator}`,
    'content-type': 'application/json',
    'idempotency-key': randomUUID(),
  };
  const request = [
    `http://127.0.0.1:8090/v1/recoveries/${path}`,
    { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) },
  ];
  const script = `console.log(await (await fetch(...${JSON.stringify(request)})).text())`;
  return JSON.parse(await host.exec(['node', '--input-type=module'], { input: script }));
}

const up = (...args: string[]) => compose('up', '--detach', '--no-build', '--pull=never', ...args);

test('the jobs retry until their servers are up, and the API then runs a recovery on the worker', async () => {
  for (const job of ['schema', 'namespace']) {
    await up('--no-deps', job);
    await expect.poll(() => compose('logs', job)).toContain('retrying');
  }
  await up('--wait', '--wait-timeout=240', 'worker', 'server', 'codec-server');

  const { workflowId } = await callApi('etcd-restore', { cluster });
  const getResult = async () => (await callApi(encodeURIComponent(workflowId))).result;
  await expect.poll(getResult).toMatchObject({ status: 'refused', reason: 'etcd-out-of-reach' });
});

test('the jobs succeed again on a database that is already set up', async () => {
  for (const job of ['schema', 'namespace'])
    await expect(compose('run', '--rm', '--no-deps', job)).resolves.not.toContain('retrying');
});
