import { createCipheriv, createDecipheriv, randomBytes, randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';

const algorithm = 'aes-256-gcm';
const tagBytes = 16;
/** Records are encrypted in blocks, because setting up a cipher costs more than a small record. */
const blockBytes = 64 * 1024;

export interface SpoolPlace {
  readonly block: number;
  readonly start: number;
  readonly length: number;
}

const closing = new FinalizationRegistry<number>((descriptor) => closeSync(descriptor));

/**
 * Encrypted temporary storage for this process. Invariants:
 * 1. The file is unlinked before the first write and the key stays in memory, so nothing readable survives the
 * process.
 * 2. Reads are authenticated.
 * 3. The file is closed only once the spool is unreachable.
 */
export class Spool {
  readonly #key = randomBytes(32);
  /** Null after closing, because the descriptor can be reused. */
  #descriptor: number | null;
  /** The end offset of each encrypted block. */
  readonly #ends: number[] = [];
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #opened: { readonly block: number; readonly content: Buffer } | null = null;

  constructor(directory: string) {
    const path = join(directory, `rekindle-spool-${randomUUID()}`);
    this.#descriptor = openSync(path, 'wx+', 0o600);
    unlinkSync(path);
    closing.register(this, this.#descriptor, this);
  }

  /**
   * Frees the disk space now instead of at garbage collection. Only for a spool whose records were never handed out.
   */
  discard(): void {
    closing.unregister(this);
    closeSync(this.#file);
    this.#descriptor = null;
  }

  get #file(): number {
    if (this.#descriptor === null) throw new Error('the spool was discarded');
    return this.#descriptor;
  }

  append(record: Uint8Array): SpoolPlace {
    const place = { block: this.#ends.length, start: this.#waitingBytes, length: record.byteLength };
    this.#waiting.push(record);
    this.#waitingBytes += record.byteLength;
    if (this.#waitingBytes >= blockBytes) this.flush();
    return place;
  }

  /** Makes appended records readable. */
  flush(): void {
    if (this.#waitingBytes === 0) return;
    const cipher = createCipheriv(algorithm, this.#key, nonceOf(this.#ends.length));
    const sealed = Buffer.concat([...this.#waiting.map((record) => cipher.update(record)), cipher.final()]);
    const begin = this.#ends.at(-1) ?? 0;
    const bytes = Buffer.concat([sealed, cipher.getAuthTag()]);
    for (let done = 0; done < bytes.length; )
      done += writeSync(this.#file, bytes, done, bytes.length - done, begin + done);
    this.#ends.push(begin + bytes.length);
    this.#waiting = [];
    this.#waitingBytes = 0;
  }

  read({ block, start, length }: SpoolPlace): Buffer {
    if (this.#opened?.block !== block) this.#opened = { block, content: this.#unsealed(block) };
    return this.#opened.content.subarray(start, start + length);
  }

  #unsealed(block: number): Buffer {
    const begin = this.#ends[block - 1] ?? 0;
    const sealed = Buffer.allocUnsafe((this.#ends[block] ?? begin) - begin);
    for (let done = 0; done < sealed.length; ) {
      const some = readSync(this.#file, sealed, done, sealed.length - done, begin + done);
      if (some === 0) throw new Error('the spool ends before its record');
      done += some;
    }
    const decipher = createDecipheriv(algorithm, this.#key, nonceOf(block));
    decipher.setAuthTag(sealed.subarray(-tagBytes));
    const content = decipher.update(sealed.subarray(0, -tagBytes));
    decipher.final();
    return content;
  }
}

/** The block number is unique per key, so no nonce repeats. */
function nonceOf(block: number): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32BE(block, 8);
  return nonce;
}
