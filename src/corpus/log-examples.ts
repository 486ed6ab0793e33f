/**
 * Handwritten Multi-Paxos traces: for each rule, one that satisfies it and one that violates it.
 */
import type { TraceEvent } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { handwrittenLines, logHeader } from './log-headers.js';

interface LogExample {
  readonly rule: string;
  readonly validEvents: readonly TraceEvent[];
  readonly violatingEvents: readonly TraceEvent[];
  /** The line number of the violation in this example's faulty trace. The header is line 1. */
  readonly line: number;
  /** The reason why the violation is unsafe. */
  readonly explanation: string;
}

const promises = (ballot: number, acceptors: readonly string[]): TraceEvent[] =>
  acceptors.map((at) => ({ at, kind: 'promise', ballot, votes: [] }));
const votes = (slot: number, value: string, acceptors: readonly string[]): TraceEvent[] =>
  acceptors.map((at) => ({ at, kind: 'accepted', ballot: 1, slot, value }));

const PHASE_1: readonly TraceEvent[] = [
  { at: 'p1', kind: 'prepare', ballot: 1 },
  ...promises(1, ['a1', 'a2']),
];
const propose = (slot: number, value: string): TraceEvent[] => [
  { at: 'p1', kind: 'propose', value },
  { at: 'p1', kind: 'accept', ballot: 1, slot, value },
];
/** Events in which value x is chosen in slot 0 and value y in slot 1. */
const TWO_SLOTS: readonly TraceEvent[] = [
  ...PHASE_1,
  ...propose(0, 'x'),
  ...propose(1, 'y'),
  ...votes(0, 'x', ['a1', 'a2']),
  ...votes(1, 'y', ['a1', 'a2']),
];
const REPORTED_VOTES = [
  { slot: 0, ballot: 1, value: 'x' },
  { slot: 1, ballot: 1, value: 'y' },
];

const LOG_EXAMPLES: readonly LogExample[] = [
  {
    rule: 'promise-covers-slots',
    validEvents: [
      ...TWO_SLOTS,
      { at: 'a1', kind: 'trim', upto: 0 },
      { at: 'p2', kind: 'prepare', ballot: 2 },
      { at: 'a1', kind: 'promise', ballot: 2, floor: 1, votes: REPORTED_VOTES.slice(1) },
      { at: 'a2', kind: 'promise', ballot: 2, votes: REPORTED_VOTES },
    ],
    violatingEvents: [
      ...TWO_SLOTS,
      { at: 'p2', kind: 'prepare', ballot: 2 },
      { at: 'a2', kind: 'promise', ballot: 2, votes: REPORTED_VOTES.slice(0, 1) },
      { at: 'a3', kind: 'promise', ballot: 2, votes: [] },
    ],
    line: 14,
    explanation:
      'a2 omits its vote for the chosen value y in slot 1, so the leader ' +
      'of ballot 2 can choose another value there with a3',
  },
  {
    rule: 'applied-is-decided',
    validEvents: [
      ...TWO_SLOTS,
      { at: 'l1', kind: 'decided', slot: 0, value: 'x' },
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
    ],
    violatingEvents: [
      ...PHASE_1,
      ...propose(0, 'x'),
      ...votes(0, 'x', ['a1']),
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
    ],
    line: 8,
    explanation:
      'l1 applies a value after one vote of three, so a2 and a3 ' +
      'can still choose another value in that slot',
  },
  {
    rule: 'applied-in-order',
    validEvents: [
      ...TWO_SLOTS,
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
      { at: 'l1', kind: 'applied', slot: 1, value: 'y' },
      { at: 'l2', kind: 'applied', slot: 0, value: 'x' },
    ],
    violatingEvents: [
      ...TWO_SLOTS,
      { at: 'l1', kind: 'applied', slot: 1, value: 'y' },
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
    ],
    line: 13,
    explanation: 'the state machine of l1 executes y before x',
  },
  {
    rule: 'read-is-fresh',
    validEvents: [
      ...TWO_SLOTS,
      { at: 'p1', kind: 'returned', slot: 0, value: 'x' },
      { at: 'l1', kind: 'read' },
      { at: 'p1', kind: 'returned', slot: 1, value: 'y' },
      { at: 'l1', kind: 'read', upto: 0 },
    ],
    violatingEvents: [
      ...TWO_SLOTS,
      { at: 'p1', kind: 'returned', slot: 0, value: 'x' },
      { at: 'p1', kind: 'returned', slot: 1, value: 'y' },
      { at: 'p1', kind: 'read' },
      { at: 'p1', kind: 'read', upto: 0 },
    ],
    line: 16,
    explanation: 'p1 tells a client that y is decided, then serves a read from a state without y',
  },
  {
    rule: 'snapshot-is-chosen',
    validEvents: [...TWO_SLOTS, { at: 'l1', kind: 'snapshot', upto: 1 }],
    violatingEvents: [...TWO_SLOTS.slice(0, -1), { at: 'l1', kind: 'snapshot', upto: 1 }],
    line: 12,
    explanation: 'a snapshot of l1 covers slot 1, in which only one acceptor has voted',
  },
];

function entryOf(
  { rule, validEvents, violatingEvents, line, explanation }: LogExample,
  satisfiesRule: boolean,
): CorpusEntry {
  const id = `rule-${rule}-${satisfiesRule ? 'kept' : 'broken'}`;
  const about = satisfiesRule ? `satisfies ${rule}` : `violates ${rule}: ${explanation}`;
  const events = satisfiesRule ? validEvents : violatingEvents;
  const version = events.some(({ kind }) => kind === 'read') ? '1.1' : '1.0';
  return {
    id,
    about,
    lines: handwrittenLines({ ...logHeader(about), version }, id, events),
    bounds: { acceptors: 3, ballots: 2, values: 3 },
    expectedVerdict: satisfiesRule ? 'conforms' : 'unsafe',
    ...(!satisfiesRule && { firstViolation: { line, rule } }),
  };
}

export const logEntries = (): CorpusEntry[] =>
  LOG_EXAMPLES.flatMap((example) => [entryOf(example, true), entryOf(example, false)]);
