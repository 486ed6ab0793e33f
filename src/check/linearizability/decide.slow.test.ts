import { expect, it } from 'vitest';
import { randomBelow, randomNumbers } from '../../base/random.js';
import { decideLinearizability, findRefutedWindow, isRefutation } from './decide.js';
import { type RegisterEffect, ANY_VALUE, NO_VALUE, UNCHANGED } from './effect.js';
import { LinearizationSearch } from './search.js';
import { simplifyHistory } from './simplify.js';

const SEED_COUNT = 20_000;

/** Reference implementation: tries every order, and lets uncertain writes drop out. */
function isLinearizableByBruteForce(effects: readonly RegisterEffect[]): boolean {
  const deadEnds = new Set<string>();
  const canFinish = (remaining: readonly RegisterEffect[], value: number): boolean => {
    if (!remaining.some(({ isCertain }) => isCertain)) return true;
    const key = `${value} ${remaining.map(({ startLine }) => startLine).join()}`;
    if (deadEnds.has(key)) return false;
    deadEnds.add(key);
    return remaining.some(
      (next) =>
        [ANY_VALUE, value].includes(next.requiredValue) &&
        next.forbiddenValue !== value &&
        !remaining.some(({ isCertain, endLine }) => isCertain && endLine < next.startLine) &&
        canFinish(
          remaining.filter((other) => other !== next && other.endLine > next.startLine),
          next.writtenValue === UNCHANGED ? value : next.writtenValue,
        ),
    );
  };
  return canFinish(effects, 0);
}

/** Returns operations that mostly fit the register's value, so that violations are subtle. */
function randomEffects(seed: number): RegisterEffect[] {
  const random = randomNumbers(seed, 0);
  const below = (count: number): number => randomBelow(random, count);
  const [valueCount, overlap, hasRefusals] = [2 + below(6), 1 + below(4), below(3) === 0];
  const unansweredValues = [0];
  let value = 0;
  const effects = Array.from({ length: 4 + below(15) }, (_, index): RegisterEffect => {
    const lineNear = (position: number): number => position * 100 + index;
    const lines = {
      startLine: lineNear(index - below(overlap)),
      endLine: lineNear(index + below(overlap)) + 50,
    };
    const read = { forbiddenValue: NO_VALUE, writtenValue: UNCHANGED, isCertain: true, ...lines };
    if (below(4) === 0) value = unansweredValues[below(unansweredValues.length)]!;
    const kind = below(hasRefusals ? 6 : 5);
    if (kind < 2) return { ...read, requiredValue: value };
    if (kind === 5) return { ...read, requiredValue: ANY_VALUE, forbiddenValue: below(valueCount) };
    const writtenValue = (value + 1 + below(valueCount - 1)) % valueCount;
    const write = { ...read, writtenValue, requiredValue: below(2) === 0 ? ANY_VALUE : value };
    if (below(5) < 3) {
      value = writtenValue;
      return { ...write, isCertain: below(6) > 0 };
    }
    unansweredValues.push(writtenValue);
    const expected = (writtenValue + 1 + below(valueCount - 1)) % valueCount;
    const requiredValue = below(2) === 0 ? ANY_VALUE : expected;
    return { ...write, requiredValue, endLine: Infinity, isCertain: false };
  });
  return effects.sort((a, b) => a.startLine - b.startLine);
}

it('the searches agree with trying every order (up to 18 operations, many of them unanswered)', () => {
  const counts = { linearizable: 0, refutedInWindow: 0, refutedAsWhole: 0 };
  const budget = { remaining: 1e12 };
  for (let seed = 0; seed < SEED_COUNT; seed++) {
    const effects = randomEffects(seed);
    const isLinearizable = isLinearizableByBruteForce(effects);
    const decision = decideLinearizability(effects, [0], budget);
    expect(isRefutation(decision) ? 'refuted' : decision, `seed ${seed}`).toBe(
      isLinearizable ? 'linearizable' : 'refuted',
    );
    const limitedDecision = decideLinearizability(effects, [0], { remaining: seed % 200 });
    expect(['undecided', decision], `seed ${seed}`).toContainEqual(limitedDecision);
    const greedy = new LinearizationSearch(simplifyHistory(effects, [0]), budget, {
      isGreedy: true,
    });
    if (!isLinearizable) expect(greedy.run(Infinity), `seed ${seed}`).toBe('exhausted');
    const lastLine = Math.max(...effects.map(({ endLine }) => endLine).filter(Number.isFinite));
    const fromLine = findRefutedWindow(effects, [0], lastLine, budget);
    expect(fromLine === undefined, `seed ${seed}`).toBe(isLinearizable);
    if (fromLine === undefined) counts.linearizable++;
    else counts[fromLine === -Infinity ? 'refutedAsWhole' : 'refutedInWindow']++;
  }
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(SEED_COUNT / 20);
});
