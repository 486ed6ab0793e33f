#!/usr/bin/env node
/**
 * The entry point of the executable. It loads start.ts in the fastest way available for the
 * requested command.
 */
import { CachedScriptLoader } from './loader/scripts.js';
import type * as Start from './start.js';

const commandName = process.argv[2] === 'help' ? process.argv[3] : process.argv[2];
const isBuilt = import.meta.url.endsWith('.js');
/**
 * The folder of the compile cache. It is beside the installed code, where other users cannot write
 * to it.
 */
const cacheFolder = new URL('../../.cache/', import.meta.url);

// Compiling `explore` or `check` often takes longer than running it, so both commands run from
// bundles with cached bytecode. A user module would import a second, unbundled copy of paxcheck,
// but neither command loads user modules.
if (isBuilt && (commandName === 'explore' || commandName === 'check')) {
  const scripts = new CachedScriptLoader(new URL('../../scripts/', import.meta.url), cacheFolder);
  await (scripts.load(`${commandName}.cjs`) as typeof Start).start(commandName);
  scripts.saveCache();
} else {
  const { enableCompileCache } = process.getBuiltinModule('node:module') as {
    enableCompileCache?: (folder: string) => unknown;
  };
  if (isBuilt)
    enableCompileCache?.(process.getBuiltinModule('node:url').fileURLToPath(cacheFolder));
  await (await import('./start.js')).start(commandName);
}
