/** Helpers for the paths that the user types. */

import { existsSync, statSync } from 'node:fs';

/** Returns true only for a regular file. `path` may be any text, such as an adapter's argument. */
export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/**
 * Changes the working directory to the one in which the user typed the command, so that relative
 * paths work. `npm start` runs in the package's folder and passes the original directory in
 * INIT_CWD.
 */
export function goToUserFolder(): void {
  const { INIT_CWD, npm_lifecycle_event: script, npm_package_name: name } = process.env;
  if (INIT_CWD !== undefined && script === 'start' && name === 'paxcheck') process.chdir(INIT_CWD);
}
