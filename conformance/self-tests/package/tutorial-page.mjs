// Follows a tutorial as its reader would.
//
// Each line of a `bash` block is a command, which must exit with 0, or with 1 if it ends in
// "# fails". A `diff` block edits the program. A `text` block is the output of the preceding
// command; with --write on the command line, it is updated instead of compared. If it has a line
// of "...", it shows only the marked steps of a schedule.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { applyDiff } from './user-shell.mjs';

const urlOf = (page) => new URL(`../../../${page}`, import.meta.url);

export const readPage = (page) => readFileSync(urlOf(page), 'utf8');

const OMISSION = '  ...\n';
const UNMARKED_STEPS = /(?:^ {2}\d+\. .*\n(?: {7}.*\n)*)+/gm;

function compareReport(page, shown, output) {
  const actual = shown.includes(`\n${OMISSION}`)
    ? output.replace(UNMARKED_STEPS, OMISSION)
    : output;
  if (process.argv.includes('--write'))
    writeFileSync(
      urlOf(page),
      readPage(page).replace(`text\n${shown}`, () => `text\n${actual}`),
    );
  else assert.equal(actual, shown, `The report in ${page} is outdated. Use --write.`);
}

/** `runLine` gets each command with its expected exit code, and returns the output. */
export function followPage({ page, text = readPage(page), shell, program, runLine }) {
  let output = '';
  for (const [, kind, block] of text.matchAll(/^```(\w+)\n([^]*?)^```$/gm)) {
    if (kind === 'diff') applyDiff(join(shell.folder, program), block);
    if (kind === 'text') compareReport(page, block, output);
    if (kind !== 'bash') continue;
    for (const line of block.trimEnd().split('\n'))
      output = runLine(line, line.endsWith('# fails') ? 1 : 0);
  }
}
