import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runPaxcheck } from '../testing/cli.js';
import { temporaryFolder } from '../testing/temporary-folder.js';

test('paxcheck map try reports a log that seems to start mid-run, and suggests a fix', () => {
  const folder = temporaryFolder();
  writeFileSync(
    join(folder, 'map.yaml'),
    `format: paxcheck-map\nversion: 1\nheader: { profile: multi }\nfile: '^%{word:at}'\n` +
      `lines:\n  - { match: 'open %{int:b}', events: [{ kind: prepare, ballot: '{b}' }] }\n  - ` +
      `{ match: 'propose %{int:b}', events: [{ kind: accept, ballot: '{b}', slot: 1, value: x ` +
      '}] }\n',
  );
  writeFileSync(join(folder, 'n1.log'), 'open 1\npropose 1\n');
  writeFileSync(join(folder, 'n2.log'), 'propose 2\nopen 4\npropose 4\n');
  const { stdout } = runPaxcheck(['map', 'try', 'map.yaml', 'n1.log', 'n2.log'], { cwd: folder });
  expect(stdout).toMatch(
    /^n2\.log:1: n2 proposes in ballot 2, but no earlier line shows its prepare\.\n.*starts in mid-run.*rule may be missing/m,
  );
});
