/**
 * A step of `npm run traces`: generates the trace corpus from the model, into the folder that its
 * argument names. The output is byte-for-byte reproducible, and `paxcheck traces` copies it.
 */

import { hashOf, writeCorpus } from '../../cli/traces.js';
import { clientEntries } from '../../trace-generator/client-entries.js';
import type { CorpusEntry } from '../../trace-generator/corpus.js';
import { counterexampleEntries } from '../../trace-generator/counterexample-entries.js';
import { coverageEntries } from '../../trace-generator/coverage-entries.js';
import { designEntries } from '../../trace-generator/design-entries.js';
import { fastEntries } from '../../trace-generator/fast-entries.js';
import { mutantEntries } from '../../trace-generator/mutant-entries.js';
import { registerEntries } from '../../trace-generator/register-entries.js';
import { hiddenEntries, ruleEntries } from '../../trace-generator/rule-entries.js';
import { walkEntries } from '../../trace-generator/walk-entries.js';
import { wholeLogEntries } from '../../trace-generator/whole-log/entries.js';
import { declaringRunStart } from '../../trace/wire/versions.js';
import { writeTrace } from '../../trace/write.js';

const corpusEntries = (): CorpusEntry[] => [
  ...coverageEntries(),
  ...ruleEntries(),
  ...designEntries(),
  ...hiddenEntries(),
  ...mutantEntries(),
  ...fastEntries(),
  ...registerEntries(),
  ...clientEntries(),
  ...wholeLogEntries(),
  ...walkEntries(),
  ...counterexampleEntries(),
];

const corpusFolderName = ({ firstViolation, expectedVerdict }: CorpusEntry): string =>
  firstViolation === undefined && expectedVerdict === 'conforms' ? 'accepted' : 'rejected';

function formatEntry({ lines: [header, ...events] }: CorpusEntry): string {
  return writeTrace(declaringRunStart(header), events);
}

/** Returns the contents of the corpus files by relative path, including the manifest. */
function corpusFiles(entries: readonly CorpusEntry[]): Map<string, string> {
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
      sha256: hashOf(files.get(file)!),
    };
  });
  const manifest =
    '{"format":"paxcheck-corpus","version":1,"traces":[\n' +
    `${manifestEntries.map((trace) => JSON.stringify(trace)).join(',\n')}\n` +
    ']}\n';
  return new Map([...files, ['manifest.json', manifest]]);
}

writeCorpus(process.argv[2]!, corpusFiles(corpusEntries()));
