import { describe, expect, it } from 'vitest';
import { majorities } from '../../model/quorum.js';
import { type WholeAction, type WholeState, wholeCluster } from '../../model/whole-log/cluster.js';
import { WHOLE_LOG_MUTANTS } from '../../model/whole-log/mutants.js';
import type { Stamp } from '../../model/whole-log/whole-log.js';
import { randomBelow, randomSequence } from '../base/random.js';
import { exploreProtocol, type ProtocolRun } from '../engine/general/protocol.js';
import { check, readTraces } from '../index.js';
import { sampleSize } from '../testing/sample.js';
import { traceOfWholeLogRun } from './from-whole-log-run.js';

async function checkRun(
  run: ProtocolRun<WholeState, WholeAction>,
  stamp: Stamp,
  acceptors = 3,
): Promise<ReturnType<typeof check>> {
  const lines = traceOfWholeLogRun(run, { stamp, quorums: majorities(acceptors), id: 'run' });
  for await (const trace of readTraces(lines.map((line) => JSON.stringify(line)).join('\n'), 'run'))
    return check(trace);
  throw new Error('no trace');
}

const IS_SLOW = process.env.PAXCHECK_SLOW !== undefined;
const RUN_COUNT = sampleSize(30, 100);

describe('traces of whole-log model runs', () => {
  it.each(['entry', 'history'] as const)(
    `runs of the reference model conform (A=3 B=3, two entries, %s, ${RUN_COUNT} random runs)`,
    { tags: 'long', timeout: 60_000 },
    async (stamp) => {
      const { initial, next } = wholeCluster({ stamp, acceptors: 3, ballots: 3, length: 2 });
      const random = randomSequence(3);
      let runsWithChosen = 0;
      for (let run = 0; run < RUN_COUNT; run++) {
        const transitions = [];
        for (let state = initial, step = 0; step < 40; step++) {
          const steps = next(state).filter(
            (transition) => JSON.stringify(transition.next) !== JSON.stringify(state),
          );
          if (steps.length === 0) break;
          transitions.push(steps[randomBelow(random, steps.length)]!);
          state = transitions.at(-1)!.next;
        }
        const { verdict, findings, trace } = await checkRun({ start: initial, transitions }, stamp);
        expect([verdict, findings]).toEqual(['conforms', []]);
        if (trace.events.some(({ event }) => event.kind === 'chosen')) runsWithChosen++;
      }
      expect(runsWithChosen).toBeGreaterThan(RUN_COUNT / 5);
    },
  );

  it.each(WHOLE_LOG_MUTANTS.filter(({ id }) => IS_SLOW || id === 'adopts-most-up-to-date'))(
    'the mutant without $id violates that rule first, and then agreement',
    { tags: 'long', timeout: 60_000 },
    async ({ id, ballots, length, stamp = 'entry' }) => {
      const { properties } = exploreProtocol(
        wholeCluster({ stamp, acceptors: 3, ballots, length, without: id }),
      );
      const { verdict, findings } = await checkRun(
        properties.find(({ name }) => name === 'Agreement')!.run!,
        stamp,
      );
      expect([verdict, findings[0]!.rule, findings.at(-1)!.rule]).toEqual([
        'unsafe',
        id,
        'agreement',
      ]);
    },
  );
});
