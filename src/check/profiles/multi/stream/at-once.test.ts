import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { LOG_BUGS, logHeader, logRun } from '../../../../corpus/log-run.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { LogChecker } from './log.js';

const RUNS = process.env.PAXCHECK_SLOW === 'all' ? 2_000 : process.env.PAXCHECK_SLOW ? 60 : 20;

const known = ({ suspicions, findings }: LogChecker): unknown => [
  [...suspicions.values()].map(({ slot, line, rule }) => [slot, line, rule]).sort(),
  findings,
];

describe('what is wrong in a log that goes on', () => {
  it(`is known at once, as if all slots were told of every event (${RUNS} runs, with and without bugs)`, () => {
    let wrong = 0;
    const cases = fc.record({
      seed: fc.integer(),
      steps: fc.integer({ min: 20, max: 200 }),
      slots: fc.integer({ min: 1, max: 6 }),
      bug: fc.option(fc.constantFrom(...LOG_BUGS), { nil: undefined }),
    });
    fc.assert(
      fc.property(cases, ({ seed, steps, slots, bug }) => {
        const next = randomNumbers(seed, 0);
        const events = logRun({
          steps,
          slots,
          random: () => next() / 2 ** 32,
          ...(bug !== undefined && { bug }),
        });
        const [some, all] = [
          new LogChecker(logHeader('a run'), { eager: true }),
          new LogChecker(logHeader('a run'), { eager: true, quiet: false }),
        ];
        for (const [at, event] of events.entries()) {
          for (const log of [some, all]) log.feed(event, at + 2);
          expect(known(some)).toEqual(known(all));
          if (at % 50 === 0) expect(some.end()).toEqual(all.end());
        }
        expect(some.end()).toEqual(all.end());
        expect(some.end()).toEqual(all.end());
        wrong += Number(some.suspicions.size > 0);
      }),
      { numRuns: RUNS },
    );
    expect(wrong).toBeGreaterThan(RUNS / 30);
  });

  it(
    'takes a time in proportion to its elections (A=3, 20,000 elections)',
    { timeout: 10_000 },
    () => {
      const log = new LogChecker(
        logHeader('', ['prepare', 'promise', 'accept', 'accepted', 'decided']),
        { eager: true },
      );
      let line = 1;
      const feed = (event: object): boolean => log.feed(event as TraceEvent, ++line);
      for (let slot = 0; slot < 20_000; slot++) {
        const [ballot, value] = [slot + 1, `v${slot}`];
        feed({ at: 'p1', kind: 'prepare', ballot });
        for (const at of ['a1', 'a2', 'a3'])
          feed({ at, kind: 'promise', ballot, floor: slot, votes: [] });
        feed({ at: 'p1', kind: 'accept', ballot, slot, value });
        for (const at of ['a1', 'a2', 'a3']) feed({ at, kind: 'accepted', ballot, slot, value });
      }
      feed({ at: 'a1', kind: 'accepted', ballot: 20_000, slot: 19_999, value: 'wrong' });
      expect([...log.suspicions.values()]).toMatchObject([{ slot: 19_999, line }]);
    },
  );
});
