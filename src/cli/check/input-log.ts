/** Collects which files a check read or skipped, for reports and for `paxcheck merge`. */
import type {
  InputNote,
  InputSummary,
  ReadFile,
  SkippedFile,
} from '../../report/formats/inputs.js';

export class InputLog {
  private readonly read = new Map<string, ReadFile>();
  private readonly skipped = new Map<string, SkippedFile>();
  private readonly notes = new Map<string, InputNote>();

  /** A later entry for the same file replaces the earlier one. */
  add({ read = [], skipped = [], notes = [] }: Partial<InputSummary>): void {
    for (const entry of read) this.read.set(entry.file, entry);
    for (const entry of skipped)
      if (this.skipped.get(entry.file)?.hasEvents !== true) this.skipped.set(entry.file, entry);
    for (const note of notes) this.notes.set(JSON.stringify(note), note);
  }

  /**
   * Removes a file that turned out to be unreadable, because it is reported as an error instead.
   */
  retract(file: string): void {
    this.read.delete(file);
  }

  /**
   * Returns all entries. A file that was skipped in a folder but also named directly counts as
   * read.
   */
  get summary(): InputSummary {
    return {
      read: [...this.read.values()],
      skipped: [...this.skipped.values()].filter(({ file }) => !this.read.has(file)),
      notes: [...this.notes.values()],
    };
  }

  get skippedWithEvents(): number {
    return this.summary.skipped.filter(({ hasEvents }) => hasEvents).length;
  }
}
