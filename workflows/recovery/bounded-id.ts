import { hashJson } from './plan-hash.ts';

/** Temporal's SQL stores take workflow ids of 255 characters, and a schedule adds the time to those of its runs. */
const longest = 200;
const digestLength = 12;

/** A workflow id that Temporal takes however long the names in it are; different ids stay different. Pure. */
export function boundedId(id: string): string {
  if (id.length <= longest) return id;
  return `${id.slice(0, longest - digestLength - 1)}-${hashJson(id).slice(0, digestLength)}`;
}
