import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { randomNumbers } from '../../../../base/random.js';
import { logHeader } from '../../../../testing/multi-paxos-simulator.js';
import { sampleSize } from '../../../../testing/sample.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { findViolations } from '../../../diagnosis/contradiction.js';
import { compileTrace, MAX_BALLOTS_PER_DECISION } from '../../../rules/compile.js';
import { isSafetyFinding } from '../../../rules/finding.js';
import { readDecision } from '../../../single-decree/reading.js';
import { impactOf } from '../../../types/analysis.js';
import { type SlotTrace, SlotProjector } from './slot-traces.js';

const RUNS = sampleSize(150, 5_000);
const EVENT_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];
const ACCEPTORS = ['a1', 'a2', 'a3'];

/**
 * Generates many elections, some of which propose in slot 0, with occasional invalid or missing
 * events.
 */
function generateElections(seed: number, electionTotal: number): TraceEvent[] {
  const nextRandom = randomNumbers(seed, 0);
  const chance = (probability: number): boolean => nextRandom() / 2 ** 32 < probability;
  const votes = new Map<string, { ballot: number; value: string; slot: number }>();
  const events: object[] = [];
  for (let ballot = 1; ballot <= electionTotal; ballot++) {
    if (!chance(0.01)) events.push({ at: chance(0.5) ? 'p1' : 'p2', kind: 'prepare', ballot });
    const promisers = ACCEPTORS.filter(() => chance(0.8));
    for (const at of promisers) {
      const vote = chance(0.01) ? undefined : votes.get(at);
      events.push({
        at,
        kind: 'promise',
        ballot: chance(0.01) ? Math.max(1, ballot - 2) : ballot,
        votes: vote === undefined ? [] : [vote],
      });
    }
    if (!chance(0.15) || (promisers.length < 2 && !chance(0.1))) continue;
    const highestVote = promisers
      .flatMap((at) => votes.get(at) ?? [])
      .sort((a, b) => b.ballot - a.ballot)[0];
    const value = highestVote?.value ?? `v${ballot}`;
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

function projectSlotZero(events: readonly TraceEvent[], maxUnfiltered: number): SlotTrace {
  const header = logHeader('elections', EVENT_KINDS);
  const projector = new SlotProjector(header, [0], () => header, maxUnfiltered);
  for (const [at, event] of events.entries()) projector.feed(event, at + 2);
  return projector.traces({ file: 'run', headerLine: 1 })[0]!;
}

describe('a slot that sees many elections', () => {
  it(
    'has the same first violation with and without election ' +
      `filtering (A=3, ${RUNS} runs of up to 40 elections)`,
    { tags: 'long' },
    async () => {
      let [omittedCount, violationCount] = [0, 0];
      await fc.assert(
        fc.property(fc.integer(), fc.integer({ min: 5, max: 40 }), (seed, electionTotal) => {
          const events = generateElections(seed, electionTotal);
          const [filteredSlot, unfilteredSlot] = [
            projectSlotZero(events, 0),
            projectSlotZero(events, Infinity),
          ];
          const [filteredResult, unfilteredResult] = [filteredSlot, unfilteredSlot].map(
            ({ trace }) => readDecision(trace, { explorations: { left: 0 } }),
          );
          const [expectedFinding, actualFinding] = [unfilteredResult, filteredResult].map(
            (result) => result!.findings.find(isSafetyFinding),
          );
          expect([
            impactOf(filteredResult!),
            actualFinding?.line,
            actualFinding?.rule,
            actualFinding?.got,
          ]).toEqual([
            impactOf(unfilteredResult!),
            expectedFinding?.line,
            expectedFinding?.rule,
            expectedFinding?.got,
          ]);
          omittedCount += unfilteredSlot.trace.events.length - filteredSlot.trace.events.length;
          violationCount += Number(expectedFinding !== undefined);
        }),
        { numRuns: RUNS },
      );
      expect(omittedCount).toBeGreaterThan(4 * RUNS);
      expect(violationCount).toBeGreaterThan(RUNS / 10);
      expect(violationCount).toBeLessThan((9 * RUNS) / 10);
    },
  );

  it.runIf(process.env.PAXCHECK_SLOW)(
    'is checked however many elections there are (A=3, 100,001 elections) [vote-has-proposal]',
    () => {
      const header = logHeader('elections', EVENT_KINDS);
      const projector = new SlotProjector(header, [0]);
      let line = 1;
      const feed = (event: object): void => projector.feed(event as TraceEvent, ++line);
      const electionCount = MAX_BALLOTS_PER_DECISION.all + 1;
      for (let ballot = 1; ballot <= electionCount; ballot++) {
        feed({ at: 'p1', kind: 'prepare', ballot });
        for (const at of ACCEPTORS) feed({ at, kind: 'promise', ballot, votes: [] });
      }
      feed({ at: 'p1', kind: 'accept', ballot: electionCount, slot: 0, value: 'x' });
      feed({ at: 'a1', kind: 'accepted', ballot: electionCount, slot: 0, value: 'y' });
      const [{ trace }] = projector.traces({ file: 'run', headerLine: 1 }) as [SlotTrace];
      expect(findViolations(compileTrace(trace), trace.events)).toMatchObject([
        { rule: 'vote-has-proposal', line },
      ]);
    },
  );
});
