import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { bundled } from '../../../testing/bundled.mjs';
import { modelTask } from '../model-tasks.js';
import { measureInRounds } from '../rounds.js';
import { REPO_ROOT } from './dist.js';
import { QUICK_MODEL_WORKLOADS } from './models/workloads.js';
import type { Peer, ModelEncoding } from './peers.js';
import { TempDirs } from './files.js';
import { handWrittenC } from './limit.js';
import { rumur } from './rumur.js';
import { generatePackedRumurModel as rumurModel } from './rumur-model.js';
import { spin } from './spin.js';
import { generatePackedSpinModel as spinModel } from './spin-packed.js';
import { stateright } from './stateright.js';
import { Stopwatch } from '../stopwatch.js';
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

const countMatches = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

describe('generated peer models', () => {
  it('have a step for each prepare, promise, vote and proposal (A=3 B=2 V=2)', () => {
    const steps = 2 + 2 * 3 * 2 + 2 * 2;
    expect(countMatches(rumurModel(synodWorkload), /^rule "/gm)).toBe(steps);
    expect(countMatches(spinModel(synodWorkload), /:: d_step/g)).toBe(steps);
  });

  it('include the canonical form only with symmetry reduction', () => {
    expect(rumurModel(synodWorkload)).toContain('settle');
    expect(rumurModel({ ...synodWorkload, symmetry: 'none' })).not.toContain('settle');
    expect(spinModel({ ...synodWorkload, symmetry: 'none' })).not.toContain('settle');
  });

  it('throw a ToolError if the bounds do not fit (A=9 B=4)', () => {
    expect(() => spinModel({ ...synodWorkload, acceptors: 9, ballots: 4 })).toThrow(
      expect.objectContaining({ name: 'ToolError' }),
    );
  });

  const peers: readonly Peer[] = [rumur, spin, handWrittenC, stateright];
  const installedPeers = peers.filter((peer) => peer.findMissingTools() === undefined);
  const encodings: readonly ModelEncoding[] = ['packed', 'faithful'];
  const cases = installedPeers.flatMap((peer) =>
    [synodWorkload, ...(peer.supportsAllProtocols ? [logWorkload, registerWorkload] : [])].flatMap(
      (bounds) =>
        encodings.flatMap((encoding) =>
          peer
            .contenders(bounds, encoding)
            .map((contender) => ({ ...contender, states: bounds.states })),
        ),
    ),
  );
  it.runIf(installedPeers.length > 0).each(cases)(
    '$who, $mode finds $states states (A=3 B=2 V=2, two slots in a replicated log)',
    async ({ prepare, states }) => {
      const program = await prepare(tempDirs.newFolder());
      const { output } = await new Stopwatch(tempDirs.folder, 30).run(program);
      expect(program.parseOutput(output)?.count).toBe(states);
    },
  );
});

describe('custom models', () => {
  const peers = stateright.findMissingTools() === undefined ? [stateright] : [];
  const forms = {
    paxos: ['plain Protocol', 'node model'],
    commit: ['plain Protocol', 'node model'],
    'paxos-commit': ['node model'],
    epaxos: ['node model'],
  };
  it.each(QUICK_MODEL_WORKLOADS)(
    '$model $bounds has $states states in the built package and in Stateright',
    async (workload) => {
      const build = { name: 'paxcheck', main: bundled('src/cli/main.js'), root: REPO_ROOT };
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
