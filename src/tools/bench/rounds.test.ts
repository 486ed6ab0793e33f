import { describe, expect, it } from 'vitest';
import { describeSkipped, findInstalledPeers } from './bench.js';
import { exitCodeOf } from './exit.js';
import type { Contender, Peer } from './peers/peers.js';
import { describeTask } from './results-text.js';
import { measureInRounds } from './rounds.js';
import type { ProcessRun } from './stopwatch.js';
import type { BenchTask } from './task.js';

const EXPECTED = { count: 17, depth: 3 };

/** Creates a fake benchmark program that immediately reports the given state count and depth. */
const fakeContender = (name: string, count: number, depth = EXPECTED.depth): Contender => ({
  who: name,
  mode: 'fake',
  prepare: async () => ({ command: name, args: [], parseOutput: () => ({ count, depth }) }),
});

const createFakeTask = (...contenders: Contender[]): BenchTask => ({
  id: 'fake',
  title: 'a fake task',
  unit: 'states',
  right: EXPECTED,
  contenders,
});

async function runRounds(
  task: BenchTask,
  runs = 1,
  seconds: Readonly<Record<string, number>> = {},
) {
  const order: string[] = [];
  const run = async ({ command }: { command: string }): Promise<ProcessRun> => {
    order.push(command);
    return {
      seconds: seconds[command] ?? 1,
      peakBytes: undefined,
      output: '',
      stderrTail: '',
      exitCode: 0,
      hasTimedOut: false,
    };
  };
  const results = await measureInRounds(
    task,
    { runs, maxRepeatSeconds: 100 },
    { newFolder: () => '', run, log: () => {} },
  );
  return { order, results, tasks: [{ ...task, results }] };
}

describe('benchmark rounds', () => {
  it('run the contenders in turn, in alternating order', async () => {
    const { order, tasks } = await runRounds(
      createFakeTask(fakeContender('paxcheck', 17), fakeContender('peer', 17)),
      3,
    );
    expect(order).toEqual(['paxcheck', 'peer', 'peer', 'paxcheck', 'paxcheck', 'peer']);
    expect(exitCodeOf(tasks)).toBe(0);
  });

  it.each([
    ['count', 18, 3],
    ['depth', 17, 4],
  ])(
    'report a wrong %s, do not rerun or compare that contender, and exit with 1',
    async (_field, count, depth) => {
      const { order, results, tasks } = await runRounds(
        createFakeTask(fakeContender('paxcheck', 17), fakeContender('peer', count, depth)),
        3,
        { peer: 0.123 },
      );
      expect(order.filter((name) => name === 'peer')).toHaveLength(1);
      expect(results[1]).toMatchObject({ status: 'wrong', times: [] });
      expect(exitCodeOf(tasks)).toBe(1);
      const text = describeTask(tasks[0]!).join('\n');
      expect(text).toContain('WRONG: peer, fake');
      expect(text).not.toContain('0.12');
    },
  );

  it("show a peer's time divided by paxcheck's only if paxcheck's count is right", async () => {
    const measure = async (paxcheckCount: number) => {
      const task = createFakeTask(
        fakeContender('paxcheck', paxcheckCount),
        fakeContender('peer', 17),
      );
      const { tasks } = await runRounds(task, 1, { paxcheck: 2, peer: 5 });
      const peerRow = describeTask(tasks[0]!).find((line) => line.includes('peer'))!;
      const peerFigures = peerRow.match(/[0-9.]+|NaN|Infinity/g)?.map(Number);
      return { peerFigures: new Set(peerFigures), exitCode: exitCodeOf(tasks) };
    };
    expect(await measure(17)).toEqual({ peerFigures: new Set([17, 5, 5 / 2]), exitCode: 0 });
    expect(await measure(16)).toEqual({ peerFigures: new Set([17, 5]), exitCode: 1 });
  });

  it.each([
    [1, 0.9, /at most 1 .* met with 0.90$/],
    [1, 1.1, /missed with 1.10: /],
    [4, 2, /at most 0.6 .* met with 0.50$/],
    [4, 3, /missed with 0.75: /],
  ])(
    'set the two-thread goal by the single-thread time: %d s and %d s',
    async (oneThreadSeconds, twoThreadSeconds, line) => {
      const task = createFakeTask(
        ...['1 thread', '2 threads'].map((mode) => ({
          ...fakeContender(mode, 17),
          who: 'paxcheck',
          mode,
        })),
      );
      const { tasks } = await runRounds(task, 1, {
        '1 thread': oneThreadSeconds,
        '2 threads': twoThreadSeconds,
      });
      expect(describeTask(tasks[0]!).find((text) => text.includes('two threads'))).toMatch(line);
    },
  );

  it('report a goal as met or missed, with the reason if it is missed', async () => {
    const goalLine = async (seconds: number): Promise<string | undefined> => {
      const task: BenchTask = {
        ...createFakeTask(fakeContender('paxcheck', 17), fakeContender('peer', 17)),
        goal: { most: 0.5, of: { who: 'peer', mode: 'fake' }, reason: 'because' },
      };
      return describeTask(
        (await runRounds(task, 1, { paxcheck: seconds, peer: 4 })).tasks[0]!,
      ).find((line) => line.includes('goal'));
    };
    expect(await goalLine(1)).toBe('  goal: at most 0.5 of peer, fake; met with 0.25');
    expect(await goalLine(3)).toBe('  goal: at most 0.5 of peer, fake; missed with 0.75: because');
  });

  it('report a contender that does not compile as failed', async () => {
    const uncompilableContender: Contender = {
      ...fakeContender('peer', 17),
      prepare: () => Promise.reject(new Error('gcc failed')),
    };
    const { results, tasks } = await runRounds(
      createFakeTask(fakeContender('paxcheck', 17), uncompilableContender),
    );
    expect(results[1]).toMatchObject({ status: 'failed', detail: 'gcc failed' });
    expect(exitCodeOf(tasks)).toBe(1);
  });
});

describe('peer detection', () => {
  it('reports a missing peer as skipped, with the command that installs it', () => {
    const fakePeer = (name: string, missingToolsMessage?: string): Peer => ({
      name,
      findMissingTools: () => missingToolsMessage,
      version: () => '1',
      contenders: () => [],
    });
    const availability = findInstalledPeers([
      fakePeer('here'),
      fakePeer('away', 'no away here; on Debian: apt-get install away'),
    ]);
    expect(availability.availablePeers.map(({ name }) => name)).toEqual(['here']);
    expect(describeSkipped(availability)).toEqual([
      'skipped away: no away here; on Debian: apt-get install away',
    ]);
  });
});
