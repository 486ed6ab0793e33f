import { describe, expect, it } from 'vitest';
import { fastPaxos, fastQuorums } from '../../model/fast.js';
import { chosenValues } from '../../model/learner.js';
import {
  BALLOTS_OF_FAST_MUTANTS,
  FAST_MUTANTS,
  fastWith,
} from '../../model/mutants/fast-mutants.js';
import { flexible, majorities, setsOfSize } from '../../model/quorum.js';
import type { Synod, Transition } from '../../model/synod.js';
import { initialCluster, saidIn, successors } from '../../model/synod.js';
import type { RandomNumbers } from '../base/random.js';
import { below, randomSequence } from '../base/random.js';
import { explore } from '../engine/engine.js';
import type { RunLike } from '../trace/from-run.js';
import { traceOfRun } from '../trace/from-run.js';
import type { Trace } from '../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CheckResult } from './pipeline.js';
import { check, checkParts } from './testing/harness.js';

const RUNS = process.env.PAXCHECK_SLOW === 'all' ? 1_000 : process.env.PAXCHECK_SLOW ? 20 : 6;

function randomRun(protocol: Synod, next: RandomNumbers, length: number): RunLike {
  const start = initialCluster(protocol);
  const transitions: Transition[] = [];
  for (let cluster = start; transitions.length < length; cluster = transitions.at(-1)!.next) {
    const ways = successors(protocol, cluster).filter(
      (way) =>
        JSON.stringify(way.next) !== JSON.stringify(cluster) ||
        (way.action.kind === 'crash' && below(next, 20) === 0),
    );
    if (ways.length === 0) break;
    transitions.push(ways[below(next, ways.length)]!);
  }
  return { start, transitions };
}

const traceOf = (
  [header, ...events]: readonly [TraceHeader, ...TraceEvent[]],
  changes: Partial<TraceHeader> = {},
): Trace => ({
  file: 'run',
  header: { ...header, ...changes },
  headerLine: 1,
  events: events.map((event, at) => ({ event, line: at + 2 })),
  warnings: [],
});

/** The same lines without an order between nodes. */
function perNode({ header, events, ...trace }: Trace): Trace {
  const counts = new Map<string, number>();
  const numbered = events.map(({ event, line }) => {
    const i = counts.get(event.at) ?? 0;
    counts.set(event.at, i + 1);
    return { event: { ...event, i }, line };
  });
  return {
    ...trace,
    header: { ...header, order: 'per-node' },
    events: numbered.sort((one, other) =>
      one.event.at < other.event.at
        ? -1
        : one.event.at > other.event.at
          ? 1
          : one.line - other.line,
    ),
  };
}

const wrongIn = ({ verdict, first }: CheckResult): string =>
  `${verdict} ${first?.rule ?? ''}`.trim();

describe('logs with fast ballots: what the model does', () => {
  const correct: readonly (readonly [string, Synod])[] = [
    ['A=3', fastPaxos(3, 3, 2)],
    ['A=4', fastPaxos(4, 3, 2)],
    [
      'A=4, the first and the third ballot',
      fastPaxos(4, 3, 2, { fast: { ballots: [1, 3], sets: fastQuorums(4) } }),
    ],
    [
      'A=5, majorities in phase 1',
      fastPaxos(5, 3, 2, {
        fast: { ballots: [1, 2], sets: fastQuorums(5), phase1: majorities(5).phase1 },
      }),
    ],
    [
      'A=4, flexible',
      fastPaxos(4, 3, 2, {
        quorums: flexible(4, 4, 1),
        fast: { ballots: [1], sets: setsOfSize(4, 3), phase1: setsOfSize(4, 4) },
      }),
    ],
  ];

  it.each(correct)(
    'conforms in random runs, in real order and node by node: %s',
    (_, protocol) => {
      const next = randomSequence(11);
      for (let run = 0; run < RUNS; run++) {
        const trace = traceOf(traceOfRun(protocol, randomRun(protocol, next, 5 + below(next, 40))));
        const results = [check(trace), checkParts([perNode(trace)])];
        expect(
          results.map(({ findings }) =>
            findings.map(({ line, rule, got }) => `${line} ${rule}: ${got}`),
          ),
        ).toEqual([[], []]);
        expect(
          results.map(({ verdict, tested }) => verdict === (tested ? 'conforms' : 'inconclusive')),
        ).toEqual([true, true]);
      }
    },
    300_000,
  );

  it.each(FAST_MUTANTS.map((mutant) => [mutant.id, mutant] as const))(
    '%s: what loses agreement is unsafe, and for no other reason than its rule',
    (_, mutant) => {
      const protocol = fastWith(mutant, mutant.acceptors, BALLOTS_OF_FAST_MUTANTS, 2);
      const shortest = explore(protocol, { symmetry: 'none' }).properties.find(
        ({ name }) => name === 'Agreement',
      )!.run!;
      const trace = traceOf(traceOfRun(protocol, shortest));
      expect([wrongIn(check(trace)), wrongIn(checkParts([perNode(trace)]))]).toEqual([
        `unsafe ${mutant.rule}`,
        `unsafe ${mutant.rule}`,
      ]);
      const next = randomSequence(5);
      for (let run = 0; run < RUNS; run++) {
        const random = randomRun(protocol, next, 30);
        const last = random.transitions.at(-1)!.next;
        // What else it can cost is not asked here.
        const { verdict, first } = check(traceOf(traceOfRun(protocol, random)), {
          explorations: { left: 0 },
        });
        if (chosenValues(saidIn(protocol, last)).length > 1) expect(verdict).toBe('unsafe');
        expect([undefined, mutant.rule]).toContain(first?.rule);
      }
    },
    300_000,
  );
});
