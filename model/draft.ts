/**
 * Marks a mutant, invariant or rule as work in progress. A draft can be looked up by name, so it
 * can be explored, driven and checked at once, but catalogues, documentation and recorded results
 * omit it. Once `draft(...)` is removed, finished.test.ts lists the files that still have to
 * mention it.
 */
export const draft = <T extends object>(entry: T): T => ({ ...entry, draft: true });

export const isFinished = (entry: object): boolean => !('draft' in entry);
