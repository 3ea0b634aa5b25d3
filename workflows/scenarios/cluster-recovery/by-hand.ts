import type { ByHand, NamedCluster, Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: true,
  symptom: () =>
    'Several things are broken at once, or nobody knows yet what is lost: no control plane, a zone without nodes, volumes and namespaces that are gone.',
  starts: ({ name }) => [
    { when: 'Looks at every layer, changes nothing, and says what is lost', cluster: name, input: { dryRun: true } },
    { when: 'Recovers each layer that is lost, from the ground up', cluster: name, input: { approval: 'required' } },
  ],
  byHand: (cluster) => [layerByLayer(cluster)],
};

function layerByLayer({ kubectl, aws, facts }: NamedCluster): ByHand {
  return {
    title: 'a cluster, layer by layer',
    before: 'Work from the ground up, and go on only when a layer is well: what is above it cannot come back before.',
    steps: [
      {
        what: 'Ask the API server how it is.',
        commands: `
${kubectl} get --raw '/readyz?verbose'`,
        note:
          facts.kind === 'self-managed'
            ? 'No answer, or `[-]etcd failed`: see “etcd-restore” first.'
            : 'No answer: AWS runs the control plane; look at the AWS Health Dashboard, and ask AWS Support.',
      },
      {
        what: 'Look for nodes that are not ready.',
        commands: `
${kubectl} get nodes`,
        note: 'Some are `NotReady`: see “node-replacement”.',
      },
      {
        what: 'Look for claims whose volume is gone.',
        commands: `
${kubectl} get persistentvolumeclaims --all-namespaces | grep -v ' Bound ' || echo 'every claim is bound'
VOLUMES=$(${kubectl} get persistentvolumes -o jsonpath='{range .items[*]}{.spec.csi.volumeHandle}{"\\n"}{end}' | grep '^vol-' | paste -sd, -)
${aws} ec2 describe-volumes --filters "Name=volume-id,Values=\${VOLUMES:?}" --query 'Volumes[].VolumeId' --output text | tr '\\t' '\\n' | sort > known.txt
tr ',' '\\n' <<< "$VOLUMES" | sort | comm -23 - known.txt`,
        note: 'Each volume in the last list is gone from EC2: see “volume-rebind” for its claim.',
      },
      {
        what: 'Look for namespaces that are gone.',
        commands: `
${kubectl} get namespaces`,
        note: `${missing(facts.criticalNamespaces)} One that is missing: see “namespace-restore”.`,
      },
    ],
  };
}

function missing(critical: readonly { readonly name: string }[]): string {
  if (critical.length === 0) return 'The inventory names no critical namespaces.';
  return `These must be there: ${critical.map(({ name }) => `\`${name}\``).join(', ')}.`;
}
