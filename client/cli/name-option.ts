import type { NameRule } from '../../contracts/names.ts';
import { UsageError } from './usage-error.ts';

/** A parser for an option whose value is a name of the given kind. */
export function parseName(option: string, rule: NameRule): (value: string) => string {
  return (value) => {
    if (rule.accepts(value)) return value;
    const shown = JSON.stringify(value.slice(0, 100));
    throw new UsageError(`${option}: got ${shown}, expected ${rule.expected}, such as ${rule.example}.`);
  };
}
