/**
 * Tests a cluster of your nodes under injected faults. A failing schedule is saved as
 * paxos-failure.json; move it into paxos-schedules/ to keep it as a regression test.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const { PAXCHECK = 'npx --no paxcheck' } = process.env;
const MAIN = fileURLToPath(new URL('main.mjs', import.meta.url));
const SCHEDULES = 'paxos-schedules';

// The saved schedules must be found wherever the test is started.
process.chdir(fileURLToPath(new URL('..', import.meta.url)));

/** @param {string} options */
function drive(options) {
  const command = `${PAXCHECK} drive --role cluster --strict ${options} -- node "${MAIN}"`;
  const { status, stdout, stderr } = spawnSync(command, { shell: true, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr + stdout);
  process.stdout.write(stdout + stderr); // A pass names what it left untested.
}

for (const name of existsSync(SCHEDULES) ? readdirSync(SCHEDULES) : []) {
  if (name.endsWith('.json') && !name.startsWith('.'))
    void test(`the cluster conforms in ${name}`, () => drive(`--replay "${SCHEDULES}/${name}"`));
}

void test('the cluster conforms under injected faults', () => {
  drive('--random-runs 600 --max-schedules 120 --save paxos-failure.json');
});
