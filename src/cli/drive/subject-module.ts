/** Prepares the process for loading the user's `--module` file. */
import { basename, resolve } from 'node:path';
import { redirectModuleOutput } from '../terminal/print.js';

/**
 * Keeps the module's output out of the report, and registers the TypeScript loader if the module
 * needs it. Returns the module's absolute path and its name for reports.
 */
export async function prepareSubjectModule(
  file: string,
): Promise<{ readonly path: string; readonly name: string }> {
  const path = resolve(file);
  redirectModuleOutput();
  if (/\.m?ts$/.test(path)) await import('../loader/register.mjs');
  return { path, name: basename(path) };
}
