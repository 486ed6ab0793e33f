/** The files that a command line names. */
import { printable } from '../../trace/parse/show.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import { openTraces } from '../../trace/files/files.js';
import type { LeftOut, Wanted } from '../../trace/files/folder.js';
import { TRACES } from '../../trace/files/folder.js';

/** The same as openTraces, which tells here of what it leaves out. */
export const openGiven = (path: string, wanted: Wanted = TRACES): AsyncGenerator<TraceSourceFile> =>
  openTraces(path, { wanted, leftOut: tellLeftOut });

const MOST = 20;

/** In a folder of many things the first are enough to see what kind of files they are. */
function tellLeftOut(files: readonly LeftOut[]): void {
  for (const { file, why } of files.slice(0, MOST))
    console.error(`paxcheck: ${printable(file)}: not read: ${why}`);
  if (files.length > MOST)
    console.error(`paxcheck: and ${files.length - MOST} more files that are not read`);
}
