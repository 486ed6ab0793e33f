/** Opens the input files named on the command line. */
import { printable } from '../../trace/parse/show.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import { openTraces } from '../../trace/files/files.js';
import type { LeftOut, Wanted } from '../../trace/files/folder.js';
import { TRACES } from '../../trace/files/folder.js';

/** Opens a file or folder like `openTraces`, and reports skipped files on standard error. */
export const openGiven = (
  path: string,
  fileFilter: Wanted = TRACES,
): AsyncGenerator<TraceSourceFile> =>
  openTraces(path, { wanted: fileFilter, leftOut: reportSkippedFiles });

const MAX_LISTED_FILES = 20;

/** Lists only the first few skipped files, which is enough to show what kind they are. */
function reportSkippedFiles(files: readonly LeftOut[]): void {
  for (const { file, why } of files.slice(0, MAX_LISTED_FILES))
    console.error(`paxcheck: ${printable(file)}: not read: ${why}`);
  if (files.length > MAX_LISTED_FILES)
    console.error(`paxcheck: and ${files.length - MAX_LISTED_FILES} more files that are not read`);
}
