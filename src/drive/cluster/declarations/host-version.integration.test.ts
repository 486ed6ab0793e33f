import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type CliResult, runPaxcheck } from '../../../testing/cli.js';
import { temporaryFolder } from '../../../testing/temporary-folder.js';

test('an old host is refused, and the advice makes its node testable', () => {
  const cwd = temporaryFolder();
  const init = (): CliResult =>
    runPaxcheck(['init', '--template=cluster', '--language=javascript', '--ci=none'], { cwd });
  const search = ['--role=cluster', '--nodes=3', '--random-runs=20', '--max-schedules=2'];
  const drive = (): CliResult =>
    runPaxcheck(['drive', ...search, '--', process.execPath, 'paxos-cluster/main.mjs'], { cwd });
  init();
  const host = join(cwd, 'paxos-cluster/host.mjs');
  writeFileSync(host, readFileSync(host, 'utf8').replace(/HOST_VERSION = \d+/, 'HOST_VERSION = 8'));

  const refused = drive();
  expect(refused.status).toBe(4);
  expect(refused.stderr).toMatch(/version 8 .*Delete the file .*init\s+--template\s+cluster/s);

  rmSync(host);
  init();
  expect(drive()).toMatchObject({ status: 0, stdout: expect.stringMatching(/^CONFORMS/) });
});
