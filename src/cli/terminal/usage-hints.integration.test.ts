/** Each test makes a mistake, and then follows the advice. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const cwd = temporaryFolder();

writeFileSync(
  join(cwd, 'model.mjs'),
  `export default { initial: 0, next: () => [],
    properties: [{ name: 'Zero', kind: 'state', holds: (state) => state === 0 }] };`,
);

const ACCEPTOR = 'conformance/adapters/javascript/acceptor.mjs';
const run = (line: string, options = {}) => runPaxcheck(line.split(' '), options);

it('suggests --module for a model file', () => {
  expect(run('explore model.mjs', { cwd }).stderr).toContain('put --module before model.mjs');
  expect(run('explore --module model.mjs', { cwd }).status).toBe(0);
});

it.each([
  [
    `drive --inputs prepare(1) node --no-warnings ${ACCEPTOR}`,
    'put -- before node',
    `drive --inputs prepare(1) -- node --no-warnings ${ACCEPTOR}`,
  ],
  ['explore -b 1 -p Raft', 'Use --protocol whole-log', 'explore -b 1 --protocol whole-log'],
  ['live -m H6', '"paxcheck explore --mutant H6"', 'explore --mutant H6'],
])('corrects %s', (mistake, advice, correction) => {
  const { status, stderr } = run(mistake);
  expect([status, stderr]).toEqual([64, expect.stringContaining(advice)]);
  expect(run(correction).status).toBe(0);
});
