import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { driveLeader } from '../../src/drive.js';
import { FRESH_LEADERS } from './testing/fresh-leaders/fresh-leaders.js';
import { runModule } from './testing/module-adapter.js';
import type { Failure } from './typescript/runner.js';
import { load } from './typescript/runner.js';

const folder = fileURLToPath(new URL('../../traces/vectors/', import.meta.url));

/** These leaders can get two values chosen, but `drive` does not report them as unsafe. */
const DRIVE_GAPS = [
  'BackoffKeepingAbortedReplies',
  'ReservationOfNextBlock',
  'StandbyStayingPrepared',
  // `drive` finds the violation, but its search for the impact is inconclusive.
  'StragglersCountingAnswers',
];

const loadFiles = (prefix: string) =>
  readdirSync(folder)
    .filter((name) => name.startsWith(prefix) && name.endsWith('.json'))
    .map((name) => load(folder + name));

describe.each(FRESH_LEADERS)('$name', ({ name, isWrong, filePrefix, createModule }) => {
  test(isWrong ? 'violates a safety rule in the vectors' : 'passes the vectors', async () => {
    const files = loadFiles(filePrefix);
    expect(files).not.toEqual([]);
    const failures: Failure[] = [];
    for (const file of files) failures.push(...(await runModule(file, createModule())).failures);
    if (isWrong) expect(failures.some(({ rule }) => rule !== 'progress')).toBe(true);
    else expect(failures.slice(0, 3).map(({ text }) => text)).toEqual([]);
  });

  const runsDrive = process.env.PAXCHECK_SLOW === 'all' && !DRIVE_GAPS.includes(name);
  test.runIf(runsDrive)('gets the same verdict from drive', async () => {
    const { verdict } = await driveLeader(createModule());
    expect(verdict).toBe(isWrong ? 'unsafe' : 'conforms');
  });
});
