import { describe, expect, it } from 'vitest';
import { allows, blockedBy } from '../guard.js';
import { includesQuorum, majorities, sizeOf } from '../quorum.js';
import {
  type Change,
  commitBeforeChange,
  configurationsIntersect,
  majorityVoters,
} from './membership.js';

const NONEMPTY_SETS = Array.from({ length: 31 }, (_, index) => index + 1);

const change = (previous: Change['previous'], next: Change['next']): Change => ({
  activation: 'append',
  previous,
  next,
});

describe('majorityVoters (A=5)', () => {
  it('has the usual majorities if every node is a voter', () => {
    expect(majorityVoters(0b11111).quorums.phase1).toEqual(majorities(5).phase1);
  });

  it('needs a majority of both lists in a joint configuration', () => {
    const { phase2 } = majorityVoters(0b11100, 0b00111).quorums;
    expect(phase2).toEqual([0b01101, 0b01110, 0b10101, 0b10110, 0b11011]);
    expect(includesQuorum(phase2, 0b11100)).toBe(false);
  });
});

describe('consecutive configurations (A=5) [configurations-intersect]', () => {
  it('intersect after a single-server change, and on entering or leaving a joint configuration', () => {
    for (const oldMembers of NONEMPTY_SETS)
      for (const newMembers of NONEMPTY_SETS) {
        const [previous, next] = [majorityVoters(oldMembers), majorityVoters(newMembers)];
        const joint = majorityVoters(newMembers, oldMembers);
        const changes = [change(previous, joint), change(joint, next)];
        if (sizeOf(oldMembers ^ newMembers) === 1) changes.push(change(previous, next));
        expect(changes.every((step) => allows(configurationsIntersect, step))).toBe(true);
      }
  });

  it('need not intersect when three voters become five, except across a stop-sign', () => {
    const growth = change(majorityVoters(0b00111), majorityVoters(0b11111));
    expect(blockedBy(configurationsIntersect, growth)[0]!.numbers).toBe(
      '{a1, a2} is a quorum before the change, and {a3, a4, a5} is one after it',
    );
    expect(allows(configurationsIntersect, { ...growth, activation: 'stop-sign' })).toBe(true);
  });
});

describe('a leader that has not committed in its ballot [commit-before-change]', () => {
  const [four, three] = [majorityVoters(0b1111), majorityVoters(0b0111)];
  const joint = majorityVoters(0b0111, 0b1111);

  it.each<[string, boolean, Change]>([
    ['remove a voter', false, change(four, three)],
    ['add a voter', false, change(three, four)],
    ['add a learner', true, change(four, four)],
    ['enter a joint configuration', true, change(four, joint)],
    ['leave a joint configuration', true, change(joint, three)],
    ['abandon a joint configuration', false, change(joint, four)],
    [
      'append a change that takes effect on commit',
      true,
      { ...change(four, three), activation: 'commit' },
    ],
  ])('may %s: %s', (_, isAllowed, step) => {
    expect(allows(commitBeforeChange, { ...step, hasCommittedInBallot: false })).toBe(isAllowed);
  });
});
