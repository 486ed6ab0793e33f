import { describe, expect, it } from 'vitest';
import { check } from '../../../testing/harness.js';
import type { CheckResult } from '../../../pipeline.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';

const acceptors = ['a1', 'a2', 'a3'];
const header: TraceHeader = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'multi',
  noop: 'nothing',
  nodes: [
    ...acceptors.map((id) => ({ id, roles: ['acceptor' as const] })),
    ...['p1', 'p2'].map((id) => ({ id, roles: ['leader' as const] })),
  ],
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  durable: 'before-send',
  complete: ['prepare', 'promise', 'accept', 'accepted', 'chosen', 'propose'],
  source: { implementation: 'by hand' },
};

/** p1 has x chosen in slot 1, by a1 and a2; then p2 opens ballot 2. */
const beginning: readonly TraceEvent[] = [
  { at: 'p1', kind: 'prepare', ballot: 1 },
  { at: 'p1', kind: 'propose', value: 'x' },
  { at: 'p1', kind: 'accept', slot: 1, ballot: 1, value: 'x' },
  ...['a1', 'a2'].map((at): TraceEvent => ({
    at,
    kind: 'accepted',
    slot: 1,
    ballot: 1,
    value: 'x',
  })),
];
const trimmed = (at: string): TraceEvent => ({
  at,
  kind: 'promise',
  ballot: 2,
  votes: [],
  floor: 2,
});
const propose = (value: string): TraceEvent => ({
  at: 'p2',
  kind: 'accept',
  slot: 1,
  ballot: 2,
  value,
});
const learns = (value: string): TraceEvent => ({ at: 'p2', kind: 'chosen', slot: 1, value });

const judged = (...events: readonly TraceEvent[]): CheckResult =>
  check({
    file: 'log',
    header,
    headerLine: 1,
    warnings: [],
    events: [...beginning, ...events].map((event, at) => ({ event, line: at + 2 })),
  });
const outcome = ({ verdict, findings }: CheckResult): string[] => [
  verdict,
  ...findings.map(({ rule, slot }) => `${rule} in slot ${slot}`),
];

describe('what a leader proposes in a slot that acceptors have trimmed', () => {
  const [open, silent, telling]: readonly TraceEvent[] = [
    { at: 'p2', kind: 'prepare', ballot: 2 },
    trimmed('a1'),
    { at: 'a3', kind: 'promise', ballot: 2, votes: [] },
  ] as const;

  it('a promise with a floor above the slot counts for none, and what that costs needs no vote of whoever has trimmed it [accept-has-quorum]', () => {
    const result = judged(open, silent, telling, propose('nothing'));
    expect(outcome(result)).toEqual(['unsafe', 'accept-has-quorum in slot 1']);
    const consequence = result.consequence?.consequence;
    const voters =
      consequence?.kind === 'disagreement'
        ? consequence.run.transitions.flatMap(({ action }) =>
            action.kind === 'vote' ? [acceptors[action.acceptor]] : [],
          )
        : [];
    expect(voters.sort()).toEqual(['a2', 'a3']);
  });

  it('where only those could vote, their votes are supposed: nobody forbids them', () => {
    expect(outcome(judged(open, silent, trimmed('a2'), propose('nothing')))).toEqual([
      'unsafe',
      'accept-has-quorum in slot 1',
    ]);
  });

  it('the value that was chosen is harmless, and no error of a leader that had said that it is chosen', () => {
    expect(outcome(judged(open, silent, telling, propose('x')))).toEqual([
      'deviates',
      'accept-has-quorum in slot 1',
    ]);
    expect(outcome(judged(learns('x'), open, silent, telling, propose('x')))).toEqual(['conforms']);
    expect(outcome(judged(learns('x'), open, silent, telling, propose('nothing')))).toEqual([
      'unsafe',
      'accept-has-quorum in slot 1',
    ]);
  });

  it('whoever says so without a quorum of votes knows nothing', () => {
    const result = judged(learns('y'), open, silent, telling, propose('y'));
    expect(result.verdict).toBe('unsafe');
    expect(result.findings.map(({ rule }) => rule)).toContain('decision-has-quorum');
  });
});
