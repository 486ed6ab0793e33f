/** Opens the input files named on the command line. */

import { type TraceSourceFile, openTraces } from '../../trace/files/files.js';
import type { SkippedFile, InputFileKind } from '../../trace/files/folder.js';
import { toPrintable } from '../../trace/parse/show.js';
import { printError } from './print.js';

/** Opens a file or folder like `openTraces`, and reports skipped files on standard error. */
export const openInputFiles = (
  path: string,
  fileFilter: InputFileKind,
): AsyncGenerator<TraceSourceFile> =>
  openTraces(path, { fileKind: fileFilter, onSkippedFiles: reportSkippedFiles });

const MAX_LISTED_FILES = 20;

/**
 * Prints the first few skipped files to standard error. A few are enough to show the user what kind
 * of file was skipped.
 */
export function reportSkippedFiles(files: readonly SkippedFile[]): void {
  for (const { file, reason } of files.slice(0, MAX_LISTED_FILES))
    printError(`paxcheck: skipped ${toPrintable(file)}: ${reason}`);
  if (files.length > MAX_LISTED_FILES)
    printError(`paxcheck: skipped ${files.length - MAX_LISTED_FILES} more files`);
}
