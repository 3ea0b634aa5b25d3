/** Tarballs of backups as bytes, also such as Velero never writes. */
import { gzipSync } from 'node:zlib';

export interface Member {
  readonly path: string;
  readonly content: string;
  /** As tar has it: `0` a file, `2` a symbolic link, `5` a directory. */
  readonly type?: string;
}

export const formatMember: Member = { path: 'metadata/version', content: '1.1.0\n' };

/** Without a format and an end of their own. */
export function tarOf(members: readonly Member[]): Buffer {
  return Buffer.concat(
    members.flatMap(withLongName).flatMap((member) => [headerOf(member), padded(Buffer.from(member.content))]),
  );
}

/** A file name that does not fit into its header is stored in a PAX record before it. */
function withLongName(member: Member): Member[] {
  if (!/^.{0,500}\/[^/]{101,258}$/.test(member.path)) return [member];
  const record = ` path=${member.path}\n`;
  return [
    { path: 'PaxHeaders', type: 'x', content: `${Buffer.byteLength(record) + 3}${record}` },
    { ...member, path: 'long' },
  ];
}

export const tarEnd = Buffer.alloc(1024);

/** A backup as Velero stores it. */
export function tarballOf(members: readonly Member[]): Buffer {
  return gzipSync(Buffer.concat([tarOf([formatMember, ...members]), tarEnd]), { level: 1 });
}

export interface StoredBackup {
  /** Velero's record, as it is in the cluster and in the bucket. */
  readonly record: object;
  /** What is below `backups/<name>/`, the record last: with it the backup exists. */
  readonly files: ReadonlyMap<string, Buffer>;
}

/** The files of a completed backup, as Velero puts them into its bucket. */
export function storedFiles(
  name: string,
  members: readonly Member[],
  { results = '{}', volumes = '[]', tarball = tarballOf(members), startedAt = '2026-01-01T00:00:00Z' } = {},
): StoredBackup {
  const status = { phase: 'Completed', startTimestamp: startedAt };
  const record = { metadata: { name }, spec: { storageLocation: 'default' }, status };
  return {
    record,
    files: new Map([
      [`${name}.tar.gz`, tarball],
      [`${name}-results.gz`, gzipSync(results)],
      [`${name}-volumeinfo.json.gz`, gzipSync(volumes)],
      ['velero-backup.json', Buffer.from(JSON.stringify(record))],
    ]),
  };
}

function padded(content: Buffer): Buffer {
  return Buffer.concat([content, Buffer.alloc((512 - (content.length % 512)) % 512)]);
}

/** `bytes`: what it announces, less than 8 GiB. */
export function headerOf({ path, content, type = '0' }: Member, bytes = Buffer.byteLength(content)): Buffer {
  const header = Buffer.alloc(512);
  const cut = path.length <= 100 ? -1 : path.indexOf('/', path.length - 101);
  header.write(path.slice(cut + 1), 0);
  header.write('0000600\0', 100);
  header.write(`${bytes.toString(8).padStart(11, '0')}\0`, 124);
  header.write('00000000000\0', 136);
  header.write('        ', 148);
  header.write(type, 156);
  header.write('ustar\x0000', 257);
  if (cut > 0) header.write(path.slice(0, cut), 345);
  let sum = 0;
  for (const byte of header) sum += byte;
  header.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148);
  return header;
}
