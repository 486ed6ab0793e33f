/** Runs the lease of docs/guides/leases.md with that page's commands and mistakes. */

import { execFile } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bundled } from '../../../testing/bundled.mjs';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import type { ClusterReport } from '../report/report.js';

const ROOT = new URL('../../../../', import.meta.url);
const GUIDE = readFileSync(new URL('docs/guides/leases.md', ROOT), 'utf8');
const [SHORT_SEARCH, LONG_SEARCH] = GUIDE.match(
  /(?<=^npx paxcheck drive --role cluster ).*(?= -- )/gm,
)!;

function copyExample(project = temporaryFolder()): string {
  for (const folder of ['conformance/starters/cluster/javascript', 'docs/examples'])
    cpSync(new URL(`${folder}/paxos-cluster`, ROOT), project, { recursive: true });
  return project;
}

function edit(project: string, before: string, after: string): void {
  const program = join(project, 'lease.mjs');
  const source = readFileSync(program, 'utf8');
  expect(source).toContain(before);
  writeFileSync(program, source.replace(before, after));
}

async function drive(project: string, options: string): Promise<ClusterReport> {
  const words = `drive --role cluster --threads 1 --json ${options} --`.split(' ');
  const output = await new Promise<string>((resolve) => {
    execFile(
      process.execPath,
      [bundled('src/cli/main.js'), ...words, process.execPath, 'lease.mjs'],
      { cwd: project, maxBuffer: Infinity },
      (_, stdout) => resolve(stdout),
    );
  });
  return JSON.parse(output) as ClusterReport;
}

test.concurrent('the lease passes once it declares its drift, as the report advises', async () => {
  const project = copyExample();
  edit(project, 'clocks: { drift: DRIFT },', '/* declaration */');
  const { verdict, next } = await drive(project, `${SHORT_SEARCH} --shrink-runs 0`);
  expect(verdict).toBe('unsafe');
  edit(project, '/* declaration */', /"clocks": \{.*?\}/.exec(next.join())![0]);
  expect(await drive(project, SHORT_SEARCH)).toMatchObject({
    verdict: 'conforms',
    summary: expect.stringContaining('clocks drift by at most 10%'),
  });
});

test.concurrent.each([
  'Counting from the reply',
  'Leaving no margin',
  'Forgetting a grant in a restart',
])('%s gives a short schedule, which passes after the fix', async (heading) => {
  const project = copyExample();
  const section = GUIDE.split('\n### ').find((text) => text.startsWith(heading))!;
  const [, before, after] = /^-(.*)\n\+(.*)$/m.exec(section)!;
  edit(project, before!, after!);
  // The schedule's length must not depend on the machine's load.
  const [finding] = (await drive(project, `${LONG_SEARCH!} --shrink-seconds 600`)).findings;
  expect(finding).toMatchObject({ rule: 'read-is-fresh', verdict: 'unsafe' });
  expect(finding!.actions.length).toBeLessThan(40);
  expect((await drive(project, '--replay stale.json')).verdict).toBe('unsafe');
  copyExample(project);
  expect((await drive(project, '--replay stale.json')).verdict).toBe('conforms');
});
