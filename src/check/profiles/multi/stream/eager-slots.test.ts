import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { LOG_BUGS, logHeader, logRun } from '../../../../testing/multi-paxos-simulator.js';
import { sampleSize } from '../../../../testing/sample.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { SlotPages } from '../slots/slot-pages.js';
import { StreamingChecker } from './streaming-checker.js';

const RUNS = sampleSize(20, 2_000);

const findingsSoFar = ({ candidateViolations, findings }: StreamingChecker): unknown => [
  [...candidateViolations.values()].map(({ slot, line, rule }) => [slot, line, rule]).sort(),
  findings,
];

describe('eager checking of a growing trace', () => {
  it(
    'finds each violation as early as applying every event to every ' +
      `slot (${RUNS} runs, with and without bugs)`,
    async () => {
      let violatingRuns = 0;
      const cases = fc.record({
        seed: fc.integer(),
        steps: fc.integer({ min: 20, max: 200 }),
        slots: fc.integer({ min: 1, max: 6 }),
        bug: fc.option(fc.constantFrom(...LOG_BUGS), { nil: undefined }),
      });
      await fc.assert(
        fc.property(cases, ({ seed, steps, slots, bug }) => {
          const nextRandom = randomNumbers(seed, 0);
          const events = logRun({
            steps,
            slots,
            random: () => nextRandom() / 2 ** 32,
            ...(bug !== undefined && { bug }),
          });
          const [selectiveChecker, exhaustiveChecker] = [
            new StreamingChecker(logHeader('a run'), { reportsImmediately: true }),
            new StreamingChecker(logHeader('a run'), {
              reportsImmediately: true,
              skipsFinishedSlots: false,
            }),
          ];
          for (const [at, event] of events.entries()) {
            for (const checker of [selectiveChecker, exhaustiveChecker])
              checker.feed(event, at + 2);
            expect(findingsSoFar(selectiveChecker)).toEqual(findingsSoFar(exhaustiveChecker));
            if (at % 50 === 0) expect(selectiveChecker.end()).toEqual(exhaustiveChecker.end());
          }
          expect(selectiveChecker.end()).toEqual(exhaustiveChecker.end());
          expect(selectiveChecker.end()).toEqual(exhaustiveChecker.end());
          violatingRuns += Number(selectiveChecker.candidateViolations.size > 0);
        }),
        { numRuns: RUNS },
      );
      expect(violatingRuns).toBeGreaterThan(RUNS / 30);
    },
  );

  it(
    'does work linear in the number of elections (A=3, 200 and 400 elections)',
    { tags: 'long' },
    () => {
      // Both selecting a slot and applying an event to it read the slot's state.
      const stateOf = vi.spyOn(SlotPages.prototype, 'stateOf');
      onTestFinished(() => stateOf.mockRestore());
      const countStateReads = (elections: number): number => {
        stateOf.mockClear();
        const checker = new StreamingChecker(
          logHeader('', ['prepare', 'promise', 'accept', 'accepted', 'decided']),
          { reportsImmediately: true },
        );
        let line = 1;
        const feed = (event: object): boolean => checker.feed(event as TraceEvent, ++line);
        for (let slot = 0; slot < elections; slot++) {
          const [ballot, value] = [slot + 1, `v${slot}`];
          feed({ at: 'p1', kind: 'prepare', ballot });
          for (const at of ['a1', 'a2', 'a3'])
            feed({ at, kind: 'promise', ballot, floor: slot, votes: [] });
          feed({ at: 'p1', kind: 'accept', ballot, slot, value });
          for (const at of ['a1', 'a2', 'a3']) feed({ at, kind: 'accepted', ballot, slot, value });
        }
        feed({
          at: 'a1',
          kind: 'accepted',
          ballot: elections,
          slot: elections - 1,
          value: 'wrong',
        });
        expect([...checker.candidateViolations.values()]).toMatchObject([
          { slot: elections - 1, line },
        ]);
        return stateOf.mock.calls.length;
      };
      // Quadratic work would give a ratio near 4.
      expect(countStateReads(400) / countStateReads(200)).toBeCloseTo(2, 1);
    },
  );
});
