import { RekindleError } from '../../errors/rekindle-error.ts';

/** What Rekindle reads whole are records, lists and archives of configuration: the largest have some megabytes. */
const longest = 64 * 1024 * 1024;

interface Answer {
  readonly ContentLength?: number | undefined;
  readonly Body?: { transformToString(encoding: 'utf-8'): Promise<string>; destroy?: () => unknown } | undefined;
}

/**
 * The text of an object. Others may write to the bucket: its length is judged before a byte is kept.
 * @throws RekindleError `object-too-large`
 */
export async function textOf({ Body, ContentLength = 0 }: Answer, uri: string): Promise<string> {
  demandReadable(Body, ContentLength, uri);
  return (await Body?.transformToString('utf-8')) ?? '';
}

/** Closes a body whose content would not fit in memory. @throws RekindleError `object-too-large` */
export function demandReadable(body: { destroy?: () => unknown } | undefined, bytes: number, uri: string): void {
  if (bytes <= longest) return;
  body?.destroy?.();
  const message = `${uri} has ${bytes} bytes; at most ${longest} are read`;
  throw new RekindleError('object-too-large', message, { details: { uri, bytes } });
}
