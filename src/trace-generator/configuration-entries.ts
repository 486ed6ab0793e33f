/**
 * Handwritten traces with reconfiguration, both correct and faulty. Each trace also has an
 * incomplete variant, from which all events of one kind are removed.
 */

import type { TraceEvent } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { type Example, entryOf } from './example.js';
import { configuredHeader } from './headers.js';
import { partialForm, withLines } from './rule-forms.js';

const OLD_MEMBERS = ['a1', 'a2', 'a3'];
const NEW_MEMBERS = ['a3', 'a4', 'a5'];
const ALL_ACCEPTORS = [...OLD_MEMBERS, 'a4', 'a5'];

const PHASE_1 = ['p1 prepare 1', ...ALL_ACCEPTORS.map((at) => `${at} promise 1`)];
const adopt = (at: string, members: readonly string[]): TraceEvent => ({
  at,
  kind: 'configure',
  epoch: 1,
  members: [...members],
  quorums: { kind: 'majority' },
  from: 2,
});
const decide = (slot: number, value: string, voters: readonly string[]): TraceEvent[] => [
  { at: 'p1', kind: 'propose', value },
  { at: 'p1', kind: 'accept', ballot: 1, slot, value },
  ...voters.map((at): TraceEvent => ({ at, kind: 'accepted', ballot: 1, slot, value })),
  { at: 'l1', kind: 'decided', slot, value },
];

const rule = 'configuration-of-slot';

const EXAMPLES: readonly Example[] = [
  {
    id: `rule-${rule}-kept`,
    about:
      `satisfies ${rule}: the cluster grows from three acceptors to ` +
      'five and decides before and after the change',
    events: [
      ...PHASE_1,
      ...decide(0, 'x', ['a1', 'a2']),
      adopt('p1', ALL_ACCEPTORS),
      adopt('l1', ALL_ACCEPTORS),
      adopt('a4', ALL_ACCEPTORS),
      ...decide(1, 'y', ['a2', 'a3']),
      ...decide(2, 'z', ['a3', 'a4', 'a5']),
    ],
  },
  {
    id: `rule-${rule}-broken`,
    firstViolation: { line: 14, rule },
    about:
      `violates ${rule}: from slot 2 on, p1 uses a3, a4 and a5 while p2 uses a1, a2 and ` +
      'a3, so they can choose different values with disjoint quorums',
    events: [
      ...PHASE_1,
      ...decide(0, 'x', ['a1', 'a2']),
      adopt('p1', NEW_MEMBERS),
      adopt('p2', OLD_MEMBERS),
      ...decide(2, 'z', ['a4', 'a5']),
    ],
  },
  {
    id: 'configuration-moves',
    about:
      'two of three acceptors are replaced; non-members still ' +
      'promise and vote, but do not count toward quorums',
    events: [
      ...PHASE_1,
      ...decide(0, 'x', ['a1', 'a4', 'a2']),
      adopt('p1', NEW_MEMBERS),
      adopt('p2', NEW_MEMBERS),
      ...decide(2, 'z', ['a1', 'a4', 'a5']),
    ],
  },
  {
    id: 'configuration-old-quorum',
    firstViolation: { line: 18, rule: 'decision-has-quorum' },
    about:
      'slot 2 is decided by a1 and a2, a quorum of the old configuration only, so ' +
      'a3 and a4 (or a4 and a5) can choose another value there',
    events: [
      ...PHASE_1,
      ...decide(0, 'x', ['a1', 'a2']),
      adopt('p1', NEW_MEMBERS),
      ...decide(2, 'z', ['a1', 'a2']),
    ],
  },
  {
    id: 'configuration-late',
    firstViolation: { line: 18, rule },
    about:
      'p1 proposes in slot 2 before any node knows its configuration, so another ' +
      'leader can use the old quorum of a1 and a2 to choose another value',
    events: [
      ...PHASE_1,
      ...decide(0, 'x', ['a1', 'a2']),
      ...decide(2, 'z', ['a4', 'a5']),
      adopt('p1', NEW_MEMBERS),
    ],
  },
  {
    id: 'configuration-late-harmless',
    verdict: 'deviates',
    firstViolation: { line: 19, rule },
    about:
      'p1 proposes in slot 2 before it knows that a4 is a member there; this is ' +
      'harmless because the old and new majorities intersect',
    events: [
      ...PHASE_1,
      ...decide(0, 'x', ['a1', 'a2']),
      ...decide(2, 'z', ['a1', 'a2', 'a3']),
      adopt('p1', [...OLD_MEMBERS, 'a4']),
    ],
  },
];

/**
 * Returns a variant of the trace whose header says that `configure` events may be missing. A node
 * may then use a configuration before logging it without being reported for a violation.
 */
function incompleteConfigureForm(entry: CorpusEntry): CorpusEntry {
  const [header, ...events] = entry.lines;
  const { firstViolation, ...variant } = withLines(
    entry,
    'unsaid',
    '"configure" is not declared complete, so the node may have known the configuration',
    { complete: header.complete.filter((kind) => kind !== 'configure') },
    events,
    (index) => index,
  );
  return firstViolation?.rule === rule
    ? { ...variant, expectedVerdict: 'conforms' }
    : { ...variant, ...(firstViolation && { firstViolation }) };
}

const configuredEntry = (example: Example): CorpusEntry =>
  entryOf(example, configuredHeader(example.about), { ballots: 1, values: 3 });

export const configurationEntries = (): CorpusEntry[] =>
  EXAMPLES.map(configuredEntry).flatMap((entry) => [
    entry,
    partialForm(entry, { rule }),
    ...(entry.id.startsWith('configuration-') && entry.id !== 'configuration-moves'
      ? [incompleteConfigureForm(entry)]
      : []),
  ]);
