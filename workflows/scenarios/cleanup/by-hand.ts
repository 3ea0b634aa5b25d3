import type { Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: () => 'A recovery ended a week ago, and its old volumes are still billed.',
  starts: ({ name }) => [{ when: 'Delete what finished recoveries have left', cluster: name, input: {} }],
  byHand: ({ aws, kubectl }) => [
    {
      title: 'delete an old volume',
      before:
        'The report of the recovery lists the old volumes under `replacedVolumes`. Take a backup of the PVC first.',
      steps: [
        {
          what: 'Check that no PV still uses the volume.',
          commands: `
VOLUME=
${kubectl} get pv -o custom-columns=NAME:.metadata.name,PHASE:.status.phase,VOLUME:.spec.csi.volumeHandle | grep "\${VOLUME:?}"`,
          note: 'Stop if a PV is listed that is not Released. Delete a Released one.',
        },
        { what: 'Delete the volume.', commands: `\n${aws} ec2 delete-volume --volume-id "\${VOLUME:?}"` },
      ],
    },
  ],
};
