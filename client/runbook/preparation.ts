import { quote } from '../../contracts/shell-quote.ts';
import type { NamedCluster } from '../../workflows/runbook/by-hand/named-cluster.ts';
import { codeBlock } from './render-procedure.ts';

/** What must be in place before any command of the runbook is typed. */
export function preparation({ aws, kubectl, context, facts, account: ofRole }: NamedCluster): string {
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
