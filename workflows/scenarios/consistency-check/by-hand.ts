import type { Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: () =>
    'After every recovery that was not Rekindle’s own, after an upgrade of a database or its image, and by schedule, so that there is a baseline to compare with.',
  starts: ({ name }) => [
    {
      when: 'Asks every database whether its data is whole, and names what the last baseline had more of',
      cluster: name,
      input: { baseline: 'compare' },
    },
    { when: 'Keeps the counts of today to compare with', cluster: name, input: { baseline: 'record' } },
  ],
  byHand: ({ kubectl }) => [
    {
      title: 'ask a database yourself',
      steps: [
        {
          what: 'Find the pods that mount a claim: their data is worth a question.',
          commands: `${kubectl} get pods --all-namespaces -o custom-columns='NAMESPACE:.metadata.namespace,POD:.metadata.name,CLAIMS:.spec.volumes[*].persistentVolumeClaim.claimName' | grep -v '<none>$'`,
          note: 'The commands for those that the inventory names are under [Verification](#verification).',
        },
      ],
    },
  ],
};
