/** Advice for the failures of an AWS login that new credentials of the same kind would not fix. */
import { quote } from '../../../lib/shell-quote.ts';

/** The SDK and STS give these failures no code of their own, so their message tells them apart. */
export function findLoginAdvice(errorName: string, message: string): string | undefined {
  if (errorName === 'CredentialsProviderError') {
    const profile = /^Profile (.+) requires multi-factor authentication/.exec(message)?.[1];
    return profile === undefined ? undefined : describeMfaLogin(profile);
  }
  const action = /not authorized to perform: (sts:SetSourceIdentity|sts:TagSession)\b/.exec(message)?.[1];
  if (errorName !== 'AccessDenied' || action === undefined) return undefined;
  return `Your session passes on its source identity or tags, which needs ${action}. Update the role's stack with this release's template, or allow the action in its trust policy. Allow it in your own IAM policy too, then retry.`;
}

/** The SDK prefers AWS_PROFILE to keys in the environment. The profile that needs MFA may be only the source of the selected one. */
function describeMfaLogin(profile: string): string {
  const command = 'eval "$(aws configure export-credentials --format env)" && unset AWS_PROFILE';
  return `Rekindle cannot ask for the MFA code of profile ${quote(profile)}. Run \`${command}\`, then start Rekindle again in that shell. If the kubeconfig names a profile, select it with AWS_PROFILE first, and remove it from the kubeconfig.`;
}
