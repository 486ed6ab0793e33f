import { describe, expect, it } from 'vitest';
import { exitCodeOf } from './exit.js';
import { modelTask } from './model-tasks.js';
import { stateright } from './peers/stateright.js';
import { REDUCTION_WORKLOADS, reductionTask, SET_WORKLOADS } from './reduction-tasks.js';
import { describeTask } from './results-text.js';
import { measureInRounds } from './rounds.js';
import type { BenchTask } from './task.js';

const MB = 2 ** 20;

interface FakeRun {
  readonly cpuSeconds?: number;
  readonly peakBytes?: number;
  readonly count?: number;
}

const RUNS: Readonly<Record<string, FakeRun>> = {
  'plain Protocol': { cpuSeconds: 25, peakBytes: 400 * MB },
  'node model': { cpuSeconds: 4, peakBytes: 200 * MB },
  'breadth first': { cpuSeconds: 10, peakBytes: 100 * MB },
  'depth first': { cpuSeconds: 6, peakBytes: 20 * MB },
};

const BUILDS = [{ name: 'paxcheck', main: 'main.js', root: '.' }];

const measure = (states: number, runs = RUNS) =>
  measureTask(
    modelTask({ model: 'commit', bounds: [8], states, depth: 26 }, [stateright], BUILDS),
    runs,
  );

/** Measures a task whose programs are replaced by the given results, keyed by mode. */
async function measureTask(task: BenchTask, runs: typeof RUNS) {
  const contenders = task.contenders.map(({ mode, ...contender }) => ({
    ...contender,
    mode,
    prepare: async () => ({
      command: mode,
      args: [],
      parseOutput: () => ({
        count: runs[mode]?.count ?? task.right.count,
        isReduced: mode === '--reduce',
      }),
    }),
  }));
  const results = await measureInRounds(
    { ...task, contenders },
    { runs: 1, maxRepeatSeconds: 100 },
    {
      newFolder: () => '',
      log: () => {},
      run: async ({ command }) => ({
        seconds: 99,
        peakBytes: undefined,
        output: '',
        stderrTail: '',
        exitCode: 0,
        hasTimedOut: false,
        ...runs[command],
      }),
    },
  );
  const lines = describeTask({ ...task, results }).map((line) => line.trim().replace(/ +/g, ' '));
  return {
    lines,
    goals: lines.filter((line) => line.startsWith('goal')),
    exitCode: exitCodeOf([{ ...task, results }]),
  };
}

describe('the report on a custom model', () => {
  it("shows CPU time, its ratio to Stateright's breadth-first search, and memory", async () => {
    expect((await measure(2_000_000)).lines.slice(1, 6)).toEqual([
      'who mode states CPU s min–max s ratio µs/state peak MB bytes/state',
      'paxcheck plain Protocol 2,000,000 25.00 one run 2.50 12.5 400 210',
      'paxcheck node model 2,000,000 4.00 one run 0.40 2.0 200 105',
      'stateright breadth first 2,000,000 10.00 one run 1.00 5.0 100 52',
      'stateright depth first 2,000,000 6.00 one run 0.60 3.0 20 10',
    ]);
  });

  it('says which goals are met', async () => {
    expect((await measure(2_000_000)).goals).toEqual([
      'goal: plain Protocol in at most 2 of stateright, breadth first; missed with 2.50',
      'goal: node model in at most 0.5 of stateright, breadth first; met with 0.40',
      'goal: node model in at most 100 bytes/state; missed with 105',
    ]);
  });

  it('sets no goal for a node model below a million states', async () => {
    expect((await measure(200_000)).goals).toEqual([expect.stringContaining('plain Protocol')]);
  });

  it("compares no times and exits with 1 if Stateright's state count differs", async () => {
    const { lines, goals, exitCode } = await measure(2_000_000, {
      ...RUNS,
      'breadth first': { ...RUNS['breadth first'], count: 7 },
    });
    expect(lines).toContain(
      'WRONG: stateright, breadth first: 7 states; expected 2000000; not compared',
    );
    expect(goals).toEqual([expect.stringContaining('bytes/state')]);
    expect(exitCode).toBe(1);
  });

  it('says how to install GNU time if no CPU time was measured', async () => {
    const { lines, goals } = await measure(2_000_000, {});
    expect(lines).toContainEqual(expect.stringContaining('apt-get install time'));
    expect(goals).toEqual([]);
  });
});

describe('the report on a reduced search', () => {
  const task = reductionTask(REDUCTION_WORKLOADS[0]!, [stateright], BUILDS);

  it('compares its time with the unreduced search, although it has fewer states', async () => {
    const { lines, goals } = await measureTask(task, {
      '--reduce': { cpuSeconds: 2, peakBytes: 300 * MB, count: 100_000 },
      unreduced: { cpuSeconds: 50, peakBytes: 900 * MB },
    });
    expect(lines).toContain('paxcheck --reduce 100,000 2.00 one run 0.04 20.0 300 3146');
    expect(goals).toEqual([
      'goal: --reduce in at most 0.05 of paxcheck, unreduced; met with 0.040',
      'goal: --reduce in at most 250 MB; missed with 300',
    ]);
  });

  it('exits with 1 if it has more states', async () => {
    const { exitCode } = await measureTask(task, { '--reduce': { count: task.right.count + 1 } });
    expect(exitCode).toBe(1);
  });
});

describe('the report on sets of states', () => {
  const taskOf = (id: string) =>
    reductionTask(
      SET_WORKLOADS.find((workload) => workload.id === id)!,
      [stateright],
      BUILDS,
    );

  it("compares a counterexample's time with the proof's", async () => {
    const { goals } = await measureTask(taskOf('reduce-paxos-5-acceptors'), {
      '--reduce': { cpuSeconds: 5, peakBytes: MB },
      '--reduce with a bug': { cpuSeconds: 10, peakBytes: MB },
    });
    expect(goals).toEqual([
      'goal: --reduce with a bug in at most 1.5 of paxcheck, --reduce; missed with 2.00',
    ]);
  });

  it("checks Stateright's count against its own model, if that is a smaller one", async () => {
    const task = taskOf('reduce-multi-paxos-5-peers');
    expect((await measureTask(task, { 'depth first': { count: 2_825_761 } })).exitCode).toBe(0);
    expect((await measureTask(task, { 'depth first': task.right })).exitCode).toBe(1);
  });
});
