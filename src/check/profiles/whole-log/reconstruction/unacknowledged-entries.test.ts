import { describe, expect, it } from 'vitest';
import { outcomesOf } from '../testing/scripts.js';

const CONFORMS = ['conforms', 'conforms'];

/** n1 holds five entries of ballot 1, which the leader of ballot 2 lacks. */
const SECOND_LEADER = `
  n1 promise 1 to=n1; n2 promise 1 to=n1; n1 accept 1 0; n1 accept 1 5; n1 accepted 1 5
  n2 promise 2 to=n2; n3 promise 2 to=n2; n2 accept 2 0; n2 accept 2 3; n2 accepted 2 3
`;

describe.each(['entry', 'history'] as const)('under the stamp %s', (stamp) => {
  const outcomesAfter = (script: string): string[] => outcomesOf(SECOND_LEADER + script, { stamp });

  it.each([
    ['replaces as many old entries', 'n1 accepted 2 3 last=5', 'n1'],
    ['is the first that the node has', 'n3 accepted 2 3 last=5', 'n3'],
    ['extends acknowledged entries', 'n3 accepted 2 2; n3 accepted 2 2 last=5', 'n3'],
  ])('a batch that %s is the leader’s, acknowledged or not', (_, vote, node) => {
    const batch = `n2 accept 2 5; ${vote};`;
    expect(outcomesAfter(batch)).toEqual(CONFORMS);
    expect(outcomesAfter(`${batch} ${node} accepted 2 5; n2 chosen 2 5`)).toEqual(CONFORMS);
    expect(outcomesAfter(`${batch} ${node} promise 3 to=n1 last=[2,5]`)).toEqual(CONFORMS);
    expect(outcomesAfter(`${batch} ${node} restart log=[[2,3]]`)).toEqual(CONFORMS);
  });

  it('an unacknowledged entry is no vote', { tags: 'long' }, () => {
    for (const outcome of outcomesAfter('n2 accept 2 5; n3 accepted 2 3 last=5; n2 chosen 2 5'))
      expect(outcome).toContain('chosen-has-votes n2');
  });

  it('a follower recovers only entries that the leader proposed', { tags: 'long' }, () => {
    expect(outcomesAfter('n1 accepted 2 1; n1 restart log=[[2,3]]')).toEqual(CONFORMS);
    const outcomes = outcomesAfter(`
      n1 accepted 2 1; n1 restart log=[[2,5]]
      n2 accept 2 4; n3 accepted 2 4; n2 chosen 2 4
      n1 promise 3 to=n1 last=[2,5]; n3 promise 3 to=n1 last=[2,4]; n1 accept 3 5
    `);
    expect(outcomes).toEqual(Array(2).fill('unsafe vote-has-accept n1'));
  });

  it('a leader may recover and pass on entries that it stored but never logged', () => {
    const outcomes = outcomesAfter(`
      n2 restart log=[[2,5]]; n2 promise 3 to=n2 last=[2,5]; n3 promise 3 to=n2; n2 accept 3 5
      n3 accepted 3 4; n3 restart log=[[2,4]]
    `);
    expect(outcomes).toEqual(CONFORMS);
  });
});

describe('entries behind overwritten ones, under the stamp history', () => {
  const outcomesAfter = (script: string): string[] =>
    outcomesOf(SECOND_LEADER + script, { stamp: 'history' });

  it('are a stale tail if the leader has fewer', () => {
    const outcomes = outcomesAfter('n2 accept 2 4; n1 accepted 2 3 last=5');
    expect(outcomes).toEqual(Array(2).fill('unsafe vote-cuts-stale-tail n1'));
  });

  it('come with a snapshot only if a leader has them', { tags: 'long' }, () => {
    const installation = 'n3 accepted 2 3; n1 snapshot 3 installed=true last=5';
    expect(outcomesAfter(`n2 accept 2 5; ${installation}`)).toEqual(CONFORMS);
    expect(outcomesAfter(installation)[0]).toContain('snapshot-keeps-log n1');
  });
});
