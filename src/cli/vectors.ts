/** `paxcheck vectors`: generates the test vectors. The output is byte-for-byte reproducible. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { plural } from '../base/base.js';
import { fixtureTexts } from '../vectors/fixtures/fixtures.js';
import { VECTORS_README } from '../vectors/readme.js';
import { serializeVectorFile } from '../vectors/table/serialize.js';
import { VECTOR_FILE_IDS, generateVectorFile } from '../vectors/vectors.js';
import type { HelpPage } from './terminal/help.js';
import { withHelp } from './terminal/help.js';
import { createProgressLine } from './terminal/progress.js';
import { packagePath } from './terminal/shipped.js';
import { outFolderGuard } from './terminal/save-text.js';

const HELP: HelpPage = {
  examples: [
    ['Write the vector files and their specification', 'paxcheck vectors --out paxos-vectors'],
    ['Add the vectors and a runner to your project instead', 'paxcheck init --vectors'],
  ],
  notes: [
    'Each file tests an acceptor, leader or learner, for single-decree Paxos or Multi-Paxos. ' +
      'The folder also gets a README, the specification, a JSON Schema, and fixtures for testing ' +
      'your own runner. The command overwrites these files and deletes nothing.',
  ],
};

const SCHEMA_PATH = 'schema/vectors.schema.json';

interface FileSummary {
  readonly file: string;
  readonly cases: number;
  readonly bytes: number;
}

const readSpecFile = (path: string): string => readFileSync(packagePath(`spec/${path}`), 'utf8');

/** A link to the manual would be broken in the copy, so it becomes a path. */
const withoutManualLinks = (markdown: string): string =>
  markdown.replace(/\[([^\]]+)\]\(\.\.\/([^)]+)\)/g, '$1 (`$2` in the paxcheck package)');

/** Returns the text of each file that accompanies the vectors, by its path in the folder. */
export const companionTexts = (): Map<string, string> =>
  new Map([
    ['README.md', VECTORS_README],
    ['vectors.md', withoutManualLinks(readSpecFile('vectors.md'))],
    [SCHEMA_PATH, readSpecFile(SCHEMA_PATH)],
    ...[...fixtureTexts()].map(([path, text]) => [`fixtures/${path}`, text] as const),
  ]);

const writeInto = (folder: string, path: string, text: string): void =>
  outFolderGuard(folder)(() => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  });

function writeVectorFile(folder: string, id: string): FileSummary {
  const vectorFile = generateVectorFile(id);
  const [file, text] = [`${id}.json`, serializeVectorFile(vectorFile)];
  writeInto(folder, file, text);
  const cases = vectorFile.groups.flatMap((group) => group.cases).length;
  return { file, cases, bytes: Buffer.byteLength(text) };
}

function writeVectors(folder: string): FileSummary[] {
  // These come first, so that an unwritable folder is reported before the slow part.
  for (const [path, text] of companionTexts()) writeInto(folder, path, text);
  const progress = createProgressLine();
  try {
    return VECTOR_FILE_IDS.map((id, index) => {
      progress.update(() => `Generating ${id}.json (${index + 1} of ${VECTOR_FILE_IDS.length})`);
      return writeVectorFile(folder, id);
    });
  } finally {
    progress.clear();
  }
}

export const vectorsCommand = () =>
  withHelp(
    new Command('vectors')
      .description('Generate test vectors: JSON files that your own unit tests replay.')
      .requiredOption('-o, --out <folder>', 'Write the vectors to this folder')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action(({ out, json }) => {
    const files = writeVectors(out);
    const cases = files.reduce((sum, file) => sum + file.cases, 0);
    console.log(
      json
        ? JSON.stringify({ format: 'paxcheck-vectors', version: 1, folder: out, cases, files })
        : `${plural(files.length, 'vector file')} with ${plural(cases, 'case')} written to ${out}\n` +
            `Start with ${join(out, 'README.md')}`,
    );
  });
