import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

export const snapshotsPerPvc = 100;
const hex = (value: number, digits: number) => value.toString(16).padStart(digits, '0');
export const getVolumeId = (pvc: number) => `vol-${hex(pvc, 17)}`;
export const getSnapshotId = (pvc: number, age: number) => `snap-${hex(pvc, 14)}${hex(age, 3)}`;

/**
 * Answers EC2's Query API for PVCs `data-N` whose volumes were deleted and have hourly snapshots. moto cannot hold
 * 100,000 snapshots.
 */
export async function serveEc2Listings(accountId: string, now: number) {
  const describe = (pvc: number, age: number) => {
    const tags = Object.entries({
      'kubernetes.io/cluster/prod': 'owned',
      'kubernetes.io/created-for/pvc/namespace': 'shop',
      'kubernetes.io/created-for/pvc/name': `data-${pvc}`,
      'kubernetes.io/created-for/pv/name': `pv-${pvc}`,
      'aws:dlm:lifecycle-policy-id': 'policy-0123456789abcdef0',
    }).map(([key, value]) => `<item><key>${key}</key><value>${value}</value></item>`);
    const startTime = new Date(now - age * 3_600_000).toISOString();
    return `<item><snapshotId>${getSnapshotId(pvc, age)}</snapshotId><volumeId>${getVolumeId(pvc)}</volumeId><status>completed</status><startTime>${startTime}</startTime><progress>100%</progress><ownerId>${accountId}</ownerId><volumeSize>1</volumeSize><encrypted>false</encrypted><storageTier>standard</storageTier><tagSet>${tags.join('')}</tagSet></item>`;
  };
  const listSnapshots = (query: URLSearchParams) => {
    const matches = [...query.values()].flatMap((value): [number, number][] => {
      if (/^snap-/.test(value))
        return [[Number.parseInt(value.slice(5, -3), 16), Number.parseInt(value.slice(-3), 16)]];
      const [, volume, claim] = /^vol-(\w+)$|^data-(\d+)$/.exec(value) ?? [];
      const pvc = volume ? Number.parseInt(volume, 16) : Number(claim);
      return Number.isNaN(pvc) ? [] : Array.from({ length: snapshotsPerPvc }, (_, age) => [pvc, age]);
    });
    const from = Number(query.get('NextToken') ?? 0);
    const to = from + Number(query.get('MaxResults') ?? matches.length);
    const items = matches.slice(from, to).map((match) => describe(...match));
    return `<snapshotSet>${items.join('')}</snapshotSet>${to < matches.length ? `<nextToken>${to}</nextToken>` : ''}`;
  };
  let calls = 0;
  const server = createServer(async (request, response) => {
    const query = new URLSearchParams(await text(request));
    const action = query.get('Action');
    calls += 1;
    const body = action === 'DescribeSnapshots' ? listSnapshots(query) : '<volumeSet/>';
    response.end(`<${action}Response>${body}</${action}Response>`);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${server.address().port}`, countCalls: () => calls, close: () => server.close() };
}
