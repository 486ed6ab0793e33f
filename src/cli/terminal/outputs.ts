/** Checks a command's outputs before its work starts. */

import { type BigIntStats, existsSync, fstatSync, statSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { type Output, requireReplaceable } from '../../base/output.js';
import { isStream, resolveOutputPaths } from '../../base/target-file.js';
import { UsageError, fileGuard } from '../../base/usage-error.js';
import { leaveOutOfFolders } from '../../trace/files/folder.js';
import { toPrintable } from '../../trace/parse/show.js';

/** Its `file` is undefined if the option was not given. */
export type OptionalOutput = Omit<Output, 'file'> & { readonly file: string | undefined };

/**
 * Throws UsageError unless all outputs can be written without harm. Call it before the work starts.
 * `inputs` are the paths that the command reads. From then on, their folders omit these outputs.
 */
export function checkOutputs(outputs: readonly OptionalOutput[], inputs: readonly string[]): void {
  const optionsByTarget = new Map<string, string>();
  for (const output of outputs) {
    const { option, file, folder } = output;
    if (file === undefined) continue;
    // An output folder may not exist yet.
    const isNewInFolder = folder !== undefined && !existsSync(file);
    const target = isNewInFolder ? resolve(file) : writableTargetOf(option, file);
    if (isAmong(inputs, file))
      throw new UsageError(
        toPrintable(`${option} would replace ${file}, which is an input of this command.`),
        `Pass ${option} another name.`,
      );
    requireReplaceable({ ...output, file });
    if (isStream(file)) continue;
    const otherOption = optionsByTarget.get(target);
    if (otherOption !== undefined)
      throw new UsageError(
        toPrintable(`Both ${otherOption} and ${option} would write ${file}.`),
        'Give them different names.',
      );
    optionsByTarget.set(target, option);
    // A repeated command must not read its earlier output as a part of an input folder.
    leaveOutOfFolders(target);
  }
}

/** Returns the file's path with links resolved. Throws UsageError if it cannot be written. */
function writableTargetOf(option: string, file: string): string {
  const describe = (reason?: string): string => toPrintable(`Cannot write to ${file} (${reason}).`);
  const hint = `Pass ${option} a file in an existing, writable folder.`;
  if (file === '') throw new UsageError(`The file name of ${option} is empty.`, hint);
  if (file.endsWith(sep) || (existsSync(file) && statSync(file).isDirectory()))
    throw new UsageError(describe('it names a folder'), hint);
  return fileGuard(({ code }) => describe(code), hint)(() => resolveOutputPaths(file).target);
}

function isAmong(inputs: readonly string[], file: string): boolean {
  // A file's id on Windows has 64 bits, so a number would round neighbouring ids to the same value.
  const statsOf = (path: string): BigIntStats | undefined =>
    existsSync(path) ? statSync(path, { bigint: true }) : undefined;
  const output = statsOf(file);
  if (output?.isFile() !== true) return false;
  return inputs.some((path) => {
    const input = path === '-' ? fstatSync(0, { bigint: true }) : statsOf(path);
    return input?.dev === output.dev && input.ino === output.ino;
  });
}
