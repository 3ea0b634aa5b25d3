import { join } from 'node:path';
import { writeIfChanged } from '../write-if-changed.ts';
import type { HostDirectory } from './host-directory.ts';

/**
 * Installs the etcdutl that the host's agent runs. `old` behaves like 3.5.0 to 3.5.9: `snapshot restore` neither lists nor accepts
 * `--bump-revision` and `--mark-compacted`. It reports the real version, so that it still matches the member's minor version.
 */
export function installEtcdutl(host: HostDirectory, release: 'current' | 'old'): void {
  const real = `'${join(host.dir, '..', '..', 'bin', 'etcdutl')}'`;
  const old = `case "$*" in
  *--bump-revision*|*--mark-compacted*) echo 'Error: unknown flag: --bump-revision' >&2; exit 1 ;;
  *--help*) ${real} "$@" | grep -v -e --bump-revision -e --mark-compacted; exit 0 ;;
esac
`;
  writeIfChanged(join(host.bin, 'etcdutl'), `#!/bin/sh\n${release === 'old' ? old : ''}exec ${real} "$@"\n`, 0o755);
}
