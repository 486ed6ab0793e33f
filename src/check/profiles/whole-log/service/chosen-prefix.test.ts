import { describe, expect, it } from 'vitest';
import { buildHeader, buildTrace, RECONSTRUCTED_KINDS } from '../../../../testing/traces.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Trust } from '../../../evidence/types.js';
import { checkWholeLogEvent } from '../check-event.js';
import { WholeLogCheckerState } from '../state.js';
import { ChosenPrefix } from './chosen-prefix.js';
import { checkCoveredEntries } from './snapshots.js';

type Fields = Partial<TraceHeader>;

const without = (kind: string): Fields => ({
  complete: RECONSTRUCTED_KINDS.filter((other) => other !== kind),
});

const PROMISED = 'n1,n2 promise 1 to=n1';
const ELECTED = `${PROMISED}; n1 accept 1 0`;
/** The first append does not say whether the leader wrote entry 1 or inherited it. */
const TWO_VOTED = 'n1 accept 1 1; n1 accept 1 2; n1,n2 accepted 1 2';

function play(script: string, fields: Fields, trust: Trust = 'harness') {
  const header = buildHeader({ profile: 'whole-log', stamp: 'entry', since: 0, ...fields });
  const state = new WholeLogCheckerState(header, new BlindSpots(header, trust, 'slot'));
  const prefix = new ChosenPrefix(state);
  for (const { event, line } of buildTrace(header, script).events) {
    state.blindSpots.survey.recordEvent(event, line);
    checkWholeLogEvent(state, event, line);
    if (event.kind === 'snapshot') checkCoveredEntries(prefix, event, state.node(event.at).log);
    prefix.advance();
    state.doubts.afterEvent(event);
  }
  return { prefix, ...state.classifier.finish() };
}

describe('of two chosen entries', () => {
  it.each<[number[], string, string, Fields, Trust]>([
    [[1, 2], 'nothing is missing', `${PROMISED}; ${TWO_VOTED}`, {}, 'harness'],
    [[2], 'appends may be unlogged', `${PROMISED}; ${TWO_VOTED}`, without('accept'), 'harness'],
    [[2], 'votes may be unlogged', `${PROMISED}; ${TWO_VOTED}`, without('accepted'), 'harness'],
    [[2], 'a gap precedes them', `${PROMISED}; n2 lost; ${TWO_VOTED}`, {}, 'harness'],
    [
      [2],
      'the election needs a node that has logged nothing yet',
      `n1 promise 1 to=n1; ${TWO_VOTED}`,
      {},
      'log',
    ],
    [
      [1, 2],
      'the leader states that it began with none',
      `${ELECTED}; ${TWO_VOTED}`,
      without('accepted'),
      'harness',
    ],
    [
      [],
      'only a decision shows them, which names no ballot',
      `${ELECTED}; n1 accept 1 2; n1 decided 2`,
      without('accepted'),
      'harness',
    ],
    [
      [1, 2],
      'the inherited entry was known already',
      `${ELECTED}; n1 accept 1 1; n1 chosen 1 1
       n2,n3 promise 2 to=n2 last=[1,1]; n2 accept 2 1 last=[1,1]; n2 accept 2 2; n2 chosen 2 2`,
      without('accepted'),
      'harness',
    ],
    [
      [2],
      'a promise contradicts the guess that the leader inherited the first',
      `${ELECTED}; n1 accept 1 1
       n1,n2 promise 2 to=n1; n1 accept 2 1; n1 accept 2 2; n2 promise 3 to=n2 last=[2,1]; n1 chosen 2 2`,
      without('accepted'),
      'harness',
    ],
    [
      [2],
      'a node starts with one entry',
      `n3 restart log=[[1,1]]; n1,n2 promise 2 to=n1; n1 accept 2 0; n1 accept 2 2; n1,n2 accepted 2 2`,
      {},
      'harness',
    ],
  ])('the ballots of %j are known if %s', (known, _, script, fields, trust) => {
    const { prefix } = play(script, fields, trust);
    expect(prefix.log.length).toBe(2);
    expect([1, 2].filter((entry) => prefix.knowsBallotOf(entry))).toEqual(known);
  });
});

describe('a snapshot before any vote [snapshot-is-chosen]', () => {
  const SNAPSHOTS = `${ELECTED}; n1 accept 1 2; n1 snapshot 1; n1 snapshot 2`;

  it('is a violation if votes are declared complete', () => {
    const { definite, prefix } = play(SNAPSHOTS, {});
    expect(definite[0]?.rule).toBe('snapshot-is-chosen');
    expect(prefix.passedOver()).toEqual([]);
  });

  it('is otherwise passed over', () => {
    const { definite, unresolved, prefix } = play(SNAPSHOTS, without('accepted'));
    expect([...definite, ...unresolved]).toEqual([]);
    expect(prefix.passedOver()).toMatchObject([{ reason: 'no-chosen-value', count: 2 }]);
  });

  it("is judged by the leader's commit if there is one", () => {
    const script = `${ELECTED}; n1 accept 1 1; n1 chosen 1 1; n1 snapshot 1`;
    expect(play(script, without('accepted')).prefix.passedOver()).toEqual([]);
  });

  it('leaves one finding for all such snapshots once a vote follows', () => {
    const { unresolved, prefix } = play(`${SNAPSHOTS}; n1 accepted 1 2`, without('accepted'));
    expect(unresolved).toMatchObject([{ finding: { rule: 'snapshot-is-chosen' }, count: 1 }]);
    expect(prefix.passedOver()).toEqual([]);
  });
});
