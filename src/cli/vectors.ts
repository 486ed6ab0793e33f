/**
 * `paxcheck vectors`: copies the built-in test vectors, which `npm run traces` generates, or generates
 * those of the user's model. The output is byte-for-byte reproducible.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { plural } from '../base/base.js';
import { outputIn } from '../base/output.js';
import { UsageError } from '../base/usage-error.js';
import { fixtureTexts } from '../vectors/fixtures/fixtures.js';
import { VECTORS_README } from '../vectors/readme.js';
import type { VectorFile } from '../vectors/table/format.js';
import { VECTOR_FILE_IDS } from '../vectors/vectors.js';
import type { ModelVectorRequest } from './init/model-vectors.js';
import { type HelpPage, withHelp } from './terminal/help.js';
import { collectRepeated, integerParser, parseMemorySize } from './terminal/options.js';
import { checkOutputs } from './terminal/outputs.js';
import { print } from './terminal/print.js';
import { saveFolder } from './terminal/save-text.js';
import { packagePath, vectorSpecTexts } from './terminal/shipped.js';
import { vectorKindOf } from './vector-kinds.js';

const HELP: HelpPage = {
  examples: [
    ['Write the vector files and their specification', 'paxcheck vectors --out paxos-vectors'],
    ['Generate vectors from your own model', 'paxcheck vectors --module my-model.ts --out vectors'],
    ['Add the vectors and a runner to your project instead', 'paxcheck init --vectors'],
  ],
  notes: [
    'Each file tests an acceptor, leader or learner, for single-decree Paxos or Multi-Paxos. ' +
      'The folder also gets a README, the specification, a JSON Schema, and fixtures for testing ' +
      'your own runner. The command replaces only its own earlier files, and deletes nothing.',
    'With --module, each file tests one node of the model. The model is checked first, and refused ' +
      'if it is unsafe. See docs/guides/custom-models.md.',
  ],
};

interface FileSummary {
  readonly file: string;
  readonly cases: number;
  readonly bytes: number;
}

/** Returns the text of each file that accompanies the vectors, by its path in the folder. */
export const companionTexts = (): Map<string, string> =>
  new Map([
    ['README.md', VECTORS_README],
    ...vectorSpecTexts(),
    ...[...fixtureTexts()].map(([path, text]) => [`fixtures/${path}`, text] as const),
  ]);

const summaryOf = ({ id, groups }: VectorFile, text: string): FileSummary => ({
  file: `${id}.json`,
  cases: groups.flatMap((group) => group.cases).length,
  bytes: Buffer.byteLength(text),
});

function writeVectors(folder: string): FileSummary[] {
  const texts = companionTexts();
  const summaries: FileSummary[] = [];
  for (const id of VECTOR_FILE_IDS) {
    const text = readFileSync(packagePath(`traces/vectors/${id}.json`), 'utf8');
    texts.set(`${id}.json`, text);
    summaries.push(summaryOf(JSON.parse(text) as VectorFile, text));
  }
  saveFolder('--out', folder, texts, vectorKindOf);
  return summaries;
}

function printResult(
  folder: string,
  files: readonly FileSummary[],
  details: readonly string[],
  json: true | undefined,
): void {
  const cases = files.reduce((sum, file) => sum + file.cases, 0);
  print(
    json
      ? JSON.stringify({ format: 'paxcheck-vectors', version: 1, folder, cases, files })
      : [
          ...details,
          `${plural(files.length, 'vector file')} with ${plural(cases, 'case')} written to ${folder}`,
          `Start with ${join(folder, 'README.md')}`,
        ].join('\n'),
  );
}

async function writeModelVectors(
  folder: string,
  module: string,
  request: ModelVectorRequest,
): Promise<{ files: FileSummary[]; summaryLines: readonly string[] }> {
  // Only the search shows which nodes get a file.
  const knownPaths = ['README.md', ...vectorSpecTexts().map(([path]) => path)];
  checkOutputs(
    knownPaths.map((path) => outputIn('--out', folder, path, vectorKindOf(path))),
    [],
  );
  const { modelVectorFiles } = await import('./init/model-vectors.js');
  const { texts, nodes, summaryLines } = await modelVectorFiles(module, request);
  saveFolder('--out', folder, texts, vectorKindOf);
  const files = nodes.flatMap(({ file, ...facts }) =>
    file === undefined ? [] : { ...summaryOf(file, texts.get(`${file.id}.json`)!), ...facts },
  );
  return { files, summaryLines };
}

export const vectorsCommand = () =>
  withHelp(
    new Command('vectors')
      .description('Generate test vectors: JSON files that your own unit tests replay.')
      .requiredOption('-o, --out <folder>', 'Write the vectors to this folder')
      .option('--module <file>', 'Generate the vectors from your own node model')
      .option(
        '--param <name=value>',
        "Pass a JSON value or a string to the module's function (repeatable)",
        collectRepeated,
        [] as string[],
      )
      .option(
        '--max-size <size>',
        "Sample a node's transitions if its file would exceed this size (default: 4M)",
        parseMemorySize,
      )
      .option('--seed <s>', 'Seed that sample (default: 1)', integerParser(0, 4_294_967_295))
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action(async ({ out, json, module, ...request }) => {
    if (module !== undefined) {
      const { files, summaryLines } = await writeModelVectors(out, module, request);
      printResult(out, files, summaryLines, json);
    } else if (request.param.length > 0 || (request.seed ?? request.maxSize) !== undefined) {
      throw new UsageError(
        '--param, --seed and --max-size apply only to vectors from your own model.',
        'Add --module FILE, or remove the option.',
      );
    } else {
      printResult(out, writeVectors(out), [], json);
    }
  });
