/** Looks for secrets in every place that Rekindle writes to, in whatever way they are written there. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const searchedPlaces = [
  'decrypted history',
  'raw store of Temporal',
  'log',
  'metrics',
  'stored artefact',
  'arguments',
  'temporary file',
  'answer',
] as const;
export type SearchedPlace = (typeof searchedPlaces)[number];

export interface Leak {
  /** What the secret is called. */
  readonly secret: string;
  readonly place: SearchedPlace;
  /** File, workflow or address. */
  readonly where: string;
}

const argumentsEveryMs = 100;

export class LeakSearch {
  readonly #needles: readonly { readonly secret: string; readonly needle: string }[];
  readonly #leaks = new Map<string, Leak>();

  /** By what each secret is called. One shorter than 12 characters would be found by chance. */
  constructor(secrets: Readonly<Record<string, string>>) {
    this.#needles = Object.entries(secrets).flatMap(([secret, text]) => {
      if (text.length < 12) throw new Error(`${secret} is too short to be looked for`);
      return writtenForms(text).map((needle) => ({ secret, needle }));
    });
  }

  get leaks(): readonly Leak[] {
    return [...this.#leaks.values()];
  }

  look(place: SearchedPlace, where: string, text: string): void {
    for (const { secret, needle } of this.#needles) {
      if (text.includes(needle)) this.#leaks.set([secret, place, where].join('\n'), { secret, place, where });
    }
  }

  /** Every file below a folder whose name begins so; default all. */
  lookInFiles(place: SearchedPlace, folder: string, named = ''): void {
    for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
      if (!entry.isFile() || !entry.name.startsWith(named)) continue;
      const file = join(entry.parentPath, entry.name);
      this.look(place, file, textOf(file));
    }
  }

  /** The arguments of every process of this machine, again and again until the returned function is called. */
  watchArguments(): () => void {
    const searched = new Map<string, string>();
    const timer = setInterval(() => {
      for (const id of readdirSync('/proc').filter((entry) => /^\d+$/.test(entry))) {
        const text = textOf(`/proc/${id}/cmdline`);
        if (searched.get(id) !== text) this.look('arguments', id, text);
        searched.set(id, text);
      }
    }, argumentsEveryMs);
    return () => clearInterval(timer);
  }
}

/** As it is, and as what base64 makes of it wherever in a longer text it begins. Pure. */
export function writtenForms(secret: string): readonly string[] {
  const inBase64 = [0, 1, 2].map((before) => {
    const encoded = Buffer.from(`${'x'.repeat(before)}${secret}`)
      .toString('base64')
      .replace(/=+$/, '');
    // The first and the last characters also depend on what stands beside it.
    return encoded.slice(before === 0 ? 0 : 4, -2);
  });
  return [secret, ...inBase64];
}

/** Empty for what has gone since it was listed. */
function textOf(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return '';
  }
}
