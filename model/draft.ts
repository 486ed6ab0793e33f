/**
 * Marks a mutant, invariant or rule as work in progress. Commands can use a draft by name, but
 * catalogues, documentation and recorded results omit it. Once `draft(...)` is removed,
 * finished.test.ts lists the files that must be updated to include the new entry.
 */
export const draft = <T extends object>(entry: T): T => ({ ...entry, draft: true });

export const isFinished = (entry: object): boolean => !('draft' in entry);
