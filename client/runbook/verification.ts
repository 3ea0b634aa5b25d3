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
    'Restored, bound, ready and consistent are four different claims. A question that was not answered proves nothing.',
    codeBlock(`
${kubectl} get --raw '/readyz?verbose' | tail -1
${kubectl} get nodes
${kubectl} get pvc --all-namespaces | grep -v ' Bound '
${kubectl} get pods --all-namespaces --field-selector status.phase!=Running,status.phase!=Succeeded
${kubectl} get deployments,statefulsets --all-namespaces
${velero} backup-location get`),
    [
      '- [ ] the API server is ready, every node is `Ready`',
      '- [ ] every claim is `Bound`, every Deployment and StatefulSet has its replicas',
      '- [ ] the newest rows of the data are there: ask for the last business record and its time, not only whether the database is up',
      '- [ ] people can use it: log in, do the most important thing once',
      '- [ ] what was paused is back: autoscalers, GitOps, schedules, Auto Scaling processes, CronJobs, alerts',
      '- [ ] a new backup was taken after the recovery, and is `Completed`',
      '- [ ] everybody who was notified of the outage knows that it is over',
    ].join('\n'),
    ...(facts.consistencyChecks.length === 0
      ? ['The inventory has no `consistencyChecks`: decide now how you would see that the data is right.']
      : ['### Checks of the data', ...facts.consistencyChecks.flatMap((check) => consistency(cluster, check))]),
  ].join('\n\n');
}

function consistency({ kubectl }: NamedCluster, check: ConsistencyCheck): string[] {
  const title = `- [ ] ${inCode(check.name)} in ${inCode(check.namespace)}`;
  if (check.kind === 'tcp') {
    const forward = `${kubectl} -n ${check.namespace} port-forward service/${check.service} :${check.port}`;
    const reply = check.expectReply.replaceAll('`', "'");
    return [`${title}: the port that this opens here replies with \`${reply}\``, codeBlock(forward)];
  }
  if (check.kind === 'http') {
    const path = `/api/v1/namespaces/${check.namespace}/services/${check.service}:${check.port}/proxy${check.path}`;
    const body = check.expectBody === undefined ? '' : `, and the text \`${check.expectBody.replaceAll('`', "'")}\``;
    return [`${title}: status ${check.expectStatus}${body}`, codeBlock(`${kubectl} get --raw ${quote(path)}`)];
  }
  const container = check.container === undefined ? '' : ` -c ${check.container}`;
  const inPod = `POD=$(${kubectl} -n ${check.namespace} get pods --selector ${quote(check.selector)} --field-selector status.phase=Running -o name | head -1)
${kubectl} -n ${check.namespace} exec "\${POD:?}"${container} -- `;
  switch (check.kind) {
    case 'postgresql':
      return [
        `${title}: no line, exit 0. \`skipping database\` means that it was not checked: the extension amcheck is missing`,
        codeBlock(
          `${inPod}pg_amcheck --username ${quote(check.user ?? 'postgres')} --heapallindexed ${check.database === undefined ? '--all' : `--database ${quote(check.database)}`}; echo "exit $?"`,
        ),
      ];
    case 'mysql':
      return [
        `${title}: every table says \`OK\`; the exit code says nothing. Newer images of MariaDB have \`mariadb-check\``,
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
        `${title}: every database is there with its size`,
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
