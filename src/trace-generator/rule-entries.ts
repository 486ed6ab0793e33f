/**
 * Corpus entries for each rule: one handwritten trace that satisfies it and one that violates it.
 * The expected verdicts and lines follow from the stated reasons, not from the checker's output.
 */

import { commandEntries } from './command-entries.js';
import { configurationEntries } from './configuration-entries.js';
import type { CorpusEntry } from './corpus.js';
import { type Example, entryOf } from './example.js';
import { logHeader, SYNOD_HEADER } from './headers.js';
import { type HiddenExample, HIDDEN_EXAMPLES } from './hidden-examples.js';
import { LOG_EXAMPLES } from './log-examples.js';
import { eventsOf } from './notation.js';
import { type RuleExample, RULE_EXAMPLES } from './rule-examples.js';
import { multiForm, partialForm, perNodeForms, withNodeIndices } from './rule-forms.js';

const SYNOD_BOUNDS = { ballots: 3, values: 2 };

/** Returns the example that satisfies the rule, and the example that violates it. */
function pairOf(example: RuleExample): Example[] {
  const { rule, name = rule, keeps, breaks, line, verdict, because, header, quorums } = example;
  return [
    {
      id: `rule-${name}-kept`,
      about: `satisfies ${rule}`,
      events: keeps,
      header: { ...header, ...(quorums && { quorums: quorums.keeps }) },
    },
    {
      id: `rule-${name}-broken`,
      about: `violates ${rule}: ${because}`,
      events: breaks,
      header: { ...header, ...(quorums && { quorums: quorums.breaks }) },
      verdict,
      ...(verdict !== 'conforms' && { firstViolation: { line, rule } }),
    },
  ];
}

/**
 * Returns the corpus entries for a single-decree example, plus their variants: as a Multi-Paxos
 * trace, with one event kind removed, and (if possible) with events ordered only within each node.
 */
const synodEntries = (example: RuleExample): CorpusEntry[] =>
  pairOf(example)
    .map((half) => entryOf(half, SYNOD_HEADER, SYNOD_BOUNDS))
    .flatMap((entry) => [
      entry,
      multiForm(entry),
      partialForm(entry, example),
      ...perNodeForms(entry),
    ]);

export const logEntries = (): CorpusEntry[] =>
  LOG_EXAMPLES.flatMap(pairOf).map((half) =>
    entryOf(half, logHeader(half.about), { ballots: 2, values: 3 }),
  );

export const ruleEntries = (): CorpusEntry[] => [
  ...RULE_EXAMPLES.flatMap(synodEntries),
  ...logEntries(),
  ...commandEntries(),
  ...configurationEntries(),
];

/**
 * Builds the corpus entry for an example with unlogged steps. If events are ordered only within
 * each node, each event gets a per-node sequence number.
 */
export function hiddenEntry(example: HiddenExample): CorpusEntry {
  const { id, rule, complete, lines, line, order = 'total', verdict, explanation } = example;
  const events = eventsOf('synod', lines);
  return entryOf(
    {
      id,
      about: `violates ${rule} through unlogged steps: ${explanation}`,
      events: order === 'total' ? events : withNodeIndices(events),
      header: { complete: [...complete], order },
      verdict,
      firstViolation: { line, rule },
    },
    SYNOD_HEADER,
    SYNOD_BOUNDS,
  );
}

export const hiddenEntries = (): CorpusEntry[] => HIDDEN_EXAMPLES.map(hiddenEntry);
