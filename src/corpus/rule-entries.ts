/**
 * Corpus entries for each rule: one handwritten trace that satisfies it and one that violates it.
 * The expected verdicts and lines follow from the stated reasons, not from the checker's output.
 */
import type { QuorumRule, TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { configurationEntries } from './configuration-entries.js';
import type { CorpusEntry } from './corpus.js';
import type { HiddenExample } from './hidden-examples.js';
import { HIDDEN_EXAMPLES } from './hidden-examples.js';
import { commandEntries } from './command-entries.js';
import { logEntries } from './log-examples.js';
import type { RuleExample } from './rule-examples.js';
import { RULE_EXAMPLES } from './rule-examples.js';
import { multiForm, partialForm, perNodeForm } from './rule-forms.js';

export const COMPLETE_KINDS = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'nack',
  'decided',
  'crash',
  'restart',
];

/** Parses votes such as `1:x`, a vote for x in ballot 1. */
const parseVotes = (words: readonly string[]) =>
  words.map((word) => ({ ballot: Number(word.split(':')[0]), value: word.split(':')[1] ?? '' }));

/** Parses an event such as `a1 promise 2 1:x`: the node, the kind, and the kind's arguments. */
export function eventOf(text: string): TraceEvent {
  const [at = '', kind = '', ...eventArguments] = text.split(' ');
  const ballot = Number(eventArguments[0]);
  switch (kind) {
    case 'prepare':
      return { at, kind, ballot };
    case 'promise':
      return { at, kind, ballot, votes: parseVotes(eventArguments.slice(1)) };
    case 'accept':
    case 'accepted':
      return { at, kind, ballot, value: eventArguments[1] };
    case 'nack':
      return { at, kind, ballot, of: eventArguments[1] === 'accept' ? 'accept' : 'prepare' };
    case 'chosen':
    case 'decided':
    case 'propose':
      return { at, kind, value: eventArguments[0] };
    case 'crash':
      return { at, kind };
    case 'restart':
      return {
        at,
        kind,
        promised: eventArguments[0] === 'none' ? [] : ballot,
        votes: parseVotes(eventArguments.slice(1)),
      };
    default:
      throw new Error(`The short event notation has no event "${text}".`);
  }
}

export function headerOf(
  id: string,
  title: string,
  events: number,
  quorums: QuorumRule,
  complete: readonly string[],
): TraceHeader {
  const nodes = ['a1', 'a2', 'a3'].map((name) => ({ id: name, roles: ['acceptor' as const] }));
  const otherNodes = [
    { id: 'p1', roles: ['leader' as const] },
    { id: 'p2', roles: ['leader' as const] },
    { id: 'l1', roles: ['learner' as const] },
    { id: 'l2', roles: ['learner' as const] },
    { id: 'c1', roles: ['client' as const] },
  ];
  return {
    format: 'paxos-trace',
    version: '1.0',
    id,
    title,
    profile: 'synod',
    nodes: [...nodes, ...otherNodes],
    quorums,
    ballots: { kind: 'integer' },
    order: 'total',
    complete: [...complete],
    durable: 'before-send',
    source: { implementation: 'written by hand' },
    events,
  };
}

const MAJORITY: QuorumRule = { kind: 'majority' };

function buildEntry(example: RuleExample, satisfiesRule: boolean): CorpusEntry {
  const id = `rule-${example.rule}-${satisfiesRule ? 'kept' : 'broken'}`;
  const texts = satisfiesRule ? example.keeps : example.breaks;
  const about = satisfiesRule
    ? `satisfies ${example.rule}`
    : `violates ${example.rule}: ${example.because}`;
  const quorums = (satisfiesRule ? example.quorums?.keeps : example.quorums?.breaks) ?? MAJORITY;
  const lines: [TraceHeader, ...TraceEvent[]] = [
    headerOf(id, about, texts.length, quorums, example.complete ?? COMPLETE_KINDS),
    ...texts.map(eventOf),
  ];
  return {
    id,
    about,
    lines,
    bounds: { acceptors: 3, ballots: 3, values: 2 },
    expectedVerdict: satisfiesRule ? 'conforms' : example.verdict,
    ...(!satisfiesRule &&
      example.verdict !== 'conforms' && {
        firstViolation: { line: example.line, rule: example.rule },
      }),
  };
}

/**
 * Returns the corpus entry for an example, plus its variants: as a Multi-Paxos trace, with one
 * event kind removed, and (if possible) with events ordered only within each node.
 */
function entriesOf(example: RuleExample, satisfiesRule: boolean): CorpusEntry[] {
  const baseEntry = buildEntry(example, satisfiesRule);
  const perNodeEntry = perNodeForm(baseEntry, example.rule);
  return [
    baseEntry,
    multiForm(baseEntry),
    partialForm(baseEntry, example.rule),
    ...(perNodeEntry === null ? [] : [perNodeEntry]),
  ];
}

export const ruleEntries = (): CorpusEntry[] => [
  ...RULE_EXAMPLES.flatMap((example) => [
    ...entriesOf(example, true),
    ...entriesOf(example, false),
  ]),
  ...logEntries(),
  ...commandEntries(),
  ...configurationEntries(),
];

/**
 * Builds the corpus entry for an example with unlogged steps. If events are ordered only within
 * each node, each event gets a per-node sequence number.
 */
export function hiddenEntry({
  id,
  rule,
  complete,
  lines,
  line,
  order,
  verdict,
  explanation,
}: HiddenExample): CorpusEntry {
  const about = `violates ${rule} through unlogged steps: ${explanation}`;
  const events = lines.map((textOrEvent) =>
    typeof textOrEvent === 'string' ? eventOf(textOrEvent) : textOrEvent,
  );
  const numberedEvents = events.map((event, index): TraceEvent =>
    order === undefined
      ? event
      : {
          ...event,
          i: events.slice(0, index).filter((earlierEvent) => earlierEvent.at === event.at).length,
        },
  );
  return {
    id,
    about,
    lines: [
      { ...headerOf(id, about, events.length, MAJORITY, complete), order: order ?? 'total' },
      ...numberedEvents,
    ],
    bounds: { acceptors: 3, ballots: 3, values: 2 },
    expectedVerdict: verdict,
    firstViolation: { line, rule },
  };
}

export const hiddenEntries = (): CorpusEntry[] => HIDDEN_EXAMPLES.map(hiddenEntry);
