// One program in each language, with the bugs that only a fault of a real machine shows. The README
// of python/subjects/py-machine describes them. `npm run compare` searches with further seeds.

import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../src/testing/cli.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { canBuild } from './go/project.js';
import { canRunJava } from './java/jdk.js';
import { canRunNode } from './node/lone-node.js';
import { placeProgram } from './planted-bugs.js';
import { canRunPrograms } from './python/layer.js';

const LAYERS = [
  { name: 'py_machine', canRun: canRunPrograms },
  { name: 'go_machine', canRun: canBuild },
  { name: 'java_machine', canRun: canRunJava },
  { name: 'node_machine', canRun: canRunNode },
] as const;

const DEFAULT_RUNS = [600];
/** The search goes on after a power failure's find, so it gets as few of the default runs as will do. */
const POWER_RUNS = [15, 50, 150];

const LINE = String.raw`at \w+\.\w+:\d+`;

const BUGS: [bug: string, runs: number[], heading: string, fault: string][] = [
  ['no-sync', POWER_RUNS, 'UNSAFE', `power failure: \\S+ was written ${LINE}, and never synced`],
  ['no-folder-sync', POWER_RUNS, 'UNSAFE', `${LINE}, and its folder was never synced`],
  ['in-place', DEFAULT_RUNS, 'UNSAFE', `was killed after \\S+ was truncated ${LINE}`],
  ['no-lock', DEFAULT_RUNS, 'UNSAFE', `while one was paused ${LINE}`],
  ['shared-slot', DEFAULT_RUNS, 'UNSAFE', 'took a request while an earlier one was unfinished'],
  ['one-read', [10, 40], 'FAILED', 'got several writes in one read'],
  ['failed-send', DEFAULT_RUNS, 'UNSAFE', ''],
];

describe.each(LAYERS.filter(({ canRun }) => canRun))(
  '$name',
  { timeout: 1_800_000 },
  ({ name }) => {
    let [folder, adapter] = ['', ''];

    beforeAll(() => {
      folder = temporaryFolder();
      adapter = placeProgram(name, folder);
    });

    const drive = (bug: string, ...options: string[]): string =>
      runPaxcheck(['drive', '--program', adapter, ...options], {
        cwd: folder,
        env: { BUG: bug },
      }).stdout.replaceAll(/\s+/g, ' ');

    test('passes without a bug, having met each fault', () => {
      const report = drive('', '--random-runs=150');
      expect(report).toMatch(/^CONFORMS/);
      expect(report).toContain(
        'also met kills between file operations, power failures, overlapping requests, joined reads, refused connections and paused threads',
      );
    });

    test.each(BUGS)(
      'has %s found on one of two seeds, and replayed',
      (bug, runCounts, heading, fault) => {
        const schedule = join(temporaryFolder(), 'failure.json');
        const finds = (seed: number, runs: number): boolean => {
          const search = [`--seed=${seed}`, `--random-runs=${runs}`, '--shrink-runs=0'];
          return drive(bug, ...search, `--save=${schedule}`).startsWith(heading);
        };
        expect([1, 2].some((seed) => runCounts.some((runs) => finds(seed, runs)))).toBe(true);
        expect(drive(bug, `--replay=${schedule}`)).toMatch(new RegExp(`^${heading}.*${fault}`));
        expect(drive('', `--replay=${schedule}`)).not.toMatch(/^(UNSAFE|FAILED|STUCK)/);
      },
    );
  },
);
