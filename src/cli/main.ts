#!/usr/bin/env node
/** What Node starts: runs the command line, with exit codes that scripts can trust, and errors without a stack trace. */
import module from 'node:module';
import { fileURLToPath } from 'node:url';
import { CommanderError } from '@commander-js/extra-typings';
import { program } from './cli.js';
import { EXIT } from './terminal/exit-code.js';
import { reportFailure } from './terminal/failure.js';
import { goToUserFolder } from './terminal/paths.js';
import { outliveReaders } from './terminal/print.js';

// What later versions of Node have compiled they keep: beside the code, where nobody else may write. Where that cannot be, they do without.
const { enableCompileCache } = module as { enableCompileCache?: (folder: string) => unknown };
if (import.meta.url.endsWith('.js')) enableCompileCache?.(fileURLToPath(new URL('../../.cache', import.meta.url)));

/**
 * Much of what explores or drives runs for a moment only. Node 20 optimizes it at once, which takes longer than it saves; later versions have a quick compiler for it.
 * To be called when the command is loaded: from then on Node compiles its own modules anew, as what it brings was compiled with other flags.
 */
function optimizeLater(asked: string | undefined): void {
  if (process.versions.node.startsWith('20.') && (asked === 'explore' || asked === 'drive')) process.getBuiltinModule('node:v8').setFlagsFromString('--interrupt-budget=500000');
}

outliveReaders();

try {
  goToUserFolder();
  const asked = process.argv[2] === 'help' ? process.argv[3] : process.argv[2];
  const root = await program(asked);
  optimizeLater(asked);
  await root.parseAsync();
} catch (error) {
  process.exitCode = error instanceof CommanderError ? (error.exitCode === 0 ? EXIT.conforms : EXIT.usage) : reportFailure(error);
}
