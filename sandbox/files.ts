/** The files at the top of the state directory, written before any part starts. */
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { ensureAgeIdentity } from './age-identity.ts';
import { apiServerPortName } from './cluster/api-server-health.ts';
import { balancerPortName, clusterServer } from './cluster/cluster-directory.ts';
import { renderKubeconfig } from './cluster/kubeconfig.ts';
import { ensureClusterPki } from './cluster/pki.ts';
import type { SandboxContext } from './context.ts';
import { renderEnvironmentFile } from './environment-file.ts';
import { renderInventory } from './inventory.ts';
import { clusterHosts, clustersOf } from './topology.ts';
import { writeIfChanged } from './write-if-changed.ts';

const standardPorts = [
  'aws-front',
  'aws-front-admin',
  'aws-metadata',
  'temporal',
  'temporal-ui',
  'codec-server',
  'server',
] as const;

async function chooseStandardPorts(context: SandboxContext): Promise<void> {
  for (const port of standardPorts) await context.state.port(port);
  for (const cluster of clustersOf(context)) {
    const hosts = clusterHosts(context, cluster.name);
    for (const host of hosts) await context.state.port(apiServerPortName(host));
    if (hosts.length > 1) await context.state.port(balancerPortName(cluster.name));
  }
}

/** One context a cluster, each with the rights of a cluster admin. */
async function userKubeconfig(context: SandboxContext): Promise<string> {
  const contexts = [];
  for (const { name } of clustersOf(context)) {
    const pki = await ensureClusterPki(context, name);
    const client = await pki.client('kubernetes-admin', {
      commonName: 'kubernetes-admin',
      organizations: ['kubeadm:cluster-admins'],
      usages: ['client'],
    });
    contexts.push({ name, server: clusterServer(context, name), authority: pki.ca.certificate, client });
  }
  return renderKubeconfig(contexts);
}

function codecKeys(): string {
  return `${JSON.stringify({ keys: [{ id: 'k1', key: randomBytes(32).toString('base64') }] })}\n`;
}

/** A token for each role of the HTTP API. */
function apiTokens(): string {
  const roles = ['viewer', 'operator', 'approver', 'admin'];
  return `${JSON.stringify(Object.fromEntries(roles.map((role) => [role, randomBytes(32).toString('hex')])))}\n`;
}

/** Creates the keys and tokens in `secrets/` that do not exist yet. */
export function ensureSecrets(context: SandboxContext): void {
  mkdirSync(context.path('secrets'), { recursive: true, mode: 0o700 });
  const keys = context.path('secrets', 'codec-keys.json');
  if (!existsSync(keys)) writeIfChanged(keys, codecKeys());
  const tokens = context.path('secrets', 'api-tokens.json');
  if (!existsSync(tokens)) writeIfChanged(tokens, apiTokens());
  const actorKey = context.path('secrets', 'actor-key.pem');
  if (!existsSync(actorKey)) {
    const { privateKey } = generateKeyPairSync('ed25519');
    writeIfChanged(actorKey, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
  }
  const noticeKey = context.path('secrets', 'notices');
  if (!existsSync(noticeKey)) writeIfChanged(noticeKey, `whsec_${randomBytes(32).toString('base64')}\n`);
}

export async function writeSandboxFiles(context: SandboxContext): Promise<void> {
  await chooseStandardPorts(context);
  ensureSecrets(context);
  await ensureAgeIdentity(context);
  writeIfChanged(context.path('kubeconfig'), await userKubeconfig(context));
  writeIfChanged(context.path('rekindle.yaml'), await renderInventory(context), 0o644);
  writeIfChanged(context.path('env'), renderEnvironmentFile(context));
}
