/** Runs correct and faulty state machines in the hashicorp/raft adapter, with its default flags. */

import { execSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { basename } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { numberRun } from '../../../src/drive/cluster/simulation/run-id.js';
import { runPaxcheck } from '../../../src/testing/cli.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';

const SOURCES = [
  '../../starters/cluster/go/paxoscluster',
  '../../adapters/hashicorp-raft',
  'testdata',
];
const SEARCH =
  'drive --role cluster --strict --threads 1 --timeout 20 --max-schedules 1 --shrink-runs 0';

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

    const drive = (variant: string, runsOption: string) =>
      runPaxcheck([...SEARCH.split(' '), runsOption, '--', './node.exe'], {
        cwd,
        env: { VARIANT: variant },
      });

    it('has its results compared by content', () => {
      const command = 'go run ./repeatable test -vet=off -v -run TestResultContent .';
      expect(execSync(command, { cwd, encoding: 'utf8' })).toContain('PASS: TestResultContent');
    });

    it.each(['correct', 'Snapshot is put off'])('conforms: %s', (variant) => {
      const result = drive(variant, '--random-runs=30');
      expect(result).toMatchObject({ status: 0 });
      expect(result.stdout).not.toContain('not deterministic');
    });

    it.each([
      ['clock in an error', /\[same-commands\]/, 1, '--random-runs=0'],
      ['Snapshot fails', /Snapshot failed .* busy/, 4, '--random-runs=100'],
      [
        'Persist fails',
        /Persist failed.* cannot encode/,
        4,
        `--run=${numberRun({ kind: 'deposed' })}`,
      ],
      ['Persist cancels', /Persist cancelled/, 4, `--run=${numberRun({ kind: 'deposed' })}`],
      // No run can be named, because the failing one depends on the order of Go's maps.
      ['Persist loops twice', /\[snapshots-agree\]/, 1, '--random-runs=100'],
      ['Restore fails', /Restore cannot read/, 4, `--run=${numberRun({ kind: 'deposed' })}`],
      [
        'Restore needs a used machine',
        /Restore cannot read/,
        4,
        `--run=${numberRun({ kind: 'aimed', index: 2 })}`,
      ],
      [
        'Restore keeps old keys',
        /\[snapshots-agree\]/,
        1,
        `--run=${numberRun({ kind: 'aimed', index: 2 })}`,
      ],
      ['Restore keeps a cache', /\[same-commands\]/, 1, '--random-runs=100'],
    ])('fails: %s', (variant, cause, exitCode, runsOption) => {
      const { status, stdout } = drive(variant, runsOption);
      expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(cause);
      expect(status).toBe(exitCode);
    });
  },
);
