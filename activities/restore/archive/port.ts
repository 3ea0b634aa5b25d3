import type { Writable } from 'node:stream';

/** The header of an archive entry. */
export interface ArchiveMember {
  readonly path: string;
  /** `file`, `directory`, `symlink` and others. */
  readonly type: string;
  readonly bytes: number;
}

export interface Archives {
  /**
   * Consumes an uncompressed tar stream. For each entry, `open` returns a callback for its whole content, or null to
   * skip it. The stream fails if either throws, or if the tar is invalid or truncated.
   */
  members(open: (member: ArchiveMember) => ((content: Buffer) => void) | null): Writable;
}
