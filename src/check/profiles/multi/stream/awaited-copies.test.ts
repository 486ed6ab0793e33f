import { describe, expect, it } from 'vitest';
import { buildHeader, buildTrace } from '../../../../testing/traces.js';
import { outsideFactsOf } from '../../../rules/outside-facts.js';
import { StreamingChecker } from './streaming-checker.js';

/** n3 has promised ballot 2, so its `accepted` in ballot 1 cannot be a vote. */
const STORED = `
  n1 prepare 1; n1,n2 promise 1; n1 accept 1 x; n1,n2 accepted 1 x
  n3 prepare 2; n3 promise 2; n3 accepted 1 x`;

function checkerAfter(steps: string): StreamingChecker {
  const header = buildHeader({ profile: 'multi', linearized: true, exceptions: [] });
  const checker = new StreamingChecker(header);
  for (const { event, line } of buildTrace(header, `${STORED}; ${steps}`).events)
    checker.feed(event, line);
  checker.end();
  return checker;
}

describe('a chosen entry that a node stores below its promise', () => {
  it.each([
    ['the node decides it', true, 'n3 decided x'],
    ["the node's snapshot covers it", true, 'n3 snapshot 1'],
    ['the node moves on before it decides', false, 'n3 prepare 3; n3 decided x'],
    ['only another node decides it', false, 'n1 decided x'],
    ['the node crashes, and another decides it later', true, 'n3 crash; n1 decided x'],
    ['the node crashes, and nobody decides it', false, 'n3 crash'],
  ])('is a copy of the decision if %s: %s', (_, isCopy, steps) => {
    const { exceptionUses, candidateViolations } = checkerAfter(steps);
    expect(exceptionUses.list().some(({ id }) => id === 'copied-vote')).toBe(isCopy);
    expect(candidateViolations.get(1)?.rule).toBe(isCopy ? undefined : 'promise-kept');
  });

  it.each([
    ['a snapshot', 'next', 'n3 snapshot 1'],
    ['work on another slot', 'not next', 'n3 prepare 3 slot=2'],
    [
      'other work, a second write and a snapshot',
      'not next',
      'n3 prepare 3 slot=2; n3 accepted 1 x; n3 snapshot 1',
    ],
  ])("tells the slot's second pass that after %s the decision is %s", (_, learning, steps) => {
    const { learnings = new Map() } = outsideFactsOf(checkerAfter(steps).slots.headerOf(1));
    expect([...learnings.values()]).toEqual([learning]);
  });
});
