import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { CLI_MAIN } from '../../../testing/cli.js';
import { modelTask } from '../model-tasks.js';
import { measureInRounds } from '../rounds.js';
import { Stopwatch } from '../stopwatch.js';
import { REPO_ROOT } from './dist.js';
import { TempDirs } from './files.js';
import { QUICK_MODEL_WORKLOADS } from './models/workloads.js';
import { stateright } from './stateright.js';
import type { Workload } from './workloads.js';

const synodWorkload: Workload = {
  acceptors: 3,
  ballots: 2,
  values: 2,
  symmetry: 'full',
  states: 443,
};
const logWorkload: Workload = { ...synodWorkload, slots: 2, states: 30_261 };
const registerWorkload: Workload = {
  ...synodWorkload,
  isRegister: true,
  symmetry: 'none',
  states: 1_777,
};
const tempDirs = new TempDirs();
afterAll(() => tempDirs.removeAll());

// These searches are small, so optimizing Stateright would take far longer than it saves.
beforeAll(() => {
  vi.stubEnv('CARGO_PROFILE_RELEASE_OPT_LEVEL', '0');
  vi.stubEnv('CARGO_PROFILE_RELEASE_LTO', 'off');
});
afterAll(() => vi.unstubAllEnvs());

const hasStateright = stateright.findMissingTools() === undefined;

describe("Stateright's Paxos model", () => {
  const cases = [synodWorkload, logWorkload, registerWorkload].flatMap((bounds) =>
    stateright
      .contenders(bounds, 'packed')
      .map((contender) => ({ ...contender, states: bounds.states })),
  );
  it.runIf(hasStateright).each(cases)(
    '$who, $mode finds $states states (A=3 B=2 V=2, two slots in a replicated log)',
    async ({ prepare, states }) => {
      const program = await prepare(tempDirs.newFolder());
      const { output } = await new Stopwatch(tempDirs.folder, 30).run(program);
      expect(program.parseOutput(output)?.count).toBe(states);
    },
  );
});

describe('custom models', () => {
  const peers = hasStateright ? [stateright] : [];
  const forms = {
    paxos: ['plain Protocol', 'node model'],
    commit: ['plain Protocol', 'node model'],
    'paxos-commit': ['node model'],
    epaxos: ['node model'],
    raft: ['node model'],
  };
  it.each(QUICK_MODEL_WORKLOADS)(
    '$model $bounds has $states states in the built package and in Stateright',
    async (workload) => {
      const build = { name: 'paxcheck', main: CLI_MAIN, root: REPO_ROOT };
      const stopwatch = new Stopwatch(tempDirs.folder, 30);
      const results = await measureInRounds(
        modelTask(workload, peers, [build]),
        { runs: 1, maxRepeatSeconds: 30 },
        { newFolder: tempDirs.newFolder, run: (program) => stopwatch.run(program), log: () => {} },
      );
      expect(results.map(({ mode, answer, detail }) => [mode, detail ?? answer?.count])).toEqual(
        [...forms[workload.model], ...peers.flatMap(() => ['breadth first', 'depth first'])].map(
          (mode) => [mode, workload.states],
        ),
      );
    },
  );
});

describe('stopwatch', () => {
  it('kills a program that exceeds the time limit', async () => {
    const run = await new Stopwatch(tempDirs.folder, 0.2).run({
      command: process.execPath,
      args: ['-e', 'setInterval(() => {}, 1000)'],
    });
    expect(run).toMatchObject({ hasTimedOut: true, exitCode: null });
  });

  it("reports a missing program in the run's stderr instead of throwing", async () => {
    const run = await new Stopwatch(tempDirs.folder, 5).run({
      command: 'no-such-program',
      args: [],
    });
    expect(run.exitCode).not.toBe(0);
    expect(run.stderrTail).toContain('no-such-program');
  });
});
