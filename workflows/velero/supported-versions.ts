import type { Precondition } from '../../contracts/recovery/plan.ts';

/** Minor versions of Velero 1. The oldest is the first that records what it did with each volume. */
const [oldest, newest] = [13, 18];

/**
 * Whether Rekindle supports this version of Velero. Never blocks: an untested Velero is no reason to refuse a recovery, and the result is
 * verified anyway. Pure.
 */
export function checkVeleroVersion(version: string): Required<Precondition> {
  const [parsed, major, minor] = /^v?(\d{1,4})\.(\d{1,4})(?:\.\d{1,4})?(?![\d.])/.exec(version) ?? [];
  const range = `1.${oldest} to 1.${newest}`;
  const check = (met: boolean, detail: string, fix = `Install a Velero version from ${range}.`) => {
    return { name: 'Velero version', blocking: false, met, detail, fix };
  };
  if (parsed === undefined) {
    const fix = `Check with \`velero version\` that the server's version is from ${range}.`;
    return check(false, "Velero's version could not be determined", fix);
  }
  const position = Number(major) === 1 ? Number(minor) : (Number(major) - 1) * Number.POSITIVE_INFINITY;
  if (position > newest) {
    const fix = 'Run a recovery drill with this version, or upgrade Rekindle.';
    return check(false, `Velero ${parsed} is newer than the supported versions (${range})`, fix);
  }
  if (position >= oldest) return check(true, `Velero ${parsed} is supported (${range})`);
  const effect =
    position === oldest - 1
      ? 'its backups can be restored, but cluster-backup cannot verify that volumes were saved'
      : 'backups and restores may fail, and volume data cannot be verified';
  return check(false, `Velero ${parsed} is older than the supported versions (${range}): ${effect}`);
}
