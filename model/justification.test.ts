import { describe, expect, it } from 'vitest';
import { blockedBy } from './guard.js';
import { type Justification, hasJustification, withoutPromise, withVote } from './justification.js';
import { majorities } from './quorum.js';

const quorums = majorities(3);
const ALL_ACCEPTORS = 0b111;
const [y, a1, a2] = [1, 0, 1];

/**
 * Test fixture: value y was proposed in ballot 3. Every acceptor may have promised that ballot,
 * reporting either no vote or a vote for y in ballot 1.
 */
const justification: Justification = {
  vote: { ballot: 3, value: y },
  possiblePromisers: ALL_ACCEPTORS,
  adoptionCases: [
    { highest: 0, quiet: ALL_ACCEPTORS, reporters: ALL_ACCEPTORS },
    { highest: 1, quiet: ALL_ACCEPTORS, reporters: 0b100 },
  ],
};
const falseConjuncts = (narrowedJustification: Justification): string[] =>
  blockedBy(hasJustification, { justification: narrowedJustification, quorums }).map(
    ({ conjunct }) => conjunct,
  );

describe('a proposal whose promises were not logged (A=3)', () => {
  it('is justified as long as a quorum may have promised its ballot', () => {
    expect(falseConjuncts(justification)).toEqual([]);
    expect(falseConjuncts(withoutPromise(justification, a1))).toEqual([]);
    expect(falseConjuncts(withoutPromise(withoutPromise(justification, a1), a2))).toEqual([
      'accept-has-quorum',
    ]);
  });

  it('is not justified if every quorum includes an acceptor that must have reported a vote for another value', () => {
    const conflictingVote = { ballot: 2, value: 0 };
    expect(falseConjuncts(withVote(justification, a1, conflictingVote))).toEqual([]);
    expect(
      falseConjuncts(withVote(withVote(justification, a1, conflictingVote), a2, conflictingVote)),
    ).toEqual(['accept-takes-highest-vote']);
  });

  it('is justified by a reported vote for its value as long as the reporter may have promised', () => {
    const lowerVote = { ballot: 1, value: y };
    const justificationAfterVotes = withVote(withVote(justification, a1, lowerVote), a2, lowerVote);
    expect(falseConjuncts(justificationAfterVotes)).toEqual([]);
    expect(falseConjuncts(withoutPromise(justificationAfterVotes, 2))).toEqual([
      'accept-takes-highest-vote',
    ]);
  });

  it('is unaffected by votes in its own ballot or above', () => {
    expect(withVote(justification, a1, { ballot: 3, value: y })).toEqual(justification);
  });

  it('names the acceptors that may still have promised', () => {
    const [failedConjunct] = blockedBy(hasJustification, {
      justification: withoutPromise(withoutPromise(justification, a1), a2),
      quorums,
    });
    expect(failedConjunct!.numbers).toBe(
      'only {a3} could have promised ballot 3 before y was proposed in that ballot',
    );
  });
});
