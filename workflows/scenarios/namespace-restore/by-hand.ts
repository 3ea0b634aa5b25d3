import type { ByHand, NamedCluster, Procedure, Start } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: true,
  symptom: () => 'A namespace, or some of its objects, were deleted or changed, and the cluster itself is well.',
  starts: ({ name, priorities }) => [
    {
      when: 'Put the name of the namespace in place of the word in capitals',
      cluster: name,
      input: { backup: 'latest', namespaces: ['NAMESPACE'] },
    },
    ...priorities.map(
      ({ priority, namespaces }): Start => ({
        when: `Critical namespaces of priority ${priority}`,
        cluster: name,
        input: { backup: 'latest', namespaces },
      }),
    ),
  ],
  byHand: (cluster) => [fromVelero(cluster)],
};

function fromVelero({ velero, kubectl, priorities }: NamedCluster): ByHand {
  const inOrder = priorities.map(
    ({ priority, namespaces }) => `\n# priority ${priority}\n# NAMESPACES=${namespaces.join(',')}`,
  );
  return {
    title: 'a namespace from a Velero backup',
    steps: [
      {
        what: 'See whether Velero works, and which backups there are.',
        commands: `
${velero} backup-location get
${velero} backup get`,
        note: 'The location must be `Available`, validated within the last minutes.',
      },
      {
        what: 'Choose the newest backup with the status `Completed` from before the damage, and the namespaces, separated by commas.',
        commands: `
BACKUP=
NAMESPACES=${inOrder.join('')}
${velero} backup describe "\${BACKUP:?}" --details`,
        note:
          inOrder.length === 0
            ? 'The namespaces must be among its resources.'
            : 'The namespaces must be among its resources. Critical ones come back in the order above, each priority verified before the next.',
      },
      {
        what: 'Restore.',
        commands: `
RESTORE=by-hand-$(date -u +%Y%m%d%H%M%S)
${velero} restore create "$RESTORE" --from-backup "\${BACKUP:?}" --include-namespaces "\${NAMESPACES:?}" --wait
${velero} restore describe "$RESTORE" --details`,
        note:
          'Objects that exist stay as they are; `--existing-resource-policy update` changes them to what was saved. A claim that exists keeps its data: to go back in ' +
          'time, delete the workload and the claim first, and only once a snapshot of its volume is `completed`.',
      },
      {
        what: 'Judge it by the objects: `Completed` only says that Velero has finished.',
        commands: `
${velero} restore logs "$RESTORE" | grep -E 'level=(warning|error)'
for NAMESPACE in \${NAMESPACES//,/ }; do ${kubectl} -n "$NAMESPACE" get deployments,statefulsets,daemonsets,pvc,pods; done`,
      },
    ],
  };
}
