/** Folders without traces, in which a system's own logs may be. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { filesIn, mayBeTrace, TRACES } from '../../trace/files/folder.js';
import { openTrace } from '../../trace/files/files.js';
import { printable } from '../../trace/parse/show.js';

/** The path; or the logs in it that fit, if it is a folder in which no file is a trace. */
export async function logsAt(
  path: string,
  fits: (file: string) => Promise<boolean>,
): Promise<readonly string[]> {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
  const found: string[] = [];
  const others: string[] = [];
  try {
    // Most folders begin with a trace, and need no longer look.
    const first = readdirSync(path, { withFileTypes: true }).find((entry) => entry.isFile());
    if (first !== undefined && mayBeTrace(join(path, first.name))) return [path];
    const { files, leftOut } = await filesIn(path, TRACES, (file) => openTrace(file).input);
    if (files.length > 0) return [path];
    for (const { file } of leftOut)
      (!mayBeTrace(file) && (await fits(file)) ? found : others).push(file);
  } catch {
    // Whoever reads it as a folder of traces says what is wrong with it.
    return [path];
  }
  if (found.length === 0) return [path];
  for (const file of others)
    console.error(`paxcheck: ${printable(file)}: not read: no map that comes along fits it`);
  return found;
}
