/** The files in which the nodes' standard error is saved, in a folder for each round. */

import { basename, dirname, join } from 'node:path';
import { type Output, type OutputKind, outputIn } from '../../../base/output.js';

/** The first line of each file. Nothing else would tell a node's lines from a user's. */
export const STDERR_MARK = '[stderr saved by paxcheck drive]';

const STDERR: OutputKind = {
  description: 'marked as a node\'s stderr of "paxcheck drive"',
  matchesStart: (text) => text.startsWith(STDERR_MARK),
  hint: 'If paxcheck 0.10.0 or earlier saved a run there, delete its folders round-*.',
};

export const stderrOutput = (roundFolder: string, name: string): Output =>
  outputIn('--out', dirname(roundFolder), join(basename(roundFolder), name), STDERR);
