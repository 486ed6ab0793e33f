import { describe, expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../../src/base/random.js';
import { type CheckResult, checkNodeLogs, toNodeLogs } from '../../../src/check/pipeline.js';
import { sampleSize } from '../../../src/testing/sample.js';
import type { TraceEvent, TraceHeader } from '../../../src/trace/wire/wire.js';
import type { Bug, Settings } from './messages.js';
import { type StoreEvent, DEFAULT_SETTINGS, runStore, storeTrace } from './simulation.js';

const SEEDS = Array.from({ length: sampleSize(2, 30) }, (_, index) => index + 1);

function settingsOf(seed: number): Settings {
  const numbers = randomSequence(seed);
  const random = (count: number): number => randomBelow(numbers, count);
  return {
    ...DEFAULT_SETTINGS,
    durationMs: 300,
    logsResends: true,
    hasLocalReads: true,
    clientCount: 5,
    slotsPerSnapshot: random(2) === 0 ? 4 : Infinity,
    storesDecisions: random(2) === 0,
    logsAtServers: random(3) > 0,
    maxBatchSize: 1 + random(3),
    batchesPerTick: 1 + random(3),
    maxOpenSlots: 2 + random(6),
    latePercent: random(20),
    faultyServer: `n${1 + (seed % 3)}`,
  };
}

/** Checks one file per node, without searching for a violation's impact. */
function checkFiles(
  run: readonly StoreEvent[],
  settings: Settings,
  trust: 'log' | 'harness',
): Promise<CheckResult> {
  const { events: _count, ...header } = JSON.parse(
    storeTrace([], 'per-node', settings),
  ) as TraceHeader;
  const traces = header.nodes.map(({ id }) => {
    const events = run
      .filter(({ at }) => at === id)
      .map((event, i) => ({ event: { ...event, i } as TraceEvent, line: i + 2 }));
    return { file: id, header, headerLine: 1, events, warnings: [] };
  });
  return checkNodeLogs(toNodeLogs(traces), trust, { explorations: { left: 0 } });
}

describe('the per-node traces of a busy store', () => {
  it.each(SEEDS)('conform if they are complete (seed %i)', { tags: 'long' }, async (seed) => {
    const settings = settingsOf(seed);
    const { verdict } = await checkFiles(runStore(seed, undefined, settings), settings, 'log');
    expect(verdict).toBe('conforms');
  });

  it.each(SEEDS)(
    'have a valid order if they lack their start (seed %i)',
    { tags: 'long' },
    async (seed) => {
      const settings = settingsOf(seed);
      const run = runStore(seed, undefined, settings);
      const cut = randomBelow(randomSequence(seed), run.length >> 1);
      const { evidence } = await checkFiles(run.slice(cut), settings, 'log');
      expect(evidence!.gaps.map(({ kind }) => kind)).not.toContain('no-valid-order');
    },
  );

  it('blame only the server that has the bug', { tags: 'long', timeout: 120_000 }, async () => {
    const bugs: readonly Bug[] = ['minority-decides', 'no-duplicate-table', 'loses-disk'];
    let blameCount = 0;
    for (const seed of SEEDS)
      for (const bug of bugs) {
        const settings = settingsOf(seed);
        const { first } = await checkFiles(runStore(seed, bug, settings), settings, 'harness');
        if (first === undefined) continue;
        expect([seed, bug, first.at]).toEqual([seed, bug, settings.faultyServer]);
        blameCount += 1;
      }
    expect(blameCount).toBeGreaterThanOrEqual(SEEDS.length);
  });
});
