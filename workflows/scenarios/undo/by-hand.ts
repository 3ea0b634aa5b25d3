import type { Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: () => 'A rollback was a mistake, and the data that it replaced is needed again.',
  starts: ({ name }) => [
    { when: 'Undo the rollback of a namespace', cluster: name, input: { recovery: `namespace-restore/${name}/shop` } },
  ],
  byHand: ({ aws }) => [
    {
      title: 'return to an old volume',
      before: 'The report of the recovery lists the old volumes under `replacedVolumes`.',
      steps: [
        {
          what: 'Check that the old volume of each PVC of the pod is available.',
          commands: `
VOLUME=
${aws} ec2 describe-volumes --volume-ids "\${VOLUME:?}" --query 'Volumes[].[State,AvailabilityZone]'`,
          note: 'Then follow the procedure of volume-rebind with these volumes instead of new ones. Start the workload only after all its PVCs and Secrets are back.',
        },
      ],
    },
  ],
};
