/** Replays each file in paxos-vectors/, or in the folder that PAXOS_VECTORS names. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { ABILITIES, PROFILES, ROLES, start } from './adapter.js';
import { describeSkips, describeSummary, firstOfEachRule, load, run } from './runner.js';

const FOLDER = process.env.PAXOS_VECTORS ?? 'paxos-vectors';
const TIMEOUT_MS = 600_000;

const files = [FOLDER, join(FOLDER, 'colocated')]
  .flatMap((folder) =>
    existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [],
  )
  .filter((path) => path.endsWith('.json') && !basename(path).startsWith('.'))
  .map(load)
  .filter(
    ({ init }) => ROLES.includes(String(init.role)) && PROFILES.includes(String(init.profile)),
  );
if (files.length === 0)
  throw new Error(`${FOLDER} has no vector files for your roles and profiles.`);

for (const file of files)
  test(
    file.id,
    async () => {
      const summary = await run(file, start, ABILITIES);
      const headline = `${file.id}: ${describeSummary(summary)}`;
      process.stdout.write(`${headline}\n`);
      const failures = firstOfEachRule(summary.failures).map(({ text }) => text);
      if (failures.length > 0) throw new Error([headline, ...failures].join('\n\n'));
      expect(summary.completed).toBeGreaterThan(0);
    },
    TIMEOUT_MS,
  );

test('the declared abilities exist', () => {
  for (const line of describeSkips(files, ABILITIES)) process.stdout.write(`${line}\n`);
});
