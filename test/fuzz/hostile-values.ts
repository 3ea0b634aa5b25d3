import fc from 'fast-check';

/** No input may keep a worker or a command busy for longer, milliseconds. */
const longestMs = 1_000;

/** The same inputs in each run, so that a failure is one of the change at hand; REKINDLE_FUZZ_SEED looks at others. */
export function runs(numRuns: number) {
  return { numRuns, seed: Number(process.env.REKINDLE_FUZZ_SEED ?? 1) } as const;
}

/** Has each input judged, which must not take long. A busy machine may: what is slow by itself is slow again. */
export function judgeEach<Input>(
  inputs: fc.Arbitrary<Input>,
  judge: (input: Input) => void | Promise<void>,
  numRuns: number,
): Promise<void> {
  const property = fc.asyncProperty(inputs, async (input) => {
    let took = longestMs + 1;
    for (let attempt = 0; attempt < 3 && took > longestMs; attempt += 1) {
      const began = performance.now();
      await judge(input);
      took = performance.now() - began;
    }
    if (took > longestMs) throw new Error(`an input took ${Math.round(took)} ms`);
  });
  return fc.assert(property, runs(numRuns));
}

/** What has broken programs like this one: paths, flags, addresses, controls, keys of every object, numbers at their ends, things in the wrong shape. */
const known = [
  '../../../../etc/kubernetes/pki',
  '--endpoints=https://evil:2379',
  's3://169.254.169.254/latest/meta-data',
  's3://b/../k',
  '__proto__',
  'constructor',
  'toString',
  '',
  ' ',
  '-',
  '.',
  '..',
  'a\u0000b',
  'a\nb',
  '\u001b[2J',
  '\u202egnp.exe',
  '{{ .Values }}',
  '$(id)',
  '*'.repeat(500),
  '(a+)+$',
  'x'.repeat(100_000),
  'latest',
  0,
  -1,
  1.5,
  Number.MAX_SAFE_INTEGER,
  1e308,
  true,
  null,
  [],
  {},
  [[]],
  ['a', 'a'],
] as const;

const hostileValue: fc.Arbitrary<unknown> = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom<unknown>(...known) },
  { weight: 2, arbitrary: fc.string({ unit: 'binary', maxLength: 300 }) },
  { weight: 1, arbitrary: fc.jsonValue({ maxDepth: 4 }) },
);

const names = fc.oneof(
  fc.constantFrom('__proto__', 'constructor', 'cluster', 'dryRun', ''),
  fc.string({ maxLength: 20 }),
);

/** `valid` with some of its places, at any depth, replaced, removed, or joined by a field that nobody knows. */
export function damaged(valid: unknown): fc.Arbitrary<unknown> {
  const change = fc.record({
    at: fc.nat(),
    how: fc.constantFrom('replace', 'remove', 'add'),
    name: names,
    value: hostileValue,
  });
  return fc.array(change, { minLength: 1, maxLength: 3 }).map((changes) => {
    let root: unknown = structuredClone(valid);
    for (const { at, how, name, value } of changes) {
      const places = placesOf(root);
      const place = places[at % Math.max(places.length, 1)];
      if (place === undefined) root = structuredClone(value);
      else if (how === 'replace') set(place.parent, place.key, value);
      else if (how === 'remove') Reflect.deleteProperty(place.parent, place.key);
      else set(place.parent, name, value);
    }
    return root;
  });
}

interface Place {
  readonly parent: object;
  readonly key: string;
}

function placesOf(value: unknown, places: Place[] = []): Place[] {
  if (typeof value !== 'object' || value === null) return places;
  for (const key of Object.keys(value)) {
    places.push({ parent: value, key });
    placesOf(Reflect.get(value, key), places);
  }
  return places;
}

/** As JSON.parse makes it: `__proto__` is a key like any other. */
function set(parent: object, key: string, value: unknown): void {
  Object.defineProperty(parent, key, {
    value: structuredClone(value),
    enumerable: true,
    configurable: true,
    writable: true,
  });
}
