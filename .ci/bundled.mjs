// Tests start programs from a bundle that bundle-tests.mjs makes: from the sources it takes five times as long.
import process from 'node:process';
import { fileURLToPath, URL } from 'node:url';

/** Lies where dist/ does, for programs look around themselves. The processes that run tests inherit its name. */
const folder = (process.env.PAXCHECK_BUNDLE ??= fileURLToPath(
  new URL(`../dist-tests-${process.pid}/`, import.meta.url),
));

/**
 * The path of a program, by its name in the package: `bundled('src/cli/main.js')` is the command.
 * @param {string} file
 */
export const bundled = (file) => folder + file;
