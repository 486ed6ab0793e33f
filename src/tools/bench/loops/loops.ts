/**
 * Microbenchmarks of the engine's inner loops. Where a loop has a simpler reference version, both
 * versions are measured. sample.ts provides the input states.
 */

import { PROPERTIES } from '../../../../model/properties/invariants.js';
import { synod } from '../../../../model/synod.js';
import { randomSequence } from '../../../base/random.js';
import { Search } from '../../../engine/paxos/bfs/search.js';
import { StateTable } from '../../../engine/paxos/bfs/visited.js';
import {
  createCombinedCheck,
  createStateCheck,
  isInCombinedCheck,
  loadAcceptorMasks,
  createAcceptorMasks,
} from '../../../engine/paxos/invariants/invariants.js';
import {
  type TabulatedState,
  type StateSpace,
  buildStateSpace,
} from '../../../engine/paxos/space/space.js';
import { successorsOf } from '../../../engine/paxos/space/successors.js';
import { planSweepLayout } from '../../../engine/paxos/sweep/sweep-layout.js';
import { Sweep } from '../../../engine/paxos/sweep/sweep.js';
import { runToCompletion } from '../../../engine/search-limits.js';
import { canonicalEntriesOf, successorSample } from './sample.js';

export interface MicroResult {
  /** An id that is stable across versions. */
  readonly id: string;
  /** The unit of work that each timing sample measures, such as one state. */
  readonly per: string;
  /** The measured nanoseconds per unit of work, with one entry for each timing sample. */
  readonly samples: readonly number[];
}

interface MicroBenchmark {
  readonly id: string;
  readonly per: string;
  /**
   * Runs the loop once and returns the number of units processed. Throws if the result is wrong.
   */
  readonly run: () => number;
}

const BATCH_SIZE = 256;
const KEY_COUNT = 1 << 19;
const SAMPLE_STATES = 20_000;

function tableLoops(): MicroBenchmark[] {
  const random = randomSequence(1);
  // The top eight bits of each key's last word must stay free, because the hash table stores its
  // own tag there.
  const keys = Uint32Array.from({ length: KEY_COUNT * 2 }, (_, index) =>
    index % 2 === 0 ? random() : random() >>> 8,
  );
  const newIndices = new Int32Array(BATCH_SIZE);
  const fillTableWith = (methodName: 'addAll' | 'addAnyWidth') => (): number => {
    const table = new StateTable(2, false);
    for (let index = 0; index < KEY_COUNT; index += BATCH_SIZE)
      table[methodName](
        keys.subarray(index * 2, (index + BATCH_SIZE) * 2),
        BATCH_SIZE,
        1,
        newIndices,
      );
    return assertCount(KEY_COUNT, table.size);
  };
  return [
    { id: 'table insert', per: 'random state', run: fillTableWith('addAll') },
    { id: 'table insert, any width', per: 'random state', run: fillTableWith('addAnyWidth') },
  ];
}

function canonicalLoop(space: StateSpace, sampleStates: readonly TabulatedState[]): MicroBenchmark {
  const rows = new Int32Array(space.tables.length);
  return {
    id: 'canonical form',
    per: 'successor, A5 B3 V2 full',
    run: () => {
      for (const state of sampleStates) {
        rows.set(state.rows);
        space.canonicalizer.canonicalize(state.sentMessages, rows);
      }
      return sampleStates.length;
    },
  };
}

const EXPECTED_STATES = 185_369;

function successorLoops(): MicroBenchmark[] {
  const space = buildStateSpace(synod(3, 3, 2), 'none', []);
  const sampleStates = successorSample(space, SAMPLE_STATES);
  return [
    {
      id: 'search',
      per: 'state, A3 B3 V2 none',
      run: () =>
        assertCount(
          EXPECTED_STATES,
          runToCompletion(new Search({ space, goal: { properties: [] } }).run()).distinct,
        ),
    },
    {
      id: 'sweep',
      per: 'state, A3 B3 V2 none',
      run: () => assertCount(EXPECTED_STATES, countBySweeping(space)),
    },
    {
      id: 'successorsOf',
      per: 'state, A3 B3 V2 none',
      run: () => {
        for (const { sentMessages, rows } of sampleStates) successorsOf(space, sentMessages, rows);
        return sampleStates.length;
      },
    },
  ];
}

function countBySweeping(space: StateSpace): number {
  const sweep = new Sweep(space, { properties: [] }, planSweepLayout(space, Infinity)!);
  return sweep.combineThreadResults([runToCompletion(sweep.run())]).result.distinct;
}

function checkLoops(space: StateSpace, sampleStates: readonly TabulatedState[]): MicroBenchmark[] {
  const [combinedCheck, masks] = [createCombinedCheck(space), createAcceptorMasks(space)];
  const checks = PROPERTIES.filter(
    (property) => property.kind === 'state' && isInCombinedCheck(space, property),
  ).map((property) => createStateCheck(space, property));
  const states = sampleStates.map((state) => ({ state, ...canonicalEntriesOf(space, state) }));
  const workUnit = 'state, A5 B3 V2 full';
  return [
    {
      id: 'all invariants',
      per: workUnit,
      run: () =>
        assertCount(
          states.length,
          states.filter(({ sentMessages, entries }) =>
            combinedCheck(sentMessages, loadAcceptorMasks(space, entries, masks)),
          ).length,
        ),
    },
    {
      id: 'all invariants, one by one',
      per: workUnit,
      run: () =>
        assertCount(
          states.length,
          states.filter(({ state: { sentMessages, rows } }) =>
            checks.every((check) => check(sentMessages, rows)),
          ).length,
        ),
    },
  ];
}

function assertCount(expected: number, count: number): number {
  if (count !== expected) throw new Error(`An inner loop returned ${count}; expected ${expected}.`);
  return count;
}

/**
 * Short loops are repeated for at least this many milliseconds, so that the clock can measure them.
 */
const MIN_SAMPLE_MS = 50;

function nanosecondsPerUnit({ run }: MicroBenchmark): number {
  const startTime = performance.now();
  let units = 0;
  while (performance.now() - startTime < MIN_SAMPLE_MS) units += run();
  return ((performance.now() - startTime) * 1e6) / units;
}

/** Takes `samples` interleaved samples of each loop, after one warm-up round. */
export function runMicroBenchmarks(samples: number, log: (line: string) => void): MicroResult[] {
  log('inner loops ...');
  const space = buildStateSpace(synod(5, 3, 2), 'full', []);
  const sampleStates = successorSample(space, SAMPLE_STATES);
  const loops = [
    ...tableLoops(),
    canonicalLoop(space, sampleStates),
    ...successorLoops(),
    ...checkLoops(space, sampleStates),
  ];
  const times = loops.map((): number[] => []);
  for (const loop of loops) nanosecondsPerUnit(loop);
  for (let round = 0; round < samples; round++)
    loops.forEach((loop, index) => times[index]!.push(nanosecondsPerUnit(loop)));
  return loops.map(({ id, per }, index) => ({ id, per, samples: times[index]! }));
}
