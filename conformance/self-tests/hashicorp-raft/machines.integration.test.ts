/** Runs correct and faulty state machines in the hashicorp/raft adapter, with its default flags. */

import { execSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { type CliResult, runPaxcheck } from '../../../src/testing/cli.js';
import { storedScheduleFile } from '../../../src/testing/stored-schedule.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';

const SOURCES = [
  '../../starters/cluster/go/paxoscluster',
  '../../adapters/hashicorp-raft',
  'testdata',
];
const DRIVE = 'drive --role cluster --strict --threads 1 --timeout 20';
const SEARCH = ['--max-schedules=1', '--shrink-runs=0'];
const RECORDING_SEARCH = [
  '--max-schedules=1',
  '--random-runs=300',
  '--actions=150',
  '--shrink-runs=100',
  '--shrink-seconds=300',
];

const isInstalled = existsSync(
  new URL('../../adapters/hashicorp-raft/build/node', import.meta.url),
);

describe.skipIf(process.env.PAXCHECK_SUBJECTS === undefined || !isInstalled)(
  'a state machine on hashicorp/raft (npm run test:subjects)',
  { timeout: 180_000 },
  () => {
    let cwd: string;
    beforeAll(() => {
      cwd = temporaryFolder();
      for (const source of SOURCES)
        cpSync(new URL(source, import.meta.url), cwd, {
          recursive: true,
          filter: (path) => !['node.go', 'build'].includes(basename(path)),
        });
      execSync('go run ./repeatable build -buildvcs=false -o node.exe .', { cwd });
    }, 300_000);

    const drive = (variant: string, ...options: string[]) =>
      runPaxcheck([...DRIVE.split(' '), ...options, '--', './node.exe'], {
        cwd,
        env: { VARIANT: variant },
      });

    function expectFailure(result: CliResult, cause: RegExp, exitCode: number): void {
      expect(result.stdout.replaceAll(/\s+/g, ' ')).toMatch(cause);
      expect(result.status).toBe(exitCode);
    }

    it('has its results compared by content', () => {
      const command = 'go run ./repeatable test -vet=off -v -run TestResultContent .';
      expect(execSync(command, { cwd, encoding: 'utf8' })).toContain('PASS: TestResultContent');
    });

    it.each(['correct', 'Snapshot is put off'])('conforms: %s', (variant) => {
      const result = drive(variant, ...SEARCH, '--random-runs=30');
      expect(result).toMatchObject({ status: 0 });
      expect(result.stdout).not.toContain('not deterministic');
    });

    it.each([
      ['clock in an error', /\[same-commands\]/, 1, '--random-runs=0'],
      ['Snapshot fails', /Snapshot failed .* busy/, 4, '--random-runs=100'],
      // No schedule can be stored, because the failure depends on the order of Go's maps.
      ['Persist loops twice', /\[snapshots-agree\]/, 1, '--random-runs=100'],
      ['Restore keeps a cache', /\[same-commands\]/, 1, '--random-runs=100'],
    ])('fails: %s', (variant, cause, exitCode, runsOption) => {
      expectFailure(drive(variant, ...SEARCH, runsOption), cause, exitCode);
    });

    it.each([
      ['Persist fails', /Persist failed.* cannot encode/, 4],
      ['Persist cancels', /Persist cancelled/, 4],
      ['Restore fails', /Restore cannot read/, 4],
      ['Restore needs a used machine', /Restore cannot read/, 4],
      ['Restore keeps old keys', /\[snapshots-agree\]/, 1],
    ])(
      'fails in a replay: %s',
      { tags: 'replays', timeout: 600_000 },
      async (variant, cause, exitCode) => {
        const name = variant.toLowerCase().replaceAll(' ', '-');
        const file = await storedScheduleFile(`hashicorp-raft/${name}`, () => {
          const saved = join(cwd, `${name}.json`);
          expectFailure(drive(variant, ...RECORDING_SEARCH, '--save', saved), cause, exitCode);
          return readFileSync(saved, 'utf8');
        });
        expectFailure(drive(variant, '--replay', file), cause, exitCode);
        expect(drive('correct', '--replay', file)).toMatchObject({ status: 0 });
      },
    );
  },
);
