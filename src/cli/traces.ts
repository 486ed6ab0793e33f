/** `paxcheck traces`: copies the trace corpus, which `npm run traces` generates from the model. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { plural } from '../base/base.js';
import { type OutputKind, jsonKind, outputIn, removeIfOurs } from '../base/output.js';
import { isFile } from '../inputs/paths.js';
import { type HelpPage, withHelp } from './terminal/help.js';
import { checkOutputs } from './terminal/outputs.js';
import { print } from './terminal/print.js';
import { saveFolder } from './terminal/save-text.js';
import { packagePath } from './terminal/shipped.js';

const HELP: HelpPage = {
  examples: [
    ['Write the traces and their manifest', 'paxcheck traces --out traces'],
    ['Check the traces that every checker must accept', 'paxcheck check traces/accepted'],
  ],
  notes: [
    'The command replaces or deletes only the traces that it wrote itself, and that you have not changed. ' +
      'manifest.json lists the bounds, expected verdict, first violation and SHA-256 of each trace. ' +
      'A correct checker reports the same verdicts and lines.',
  ],
};

export const hashOf = (content: string | Buffer): string =>
  createHash('sha256').update(content).digest('hex');

const MANIFEST = jsonKind('a manifest of "paxcheck traces"', 'paxcheck-corpus');

/** Matches a trace in the manifest's text, so that even one with a merge conflict can be read. */
const MANIFEST_ENTRY = /"file":\s*"((?:accepted|rejected)\/[^"/\\]+)"[^]*?"sha256":\s*"(\w+)"/g;

/** Returns the traces that were last written to the folder, each with its relative path. */
function readManifest(folder: string): { path: string; hash: string }[] {
  const file = join(folder, 'manifest.json');
  const text = isFile(file) ? readFileSync(file, 'utf8') : '';
  return [...text.matchAll(MANIFEST_ENTRY)].map(([, path, hash]) => ({ path: path!, hash: hash! }));
}

/** Returns the contents of the shipped traces and their manifest, by relative path. */
function readShippedCorpus(): Map<string, string> {
  const folder = packagePath('traces');
  const paths = [...readManifest(folder).map(({ path }) => path), 'manifest.json'];
  return new Map(paths.map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
}

/** Writes the files, and deletes the earlier traces that are no longer part of the corpus. */
export function writeCorpus(folder: string, files: ReadonlyMap<string, string>): void {
  const earlierTraces = readManifest(folder);
  const traceKindOf = (path: string): OutputKind => ({
    description: 'listed in a manifest of "paxcheck traces" with this content',
    matchesStart(_, file) {
      // Git may have changed the line ends.
      const text = readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
      // An interrupted command leaves traces that its manifest does not list yet.
      if (text === files.get(path)) return true;
      return earlierTraces.some((trace) => trace.path === path && trace.hash === hashOf(text));
    },
  });
  saveFolder('--out', folder, files, (path) =>
    path === 'manifest.json' ? MANIFEST : traceKindOf(path),
  );
  for (const { path } of earlierTraces)
    if (!files.has(path)) removeIfOurs(outputIn('--out', folder, path, traceKindOf(path)));
}

export const tracesCommand = () =>
  withHelp(
    new Command('traces')
      .description(
        'Generate valid and invalid example traces, for testing other trace checkers. An implementation replays vectors instead: see "paxcheck init --vectors".',
      )
      .requiredOption('-o, --out <folder>', 'Write the traces to this folder')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action(({ out, json }) => {
    checkOutputs([outputIn('--out', out, 'manifest.json', MANIFEST)], []);
    const files = readShippedCorpus();
    writeCorpus(out, files);
    print(
      json
        ? JSON.stringify({
            format: 'paxcheck-traces',
            version: 1,
            folder: out,
            traces: files.size - 1,
          })
        : `${plural(files.size - 1, 'trace')} and manifest.json written to ${out}`,
    );
  });
