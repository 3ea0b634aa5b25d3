/** Histories of a real database that include planned moves. */

import { afterAll, expect, it } from 'vitest';
import { mergePatches } from '../../../activities/kubernetes/api/port.ts';
import { runHistory } from '../../worlds/histories/oracle.ts';
import { createSandboxWorld } from '../../worlds/histories/sandbox-world.ts';
import { withInventory } from '../../worlds/own-inventory.ts';
import { removeWithVolumes } from '../../worlds/restores/claim-volumes.ts';
import { openPort } from '../../worlds/restores/restore-world.ts';
import { restoreGround } from '../namespace-restore/restore-ground.ts';
import { sharedSandbox } from '../shared-sandbox.ts';

const [write, move, lose] = [{ kind: 'write' }, { kind: 'move' }, { kind: 'lose-volume' }];
const rollback = { kind: 'rollback', by: 'namespace-restore', back: 0 };
const cases = [
  ['moves over an earlier restore, and back', [{ kind: 'restore-standby' }, write, move], [0, 1, 2]],
  ['moves, and then loses its namespace', [write, move, { kind: 'lose-namespace' }], [0, 1, 2]],
  ['moves after a rollback, and then loses its volume', [write, rollback, move, lose], [0, 2]],
];

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'moves', (plain) =>
  withInventory(plain, 'moves', (inventory) => {
    const policies = { backups: Object.fromEntries(namespaces.map((name) => [name, { namespaces: [name] }])) };
    return mergePatches(inventory, { clusters: { prod: { policies }, dr: { policies } } });
  }),
);
const namespaces = cases.map((_, index) => ground.named(`move-${index}`));

afterAll(async () => {
  for (const port of [ground.port, openPort(sandbox, 'dr')])
    await Promise.all(namespaces.map((name) => removeWithVolumes(port, name)));
});

it.each(cases.map((one, index) => [...one, namespaces[index]]))(
  'a database keeps the right rows if it %s',
  async (_title, events, rows, namespace) => {
    expect(await runHistory(await createSandboxWorld(sandbox, ground, namespace), events)).toEqual(rows);
  },
  1_200_000,
);
