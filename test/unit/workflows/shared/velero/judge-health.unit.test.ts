import { expect, it } from 'vitest';
import type { StorageLocationSummary, VeleroHealth } from '../../../../../activities/velero/api/contract.ts';
import { evaluateVeleroHealth } from '../../../../../workflows/shared/velero/health.ts';

const location: StorageLocationSummary = {
  name: 'default',
  provider: 'aws',
  isDefault: true,
  phase: 'Available',
  accessMode: 'ReadWrite',
  bucket: 'backups',
  prefix: '',
  validatedSecondsAgo: 3,
  usable: true,
  message: null,
};
const server = { version: 'v1.18.3', plugins: ['BackupItemAction velero.io/pod', 'ObjectStore velero.io/aws'] };

const judge = (health: Partial<VeleroHealth>, access: 'read' | 'write' = 'write', name: string | null = null) =>
  evaluateVeleroHealth({ server, locations: [location], ...health }, { cluster: 'prod', location: name, access });

it('takes the default location of a Velero that answers', () => {
  expect(judge({})).toEqual({ kind: 'well', location });
});

it.each<[string, string, RegExp, ReturnType<typeof judge>]>([
  [
    'no installation',
    'velero-not-installed',
    /not installed in prod: it has no namespace velero/,
    judge({ server: null, locations: [], absent: 'it has no namespace velero' }),
  ],
  ['no server', 'velero-down', /did not respond/, judge({ server: null })],
  [
    'no location',
    'backup-location-unusable',
    /no default storage location; existing locations: none/,
    judge({ locations: [] }),
  ],
  [
    'another location',
    'backup-location-unusable',
    /no storage location west; existing locations: default/,
    judge({}, 'read', 'west'),
  ],
  [
    'no plugin for the location',
    'velero-plugin-missing',
    /ObjectStore velero\.io\/aws/,
    judge({ server: { version: 'v1.18.3', plugins: [] }, locations: [{ ...location, usable: false }] }),
  ],
  [
    'a location that is Available and stale',
    'backup-location-unusable',
    /Available, last validated 6 min 40 s ago/,
    judge({ locations: [{ ...location, validatedSecondsAgo: 400, usable: false }] }),
  ],
  [
    'a location that is Unavailable',
    'backup-location-unusable',
    /Unavailable.*NoSuchBucket/,
    judge({ locations: [{ ...location, phase: 'Unavailable', usable: false, message: 'NoSuchBucket:\n gone' }] }),
  ],
  [
    'a location that nobody looked at yet',
    'backup-location-unusable',
    /unknown phase, never validated$/,
    judge({ locations: [{ ...location, phase: '', validatedSecondsAgo: null, usable: false }] }),
  ],
  [
    'a location with an empty message',
    'backup-location-unusable',
    /is Unavailable, last validated 3 s ago$/,
    judge({ locations: [{ ...location, phase: 'Unavailable', usable: false, message: '' }] }),
  ],
  [
    'a location with an endless message',
    'backup-location-unusable',
    /: x{300}$/,
    judge({ locations: [{ ...location, usable: false, message: 'x'.repeat(900) }] }),
  ],
  [
    'a location of a provider with a prefix of its own',
    'velero-plugin-missing',
    /lacks the plugin ObjectStore example\.com\/store, which default needs/,
    judge({ locations: [{ ...location, provider: 'example.com/store' }] }),
  ],
  [
    'a ReadOnly location to write to',
    'backup-location-unusable',
    /ReadOnly/,
    judge({ locations: [{ ...location, accessMode: 'ReadOnly' }] }),
  ],
])('%s is %s', (_title, code, message, verdict) => {
  expect(verdict).toMatchObject({ kind: 'ill', code, message: expect.stringMatching(message) });
});

it('reads from a ReadOnly location', () => {
  expect(judge({ locations: [{ ...location, accessMode: 'ReadOnly' }] }, 'read')).toMatchObject({ kind: 'well' });
});
