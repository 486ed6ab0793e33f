import { describe, expect, it } from 'vitest';
import { WHOLE_MUTANTS } from '../../model/whole-log/mutants.js';
import { majorities } from '../../model/quorum.js';
import type { WholeAction, WholeState } from '../../model/whole-log/cluster.js';
import { wholeCluster } from '../../model/whole-log/cluster.js';
import type { Stamp } from '../../model/whole-log/whole.js';
import { below, randomSequence } from '../base/random.js';
import { exploreProtocol } from '../engine/protocol.js';
import type { ProtocolRun } from '../engine/protocol.js';
import { check, readTraces } from '../index.js';
import { traceOfWholeRun } from './from-whole-run.js';

async function judged(
  run: ProtocolRun<WholeState, WholeAction>,
  stamp: Stamp,
  acceptors = 3,
): Promise<ReturnType<typeof check>> {
  const lines = traceOfWholeRun(run, { stamp, quorums: majorities(acceptors), id: 'run' });
  for await (const trace of readTraces(lines.map((line) => JSON.stringify(line)).join('\n'), 'run'))
    return check(trace);
  throw new Error('no trace');
}

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const RUNS = SLOW ? 100 : 30;

describe('runs of logs that are adopted as a whole, as logs', () => {
  it.each(['entry', 'history'] as const)(
    `those of the reference conform (A=3 B=3, two entries, %s, ${RUNS} at random)`,
    async (stamp) => {
      const { initial, next } = wholeCluster({ stamp, acceptors: 3, ballots: 3, length: 2 });
      const random = randomSequence(3);
      let chosen = 0;
      for (let run = 0; run < RUNS; run++) {
        const transitions = [];
        for (let state = initial, step = 0; step < 40; step++) {
          const steps = next(state).filter(
            (one) => JSON.stringify(one.next) !== JSON.stringify(state),
          );
          if (steps.length === 0) break;
          transitions.push(steps[below(random, steps.length)]!);
          state = transitions.at(-1)!.next;
        }
        const { verdict, findings, trace } = await judged({ start: initial, transitions }, stamp);
        expect([verdict, findings]).toEqual(['conforms', []]);
        if (trace.events.some(({ event }) => event.kind === 'chosen')) chosen++;
      }
      expect(chosen).toBeGreaterThan(RUNS / 5);
    },
    60_000,
  );

  // The last one takes a minute. That agreement is lost without any of them, model/whole-log/cluster.test.ts shows.
  it.each(
    WHOLE_MUTANTS.filter(
      ({ id }) =>
        process.env.PAXCHECK_SLOW === 'all' ||
        (SLOW ? id !== 'chosen-has-votes' : id === 'adopts-most-up-to-date'),
    ),
  )(
    'the one without $id breaks that rule first, and then agreement',
    async ({ id, ballots, length }) => {
      const { properties } = exploreProtocol(
        wholeCluster({ stamp: 'entry', acceptors: 3, ballots, length, without: id }),
      );
      const { verdict, findings } = await judged(
        properties.find(({ name }) => name === 'Agreement')!.run!,
        'entry',
      );
      expect([verdict, findings[0]!.rule, findings.at(-1)!.rule]).toEqual([
        'unsafe',
        id,
        'agreement',
      ]);
    },
    300_000,
  );
});
