import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { recognisedSources } from '../../inputs/discovery.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import type { CheckTask } from './check-file.js';
import { finishReport } from './formats.js';
import { CheckRun } from './run.js';
import { exitCodeForTally } from './tally.js';

const folder = temporaryFolder();
afterEach(() => void vi.restoreAllMocks());

interface VerdictLine {
  readonly file: string;
  readonly id?: string;
  readonly verdict?: string;
  readonly sha256: string;
}

async function checkPaths(
  paths: readonly string[],
  overrides: Partial<CheckTask> = {},
): Promise<{ verdicts: VerdictLine[]; text: string; summary: object; exitCode: number }> {
  const lines: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => void lines.push(line));
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const run = new CheckRun(
    {
      format: 'json',
      strict: false,
      quiet: false,
      verbose: false,
      colour: false,
      width: 80,
      shard: null,
      ...overrides,
    },
    { update: () => undefined, clear: () => undefined },
  );
  await run.check(recognisedSources(paths), undefined);
  if (overrides.format === 'text') finishReport(run.reporter);
  return {
    verdicts:
      overrides.format === 'text' ? [] : lines.map((line) => JSON.parse(line) as VerdictLine),
    text: lines.join('\n'),
    summary: run.summaryJson,
    exitCode: exitCodeForTally(run.tally, false),
  };
}

const writeThenRead = (key: number, readValue: number): string =>
  `0\t:invoke\t:write\t[${key} 1]\n0\t:ok\t:write\t[${key} 1]\n` +
  `1\t:invoke\t:read\t[${key} nil]\n1\t:ok\t:read\t[${key} ${readValue}]\n`;

it('checks each history file in a folder with one verdict per register, even if one file is truncated', async () => {
  const store = join(folder, 'store');
  mkdirSync(store);
  writeFileSync(join(store, 'history.txt'), writeThenRead(7, 1) + writeThenRead(8, 2));
  writeFileSync(join(store, 'a.log'), writeThenRead(7, 1));
  writeFileSync(
    join(store, 'cut.edn'),
    '{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0',
  );
  const { verdicts, summary } = await checkPaths([store]);
  expect(
    verdicts
      .filter(({ verdict }) => verdict !== undefined)
      .map(({ file, verdict }) => [file, verdict]),
  ).toEqual([
    [join(store, 'a.log'), 'conforms'],
    [join(store, 'cut.edn'), 'inconclusive'],
    [join(store, 'history.txt'), 'conforms'],
    [join(store, 'history.txt'), 'unsafe'],
  ]);
  expect(summary).toMatchObject({ traces: 4, notUnderstood: 0 });
});

it('passes a history with one idle key, but not one in which nothing succeeded', async () => {
  const file = join(folder, 'idle.txt');
  const idleKey = '2\t:invoke\t:read\t[8 nil]\n2\t:fail\t:read\t[8 nil]\n';
  writeFileSync(file, writeThenRead(7, 1) + idleKey);
  expect((await checkPaths([file])).exitCode).toBe(0);
  writeFileSync(file, idleKey);
  expect((await checkPaths([file])).exitCode).toBe(5);
});

it('repeats the options for a history in the commands that it suggests', async () => {
  const file = join(folder, 'options.txt');
  writeFileSync(file, writeThenRead(7, 2));
  const options = { initialValue: { value: 5 }, historyLayout: 'key-value' } as const;
  const { text } = await checkPaths([file], { format: 'text', width: Infinity, ...options });
  expect(text).toContain('shrink --initial-value 5 --history-layout key-value --id 7');
});

it('assigns each register to exactly one shard', async () => {
  const file = join(folder, 'sharded.txt');
  writeFileSync(file, Array.from({ length: 12 }, (_, key) => writeThenRead(key, 1)).join(''));
  const shards = [
    await checkPaths([file], { shard: { number: 1, shardCount: 2 } }),
    await checkPaths([file], { shard: { number: 2, shardCount: 2 } }),
  ];
  expect(shards.every(({ verdicts }) => verdicts.length > 0)).toBe(true);
  expect(new Set(shards.flatMap(({ verdicts }) => verdicts.map(({ sha256 }) => sha256))).size).toBe(
    12,
  );
});

it("quotes the history's lines in the report, including a failed write whose value was read", async () => {
  const file = join(folder, 'failed.edn');
  writeFileSync(
    file,
    '{:process 0, :type :invoke, :f :write, :value 3}\n{:process 0, :type :fail, :f ' +
      ':write, :value 3, :error :timeout}\n{:process 1, :type :invoke, :f :read, :value ' +
      'nil}\n{:process 1, :type :ok, :f :read, :value 3}\n',
  );
  const { text } = await checkPaths([file], { format: 'text', verbose: true, width: Infinity });
  for (const line of [
    `Violation: ${file}:4 [linearizable] at 1`,
    'Log line: {:process 1, :type :ok, :f :read, :value 3}',
    'Log line: {:process 0, :type :fail, :f :write, :value 3, :error :timeout}',
  ])
    expect(text).toContain(line);
});
