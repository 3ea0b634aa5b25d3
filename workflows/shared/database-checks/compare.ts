import type { Baseline, CheckAnswer, LocatedCheck } from '../../../activities/databases/contract.ts';
import { formatTime, plural } from '../../../lib/text.ts';

/** The baseline to compare with; `none-found` if there is none, and null if no comparison was requested. */
export type Measure = Baseline | 'none-found' | null;

export interface Comparison {
  /** The counts that are below the baseline: `shop.orders has 900 of 1000 rows`. */
  readonly missing: readonly string[];
  /** Names of the figures in `missing`. */
  readonly lost: readonly string[];
  /** The counts that fell as a live application moves them. */
  readonly moved: readonly string[];
  /** Why the comparison is inconclusive. */
  readonly open: readonly string[];
  /** Databases of which an earlier release recorded only the size. */
  readonly sizeOnly: readonly string[];
  /** Key counts that fell, where an earlier release did not record how many keys had a TTL. */
  readonly ambiguous: readonly string[];
  readonly seen: readonly string[];
  /** The baseline's figures for this check. */
  readonly before: Figures;
}

type Figures = Readonly<Record<string, number>>;

const nothing: Comparison = {
  missing: [],
  lost: [],
  moved: [],
  open: [],
  sizeOnly: [],
  ambiguous: [],
  seen: [],
  before: {},
};
const mostNamed = 20;

/** Sizes are recorded but not compared, because they can shrink, as after a VACUUM. */
const compared = /^(rows|keys|persistent-keys|figure) (.*)$/;
/** Earlier releases recorded the temporary tables of other sessions. */
const temporaryTable = /^rows .*\.pg_temp_\d+\./;
/** They also recorded MongoDB's own collections, if the server had no authentication. */
const systemCollection = /^rows [^.]+\.system\.(?!js$)/;
/** Earlier releases counted no rows above this size. */
const formerCountLimitBytes = 256 * 1024 * 1024;

export interface ComparisonOptions {
  /** The data was restored, so the baseline is of another time unless a restore test counted that very data. */
  readonly isRestored?: boolean;
  /** The counts are those of a restore test, which may read every table. */
  readonly isCopy?: boolean;
}

/** Compares each count with the baseline, within the check's tolerance. */
export function compare(
  { namespace, name, kind, tolerancePercent }: LocatedCheck,
  { figures, uncounted = [], expiring = [], partitioned = [], coverage }: CheckAnswer,
  measure: Measure,
  { isRestored = false, isCopy = false }: ComparisonOptions = {},
): Comparison {
  if (measure === null) return nothing;
  if (measure === 'none-found') return { ...nothing, open: ['there is no baseline to compare with'] };
  const known = measure.checks.find((one) => one.namespace === namespace && one.name === name);
  if (known === undefined)
    return { ...nothing, open: [`the baseline of ${formatTime(measure.recordedAt)} does not include this check`] };
  const { tested } = known;
  const when = `the ${tested ? 'tested restore point' : 'baseline'} of ${formatTime(known.recordedAt ?? measure.recordedAt)}`;
  const isOfOtherTime = isRestored && tested?.isSamePoint !== true;
  // Production's user may not see every table that a test has counted.
  const isOptional = tested !== undefined && !isCopy;
  const counted = Object.entries(known.figures).flatMap(([figure, before]) => {
    const [, unit = '', target = ''] = compared.exec(figure) ?? [];
    // Keys with a TTL are expected to expire.
    const superseded = unit === 'keys' && `persistent-keys ${target}` in known.figures;
    const isObsolete =
      temporaryTable.test(figure) || (kind === 'mongodb' && systemCollection.test(figure) && !(figure in figures));
    return unit === '' || superseded || isObsolete || (isOptional && unit === 'rows' && !(figure in figures))
      ? []
      : [{ figure, unit, target, before }];
  });
  const losses: { figure: string; text: string }[] = [];
  const moved: string[] = [];
  const skipped: string[] = [];
  const ambiguous: string[] = [];
  const sizeOnly = listUncountedDatabases(known.figures).map((database) => `${when} has no row counts for ${database}`);
  for (const { figure, unit, target, before } of counted) {
    const now = figures[figure] ?? (unit === 'persistent-keys' && before === 0 ? 0 : undefined);
    const isLive = tolerancePercent === null && unit !== 'figure';
    if (now === undefined) {
      if (uncounted.some((prefix) => figure === prefix || (/[. ]$/.test(prefix) && figure.startsWith(prefix))))
        skipped.push(target);
      else if (isLive && isDatedPartition(figure, partitioned)) moved.push(`partition ${target} was dropped`);
      else losses.push({ figure, text: `${target} is missing (${before} ${describeUnit(unit)} in the baseline)` });
    } else if (now < before - (Math.abs(before) * (tolerancePercent ?? 0)) / 100) {
      const text = `${target} has ${now} of ${before} ${describeUnit(unit)}`;
      const mayHaveExpired = unit === 'keys' && `persistent-keys ${target}` in figures;
      const mayEmpty = isTransient(target, known.figures) || expiring.includes(figure);
      const isMovement = isSmallFall(before, now) || (isOfOtherTime && !isCollapse(before, now, tested !== undefined));
      if (isLive && (isMovement || mayEmpty)) moved.push(text);
      else if (mayHaveExpired) ambiguous.push(`${text}, but ${when} includes keys with a TTL`);
      else losses.push({ figure, text });
    }
  }
  const summary =
    counted.length === 0
      ? `${when} has no counts for this check`
      : `${plural(counted.length, 'count is', 'counts are')} not below ${when}`;
  return {
    missing: losses.length === 0 ? [] : [`against ${when}: ${abridge(losses.map(({ text }) => text))}`],
    lost: losses.map(({ figure }) => figure),
    moved: moved.length === 0 ? [] : [`since ${when}, ${abridge(moved)}`],
    // The full scan compares what a bounded check has left.
    open: skipped.length === 0 || coverage !== undefined ? [] : [`not compared with ${when}: ${abridge(skipped)}`],
    sizeOnly,
    ambiguous,
    seen: losses.length + moved.length + skipped.length + ambiguous.length === 0 ? [summary] : [],
    before: known.figures,
  };
}

/** Retention drops partitions such as `events_p2026_01` or `events_y2026m01`. The count of their table shows how much went with them. */
function isDatedPartition(figure: string, partitioned: readonly string[]): boolean {
  return partitioned.some(
    (table) => figure.startsWith(table) && /^_[py]?\d{4}[\d_mdwq]*$/.test(figure.slice(table.length)),
  );
}

/** Less than a tenth, or up to five rows of a table that keeps at least half. */
function isSmallFall(before: number, now: number): boolean {
  return before - now < before / 10 || before - now <= Math.min(5, now);
}

/** A table of this many rows can lose most of them in ordinary use. */
const smallTableRows = 30;

/** For counts of another time. An operator vouches for a baseline, but a test records whatever the night's backup had. */
function isCollapse(before: number, now: number, isOfTest: boolean): boolean {
  if (before <= smallTableRows) return now < before / 4;
  return !isOfTest || now < before / 2;
}

/** A table that may empty at any time. Many deletions alone do not show that: a small table of orders may have a retention period. */
function isTransient(table: string, baseline: Figures): boolean {
  if (/[._](cache|queue|session|lock|outbox)s?$/i.test(table)) return true;
  return `turnover ${table}` in baseline && /[._](job|task|queue|execution|token|nonce)s?(_[^.]*)?$/i.test(table);
}

/** The former limit applied to each PostgreSQL database, and to a MySQL server as a whole. */
function listUncountedDatabases(figures: Figures): readonly string[] {
  const names = Object.keys(figures);
  const sizes = Object.entries(figures).flatMap(([figure, bytes]) =>
    figure.startsWith('database ') ? [{ database: figure.slice('database '.length), bytes }] : [],
  );
  const hasRows = (prefix: string) => names.some((figure) => figure.startsWith(`rows ${prefix}`));
  const total = sizes.reduce((sum, { bytes }) => sum + bytes, 0);
  return sizes
    .filter(({ database, bytes }) => !hasRows(`${database}.`) && (hasRows('') ? bytes : total) > formerCountLimitBytes)
    .map(({ database }) => database);
}

function abridge(names: readonly string[]): string {
  const more = names.length - mostNamed;
  return [...names.slice(0, mostNamed), ...(more > 0 ? [`${more} more`] : [])].join(', ');
}

function describeUnit(unit: string): string {
  if (unit === 'persistent-keys') return 'keys without a TTL';
  return unit === 'figure' ? 'by its query' : unit;
}
