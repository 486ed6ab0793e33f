/** `paxcheck traces`: copies the trace corpus, which `npm run traces` generates from the model. */

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { plural } from '../base/base.js';
import { isFile } from '../inputs/paths.js';
import { type HelpPage, withHelp } from './terminal/help.js';
import { type OutputKind, jsonKind } from './terminal/output-kinds.js';
import { checkOutputs, outputsInFolder } from './terminal/outputs.js';
import { print } from './terminal/print.js';
import { outFolderGuard } from './terminal/save-text.js';
import { packagePath } from './terminal/shipped.js';

const HELP: HelpPage = {
  examples: [
    ['Write the traces and their manifest', 'paxcheck traces --out traces'],
    ['Check the traces that every checker must accept', 'paxcheck check traces/accepted'],
  ],
  notes: [
    'The command deletes only the outdated traces that it wrote itself. ' +
      'manifest.json lists the bounds, expected verdict, first violation and SHA-256 of each trace. ' +
      'A correct checker reports the same verdicts and lines.',
  ],
};

export const hashOf = (content: string | Buffer): string =>
  createHash('sha256').update(content).digest('hex');

const MANIFEST = jsonKind('a manifest of "paxcheck traces"', 'paxcheck-corpus');

/** Matches a trace in the manifest's text, so that even one with a merge conflict can be read. */
const MANIFEST_ENTRY = /"file":\s*"((?:accepted|rejected)\/[^"/\\]+)"[^]*?"sha256":\s*"(\w+)"/g;

/** Returns the hashes of the traces that were last written to the folder, by relative path. */
function readManifest(folder: string): Map<string, string> {
  const file = join(folder, 'manifest.json');
  const text = isFile(file) ? readFileSync(file, 'utf8') : '';
  return new Map([...text.matchAll(MANIFEST_ENTRY)].map(([, path, hash]) => [path!, hash!]));
}

/** Returns the contents of the shipped traces and their manifest, by relative path. */
function readShippedCorpus(): Map<string, string> {
  const folder = packagePath('traces');
  const paths = [...readManifest(folder).keys(), 'manifest.json'];
  return new Map(paths.map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
}

/** Writes the files, and deletes the earlier traces that are no longer part of the corpus. */
export function writeCorpus(folder: string, files: ReadonlyMap<string, string>): void {
  const earlierTraces = readManifest(folder);
  // An interrupted command leaves traces that its manifest does not list yet.
  const traceKindOf = (path: string, text: string): OutputKind => ({
    description: 'listed in a manifest of "paxcheck traces"',
    matchesStart: (start) => earlierTraces.has(path) || start === text,
  });
  const kinds = [...files].map(
    ([path, text]) =>
      [path, path === 'manifest.json' ? MANIFEST : traceKindOf(path, text)] as const,
  );
  checkOutputs(outputsInFolder('--out', folder, kinds), []);
  for (const [path, hash] of earlierTraces) {
    const file = join(folder, path);
    if (!files.has(path) && isFile(file) && hashOf(readFileSync(file)) === hash) rmSync(file);
  }
  for (const subfolder of ['accepted', 'rejected'])
    mkdirSync(join(folder, subfolder), { recursive: true });
  for (const [path, text] of files) writeFileSync(join(folder, path), text);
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
    checkOutputs(outputsInFolder('--out', out, [['manifest.json', MANIFEST]]), []);
    const files = readShippedCorpus();
    outFolderGuard(out)(() => writeCorpus(out, files));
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
