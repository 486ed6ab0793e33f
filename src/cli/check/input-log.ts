/** Collects which files a check read or skipped, for reports and for `paxcheck merge`. */

import type {
  InputNote,
  InputSummary,
  ReadFile,
  SkippedFile,
} from '../../report/formats/inputs.js';

export class InputLog {
  private readonly readFiles = new Map<string, ReadFile>();
  private readonly skippedFiles = new Map<string, SkippedFile>();
  private readonly notes = new Map<string, InputNote>();

  /**
   * Records files that were read or skipped, and notes for the report. A new entry for a file
   * replaces the old one. The exception is an entry for a skipped file that contains events, which
   * is never overwritten.
   */
  add({ read = [], skipped = [], notes = [] }: Partial<InputSummary>): void {
    for (const entry of read) this.readFiles.set(entry.file, entry);
    for (const entry of skipped)
      if (this.skippedFiles.get(entry.file)?.hasEvents !== true)
        this.skippedFiles.set(entry.file, entry);
    for (const note of notes) this.notes.set(JSON.stringify(note), note);
  }

  /**
   * Removes a file from the list of files read. An unreadable file is reported as an error instead.
   */
  removeReadFile(file: string): void {
    this.readFiles.delete(file);
  }

  /**
   * Returns all entries. A file that was skipped in a folder but also named directly counts as
   * read.
   */
  get summary(): InputSummary {
    return {
      read: [...this.readFiles.values()],
      skipped: [...this.skippedFiles.values()].filter(({ file }) => !this.readFiles.has(file)),
      notes: [...this.notes.values()],
    };
  }

  filesReadWith(map: string): string[] {
    return [...this.readFiles.values()]
      .filter((entry) => entry.as === 'mapped' && entry.map === map)
      .map(({ file }) => file);
  }

  get skippedWithEvents(): number {
    return this.summary.skipped.filter(({ hasEvents }) => hasEvents).length;
  }
}
