import fc from 'fast-check';
import { expect, it } from 'vitest';
import { begins } from '../../../../model/whole-log/whole.js';
import { Reigns } from './reigns.js';
import type { SharedLog } from './shared-log.js';
import { cut, parting, SharedLogs } from './shared-log.js';

const has = (log: SharedLog, beginning: SharedLog): boolean => begins(...parting(beginning, log));

/** Leaders begin in any order of ballots, and some of their entries are chosen later. */
const steps = fc.array(
  fc.oneof(
    fc.record({ ballot: fc.integer({ min: 1, max: 12 }), from: fc.nat(), writes: fc.nat(3) }),
    fc.record({ choose: fc.nat(), more: fc.integer({ min: 1, max: 3 }) }),
  ),
  { maxLength: 40 },
);

it('the longest log chosen below, and the later leader that lacks one, are found as by looking at all ballots', () => {
  fc.assert(
    fc.property(steps, (all) => {
      const [logs, reigns] = [new SharedLogs(), new Reigns()];
      const led = () => [...reigns.all].filter(({ log }) => log !== undefined);
      for (const [index, step] of all.entries()) {
        if ('ballot' in step) {
          const reign = reigns.of(step.ballot);
          if (reign.log !== undefined) continue;
          const below = led().filter(({ ballot }) => ballot < step.ballot);
          const lengths = below.map(({ chosen }) => chosen);
          expect(reigns.chosenBelow(step.ballot)?.log.length ?? 0).toBe(Math.max(0, ...lengths));
          const log = logs.ledBy(step.ballot, below[step.from % below.length]?.log ?? logs.empty);
          reigns.begin(reign, 'n1', { ...log, length: log.length + step.writes });
        } else {
          const reign = led()[step.choose % led().length];
          if (reign === undefined || reign.log!.length <= reign.chosen) continue;
          const log = reigns.choose(
            reign,
            Math.min(reign.log!.length, reign.chosen + step.more),
            index,
          );
          expect(log).toEqual(cut(reign.log!, reign.chosen));
          expect(reigns.lackingLater(reign) !== undefined).toBe(
            led().some((later) => later.ballot > reign.ballot && !has(later.log!, log)),
          );
        }
      }
    }),
    { numRuns: 300 },
  );
});
