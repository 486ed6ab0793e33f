/**
 * Marks a mutant, invariant or rule as work in progress. Commands can use a draft by name, but
 * catalogues, documentation and recorded results omit it. Once `draft(...)` is removed, run
 * `npm run generate`. For a rule or invariant, finished.test.ts lists what remains to be written.
 */
export const draft = <T extends object>(entry: T): T => ({ ...entry, draft: true });

export const isFinished = (entry: object): boolean => !('draft' in entry);
