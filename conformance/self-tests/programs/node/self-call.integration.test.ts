// A program that calls the same address as its adapter. The setting of src/schedule/pools.ts keeps its schedules valid.

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { canRunNode } from './lone-node.js';

const cwd = join(import.meta.dirname, 'subjects/self-call');
const drive = (...options: string[]): string =>
  runPaxcheck(['drive', '--program', 'adapter.mjs', ...options], { cwd }).stdout;

test.runIf(canRunNode)(
  'a schedule that 0.10.0 saved still fails, also once it is saved again',
  () => {
    const saved = join(temporaryFolder(), 'again.json');
    expect(drive('--replay', 'shared-pool.json', '--save', saved)).toMatch(/^UNSAFE/);
    expect(drive('--replay', saved)).toMatch(/^UNSAFE/);
  },
);

test.runIf(canRunNode)("a new schedule has the program's call as a step, and replays it", () => {
  const saved = join(temporaryFolder(), 'new.json');
  const withCall = /^UNSAFE.*deliver n1 -> n1: GET \/keep\/x/s;
  expect(drive('--nodes', '3', '--random-runs', '5', '--save', saved)).toMatch(withCall);
  expect(drive('--replay', saved)).toMatch(withCall);
});
