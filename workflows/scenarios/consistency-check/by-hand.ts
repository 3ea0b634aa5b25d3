import type { Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: () =>
    'After any manual recovery, after a database or image upgrade, and on a schedule, so that a recent baseline exists.',
  starts: ({ name }) => [
    {
      when: 'Check every database, and report counts that are below the last baseline',
      cluster: name,
      input: { baseline: 'compare' },
    },
    { when: 'Record the current counts as the baseline', cluster: name, input: { baseline: 'record' } },
  ],
  byHand: ({ kubectl }) => [
    {
      title: 'check a database',
      steps: [
        {
          what: 'Find the pods that mount a PVC.',
          commands: `${kubectl} get pods --all-namespaces -o custom-columns='NAMESPACE:.metadata.namespace,POD:.metadata.name,CLAIMS:.spec.volumes[*].persistentVolumeClaim.claimName' | grep -v '<none>$'`,
          note: 'The commands for the checks in the inventory are under [Verification](#verification).',
        },
      ],
    },
  ],
};
