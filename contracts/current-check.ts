/** The query that returns what a read-only workflow is checking now. */
export const currentCheckQueryName = 'looking-at';
