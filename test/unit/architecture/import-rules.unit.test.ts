import { describe, expect, it } from 'vitest';
import { importRules } from './import-rules.ts';
import { parseSource, repositorySources } from './source-file.ts';

const sources = repositorySources();

describe('the repository', () => {
  it.each(Object.entries(importRules))('keeps the rule %s', (_name, rule) => {
    expect(rule(sources)).toEqual([]);
  });
});

/** Each rule against the smallest module that breaks it. A rule without a line here is not known to find anything. */
const breaches: Readonly<Record<keyof typeof importRules, readonly (readonly [path: string, text: string])[]>> = {
  areas: [
    ['client/a.ts', "import { x } from '../activities/ec2/client.ts';"],
    ['client/a.ts', "import type { X } from '../activities/ec2/contract.ts';"],
    ['workflows/scenarios/volume-rebind/workflow.ts', "import { x } from '../../../activities/ec2/contract.ts';"],
    ['workflows/scenarios/volume-rebind/workflow.ts', "import { type X } from '../../../activities/ec2/contract.ts';"],
    ['activities/aws/ec2/client.ts', "import type { X } from '../../../worker/wiring.ts';"],
    ['activities/ec2/a.ts', "import type { Input } from '../../workflows/scenarios/volume-rebind/contract.ts';"],
    ['workflows/a/decide.ts', "import type { Inventory } from '../../config/schema.ts';"],
    ['workflows/a/by-hand.ts', "import { loadSettings } from '../../config/settings.ts';"],
    ['config/a.ts', "import { scenarios } from '../workflows/scenarios.ts';"],
    ['temporal/a.ts', "import type { Input } from '../workflows/scenarios/volume-rebind/contract.ts';"],
    ['contracts/a.ts', "import { code } from '../errors/codes.ts';"],
    ['worker/main.ts', "import { openSandbox } from '../sandbox/sandbox.ts';"],
    ['config/load.ts', "export { x } from '../test/x.ts';"],
    ['errors/codes.ts', "type X = import('../config/schema.ts').Inventory;"],
  ],
  contractsOnly: [
    ['client/a.ts', "import { volumeRebind } from '../workflows/scenarios/volume-rebind/workflow.ts';"],
    ['client/a.ts', "import { decide } from '../workflows/scenarios/volume-rebind/decide.ts';"],
  ],
  workerCommand: [['client/a.ts', "import { wire } from '../worker/wiring.ts';"]],
  workflowBundle: [
    ['workflows/a/workflow.ts', "import { readFileSync } from 'node:fs';"],
    ['workflows/a/workflow.ts', "import { z } from 'zod';"],
    ['workflows/a/workflow.ts', "import { EC2Client } from '@aws-sdk/client-ec2';"],
    ['workflows/a/workflow.ts', "export const load = () => import('./later.ts');"],
    ['workflows/a/workflow.ts', "import { inputSchema } from './input-schema.ts';"],
    ['workflows/a/workflow.ts', "import { procedure } from './by-hand.ts';"],
    ['workflows/a/workflow.ts', "import { scenarios } from '../scenarios/index.ts';"],
  ],
  vendors: [
    ['activities/aws/ec2/activities.ts', "import { EC2Client } from '@aws-sdk/client-ec2';"],
    ['activities/aws/ec2/activities.ts', "import type { Volume } from '@aws-sdk/client-ec2';"],
    ['activities/aws/ec2/translate.ts', "import { EC2ServiceException } from '@aws-sdk/client-ec2';"],
    ['activities/kubernetes/client/deep.ts', "import { KubeConfig } from '@kubernetes/client-node';"],
  ],
  vendorsElsewhere: [
    ['worker/wiring.ts', "import { EC2Client } from '@aws-sdk/client-ec2';"],
    ['client/doctor.ts', "import type { KubeConfig } from '@kubernetes/client-node';"],
  ],
  schemasAtTheEdge: [
    ['workflows/scenarios/volume-rebind/contract.ts', "import { z } from 'zod';"],
    ['workflows/scenarios/volume-rebind/decide.ts', "import { createHash } from 'node:crypto';"],
  ],
  environment: [
    ['worker/main.ts', 'export const level = process.env.LOG_LEVEL;'],
    ['worker/main.ts', "export const level = process['env'].LOG_LEVEL;"],
    ['activities/aws/ec2/client.ts', "import { env } from 'node:process';"],
    ['sandbox/main.ts', 'export const all = { ...process.env };'],
  ],
  namedExports: [['workflows/scenarios/volume-rebind/steps.ts', "export * from './steps-ebs.ts';"]],
  releasesApart: [
    ['workflows/scenarios/undo/decide.ts', "import { findMigration } from '../../engine/migration/migration.ts';"],
  ],
  scenariosApart: [
    ['workflows/scenarios/etcd-backup/decide.ts', "import { members } from '../etcd-restore/assess.ts';"],
    ['workflows/scenarios/etcd-backup/decide.ts', "import type { Work } from '../etcd-restore/work.ts';"],
    ['workflows/shared/etcd/members.ts', "import type { Input } from '../../scenarios/etcd-restore/contract.ts';"],
    ['workflows/services/readiness/assess.ts', "import { assess } from '../../scenarios/volume-rebind/assess.ts';"],
  ],
  oneContract: [['workflows/etcd/a.ts', "import type { Machine } from '../../activities/autoscaling/port.ts';"]],
  noCircles: [['workflows/shared/etcd/members.ts', "import type { Member } from './members.ts';"]],
  noFolderCircles: [],
  serverAboveLibrary: [
    ['server/api/a.ts', "import { main } from '../../client/cli/main.ts';"],
    ['client/recoveries/a.ts', "import { app } from '../../server/app.ts';"],
  ],
  computedImports: [['client/a.ts', 'export const load = (name: string) => import(name);']],
};

describe('each rule', () => {
  const cases = Object.entries(breaches).flatMap(([name, files]) =>
    files.map(([path, text]) => ({ name: name as keyof typeof importRules, path, text })),
  );

  it.each(cases)('$name finds `$text` in $path', ({ name, path, text }) => {
    expect(importRules[name]([parseSource(path, text)])).toHaveLength(1);
  });

  it('follows the bundle of the workflows through its modules', () => {
    const files = [
      parseSource('workflows/a/workflow.ts', "import { steps } from './steps.ts';"),
      parseSource('workflows/a/steps.ts', "import { code } from '../../errors/codes.ts';"),
      parseSource('errors/codes.ts', "import { hostname } from 'node:os';"),
    ];
    expect(importRules.workflowBundle(files)).toEqual(['errors/codes.ts imports node:os: not in workflow code']);
  });

  it('finds a circle over several modules once, and names the way', () => {
    const files = [
      parseSource('workflows/a.ts', "import './b.ts';"),
      parseSource('workflows/b.ts', "import type { C } from './c.ts';"),
      parseSource('workflows/c.ts', "import './b.ts';"),
    ];
    expect(importRules.noCircles(files)).toEqual([
      'workflows/b.ts -> workflows/c.ts -> workflows/b.ts: move what both need to a module below them',
    ]);
  });

  it('finds folders of activities that import each other through different modules', () => {
    const files = [
      parseSource('activities/aws/s3/a.ts', "import '../../velero/api/b.ts';"),
      parseSource('activities/velero/backup/c.ts', "import '../../aws/ec2/d.ts';"),
    ];
    expect(importRules.noFolderCircles(files)).toEqual([
      expect.stringContaining('activities/aws -> activities/velero -> activities/aws'),
    ]);
  });

  it('lets a scenario start another one, and take its part', () => {
    const text =
      "import { a } from '../namespace-restore/contract.ts'; import { b } from '../namespace-restore/workflow.ts';";
    expect(importRules.scenariosApart([parseSource('workflows/scenarios/etcd-restore/steps.ts', text)])).toEqual([]);
  });

  it('lets types through where only types may go', () => {
    const file = parseSource('workflows/a/workflow.ts', "import type { X } from '../../activities/ec2/contract.ts';");
    for (const rule of Object.values(importRules)) expect(rule([file])).toEqual([]);
  });

  it('fails on a file that it cannot parse', () => {
    expect(() => parseSource('client/a.ts', 'import { from')).toThrow('client/a.ts');
  });
});
