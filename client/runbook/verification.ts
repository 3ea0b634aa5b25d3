import type { ConsistencyCheck } from '../../config/schema.ts';
import { quote, quoteAll } from '../../lib/shell-quote.ts';
import type { NamedCluster } from '../../workflows/shared/by-hand/procedure.ts';
import { inCode } from '../../workflows/shared/by-hand/procedure.ts';
import { codeBlock } from './render-procedure.ts';

/** The checklist to complete before a recovery is declared successful. */
export function verification(cluster: NamedCluster): string {
  const { kubectl, velero, facts } = cluster;
  return [
    '## Verification',
    'Check separately that resources are restored, bound, ready and consistent. A check without a result is not a pass.',
    codeBlock(`
${kubectl} get --raw '/readyz?verbose' | tail -1
${kubectl} get nodes
${kubectl} get pvc --all-namespaces | grep -v ' Bound '
${kubectl} get pods --all-namespaces --field-selector status.phase!=Running,status.phase!=Succeeded
${kubectl} get deployments,statefulsets --all-namespaces
${velero} backup-location get`),
    [
      '- [ ] the API server is ready, every node is `Ready`',
      '- [ ] every PVC is `Bound`, and every Deployment and StatefulSet has its replicas',
      '- [ ] recent data is present: query the newest business record and its timestamp, not only whether the database is up',
      '- [ ] the application works: log in and complete its most important action',
      '- [ ] everything that was paused is resumed: autoscalers, GitOps, schedules, Auto Scaling processes, CronJobs, alerts',
      '- [ ] a new backup was taken after the recovery, and is `Completed`',
      '- [ ] everyone who was notified of the outage knows that it is resolved',
    ].join('\n'),
    ...(facts.consistencyChecks.length === 0
      ? ['The inventory has no `consistencyChecks`. Decide now how you will verify the data.']
      : ['### Data checks', ...facts.consistencyChecks.flatMap((check) => consistency(cluster, check))]),
  ].join('\n\n');
}

function consistency({ kubectl }: NamedCluster, check: ConsistencyCheck): string[] {
  const title = `- [ ] ${inCode(check.name)} in ${inCode(check.namespace)}`;
  if (check.kind === 'tcp') {
    const forward = `${kubectl} -n ${check.namespace} port-forward service/${check.service} :${check.port}`;
    const reply = check.expectReply.replaceAll('`', "'");
    return [`${title}: the forwarded port replies with \`${reply}\``, codeBlock(forward)];
  }
  if (check.kind === 'http') {
    const path = `/api/v1/namespaces/${check.namespace}/services/${check.service}:${check.port}/proxy${check.path}`;
    const body =
      check.expectBody === undefined ? '' : `, and a body that contains \`${check.expectBody.replaceAll('`', "'")}\``;
    return [`${title}: status ${check.expectStatus}${body}`, codeBlock(`${kubectl} get --raw ${quote(path)}`)];
  }
  const container = check.container === undefined ? '' : ` -c ${check.container}`;
  const inPod = `POD=$(${kubectl} -n ${check.namespace} get pods --selector ${quote(check.selector)} --field-selector status.phase=Running -o name | head -1)
${kubectl} -n ${check.namespace} exec "\${POD:?}"${container} -- `;
  switch (check.kind) {
    case 'postgresql':
      return [
        `${title}: no output, exit 0. \`skipping database\` means that the amcheck extension is missing and the database was not checked`,
        codeBlock(
          `${inPod}pg_amcheck --username ${quote(check.user ?? 'postgres')} --heapallindexed ${check.database === undefined ? '--all' : `--database ${quote(check.database)}`}; echo "exit $?"`,
        ),
      ];
    case 'mysql':
      return [
        `${title}: every table reports \`OK\`; ignore the exit code. Newer MariaDB images have \`mariadb-check\` instead`,
        codeBlock(`${inPod}${mysqlCheck(check)}`),
      ];
    case 'redis':
      return [
        `${title}: \`loading:0\`, every status \`ok\`, and keys in \`db0\``,
        codeBlock(
          `${inPod}${quoteAll(['sh', '-c', 'REDISCLI_AUTH="$REDIS_PASSWORD" redis-cli INFO | grep -E "^(loading|role|master_link|rdb_last|aof_last|db)"'])}`,
        ),
      ];
    case 'mongodb':
      return [
        `${title}: every database is listed with its size`,
        codeBlock(
          `${inPod}${quoteAll(['sh', '-c', 'mongosh --quiet --eval "db.getSiblingDB(\'admin\').auth(process.env.MONGO_INITDB_ROOT_USERNAME, process.env.MONGO_INITDB_ROOT_PASSWORD); show dbs"'])}`,
        ),
      ];
    case 'command':
      return [`${title}: exit 0`, codeBlock(`${inPod}${quoteAll(check.command)}; echo "exit $?"`)];
  }
}

/** The password is expanded inside the container and never leaves it. */
function mysqlCheck({ database, defaultsFile }: Extract<ConsistencyCheck, { kind: 'mysql' }>): string {
  const what = database === undefined ? '--all-databases' : `--databases ${quote(database)}`;
  if (defaultsFile !== undefined) return `mysqlcheck ${quote(`--defaults-file=${defaultsFile}`)} --check ${what}`;
  const inside = `MYSQL_PWD="\${MYSQL_ROOT_PASSWORD:-$MARIADB_ROOT_PASSWORD}" exec mysqlcheck --user=root --check ${what}`;
  return `sh -c ${quote(inside)}`;
}
