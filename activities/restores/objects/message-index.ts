import type { RunMessage } from '../../velero/results.ts';
import type { PlannedObject } from '../contract.ts';
import { nameOf } from './summarize.ts';

/** The messages that may be about an object: our own about it, then those of Velero, each in their order. */
export type MessageIndex = (planned: PlannedObject) => readonly RunMessage[];

/**
 * A quota or a policy refuses objects by the thousand, each with a message. Reading all messages for each object would keep a worker from its
 * heartbeats for minutes, so Velero's are found by the rarest word of the object's name. Pure.
 */
export function indexMessages(messages: readonly RunMessage[]): MessageIndex {
  const byKey = new Map<string, RunMessage[]>();
  for (const message of messages) {
    // `Kind namespace/name` has a space, and so is never a word.
    for (const key of message.object === undefined ? wordsOf(message.text) : [message.object]) {
      const known = byKey.get(key) ?? [];
      known.push(message);
      byKey.set(key, known);
    }
  }
  const ofVelero = messages.filter(({ object }) => object === undefined);
  return (planned) => {
    const rarest = wordsOf(planned.name)
      .map((word) => byKey.get(word) ?? [])
      .reduce((fewest, found) => (found.length < fewest.length ? found : fewest), ofVelero);
    return [...(byKey.get(nameOf(planned)) ?? []), ...rarest];
  };
}

function wordsOf(text: string): string[] {
  return [...new Set(text.match(/[a-z0-9-]+/g))];
}
