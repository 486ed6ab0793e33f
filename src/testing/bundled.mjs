// Tests start programs from the bundle that bundle-tests.mjs writes, because starting from the
// sources takes five times as long.

import process from 'node:process';
import { fileURLToPath, URL } from 'node:url';

/**
 * The bundle is a sibling of dist/, because programs find their data files by relative path. Test
 * workers inherit the path through the environment.
 */
const bundleFolder = (process.env.PAXCHECK_BUNDLE ??= fileURLToPath(
  new URL(`../../dist-tests-${process.pid}/`, import.meta.url),
));

/**
 * Returns the path of a bundled program, such as `bundled('src/cli/main.js')` for the CLI.
 * @param {string} file
 */
export const bundled = (file) => bundleFolder + file;
