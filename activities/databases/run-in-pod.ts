import { readFileSync } from 'node:fs';
import type { ConsistencyCheck } from '../../config/schema.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import type { DatabaseKind } from '../kubernetes/workloads/contract.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { withConnection } from './connection.ts';
import type { CheckAnswer, CheckDepth, LocatedCheck } from './contract.ts';
import { evaluateMongodb } from './mongodb.ts';
import { evaluateMysql } from './mysql.ts';
import { evaluatePostgresql } from './postgresql.ts';
import { evaluateRedis } from './redis.ts';
import type { DetachedResult } from './run-detached.ts';
import { createExecutionId, runDetached } from './run-detached.ts';
import { finding, formatNames, parseDecimal, ScriptOutput } from './script-output.ts';

const readScript = (name: string) => readFileSync(new URL(`./scripts/${name}.sh`, import.meta.url), 'utf8');

/** The named files of `scripts/`, after their common preamble. */
export function joinScripts(...names: readonly string[]): string {
  return ['preamble', ...names].map(readScript).join('\n');
}

/** A script stops reading this long before the limit, or a fifth of a shorter limit, so that its partial result arrives in time. */
const reportSeconds = 20;

export const engines = {
  postgresql: {
    script: joinScripts('postgresql-login', 'postgresql-collations', 'postgresql'),
    judge: evaluatePostgresql,
  },
  mysql: { script: joinScripts('mysql-client', 'mysql'), judge: evaluateMysql },
  redis: { script: joinScripts('redis-login', 'redis'), judge: evaluateRedis },
  mongodb: { script: joinScripts('mongodb-login', 'mongodb'), judge: evaluateMongodb },
} as const;

export const engineOf: Readonly<Record<DatabaseKind, keyof typeof engines>> = {
  postgresql: 'postgresql',
  mysql: 'mysql',
  mariadb: 'mysql',
  redis: 'redis',
  mongodb: 'mongodb',
};

export interface PodCheckRequest {
  readonly check: LocatedCheck & { readonly pod: string };
  /** The inventory entry. Null for a detected database. */
  readonly options: ConsistencyCheck | null;
  readonly recoveryId: string;
  /** The attempt number. */
  readonly round: number;
  readonly depth?: CheckDepth | undefined;
  readonly retry?: number | undefined;
  readonly isCopy?: true | undefined;
  /** Replaces variables of the container: see `scripts/passwords-input.sh`. */
  readonly currentValues?: string | undefined;
}

/** Runs the check once and evaluates its output. */
export async function runInPod(
  cluster: KubernetesPort,
  { check, options, recoveryId, round, depth, retry, isCopy, currentValues }: PodCheckRequest,
  pace: ActivityRuntime,
  until: number,
): Promise<CheckAnswer> {
  const { namespace, pod, container, name, kind } = check;
  const id = createExecutionId(
    recoveryId,
    namespace,
    pod,
    name,
    ...[round, depth ?? [], retry ?? [], currentValues ? 'current' : []].flat().map(String),
  );
  const place = { namespace, pod, container, id };
  if (kind === 'http' || kind === 'tcp') throw new Error(`a ${kind} check does not run inside a pod`);
  if (kind === 'command') {
    const command = options?.kind === 'command' ? options.command : [];
    const answer = await runDetached(cluster, { ...place, script: '"$@"', args: command }, pace, until);
    return evaluateCommand(answer);
  }
  const engine = engines[engineOf[kind]];
  const remaining = (until - pace.now()) / 1000;
  const seconds = Math.max(1, Math.floor(remaining - Math.min(reportSeconds, remaining / 5)));
  const args = argumentsOf(engineOf[kind], options, seconds, isCopy);
  const answer = await runDetached(
    cluster,
    {
      ...place,
      script: `depth=${depth ?? ''}\n${withConnection(engine.script, check.connection)}`,
      args,
      isLong: depth === 'full',
      currentValues,
    },
    pace,
    until,
  );
  if (answer.kind === 'done' && answer.exitCode === 0) return engine.judge(new ScriptOutput(answer.text));
  const why = answer.kind === 'unknown' ? answer.why : `the check exited with code ${answer.exitCode}`;
  return { server: kind, findings: [finding('answers', 'unknown', why, { decides: true })], figures: {} };
}

function argumentsOf(
  engine: keyof typeof engines,
  options: ConsistencyCheck | null,
  seconds: number,
  isCopy = false,
): readonly string[] {
  if (engine === 'postgresql') {
    const { database = '', user = '', figures = {} } = options?.kind === 'postgresql' ? options : {};
    return [database, user, String(seconds), ...Object.entries(figures).flat()];
  }
  if (engine === 'mysql') {
    const { database = '', defaultsFile = '', figures = {} } = options?.kind === 'mysql' ? options : {};
    return [database, isCopy ? '' : defaultsFile, String(seconds), ...Object.entries(figures).flat()];
  }
  return engine === 'mongodb' ? [String(seconds)] : [];
}

const decisive = { decides: true } as const;

/** A command check passes with exit code 0. Output lines `name=number` become figures; other output is discarded. */
export function evaluateCommand(answer: DetachedResult): CheckAnswer {
  const server = 'command';
  if (answer.kind === 'unknown')
    return { server, findings: [finding('command', 'unknown', answer.why, decisive)], figures: {} };
  const figures = Object.fromEntries(
    answer.text.split('\n').flatMap((line) => {
      const [, name, value = ''] = /^([\w.-]{1,63})=(.+)$/.exec(line) ?? [];
      const number = parseDecimal(value);
      return name === undefined || number === null ? [] : [[`figure ${name}`, number]];
    }),
  );
  const told = Object.entries(figures).map(([name, value]) => `${name} ${value}`);
  const detail = `exit ${answer.exitCode}${told.length === 0 ? '' : `; ${formatNames(told)}`}`;
  // The shell returns 126 or 127 if it could not run the program.
  const ran = answer.exitCode !== 126 && answer.exitCode !== 127;
  const outcome = answer.exitCode === 0 ? 'proved' : ran ? 'disproved' : 'unknown';
  return {
    server,
    findings: [finding('command', outcome, ran ? detail : `${detail}: the command could not be run`, decisive)],
    figures,
  };
}
