import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { nameClusters } from '../../../../client/cli/discover-clusters.ts';
import { listCommonOperators, readClusters } from '../../../../client/cli/init/existing-inventory.ts';
import { writeFiles } from '../../../../client/cli/init/write-files.ts';
import { renderNextSteps } from '../../../../client/cli/render/install.ts';
import { renderRbac } from '../../../../config/rbac.ts';

let folder: string;
let inventoryPath: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rekindle-init-'));
  inventoryPath = join(folder, 'rekindle.yaml');
  return () => rmSync(folder, { recursive: true });
});

const buildInstall = (name, artefactsAccount = '111122223333', artefacts = 'acme') => ({
  entry: {
    kind: 'eks',
    eks: { name },
    region: 'eu-west-1',
    features: ['config-backup'],
    buckets: { artefacts, artefactsAccount },
  },
  files: { [join(folder, `rekindle-${name}-rbac.yaml`)]: name },
  commands: [`deploy ${name}`],
});
const write = (install, existing) =>
  writeFiles(new Map([[install.entry.eks.name, install]]), { inventoryPath, folder, keyFile: 'keys.json', existing });

it('gives an added cluster the archive keys of the inventory, and creates no key', async () => {
  await write(buildInstall('prod'), null);
  for (const key of ['keys.json', 'age-identity.txt']) rmSync(join(folder, key));
  const edited = readFileSync(inventoryPath, 'utf8').replace('age-identity.txt', '/etc/rekindle/age.txt # mounted');
  writeFileSync(inventoryPath, edited);

  await write(buildInstall('dr'), readClusters(inventoryPath));

  const { prod, dr } = readClusters(inventoryPath);
  expect(dr.configBackup).toEqual(prod.configBackup);
  expect(readFileSync(inventoryPath, 'utf8').startsWith(edited)).toBe(true);
  expect(readdirSync(folder).sort()).toEqual(['rekindle-dr-rbac.yaml', 'rekindle-prod-rbac.yaml', 'rekindle.yaml']);
});

it('keeps the inventory if the added cluster is invalid, and can run again', async () => {
  await write(buildInstall('prod'), null);
  const [before, existing] = [readFileSync(inventoryPath), readClusters(inventoryPath)];
  await expect(write(buildInstall('dr', '111122223333', 'Not_S3'), existing)).rejects.toThrow('Not_S3');
  expect(readFileSync(inventoryPath)).toEqual(before);
  await write(buildInstall('dr'), existing);
  expect(Object.keys(readClusters(inventoryPath))).toEqual(['prod', 'dr']);
});

it('gives an added cluster a name of its own', () => {
  expect([...nameClusters(['Prod'], ['prod', 'prod-2']).keys()]).toEqual(['prod-3']);
});

it('trusts only the operators that every other stack trusts', () => {
  writeFileSync(join(folder, 'rekindle-a-stack.params'), '\ufeffOperatorArns=on-call,team-a\r\nCluster=a\r\n');
  writeFileSync(join(folder, 'rekindle-b-stack.params'), 'Cluster=b\nOperatorArns=team-b,on-call\n');
  expect(listCommonOperators({ a: {}, b: {}, 'by-hand': {} }, folder)).toEqual(['on-call']);
  expect(listCommonOperators({ 'by-hand': {} }, folder)).toEqual([]);
});

it('says whose credentials the commands need only if there are several accounts', () => {
  const listComments = (account) =>
    renderNextSteps([buildInstall('dr', account)], [buildInstall('prod').entry], 'rekindle').filter((line) =>
      line.includes('#'),
    );
  expect(listComments('111122223333')).toEqual([]);
  expect(listComments('444455556666')[0]).toContain('444455556666');
});

it('writes an RBAC file whose deletion removes nothing but permissions', () => {
  const kinds = parseAllDocuments(renderRbac(['cluster-backup'], 'velero')).map((document) => document.get('kind'));
  expect(new Set(kinds)).toEqual(new Set(['ClusterRole', 'ClusterRoleBinding', 'Role', 'RoleBinding']));
});
