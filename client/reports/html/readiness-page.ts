import type { ClusterReadiness, Outcome, Readiness } from '../../../workflows/services/readiness/contract.ts';
import { type Html, html, withCode } from './html.ts';
import { type Badge, badge, list, page, section, table } from './page.ts';
import { duration, utc } from './words.ts';

const verdicts: Readonly<Record<Readiness, Badge>> = {
  ready: { mark: '✓', word: 'Ready', tone: 'good' },
  partly: { mark: '!', word: 'Partly ready', tone: 'warn' },
  'not-ready': { mark: '✗', word: 'Not ready', tone: 'bad' },
};

const outcomes: Readonly<Record<Outcome, Badge>> = {
  yes: { mark: '✓', word: 'yes', tone: 'good' },
  partly: { mark: '!', word: 'partly', tone: 'warn' },
  no: { mark: '✗', word: 'no', tone: 'bad' },
  unknown: { mark: '?', word: 'unknown', tone: 'warn' },
};

/** The readiness of clusters as a standalone page. */
export function readinessPage(clusters: readonly ClusterReadiness[]): string {
  return page(
    'Readiness for recovery',
    html`<h1>Readiness for recovery</h1>
${clusters.length === 0 ? html`<p>Nobody could look.</p>` : clusters.map(clusterSection)}`,
  );
}

function clusterSection(found: ClusterReadiness, index: number): Html {
  const { cluster, madeAt, readiness, score, parts, excluded, reasons, reasonsOmitted, targets, targetsOmitted } =
    found;
  return section(
    `cluster-${index + 1}`,
    cluster,
    html`${[
      html`<p>${badge(verdicts[readiness])} ${score} of 100 points, looked at on ${utc(madeAt)}.</p>\n`,
      table(
        'Points by part',
        ['Part', 'Ready', 'Points'],
        parts.map(({ kind, ready, count, score: reached, possible }) => [
          kind,
          `${ready} of ${count}`,
          `${reached} of ${possible}`,
        ]),
      ),
      excluded.length === 0 ? '' : list(excluded.map((why) => `Not judged: ${why}`)),
      found.runbook === undefined
        ? ''
        : html`<p>Runbook ${found.runbook.state}: ${withCode(found.runbook.detail)}</p>\n`,
      reasons.length === 0
        ? html`<p>Nothing is missing.</p>\n`
        : table(
            reasonsOmitted === 0
              ? 'What is missing, the worst first'
              : `What is missing; ${reasonsOmitted} more reasons`,
            ['Of', 'What', 'Next'],
            reasons.map(({ targets: named, count, detail, next }) => [
              `${named.join(', ')}${count > named.length ? ` and ${count - named.length} more` : ''}`,
              withCode(detail),
              withCode(next),
            ]),
          ),
      table(
        targetsOmitted === 0 ? 'Each by itself' : `Each by itself; ${targetsOmitted} more`,
        ['What', 'Recoverable', 'Young enough', 'Proved', 'Last proved', 'Comes back from', 'Age'],
        targets.map(({ kind, name, recoverable, fresh, proved, provedAt, source, ageSeconds }) => [
          name === '' ? kind : `${kind} ${name}`,
          badge(outcomes[recoverable]),
          fresh === null ? '–' : badge(outcomes[fresh]),
          proved === null ? '–' : badge(outcomes[proved]),
          provedAt === null ? 'never' : utc(provedAt),
          source ?? 'nothing',
          ageSeconds === null ? 'unknown' : duration(ageSeconds),
        ]),
      ),
    ]}`,
  );
}
