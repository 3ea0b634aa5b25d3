import type { ClusterProtection, MeasuredTest, ProtectionState } from '../../../contracts/protection/contract.ts';
import type { Html } from './html.ts';
import { type Badge, badge, table } from './page.ts';
import { duration, utc } from './words.ts';

const states: Readonly<Record<ProtectionState, Badge>> = {
  protected: { mark: '✓', word: 'Protected', tone: 'good' },
  'at-risk': { mark: '!', word: 'At risk', tone: 'warn' },
  unprotected: { mark: '✗', word: 'Unprotected', tone: 'bad' },
  unknown: { mark: '?', word: 'Not checked', tone: 'warn' },
};

/** Empty for a result without applications. */
export function protectionTable(protection: ClusterProtection | undefined): Html | '' {
  if (protection === undefined || protection.applications.length === 0) return '';
  const formatAt = (at: string | null) => (at === null ? 'none' : utc(at));
  return table(
    'Applications',
    ['Namespace', 'State', 'RPO', 'Last good backup', 'Expires', 'Last off-site copy', 'Last restore test'],
    protection.applications.map((one) => [
      one.name,
      badge(states[one.state]),
      one.rpoSeconds === null ? '–' : duration(one.rpoSeconds),
      formatAt(one.lastGoodBackupAt),
      one.lastGoodBackupExpiresAt === null ? '–' : utc(one.lastGoodBackupExpiresAt),
      formatAt(one.lastGoodCopyAt),
      describeTest(one.lastTest),
    ]),
  );
}

function describeTest(test: MeasuredTest | undefined): string {
  if (test === undefined) return 'none';
  return `${utc(test.at)}: started in ${duration(test.seconds)}, data loss ${duration(test.dataLossSeconds)}`;
}
