import { expect, it } from 'vitest';
import { range } from '../../../model/util/lists.js';
import { anyProposalWait, timeoutWait } from '../cases/leader/waits.js';
import { ruleExplanation } from './explanations.js';
import { RELATIVE_BALLOTS } from './notation.js';
import { inputText, waitText } from './step-text.js';
import type { Input, SlotVote } from './steps.js';

const promise = (votes: SlotVote[]): Input => ({ kind: 'promise', acceptor: 1, ballot: 6, votes });
const inSlots = (slots: readonly number[], value: string, ballot = 2): SlotVote[] =>
  slots.map((slot) => ({ slot, ballot, value }));

it.each<[Input, string]>([
  [promise([]), 'a2 promises ballot $2 and reports no vote'],
  [promise([{ ballot: 4, value: 'y' }]), 'a2 promises ballot $2 and reports y in ballot $2-2'],
  [
    promise([...inSlots([...range(1, 8), 10], 'x'), ...inSlots([11], '', 3)]),
    'a2 promises ballot $2 and reports 10 votes: x in slots 1-8, 10, ballot 2; ' +
      'the empty value in slot 11, ballot $1',
  ],
  [
    promise(
      inSlots(
        range(1, 50).map((half) => 2 * half),
        'x',
      ),
    ),
    'a2 promises ballot $2 and reports 50 votes: x in slots 2, 4, 6, 8, ..., 100, ballot 2',
  ],
  [
    { kind: 'nack', acceptor: 0, ballot: 3, of: 'accept', gap: 1 },
    'a1 refuses the accept of ballot $1, having promised $1+1',
  ],
  [
    { kind: 'prepare', ballot: 2, from: 3, hold: true },
    'a2 prepares ballot 2 from slot 3 on; the write stays pending',
  ],
])('describes input %# in words', (input, text) => {
  expect(inputText(RELATIVE_BALLOTS, input)).toBe(text);
});

it('names only what all awaited proposals have in common', () => {
  const textOf = (...votes: SlotVote[]): string =>
    waitText(RELATIVE_BALLOTS, anyProposalWait(3, votes));
  expect(textOf(...inSlots([1], 'x', 3))).toBe('wait until it has proposed x in slot 1, ballot $1');
  expect(textOf(...inSlots([1], 'x'), ...inSlots([1], 'y'))).toMatch(/a value in slot 1$/);
  expect(textOf(...inSlots([1, 2], 'x'))).toMatch(/proposed x$/);
  expect(textOf(...inSlots([1], 'x'), ...inSlots([2], 'y'))).toMatch(/a value$/);
  expect(textOf(...inSlots([2, 3], 'x'))).toMatch(/x in slot 2 or later$/);
});

it('names the replies that a wait repeats', () => {
  const promise = { kind: 'promise', acceptor: 0, ballot: 3, votes: [] } as const;
  expect(waitText(RELATIVE_BALLOTS, timeoutWait(6))).toBe(
    'wait until it has prepared a new ballot',
  );
  expect(waitText(RELATIVE_BALLOTS, timeoutWait(6, [promise]))).toContain(
    `between timeouts: ${inputText(RELATIVE_BALLOTS, promise)}`,
  );
});

it('points to the colocated files only when a leader lacks a quorum', () => {
  const explain = (rule: string, role: string): string =>
    ruleExplanation(rule, { init: { role }, unlisted: {} });
  expect(explain('accept-has-quorum', 'leader')).toContain('colocated/');
  expect(explain('accept-has-quorum', 'colocated')).not.toContain('colocated/');
  expect(explain('validity', 'leader')).not.toContain('colocated/');
});
