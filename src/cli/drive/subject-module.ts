/** Connects to the implementation that the command line names: a `--module` file or a command. */

import { basename, resolve } from 'node:path';
import {
  type AcceptorTarget,
  type DriveOptions,
  createCommandTarget,
  createAcceptorModuleTarget,
  loadModule,
  runAllCleanups,
} from '../../drive/drive.js';
import { isTypeScript } from '../loader/files.mjs';
import { handleInterrupts } from '../terminal/interrupt.js';
import { prepareForUserCode } from '../terminal/user-work.js';

/**
 * Keeps the module's output out of the report, and registers the TypeScript loader if the module
 * needs it. Returns the module's absolute path, its name for reports, and the loader's URL.
 */
export async function prepareSubjectModule(
  file: string,
): Promise<{ readonly path: string; readonly name: string; readonly loader?: string }> {
  const path = resolve(file);
  prepareForUserCode();
  // The module runs on the main thread, and may never return.
  handleInterrupts({ cleanUp: runAllCleanups });
  const name = basename(path);
  if (!isTypeScript(path)) return { path, name };
  await import('../loader/register.mjs');
  return { path, name, loader: new URL('../loader/register.mjs', import.meta.url).href };
}

export async function createAcceptorTarget(
  command: readonly string[],
  module: string | undefined,
  options: DriveOptions,
): Promise<AcceptorTarget> {
  if (module === undefined) return createCommandTarget(command, options);
  const { path, name } = await prepareSubjectModule(module);
  return createAcceptorModuleTarget(await loadModule(path), name, options);
}
