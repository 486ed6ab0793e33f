#!/usr/bin/env node
/** What Node starts: loads start.ts in the quickest way that there is for the command. */
import { Scripts } from './loader/scripts.js';
import type * as Start from './start.js';

const asked = process.argv[2] === 'help' ? process.argv[3] : process.argv[2];
const isBuilt = import.meta.url.endsWith('.js');
/** Beside the code, where nobody else may write. */
const cache = new URL('../../.cache/', import.meta.url);

// These two are often over in less time than it takes to compile them. They load no module of a user's, which would import a second paxcheck.
if (isBuilt && (asked === 'explore' || asked === 'check')) {
  const scripts = new Scripts(new URL('../../scripts/', import.meta.url), cache);
  await (scripts.load(`${asked}.cjs`) as typeof Start).start(asked);
  scripts.keep();
} else {
  const { enableCompileCache } = process.getBuiltinModule('node:module') as {
    enableCompileCache?: (folder: string) => unknown;
  };
  if (isBuilt) enableCompileCache?.(process.getBuiltinModule('node:url').fileURLToPath(cache));
  await (await import('./start.js')).start(asked);
}
