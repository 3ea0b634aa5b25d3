import { expect, it } from 'vitest';
import type { BackupsRequest } from '../../../../client/readiness/restore-points.ts';
import { SerialBackupScans } from '../../../../server/api/serial-backup-scans.ts';
import type { ClusterBackups } from '../../../../workflows/shared/restore-points/contract.ts';

const options = { maxAgeMs: 0, deadline: 0 };
const of = (namespace: string | null, cluster = 'prod'): BackupsRequest => ({ cluster, namespace, claim: null });

it('a cluster is looked at for one question at a time, however many are asked', async () => {
  const underWay = new Set<string>();
  const asked: string[] = [];
  const nameOf = ({ cluster, namespace }: BackupsRequest) => `${cluster}/${namespace}`;
  const looks = new SerialBackupScans({
    async ask(question) {
      asked.push(nameOf(question));
      underWay.add(nameOf(question));
      return null;
    },
    isUnderWay: async (question) => underWay.has(nameOf(question)),
  });
  const names = Array.from({ length: 200 }, (_, index) => `a${index}`);
  await Promise.all(names.map((name) => looks.ask(of(name), options)));
  await looks.ask(of('other'), options);
  await looks.ask(of('a0'), options);
  expect(asked).toEqual(['prod/a0', 'prod/a0']);
  await looks.ask(of(null, 'staging'), options);
  expect(asked.at(-1)).toBe('staging/null');
  underWay.clear();
  await Promise.all(names.slice(1).map((name) => looks.ask(of(name), options)));
  expect(asked.slice(3)).toEqual(['prod/a1']);
});

it('one whose look failed lets the next one pass', async () => {
  const found = { cluster: 'prod' } as ClusterBackups;
  const looks = new SerialBackupScans({
    async ask({ namespace }) {
      if (namespace === 'bad') throw new Error('the look broke off');
      return found;
    },
    isUnderWay: async () => false,
  });
  await expect(looks.ask(of('bad'), options)).rejects.toThrow('broke off');
  expect(await looks.ask(of('good'), options)).toBe(found);
});
