import { expect, test } from 'vitest';
import { type ObservedStep, findIdleSteps } from './idle-steps.js';

const TICK: ObservedStep = {
  action: { do: 'fire', node: 'n1', timer: 'tick' },
  text: undefined,
  cause: undefined,
  hasEffects: false,
};

const delivery = (text: string, cause: number, from = 'n1', to = 'n2'): ObservedStep => ({
  action: { do: 'deliver', from, to, message: text },
  text,
  cause,
  hasEffects: false,
});

const beats = (...texts: string[]): ObservedStep[] =>
  texts.flatMap((text, index) => [TICK, delivery(text, 2 * index)]);

/** Lists the messages that are not idle. */
function newsIn(steps: readonly ObservedStep[]): string[] {
  const idle = findIdleSteps(steps);
  return steps.flatMap(({ text }, index) => (idle.has(index) ? [] : (text ?? [])));
}

test('a heartbeat is idle with its tick, unless it is the first or has changed', () => {
  const steps = beats('commit 1', 'commit 1', 'commit 2', 'commit 2');
  expect([...findIdleSteps(steps)]).toEqual([2, 3, 6, 7]);
});

test('a number that changes each time is no news, but another number is', () => {
  const texts = [1, 1, 1, 2, 2, 2].map((commit, round) => `at ${round}.5 commit ${commit}`);
  expect(newsIn(beats(...texts))).toEqual([texts[0], texts[3]]);
  expect(newsIn(beats('ballot 1', 'ballot 2', 'ballot 3'))).toHaveLength(3);
});

test('a repeated message is news if it has an effect or leads to news', () => {
  const steps = beats('beat', 'beat');
  expect(newsIn(steps.with(3, { ...steps[3]!, hasEffects: true }))).toEqual(['beat', 'beat']);
  expect(newsIn([...steps, delivery('nack', 3, 'n2', 'n1')])).toEqual(['beat', 'beat', 'nack']);
});

test('a repeated message is news to a node that has restarted, and if no timer has led to it', () => {
  const restart: ObservedStep = { ...TICK, action: { do: 'restart', node: 'n2' } };
  const request: ObservedStep = { ...TICK, action: { do: 'propose', node: 'n1', value: 'x' } };
  expect(newsIn([...beats('beat'), restart, TICK, delivery('beat', 3)])).toHaveLength(2);
  expect(newsIn([...beats('beat'), request, delivery('beat', 2)])).toHaveLength(2);
});
