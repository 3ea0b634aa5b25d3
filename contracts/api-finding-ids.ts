/**
 * Ids of the findings of `checkClusterApi`. They read like text, but recorded activity results contain them: never
 * reword one.
 */
export const apiFindingIds = {
  canary: 'a canary',
  kinds: 'every kind',
  secrets: 'the Secrets of every namespace',
  tokens: 'tokens from before',
  watchers: 'watchers from before',
} as const;
