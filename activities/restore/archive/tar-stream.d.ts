/** Types for the part of tar-stream that is used here. */
declare module 'tar-stream' {
  import type { Readable, Writable } from 'node:stream';

  export interface Header {
    readonly name: string;
    readonly size?: number;
    readonly type: string | null;
  }
  export interface Extract extends Writable {
    on(event: 'entry', listener: (header: Header, content: Readable, next: (error?: unknown) => void) => void): this;
    on(event: string, listener: (...values: never[]) => void): this;
  }
  export function extract(): Extract;
}
