/**
 * `paxcheck traces`: generates the trace corpus from the model. The output is byte-for-byte
 * reproducible.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { coverageEntries } from '../corpus/coverage-entries.js';
import type { CorpusEntry } from '../corpus/corpus.js';
import { fastEntries } from '../corpus/fast-entries.js';
import { mutantEntries } from '../corpus/mutant-entries.js';
import { registerEntries } from '../corpus/register-entries.js';
import { hiddenEntries, ruleEntries } from '../corpus/rule-entries.js';
import { wholeLogEntries } from '../corpus/whole-log-entries.js';
import { writeTrace } from '../trace/write.js';
import { plural } from '../base/base.js';
import { UsageError } from './terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck traces --out corpus       write the corpus and its manifest
  paxcheck traces --out corpus --json
  paxcheck check corpus              check all of it

manifest.json lists each trace with its bounds, the verdict expected, the first wrong line, the rule, and its sha256.
A checker of your own is right if it gives the same verdicts and lines.`;

export const corpusEntries = (): CorpusEntry[] => [
  ...coverageEntries(),
  ...ruleEntries(),
  ...hiddenEntries(),
  ...mutantEntries(),
  ...fastEntries(),
  ...registerEntries(),
  ...wholeLogEntries(),
];

const corpusFolderName = ({ firstViolation, expectedVerdict }: CorpusEntry): string =>
  firstViolation === undefined && expectedVerdict === 'conforms' ? 'accepted' : 'rejected';

function formatEntry({ lines: [header, ...events] }: CorpusEntry): string {
  return writeTrace(header, events);
}

/** Returns the contents of the corpus files by relative path, including the manifest. */
export function corpusFiles(entries: readonly CorpusEntry[]): Map<string, string> {
  const files = new Map(
    entries.map((entry) => [`${corpusFolderName(entry)}/${entry.id}.ndjson`, formatEntry(entry)]),
  );
  const manifestEntries = entries.map((entry) => {
    const file = `${corpusFolderName(entry)}/${entry.id}.ndjson`;
    const { id, about, bounds, expectedVerdict, firstViolation } = entry;
    return {
      id,
      file,
      about,
      bounds,
      verdict: expectedVerdict,
      ...(firstViolation !== undefined && firstViolation),
      sha256: createHash('sha256').update(files.get(file)!).digest('hex'),
    };
  });
  const manifest =
    '{"format":"paxcheck-corpus","version":1,"traces":[\n' +
    `${manifestEntries.map((trace) => JSON.stringify(trace)).join(',\n')}\n` +
    ']}\n';
  return new Map([...files, ['manifest.json', manifest]]);
}

/** Writes the files, and deletes stale traces that are no longer part of the corpus. */
function writeCorpus(outputFolder: string, files: ReadonlyMap<string, string>): void {
  for (const subfolder of ['accepted', 'rejected']) {
    mkdirSync(join(outputFolder, subfolder), { recursive: true });
    for (const file of readdirSync(join(outputFolder, subfolder)))
      if (file.endsWith('.ndjson') && !files.has(`${subfolder}/${file}`))
        rmSync(join(outputFolder, subfolder, file));
  }
  for (const [file, content] of files) writeFileSync(join(outputFolder, file), content);
}

export const tracesCommand = () =>
  new Command('traces')
    .description('Write the corpus of accepted and rejected traces, from the model.')
    .requiredOption(
      '-o, --out <folder>',
      'where to; files that are not of the corpus are left alone, except stale .ndjson files in its two folders',
    )
    .option('--json', 'one JSON object on stdout')
    .addHelpText('after', EXAMPLES)
    .action(({ out, json }) => {
      const files = corpusFiles(corpusEntries());
      try {
        writeCorpus(out, files);
      } catch (error) {
        throw new UsageError(
          `--out ${out}: cannot be written: ${error instanceof Error ? error.message : String(error)}`,
          'name a folder that is yours to write',
        );
      }
      console.log(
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
