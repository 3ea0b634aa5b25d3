/** The activities that need the real CloudNativePG, by the recovery of `cloudnative-pg.real.test.ts` whose worker is killed in each. */
export const struckInLab = {
  peers: ['readManagedDatabase', 'failOverDatabase', 'removeMembers', 'waitMembersJoined'],
  archive: ['archiveCurrentWal', 'createDatabaseFromArchive'],
  cancelled: ['createDatabaseFromArchive', 'deleteCreatedDatabase'],
  snapshot: ['makeOnlyPrimary', 'replayWalArchive', 'checkWalReplayed'],
} as const;
