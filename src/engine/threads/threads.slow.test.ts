import { Worker } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { combinePartialCounts, countShare } from '../paxos/count/count.js';
import { buildExploration, explore, planExploration, type Exploration } from '../paxos/engine.js';
import { exploreOptionsOf, buildProtocol, type ModelConfig } from '../paxos/model-config.js';
import { runToCompletion } from '../search-limits.js';
import { SharedPartitionGroup, allocateSearchMemory } from './shared-search.js';
import { exploreConfig } from './threads.nodejs.js';

/**
 * Removes the memory use and thread count from an exploration result. No other field may depend on
 * the number of threads.
 */
const comparableFields = ({
  bytes: _,
  threads: __,
  ...exploration
}: Exploration & { threads?: number }): unknown => exploration;

describe('a multi-threaded search has the same counts, findings and runs as one thread', () => {
  const configs: (ModelConfig & { mutant?: string })[] = [
    { acceptors: 3, ballots: 3, values: 2, reduce: true },
    { acceptors: 3, ballots: 3, values: 2, symmetry: 'none', exhaust: true },
    { acceptors: 3, ballots: 3, values: 2 },
    { acceptors: 4, ballots: 2, values: 2, symmetry: 'acceptors' },
    // In some of these mutants a crash changes the state without sending a message, so a state can
    // recur in a later search level.
    ...['A1', 'A7', 'P9', 'L6', 'D2', 'Q1'].map((mutant) => ({
      mutant,
      acceptors: 3,
      ballots: mutant === 'A1' ? 3 : 2,
      values: 2,
      exhaust: true,
    })),
  ];
  it.each(configs)(
    '$mutant (A=$acceptors B=$ballots V=$values), on 2 threads, and on 3 in the slow tests',
    async (config) => {
      const singleThreadResult = comparableFields(
        explore(buildProtocol(config), { ...exploreOptionsOf(config), sweep: false }),
      );
      for (const threads of [2, 3])
        expect(
          comparableFields(
            await exploreConfig(config, { threads, soloStates: 1000, sweep: false }),
          ),
        ).toEqual(singleThreadResult);
    },
  );

  it('agreement counterexamples have the known shortest lengths (2 threads)', async () => {
    for (const { id, acceptors, ballots, values, length } of KNOWN_LENGTHS.filter(
      ({ id: mutantId, property }) =>
        ['A1', 'A2', 'L7'].includes(mutantId) && property === undefined,
    )) {
      const { properties } = await exploreConfig(
        { mutant: id, acceptors, ballots, values, properties: ['Agreement'] },
        { threads: 2, soloStates: 1000, sweep: false },
      );
      expect([
        id,
        properties.find(({ name }) => name === 'Agreement')?.run?.transitions.length ?? null,
      ]).toEqual([id, length]);
    }
  });
});

describe('worker threads', () => {
  it.each([
    { acceptors: 3, ballots: 3, values: 2 },
    { mutant: 'D2', acceptors: 3, ballots: 2, values: 2, exhaust: true },
  ])(
    'continue from the level that the main thread reached: $mutant (A=$acceptors B=$ballots)',
    async (config) => {
      const lengths: number[] = [];
      const { threads } = await exploreConfig(config, {
        threads: 2,
        soloStates: 200,
        sweep: false,
        progress: ({ length }) => lengths.push(length!),
      });
      expect(threads).toBe(2);
      expect(lengths).toEqual([...lengths].sort((first, second) => first - second));
    },
  );

  it('can split a count in three and still match the sweep (A=4 B=3 V=2)', () => {
    const protocol = buildProtocol({ acceptors: 4, ballots: 3, values: 2 });
    const plan = planExploration(protocol, {});
    const partialCounts = [0, 1, 2].map((workItem) =>
      runToCompletion(countShare(plan.space, plan.goal, Infinity, () => workItem++ % 3 === 0))!,
    );
    expect(
      comparableFields(buildExploration(plan, combinePartialCounts(plan.space, partialCounts)!)),
    ).toEqual(comparableFields(explore(protocol)));
  });

  it.each([
    { acceptors: 5, ballots: 4, values: 2 },
    { mutant: 'P3', acceptors: 3, ballots: 3, values: 2 },
  ])(
    'match one thread, whether or not the space can be counted: $mutant (A=$acceptors B=$ballots)',
    async (config) => {
      const threadedResult = await exploreConfig(config, { threads: 2, soloStates: 0 });
      expect(threadedResult.threads).toBe(2);
      expect(comparableFields(threadedResult)).toEqual(
        comparableFields(await exploreConfig(config, { threads: 1 })),
      );
    },
  );
});

describe('a limit gives an inconclusive result with its coverage', () => {
  const config: ModelConfig = { acceptors: 3, ballots: 3, values: 2, symmetry: 'none' };
  it.each([1, 2])('for the state, memory and time limits (%i threads)', async (threads) => {
    for (const [limit, options] of [
      ['states', { maxStates: 10_000 }],
      ['memory', { maxBytes: 1_000_000 }],
      ['time', { interrupted: () => 'time' as const }],
    ] as const) {
      const result = await exploreConfig(config, {
        threads,
        soloStates: 1000,
        sweep: false,
        ...options,
      });
      expect([result.verdict, result.limit, result.complete]).toEqual([
        'inconclusive',
        limit,
        false,
      ]);
      expect(result.frontier).toBeGreaterThan(0);
      expect(
        result.properties.filter(({ kind, holds }) => kind !== 'possibility' && holds === true),
      ).toEqual([]);
    }
  });
});

describe('the shared partition group', () => {
  it('delivers every state once, even if a mailbox overflows (2 partitions, 60,000 states in one round)', () => {
    const sharedMemory = allocateSearchMemory(2, 2, 0);
    const [first, second] = [
      new SharedPartitionGroup(sharedMemory, 0, 0),
      new SharedPartitionGroup(sharedMemory, 1, 0),
    ];
    const status = {
      unexpandedCount: 0,
      nextLevelCount: 0,
      storedCount: 0,
      bytes: 0,
      stopCode: 0,
      wantsCheckpoint: false,
      findingKeys: new Map(),
    };
    const receivedStates: number[] = [];
    let rounds = 0;
    for (let pendingCount = 1; pendingCount > 0; rounds++) {
      first.collect(() => expect.unreachable());
      second.collect((keys, index) => receivedStates.push(keys[index]!));
      let postedCount = 0;
      if (rounds === 0)
        for (; postedCount < 60_000; postedCount++)
          first.post(1, Uint32Array.of(postedCount + 1, 7), 0);
      expect(first.hasBacklog).toBe(rounds < 3);
      expect(first.arriveAtBarrier({ ...status, unexpandedCount: postedCount })).toBe(false);
      expect(second.arriveAtBarrier(status)).toBe(true);
      expect(first.arriveAtBarrier(status)).toBe(true);
      pendingCount = first
        .statuses()
        .reduce((sum, partitionStatus) => sum + partitionStatus.unexpandedCount, 0);
      expect(second.statuses()).toEqual(first.statuses());
    }
    expect(rounds).toBeGreaterThan(3);
    expect(receivedStates).toEqual(Array.from({ length: 60_000 }, (_, index) => index + 1));
  });

  it('does not pass the barrier on a late notification from an earlier round', async () => {
    const sharedMemory = allocateSearchMemory(2, 2, 0);
    const notifier = new Worker(
      'const { workerData: gate, parentPort } = require("node:worker_threads"); ' +
        'parentPort.postMessage(0); for (;;) Atomics.notify(new Int32Array(gate), 1);',
      { eval: true, workerData: sharedMemory.barrier },
    );
    try {
      await new Promise((resolve) => notifier.once('message', resolve));
      const group = new SharedPartitionGroup(sharedMemory, 0, 50);
      const status = {
        unexpandedCount: 0,
        nextLevelCount: 0,
        storedCount: 0,
        bytes: 0,
        stopCode: 0,
        wantsCheckpoint: false,
        findingKeys: new Map(),
      };
      for (let attempt = 0; attempt < 5; attempt++)
        expect(group.arriveAtBarrier(status)).toBe(false);
    } finally {
      await notifier.terminate();
    }
  });
});
