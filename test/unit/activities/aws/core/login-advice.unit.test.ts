import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { translateAwsError } from '../../../../../activities/aws/core/translate.ts';
import { eksCommandCredentials } from '../../../../../activities/kubernetes/client/eks-login.ts';
import { runCheck } from '../../../../../worker/doctor/finding.ts';

const call = { operation: 'STS AssumeRole', target: 'role', region: 'eu-west-1', effect: false };
const profiles = `[profile keys]
aws_access_key_id = test
aws_secret_access_key = test
[profile admin]
source_profile = keys
role_arn = arn:aws:iam::111122223333:role/admin
mfa_serial = arn:aws:iam::111122223333:mfa/jo
[profile chained]
source_profile = admin
role_arn = arn:aws:iam::111122223333:role/other
`;

it.for(['admin', 'chained'])(
  'advises to export the credentials of the MFA profile %s',
  async (profile, { onTestFinished }) => {
    const dir = mkdtempSync(join(tmpdir(), 'mfa-'));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const configFile = join(dir, 'config');
    writeFileSync(configFile, profiles);
    const command = {
      clusterName: 'prod',
      role: null,
      keys: null,
      profile,
      configFile,
      credentialsFile: join(dir, 'none'),
    };

    await expect(eksCommandCredentials('prod', command)()).rejects.toMatchObject({
      code: 'unauthenticated',
      advice: expect.stringContaining('aws configure export-credentials'),
    });
  },
);

it.each([
  ['sts:SetSourceIdentity', 'needs sts:SetSourceIdentity'],
  ['sts:TagSession', 'needs sts:TagSession'],
  ['ec2:DescribeVolumes', 'the fix of the check'],
])('doctor gives the fix for a denied %s', async (action, fix) => {
  const message = `User: jo is not authorized to perform: ${action} on resource: role`;
  const error = translateAwsError({ name: 'AccessDenied', message }, call);
  const [finding] = await runCheck('EBS', 'the fix of the check', () => Promise.reject(error));
  expect(finding.mend).toContain(fix);
});
