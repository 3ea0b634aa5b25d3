import type { Writable } from 'node:stream';

/** What an archive says of a member before its content. */
export interface ArchiveMember {
  readonly path: string;
  /** `file`, `directory`, `symlink` and others. */
  readonly type: string;
  readonly bytes: number;
}

/** Reads archives. */
export interface Archives {
  /**
   * Takes an unpacked tar as it comes. `open` is asked for each member, one after another: it answers what takes its whole content, or null to
   * pass over it. What either of them throws ends the stream with that error; so does a tar that is none, or breaks off.
   */
  members(open: (member: ArchiveMember) => ((content: Buffer) => void) | null): Writable;
}
