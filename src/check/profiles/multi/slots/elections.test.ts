import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { logHeader } from '../../../../corpus/log-run.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { readDecision } from '../../../single-decree/reading.js';
import { findingsIn } from '../../../diagnosis/contradiction.js';
import { compile, MAX_BALLOTS } from '../../../rules/compile.js';
import { isSerious } from '../../../rules/finding.js';
import type { SlotTrace } from './slot-traces.js';
import { LogProjector } from './slot-traces.js';

const RUNS = process.env.PAXCHECK_SLOW === undefined ? 150 : 5_000;
const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];
const ACCEPTORS = ['a1', 'a2', 'a3'];

/** Many elections, in some of which something is proposed in slot 0; now and then a line that should not be there, or is not. */
function elections(seed: number, count: number): TraceEvent[] {
  const next = randomNumbers(seed, 0);
  const chance = (odds: number): boolean => next() / 2 ** 32 < odds;
  const votes = new Map<string, { ballot: number; value: string; slot: number }>();
  const events: object[] = [];
  for (let ballot = 1; ballot <= count; ballot++) {
    if (!chance(0.01)) events.push({ at: chance(0.5) ? 'p1' : 'p2', kind: 'prepare', ballot });
    const promised = ACCEPTORS.filter(() => chance(0.8));
    for (const at of promised) {
      const vote = chance(0.01) ? undefined : votes.get(at);
      events.push({
        at,
        kind: 'promise',
        ballot: chance(0.01) ? Math.max(1, ballot - 2) : ballot,
        votes: vote === undefined ? [] : [vote],
      });
    }
    if (!chance(0.15) || (promised.length < 2 && !chance(0.1))) continue;
    const highest = promised
      .flatMap((at) => votes.get(at) ?? [])
      .sort((one, other) => other.ballot - one.ballot)[0];
    const value = highest?.value ?? `v${ballot}`;
    events.push({ at: 'p1', kind: 'accept', ballot, slot: 0, value });
    for (const at of ACCEPTORS) {
      if (!chance(0.4)) continue;
      const vote = {
        ballot: chance(0.02) ? Math.max(1, ballot - 1) : ballot,
        value: chance(0.02) ? 'wrong' : value,
        slot: 0,
      };
      events.push({ at, kind: 'accepted', ...vote });
      votes.set(at, vote);
    }
  }
  return events as TraceEvent[];
}

function lookedAt(events: readonly TraceEvent[], few: number): SlotTrace {
  const header = logHeader('elections', KINDS);
  const projector = new LogProjector(header, [0], () => header, few);
  for (const [at, event] of events.entries()) projector.feed(event, at + 2);
  return projector.traces({ file: 'run', headerLine: 1 })[0]!;
}

describe('a slot that many ballots pass by', () => {
  it(`is judged as if all of them were looked at (A=3, ${RUNS} runs of up to 40 elections)`, () => {
    let [left, wrong] = [0, 0];
    fc.assert(
      fc.property(fc.integer(), fc.integer({ min: 5, max: 40 }), (seed, count) => {
        const events = elections(seed, count);
        const [some, all] = [lookedAt(events, 0), lookedAt(events, Infinity)];
        const [one, other] = [some, all].map(({ trace }) =>
          readDecision(trace, { explorations: { left: 0 } }),
        );
        const [first, found] = [other, one].map((result) => result!.findings.find(isSerious));
        expect([one!.impact, found?.line, found?.rule, found?.got]).toEqual([
          other!.impact,
          first?.line,
          first?.rule,
          first?.got,
        ]);
        left += all.trace.events.length - some.trace.events.length;
        wrong += Number(first !== undefined);
      }),
      { numRuns: RUNS },
    );
    expect(left).toBeGreaterThan(4 * RUNS);
    expect(wrong).toBeGreaterThan(RUNS / 10);
    expect(wrong).toBeLessThan((9 * RUNS) / 10);
  });

  it.runIf(process.env.PAXCHECK_SLOW)(
    'is looked at however many they are (A=3, 100,001 elections) [vote-has-proposal]',
    () => {
      const header = logHeader('elections', KINDS);
      const projector = new LogProjector(header, [0]);
      let line = 1;
      const feed = (event: object): void => projector.feed(event as TraceEvent, ++line);
      const elections = MAX_BALLOTS.all + 1;
      for (let ballot = 1; ballot <= elections; ballot++) {
        feed({ at: 'p1', kind: 'prepare', ballot });
        for (const at of ACCEPTORS) feed({ at, kind: 'promise', ballot, votes: [] });
      }
      feed({ at: 'p1', kind: 'accept', ballot: elections, slot: 0, value: 'x' });
      feed({ at: 'a1', kind: 'accepted', ballot: elections, slot: 0, value: 'y' });
      const [{ trace }] = projector.traces({ file: 'run', headerLine: 1 }) as [SlotTrace];
      expect(findingsIn(compile(trace), trace.events)).toMatchObject([
        { rule: 'vote-has-proposal', line },
      ]);
    },
  );
});
