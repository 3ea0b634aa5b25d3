import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

/** The test cases that cover the mitigations of docs/threat-model.md, by file. */
const mitigationTests: Record<string, string[]> = {
  'test/unit/activities/storage/config-archives/archives.unit.test.ts': [
    'that was replaced under its record by one that anybody could encrypt is refused',
    'by one that anybody could encrypt is refused',
    'of another cluster is refused',
    'brings no Secret into another namespace',
    'that is swapped after the approval is not applied',
  ],
  'test/workflow/config-backup/swapped-archive.workflow.test.ts': [
    'an archive of ours needs no approval, and what replaces it once the steps have begun is not applied',
  ],
  'test/unit/activities/restore/archive/tarball.unit.test.ts': [
    'is refused by name',
    'is refused before it has filled anything',
  ],
  'test/unit/activities/velero/api/activities.unit.test.ts': ['is not made from a backup that was swapped since'],
  'test/unit/activities/etcd/cluster/signed-records.unit.test.ts': ['is left out of the list when it was changed'],
  'test/unit/workflows/scenarios/etcd-restore/snapshot-place.unit.test.ts': [
    'that the inventory does not name for the cluster',
    's3://169.254.169.254/x',
  ],
  'test/unit/workflows/scenarios/volume-rebind/doubtful-definitions.unit.test.ts': [
    'definitions that anybody could have written need an approval',
    'definitions that are swapped after the approval make another plan',
  ],
  'test/fuzz/stored-documents.unit.test.ts': ['one broken entry does not hide the others'],
  'test/unit/activities/aws/s3/from-outside.unit.test.ts': [
    'are unpacked up to a limit',
    'which takes others for ever',
    'of forty stars are one glob like any other',
    'are not read where an object of S3 is longer',
  ],
  'test/unit/activities/etcd/agent/data/encrypted-bucket.unit.test.ts': [
    'takes no snapshot for a bucket without a KMS key',
  ],
  'test/unit/config/bucket-owner.unit.test.ts': ['S3 is told whose each bucket is'],
  'test/unit/server/server.unit.test.ts': [
    'nothing but health is answered without a token, not even what routes there are',
    'only who reaches its role',
    'records who called as who asked',
    'a text of a caller adds no header to an answer (header injection)',
    'adds no line to the audit log, nor changes one (log injection)',
  ],
  'test/unit/server/auth/bound-roles.unit.test.ts': ['a role that is bound to clusters or scenarios'],
  'test/unit/server/api/console.unit.test.ts': [
    'takes no form of another site, nor of another session (CSRF)',
    'may load nothing from elsewhere and run nothing that stands in it (CSP)',
    'never takes up a session that somebody brought along (session fixation)',
    'lets nobody guess tokens',
  ],
  'test/unit/server/auth/provider-login.unit.test.ts': [
    'whoever the provider vouches for is logged in with the roles that it says, and nobody else by the same answer',
  ],
  'test/unit/server/auth/access.unit.test.ts': [
    'proves nothing when it is over, of or for somebody else, without a role, or changed',
  ],
  'test/unit/server/client-certificate.unit.test.ts': [
    'is refused with',
    'is not taken for somebody else because it comes back',
  ],
  'test/unit/server/alerts/match-alert.unit.test.ts': [
    'that %s starts nothing and says which field is wrong',
    'asks for a plan that waits for a person, and says why',
  ],
  'test/unit/server/api/alerts.unit.test.ts': ['a resolved alert stops nothing: the recovery of its target notes it'],
  'test/unit/server/alerts/whole-group.unit.test.ts': ['sends somewhere else'],
  'test/workflow/worker/authenticity.workflow.test.ts': [
    'has no activity run, by a worker and a workflow of their own',
    'does not answer for an activity',
    'does not have an activity repeated',
    'may give the input of a scenario, which is admitted, and neither tells nor approves anything',
  ],
  'test/unit/activities/etcd/agent/agent-inputs.unit.test.ts': [
    'an agent refuses, before it looks at anything,',
    'to delete a folder by the id of a recovery',
    'a digest that is a path',
    'any object as a token',
    'a member whose name is a flag',
    'it does not start for the cluster',
  ],
  'test/fuzz/agent-inputs.unit.test.ts': ['lets nothing in that could leave a folder or become a flag'],
  'test/unit/worker/worker-inputs.unit.test.ts': ['takes nothing that it does not know'],
  'test/unit/activities/admission/admission.unit.test.ts': ['approval', 'lets the input ask for more, never for less'],
  'test/workflow/worker/replayed-messages.workflow.test.ts': ['a message that somebody recorded acts neither again'],
  'test/unit/workflows/engine/steering/acting.unit.test.ts': [
    'must prove it where the inventory says so',
    'proves it once: what was read in the history is worth nothing',
  ],
  'test/unit/workflows/engine/steering/four-eyes.unit.test.ts': ['refuses the same person'],
  'test/unit/workflows/scenarios/volume-rebind/ebs/living-volume.unit.test.ts': [
    'of another claim is refused, also by force',
  ],
  'test/unit/activities/etcd/agent/host/containers.unit.test.ts': [
    'are its own by namespace, name and the uid of a pod of a file',
  ],
  'test/unit/activities/velero/api/signed-files.unit.test.ts': ['is not followed to another place'],
  'test/unit/activities/notifications/channels.unit.test.ts': [
    'gets text in which nobody else can call a channel or disguise a link',
  ],
  'test/unit/lib/vendor-words.unit.test.ts': ['names what is wrong with', 'a refused value'],
  'test/unit/client/cli/read-input.unit.test.ts': ['rejects a field that is written twice'],
  'test/fuzz/inputs.unit.test.ts': ['that is damaged here and there is either right or refused in a few lines'],
  'test/unit/lib/shown-text.unit.test.ts': ['text from outside', 'is one line, whatever'],
  'test/sandbox/secrets/every-scenario.velero.test.ts': ['leave no secret anywhere'],
  'test/unit/config/kubeconfig/kubeconfig.unit.test.ts': ['quotes no credential'],
  'test/unit/activities/kubernetes/client/exec-plugin.unit.test.ts': ['quotes no credential'],
  'test/unit/activities/notifications/outbox.unit.test.ts': ['says why a receiver took nothing, and never where it is'],
  'test/unit/deploy/rbac.unit.test.ts': ['open no subresource but those that a recovery uses'],
  'test/unit/activities/etcd/agent/host/host-model.unit.test.ts': [
    'a path that is built from a name stays in its folder',
  ],
  'test/unit/deploy/agent-unit.unit.test.ts': ['the unit keeps the agent from writing to keys and kubeconfigs'],
  'test/unit/temporal/codec/codec.unit.test.ts': [
    'plain text is marked as such',
    'the name of the place cannot be changed',
    'is refused when others can modify it',
    'is refused where anybody could put another file in its place',
  ],
  'test/replay/legacy-approval.workflow.test.ts': [
    'asks again if the plan changed while it waited',
    'rejects a wrong hash',
  ],
  'test/unit/activities/etcd/agent/data/snapshot-files.unit.test.ts': ['other bytes than its record tells'],
  'test/unit/deploy/iam.unit.test.ts': ['reaches objects of its own cluster alone'],
  'test/unit/config/keys/kept-forms.unit.test.ts': ['has a tag cut short'],
  'test/unit/config/explained-problems.unit.test.ts': ['only one that is too long to compare', 'a field twice'],
  'test/unit/config/inventory.unit.test.ts': ['a billion laughs', 'an alias of nothing'],
  'test/unit/architecture/read-fields.unit.test.ts': ['has no field that nothing reads'],
  'test/unit/server/codec/codec-server.unit.test.ts': ['makes an address wait that guesses'],
  'test/unit/architecture/supply.unit.test.ts': [
    'no override gives a package a version that it does not ask for',
    'runs on the oldest Node that it names',
  ],
};

const cases = Object.entries(mitigationTests).flatMap(([file, titles]) =>
  titles.map((title) => [file, title] as const),
);

it.each(cases)('a mitigation of the threat model is tested: %s, "%s"', (file, title) => {
  expect(read(file).replaceAll(/\s+/g, ' ')).toContain(title);
});

it('every row of the threat model names one of these test files', () => {
  const rows = read('docs/threat-model.md')
    .split('\n')
    .filter((line) => /^\| (?!Threat )/.test(line));
  expect(rows.length).toBeGreaterThan(20);
  expect(rows.filter((row) => !Object.keys(mitigationTests).some((file) => row.includes(`\`${file}\``)))).toEqual([]);
});
