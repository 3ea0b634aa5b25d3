/**
 * Generates the Markdown runbook of a cluster. It needs only the inventory, so it works while Temporal and the cluster
 * are down.
 */
import type { Inventory } from '../../config/schema.ts';
import { markdown, sanitizeText } from '../../lib/sanitize.ts';
import { quote } from '../../lib/shell-quote.ts';
import { scenarios } from '../../workflows/scenarios/index.ts';
import type { Procedure } from '../../workflows/shared/by-hand/procedure.ts';
import { cell, inCode, type NamedCluster, namedCluster } from '../../workflows/shared/by-hand/procedure.ts';
import { etcdHosts } from '../../workflows/shared/etcd/by-hand.ts';
import { type LivePlans, renderLivePlans } from './live-plans.ts';
import { procedures } from './procedures.ts';
import { codeBlock, renderProcedure } from './render-procedure.ts';
import { verification } from './verification.ts';

export interface RunbookSource {
  readonly inventory: Inventory;
  readonly cluster: string;
  /** Hex SHA-256 of the inventory file, as `sha256sum` prints it. */
  readonly inventorySha256: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Omitted without `--live`. */
  readonly plans?: LivePlans | null;
}

/** Symptoms, commands and manual procedures for every scenario. Null if the cluster is not in the inventory. */
export function renderRunbook({ inventory, cluster: name, inventorySha256, now, plans }: RunbookSource): string | null {
  const cluster = namedCluster(inventory, name);
  if (cluster === null) return null;
  const known = scenarios.flatMap((scenario) => {
    const procedure = procedures[scenario.slug];
    return procedure === undefined ? [] : [{ scenario, procedure }];
  });
  const sections = [
    `# Runbook: ${name}`,
    `Made on ${new Date(now).toISOString().slice(0, 16).replace('T', ' ')} UTC from the inventory with the SHA-256 \`${inventorySha256}\`. ` +
      'If `sha256sum` of your inventory says otherwise, make it again: `npx rekindle runbook --cluster ' +
      `${name}\`. Keep a copy where it can be read without this cluster, and one on paper.`,
    contacts(cluster),
    symptoms(cluster, known),
    priorities(cluster),
    ...(plans ? [renderLivePlans(plans)] : []),
    preparation(cluster),
    ...[...known]
      .sort((left, right) => Number(right.procedure.repairs) - Number(left.procedure.repairs))
      .map(({ scenario, procedure }) => renderProcedure(scenario, procedure, cluster)),
    verification(cluster),
    renderSelfRecovery(cluster),
    postMortem(cluster),
  ];
  return `${sanitizeText(sections.join('\n\n'))}\n`;
}

function symptoms(
  cluster: NamedCluster,
  known: readonly { readonly scenario: { readonly slug: string }; readonly procedure: Procedure }[],
): string {
  const { kind, region } = cluster.facts;
  return [
    '## What do you see?\n',
    markdown`The cluster is ${kind === 'eks' ? 'on EKS' : 'self-managed'}, in ${region}, context ${cluster.context}.\n`,
    '| symptom | go to |',
    '|---|---|',
    ...known.map(
      ({ scenario, procedure }) => `| ${procedure.symptom(cluster)} | [${scenario.slug}](#${scenario.slug}) |`,
    ),
    '| `npx rekindle` does not answer | [When Rekindle itself is down](#when-rekindle-itself-is-down) |',
  ].join('\n');
}

/** A template for a manual recovery. Rekindle's reports include their own. */
function postMortem({ name, facts, inventory }: NamedCluster): string {
  const { recoveryTimeMinutes, recoveryPointMinutes } = facts.targets;
  const people = (facts.contacts ?? inventory.contacts).map((person) => person.name);
  const target = (minutes: number | undefined) => (minutes === undefined ? 'no target' : `target ${duration(minutes)}`);
  return [
    '## Post-mortem',
    `\`npx rekindle report ID\` has it filled in as far as Rekindle knows. After a recovery by hand, copy this:`,
    [
      `- **Cluster**: ${name}; **incident**: `,
      '- **What broke**, and who was affected how: ',
      '- **Times** (UTC): broke … ; detected … , by … ; recovery started … ; verified … ',
      `- **Recovery time**: … (${target(recoveryTimeMinutes)}); **data lost**: … (${target(recoveryPointMinutes)})`,
      '- **Timeline**: each step with its time, who did it, and what came of it',
      '- **Root cause**: ',
      '- **What went well, what did not, where we were lucky**: ',
      '- **Where this runbook was wrong or missing something**: ',
      '- **Actions**, each with an owner and a date: ',
      markdown`- **To inform**: ${people.join(', ')}`,
    ].join('\n'),
  ].join('\n\n');
}

function preparation({ aws, kubectl, context, facts, account: ofRole }: NamedCluster): string {
  // An inventory with `eks.name` needs no context, but kubectl does.
  const eksName = facts.kind === 'eks' && facts.context === undefined ? facts.eks?.name : undefined;
  const createContext =
    eksName === undefined ? '' : `${aws} eks update-kubeconfig --name ${quote(eksName)} --alias ${quote(context)}\n`;
  const account = ofRole ?? facts.buckets.account;
  const agents = facts.kind === 'eks' ? '' : ', and `systemctl stop rekindle-agent` on the control-plane hosts';
  return [
    '## Before you type anything',
    'Commands are for `bash`, with `kubectl`, `aws`, `velero` and `jq`. Each names its cluster and region. A line that ends in `=` is for you to complete; a command that lacks ' +
      'such a value stops and says which. `npx rekindle` runs in the folder of Rekindle’s checkout.',
    '**Rekindle first.** It looks before it acts, saves what it changes, and can be cancelled. With `--dry-run` it only plans. `--wait` says how to approve the plan. ' +
      'Go by hand when Rekindle or its Temporal is down.',
    '**Never both at once.** Before you act by hand, see what runs (`npx rekindle list`) and cancel it. If that does not answer, stop the workers' +
      `${agents}; start them again when you are done.`,
    codeBlock(`
${facts.kubeconfig === undefined ? '' : `export KUBECONFIG=${quote(facts.kubeconfig)}\n`}${aws} sts get-caller-identity
${createContext}${kubectl} get nodes`),
    `${account === undefined ? 'It must be the account of this cluster' : `The account must be ${account}`}. ` +
      (ofRole === undefined
        ? ''
        : `Commands use one AWS CLI profile per account: configure \`account-${ofRole}\` with your own credentials (\`aws configure sso\`). `) +
      (facts.kubeconfig === undefined
        ? ''
        : 'Where that kubeconfig does not exist, take your own, with the same context. ') +
      'Write down when you did what: the post-mortem asks for it.',
  ].join('\n\n');
}

function contacts({ name, inventory, facts }: NamedCluster): string {
  const people = facts.contacts ?? inventory.contacts;
  if (people.length === 0) {
    return `## Contacts\n\n**The inventory names nobody.** Write your contacts here now, and add them as \`contacts\` of ${name}.`;
  }
  const rows = people.map(({ name: person, role, phone, chat, email, escalateAfterMinutes }, index) => {
    const when = escalateAfterMinutes === undefined ? 'at once' : `no progress for ${escalateAfterMinutes} min`;
    const ways = [phone, chat, email].map((way) => cell(way ?? ''));
    return markdown`| ${index + 1} | ${when} | ${cell(person)} | ${cell(role ?? '')} | ${ways[0] ?? ''} | ${ways[1] ?? ''} | ${ways[2] ?? ''} |`;
  });
  return [
    '## Contacts\n',
    'Call in this order. The time counts from the last progress of the recovery.\n',
    '| | call when | who | role | phone | chat | e-mail |',
    '|---|---|---|---|---|---|---|',
    ...rows,
  ].join('\n');
}

function priorities({ facts, priorities: groups }: NamedCluster): string {
  const { recoveryTimeMinutes, recoveryPointMinutes } = facts.targets;
  const targets = [
    recoveryTimeMinutes === undefined
      ? 'no recovery time is set'
      : `back within ${duration(recoveryTimeMinutes)} (RTO)`,
    recoveryPointMinutes === undefined
      ? 'no recovery point is set'
      : `no more than ${duration(recoveryPointMinutes)} of data lost (RPO)`,
  ];
  const applications = groups.map(
    ({ priority, namespaces }, index) =>
      `${index + 4}. priority ${priority}: ${namespaces.map((name) => `\`${name}\``).join(', ')}`,
  );
  return [
    '## Order',
    `Targets: ${targets.join('; ')}. Verify each layer before you begin the next.`,
    [
      '1. control plane: etcd-restore',
      '2. nodes: node-replacement',
      '3. volumes: volume-rebind',
      ...(applications.length === 0
        ? ['4. namespaces: the inventory names no critical ones (`criticalNamespaces`)']
        : applications),
      `${Math.max(1, applications.length) + 4}. everything else`,
    ].join('\n'),
  ].join('\n\n');
}

function duration(minutes: number): string {
  return minutes % 60 === 0 && minutes > 60 ? `${minutes / 60} h` : `${minutes} min`;
}

/** How to recover Rekindle and Temporal themselves. */
function renderSelfRecovery(cluster: NamedCluster): string {
  const { aws, facts, inventory } = cluster;
  const { address, namespace, tls, apiKeyFile } = inventory.temporal;
  const secured = tls !== undefined || apiKeyFile !== undefined;
  const keys = inventory.codec?.keyFile;
  const hosts = etcdHosts(cluster).map(({ name }) => inCode(name));
  return [
    '## When Rekindle itself is down',
    `Rekindle keeps nothing on its own machines. Runs live in Temporal (${inCode(address)}, namespace ${inCode(namespace)}); reports and saved definitions in ` +
      `the bucket ${inCode(facts.buckets.artefacts)}.`,
    '**1. A worker is gone.** Start one anywhere: runs go on where they were. It needs the checkout, the inventory, ' +
      `${keys === undefined ? '' : `the codec keys (${inCode(keys)}; **without them no run can be read**: keep a copy away from every cluster), `}a kubeconfig and AWS credentials.`,
    codeBlock(`
npm install --no-save
npx rekindle doctor
npx rekindle worker`),
    ...(hosts.length === 0
      ? []
      : [
          `**2. An agent is gone** (${hosts.join(', ')}). On its host:`,
          codeBlock('systemctl restart rekindle-agent\njournalctl -u rekindle-agent --since -10min'),
        ]),
    `**${hosts.length === 0 ? 2 : 3}. Temporal does not answer.** Runs pause, and continue when it is back. Bring back its server and its database as their own runbook says; keep the workers ` +
      'stopped until you have seen what a restored database believes to be running:',
    codeBlock(
      `temporal workflow list --address ${quote(address)} --namespace ${quote(namespace)}${secured ? ' --tls' : ''} --query 'ExecutionStatus="Running"'`,
    ),
    ...(secured
      ? [
          'Add the client certificate or the API key (`--tls-cert-path`, `--tls-key-path`, `--tls-ca-path`, `--api-key`).',
        ]
      : []),
    `**${hosts.length === 0 ? 3 : 4}. Temporal’s database is lost.** Its runs are lost with it, not what they did. A new, empty Temporal is enough to recover clusters; for the moment on one machine:`,
    codeBlock(`
temporal server start-dev --db-filename rekindle-temporal.db --namespace ${quote(namespace)}`),
    ...(secured
      ? [
          'It speaks no TLS: copy the inventory beside itself, take `tls` and `apiKeyFile` of `temporal` out of the copy, and name it in `REKINDLE_CONFIG`. ' +
            'Then, in another shell:',
        ]
      : ['In another shell:']),
    codeBlock('export TEMPORAL_ADDRESS=127.0.0.1:7233\nnpx rekindle worker'),
    'Set the same in every shell in which you type `npx rekindle`. Agents need an address that they can reach (`--ip`, behind a firewall: it asks for no password). Later run `npx rekindle schedules apply` on the new ' +
      'server. `npx rekindle doctor` names the recoveries that were under way: start each again and approve its plan to take it over. Without codec keys there are no ' +
      'checkpoints to take over; then look for what a lost run left behind:',
    codeBlock(`
${aws} ec2 describe-volumes --filters Name=tag-key,Values=rekindle.io/recovery --query 'Volumes[].[CreateTime,VolumeId,State]' --output text
${aws} autoscaling describe-auto-scaling-groups --query 'AutoScalingGroups[?SuspendedProcesses[0]].[AutoScalingGroupName,SuspendedProcesses[].ProcessName]' --output json
${cluster.kubectl} get deployments,statefulsets --all-namespaces -o json | jq -r '.items[] | select(any(.metadata.annotations // {} | keys[]; startswith("rekindle.io/"))) | "\\(.kind) \\(.metadata.namespace)/\\(.metadata.name): \\(.spec.replicas) replicas"'`),
    hosts.length === 0
      ? 'Such a workload may still be scaled to 0: give it its replicas back.'
      : 'Such a workload may still be scaled to 0: give it its replicas back. On control-plane hosts, manifests in `/etc/kubernetes/rekindle/parked` belong to pods that are still stopped.',
  ].join('\n\n');
}
