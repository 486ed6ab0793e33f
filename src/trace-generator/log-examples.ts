/**
 * Handwritten Multi-Paxos traces: for each rule, one that satisfies it and one that violates it.
 */

import type { TraceEvent } from '../trace/wire/wire.js';
import { P1_ELECTED } from './notation.js';
import type { RuleExample } from './rule-examples.js';

const votes = (slot: number, value: string, acceptors: readonly string[]): TraceEvent[] =>
  acceptors.map((at) => ({ at, kind: 'accepted', ballot: 1, slot, value }));
const propose = (slot: number, value: string): TraceEvent[] => [
  { at: 'p1', kind: 'propose', value },
  { at: 'p1', kind: 'accept', ballot: 1, slot, value },
];
/** Events in which value x is chosen in slot 0 and value y in slot 1. */
const TWO_SLOTS = [
  ...P1_ELECTED,
  ...propose(0, 'x'),
  ...propose(1, 'y'),
  ...votes(0, 'x', ['a1', 'a2']),
  ...votes(1, 'y', ['a1', 'a2']),
];
const REPORTED_VOTES = [
  { slot: 0, ballot: 1, value: 'x' },
  { slot: 1, ballot: 1, value: 'y' },
];
/** These leaders learn slot 0, which a2 then trims without giving a floor. */
const trimmedAfter = (leaders: readonly string[]): RuleExample['keeps'] => [
  ...TWO_SLOTS,
  ...leaders.map((at): TraceEvent => ({ at, kind: 'chosen', ballot: 1, slot: 0, value: 'x' })),
  { at: 'a2', kind: 'trim', upto: 0 },
  { at: 'p2', kind: 'prepare', ballot: 2 },
  { at: 'a2', kind: 'promise', ballot: 2, votes: REPORTED_VOTES.slice(1) },
];

/** p2 has the whole promise of a3, and the first page of a2's. */
const FIRST_PAGE: RuleExample['keeps'] = [
  ...TWO_SLOTS,
  { at: 'p2', kind: 'propose', value: 'z' },
  { at: 'p2', kind: 'prepare', ballot: 2 },
  { at: 'a3', kind: 'promise', ballot: 2, votes: [] },
  { at: 'a2', kind: 'promise', ballot: 2, upto: 0, votes: REPORTED_VOTES.slice(0, 1) },
  { at: 'p2', kind: 'accept', ballot: 2, slot: 0, value: 'x' },
];

export const LOG_EXAMPLES: readonly RuleExample[] = [
  {
    rule: 'promise-covers-slots',
    keeps: [
      ...TWO_SLOTS,
      { at: 'a1', kind: 'trim', upto: 0 },
      { at: 'p2', kind: 'prepare', ballot: 2 },
      { at: 'a1', kind: 'promise', ballot: 2, floor: 1, votes: REPORTED_VOTES.slice(1) },
      { at: 'a2', kind: 'promise', ballot: 2, votes: REPORTED_VOTES },
    ],
    breaks: [
      ...TWO_SLOTS,
      { at: 'p2', kind: 'prepare', ballot: 2 },
      { at: 'a2', kind: 'promise', ballot: 2, votes: REPORTED_VOTES.slice(0, 1) },
      { at: 'a3', kind: 'promise', ballot: 2, votes: [] },
    ],
    line: 14,
    verdict: 'unsafe',
    because:
      'a2 omits its vote for the chosen value y in slot 1, so the leader ' +
      'of ballot 2 can choose another value there with a3',
  },
  {
    rule: 'accept-has-quorum',
    name: 'accept-has-quorum-of-pages',
    header: { version: '1.7' },
    keeps: [
      ...FIRST_PAGE,
      { at: 'a2', kind: 'promise', ballot: 2, from: 1, votes: REPORTED_VOTES.slice(1) },
      { at: 'p2', kind: 'accept', ballot: 2, slot: 1, value: 'y' },
    ],
    breaks: [...FIRST_PAGE, { at: 'p2', kind: 'accept', ballot: 2, slot: 1, value: 'z' }],
    line: 18,
    verdict: 'unsafe',
    because: 'p2 proposes z in slot 1 without the page in which a2 would report the chosen value y',
  },
  {
    rule: 'promise-covers-slots',
    name: 'promise-covers-slots-without-floor',
    keeps: trimmedAfter(['p1', 'p2']),
    breaks: trimmedAfter(['p1']),
    line: 16,
    verdict: 'unsafe',
    because:
      'a2 trims slot 0 before p2 knows the decision and gives no floor, so p2 can choose another value there',
  },
  {
    rule: 'applied-is-decided',
    keeps: [
      ...TWO_SLOTS,
      { at: 'l1', kind: 'decided', slot: 0, value: 'x' },
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
    ],
    breaks: [
      ...P1_ELECTED,
      ...propose(0, 'x'),
      ...votes(0, 'x', ['a1']),
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
    ],
    line: 8,
    verdict: 'unsafe',
    because:
      'l1 applies a value after one vote of three, so a2 and a3 ' +
      'can still choose another value in that slot',
  },
  {
    rule: 'applied-in-order',
    keeps: [
      ...TWO_SLOTS,
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
      { at: 'l1', kind: 'applied', slot: 1, value: 'y' },
      { at: 'l2', kind: 'applied', slot: 0, value: 'x' },
    ],
    breaks: [
      ...TWO_SLOTS,
      { at: 'l1', kind: 'applied', slot: 1, value: 'y' },
      { at: 'l1', kind: 'applied', slot: 0, value: 'x' },
    ],
    line: 13,
    verdict: 'unsafe',
    because: 'the state machine of l1 executes y before x',
  },
  {
    rule: 'read-is-fresh',
    header: { version: '1.1' },
    keeps: [
      ...TWO_SLOTS,
      { at: 'p1', kind: 'returned', slot: 0, value: 'x' },
      { at: 'l1', kind: 'read' },
      { at: 'p1', kind: 'returned', slot: 1, value: 'y' },
      { at: 'l1', kind: 'read', upto: 0 },
    ],
    breaks: [
      ...TWO_SLOTS,
      { at: 'p1', kind: 'returned', slot: 0, value: 'x' },
      { at: 'p1', kind: 'returned', slot: 1, value: 'y' },
      { at: 'p1', kind: 'read' },
      { at: 'p1', kind: 'read', upto: 0 },
    ],
    line: 16,
    verdict: 'unsafe',
    because: 'p1 tells a client that y is decided, then serves a read from a state without y',
  },
  {
    rule: 'snapshot-is-chosen',
    keeps: [...TWO_SLOTS, { at: 'l1', kind: 'snapshot', upto: 1 }],
    breaks: [...TWO_SLOTS.slice(0, -1), { at: 'l1', kind: 'snapshot', upto: 1 }],
    line: 12,
    verdict: 'unsafe',
    because: 'a snapshot of l1 covers slot 1, in which only one acceptor has voted',
  },
];
