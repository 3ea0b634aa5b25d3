import type { Procedure } from '../../shared/by-hand/procedure.ts';

export const procedure: Procedure = {
  repairs: false,
  symptom: () => 'A backup must be shown to work, or one table is needed back while production keeps running.',
  starts: ({ name }) => [
    { when: 'Test the newest snapshots of a namespace', cluster: name, input: { namespace: 'NAMESPACE' } },
  ],
  byHand: ({ aws }) => [
    {
      title: 'read a snapshot without touching production',
      before:
        "Use an instance that cannot reach production's archive or primary. A copy that starts with production's settings writes to them.",
      steps: [
        {
          what: 'Create a volume from the snapshot, in the zone of that instance.',
          commands: `
SNAPSHOT=
ZONE=
${aws} ec2 create-volume --snapshot-id "\${SNAPSHOT:?}" --availability-zone "\${ZONE:?}" --volume-type gp3`,
          note: 'Attach and mount it. Start the database without archiving, replication and scheduled jobs, and read the data.',
        },
        {
          what: 'Detach and delete the volume.',
          commands: `
VOLUME=
${aws} ec2 delete-volume --volume-id "\${VOLUME:?}"`,
        },
      ],
    },
  ],
};
