import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { logHeader } from '../../../../corpus/log-run.js';
import { regularRun, withPairs } from '../../../../corpus/regular-run.js';
import type { TracedEvent, TraceTaker } from '../../../../trace/trace.js';
import { TraceReader } from '../../../../trace/trace.js';
import { writeTrace } from '../../../../trace/write.js';
import type { LogOptions } from '../slots/limits.js';
import { AlikeEvents } from './alike-events.js';
import { LogChecker } from './log.js';
import { endPass } from './selection.js';

const RUNS = process.env.PAXCHECK_SLOW === 'all' ? 5_000 : process.env.PAXCHECK_SLOW ? 200 : 50;

/** All that is known of a log after its last line. */
function standing(log: LogChecker): unknown {
  const { exercised, looked, wrong } = endPass(log);
  const {
    events,

    findings,
    suspicions,
    notJudged,
    slotCount,
    supposed,
    hidesPromises,
    excluded,
    configurations: { uses, disputes },
    slots: { pages },
  } = log;
  const slots = [...pages.slots()].map((slot) => [
    slot,
    pages.valuesOf(slot),
    pages.ballotsOf(slot).known,
    log.slots.settledIn(slot),
  ]);
  return {
    exercised,
    looked,
    wrong,
    events,

    findings,
    suspicions,
    notJudged,
    slotCount,
    supposed,
    hidesPromises,
    excluded: excluded.count,
    uses,
    disputes: disputes.length,
    slots,
    upto: log.upto,
    applied: log.applied.lowest,
  };
}

/** Reads the log piece by piece; what was told of its events, and how it stands then. */
function read(
  text: string,
  piece: number,
  options: LogOptions,
  takerFor: (log: LogChecker, held: TracedEvent[]) => Pick<TraceTaker, 'event' | 'skip'>,
): unknown {
  const bytes = Buffer.from(text);
  const held: TracedEvent[] = [];
  let log: LogChecker | undefined;
  const reader = new TraceReader('log', ({ header }) => ({
    ...takerFor((log = new LogChecker(header, options)), held),
    end: () => undefined,
  }));
  for (let start = 0; start < bytes.length; start += piece)
    reader.push(bytes.subarray(start, start + piece));
  reader.end();
  return { held, standing: standing(log!) };
}

const hidden = fc.subarray<string>([...logHeader('').complete, 'configure']);
const cases = fc.record({
  seed: fc.integer(),
  slots: fc.constantFrom(5, 40, 100),
  odd: fc.constantFrom(0, 0.01, 0.05, 0.2),
  arePairs: fc.boolean(),
  values: fc.constantFrom<unknown[]>(
    ['x', 'a longer value', 'é'],
    [{ put: 1 }, { put: 2, at: 'x' }, 7],
    ['5 bytes', '12 bytes'],
  ),
  hidden: fc.oneof(
    fc.constant<string[]>([]),
    fc.constant<string[]>(['prepare', 'promise', 'crash', 'restart']),
    hidden,
  ),
  shown: fc.constantFrom(0, 0.5),
  ballots: fc.constantFrom(2, 8),
  since: fc.constantFrom(undefined, undefined, undefined, 2),
  piece: fc.constantFrom(500, 5_000, 1_000_000),
});

it(`lines that are like others mean to the checker what they say (${RUNS} logs, with what is rare, wrong and hidden)`, () => {
  let [taken, all] = [0, 0];
  fc.assert(
    fc.property(
      cases,
      ({ seed, slots, odd, arePairs, values, hidden: left, shown, ballots, since, piece }) => {
        const next = randomNumbers(seed, 0);
        const random = (): number => next() / 2 ** 32;
        const events = regularRun(slots, odd, values, random);
        const run = (arePairs ? withPairs(events) : events).filter(
          ({ kind }) => !left.includes(kind) || random() < shown,
        );
        const complete = [...logHeader('').complete, 'configure'].filter(
          (kind) => !left.includes(kind),
        );
        const text = writeTrace(
          {
            ...logHeader('', complete),
            ...(arePairs && { ballots: { kind: 'pair' } }),
            ...(since !== undefined && { since }),
          },
          run,
        );
        const slow = read(text, piece, { ballots }, (log, held) => ({
          event: (event, line) => {
            log.feed(event, line);
            held.push({ event, line });
          },
        }));
        const quick = read(text, piece, { ballots }, (log, held) => {
          const alike = new AlikeEvents(log, (event, line) => void held.push({ event, line }));
          return {
            event: (event, line) => {
              log.feed(event, line);
              alike.learn(event, line);
              held.push({ event, line });
            },
            skip: (bytes, start, line) => {
              const skipped = alike.skip(bytes, start, line);
              taken += skipped?.lines ?? 0;
              return skipped;
            },
          };
        });
        all += run.length;
        // To look for differences takes long.
        if (!isDeepStrictEqual(quick, slow)) expect(quick).toEqual(slow);
      },
    ),
    { numRuns: RUNS },
  );
  expect(taken).toBeGreaterThan(all / 10);
}, 600_000);
