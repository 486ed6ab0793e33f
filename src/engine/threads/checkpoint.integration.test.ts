import { appendFileSync, cpSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { requireReplaceable } from '../../base/output.js';
import { resultOf, startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import type { ModelConfig } from '../paxos/model-config.js';
import { checkpointOutputs, readCheckpoint } from './checkpoint.nodejs.js';
import { exploreConfig } from './threads.nodejs.js';

let dir: string;
beforeEach(() => {
  dir = temporaryFolder();
});

const checkpointOptions = (
  threads: number,
  resume = true,
): Parameters<typeof exploreConfig>[1] => ({
  threads,
  checkpoint: { dir, intervalMs: 0, resume },
});

/** Runs a checkpointed search and stops it after `maxStates` states, as if it had been killed. */
const searchUntil = (config: ModelConfig, threads: number, maxStates: number): Promise<unknown> =>
  exploreConfig(config, { ...checkpointOptions(threads), maxStates });

describe('a checkpointed search', () => {
  // In mutant D2 a crash changes the state without sending a message, so the search must compare
  // new states with those of all earlier levels.
  const configs: ModelConfig[] = [
    { acceptors: 3, ballots: 3, values: 2 },
    { mutant: 'D2', acceptors: 3, ballots: 2, values: 2, exhaust: true },
    { mutant: 'A1', acceptors: 3, ballots: 3, values: 2, exhaust: true },
  ];
  it.each(configs)(
    'resumes with a different number of threads and gives the same result (mutant $mutant)',
    async (config) => {
      const { bytes: _, threads: _t, ...expected } = await exploreConfig(config, { threads: 1 });
      await searchUntil(config, 1, 500);
      await searchUntil(config, 3, 3000);
      for (const threads of [2, 1]) {
        const {
          bytes: __,
          threads: __t,
          ...resumedResult
        } = await exploreConfig(config, {
          threads,
          checkpoint: { dir, intervalMs: 1e9, resume: true },
        });
        expect(resumedResult).toEqual(expected);
      }
    },
  );

  it.each(configs)(
    'saves at each limit, long before its interval, and resumes to the same result (mutant $mutant)',
    async (config) => {
      const { bytes: _, threads: _t, ...expected } = await exploreConfig(config, { threads: 1 });
      const checkpoint = { dir, intervalMs: 1e9, resume: true };
      let savedLevels = 0;
      for (const [threads, maxStates] of [
        [1, 100],
        [2, 500],
        [1, 1500],
      ] as const) {
        await exploreConfig(config, { threads, maxStates, checkpoint });
        expect(readCheckpoint(dir)!.levels.length).toBeGreaterThan(savedLevels);
        savedLevels = readCheckpoint(dir)!.levels.length;
      }
      expect(await exploreConfig(config, { threads: 1, checkpoint })).toMatchObject(expected);
    },
  );

  it('is replaced by another search only once it has finished', async () => {
    const first = { acceptors: 3, ballots: 3, values: 2 };
    const other = { ...first, ballots: 2 };
    await searchUntil(first, 1, 5000);
    const manifest = readFileSync(join(dir, 'checkpoint.json'));
    await expect(exploreConfig(other, checkpointOptions(1, false))).rejects.toMatchObject({
      code: 'UNFINISHED',
    });
    expect(readFileSync(join(dir, 'checkpoint.json'))).toEqual(manifest);
    await exploreConfig(first, { ...checkpointOptions(1, false), maxStates: 100 });
    expect(readFileSync(join(dir, 'checkpoint.json'))).toEqual(manifest);
    await exploreConfig(first, checkpointOptions(1, false));
    await exploreConfig(other, checkpointOptions(1, false));
    expect(readCheckpoint(dir)!.recipe).toEqual(other);
    expect(readdirSync(dir)).toHaveLength(2);
  });

  it('leaves only the files of its latest checkpoint', async () => {
    await searchUntil({ acceptors: 3, ballots: 3, values: 2 }, 2, 5000);
    expect(
      readdirSync(dir)
        .map((file) => file.replace(/-\d+-/, '-n-'))
        .sort(),
    ).toEqual(['checkpoint.json', 'states-n-0.bin', 'states-n-1.bin']);
  });

  it('resumes and replaces the unmarked states of 0.10.0', async () => {
    cpSync('src/engine/testing/checkpoint-0.10.0', dir, { recursive: true });
    for (const output of checkpointOutputs(dir)) requireReplaceable(output);
    const config = readCheckpoint(dir)!.recipe;
    const { bytes: _, threads: _t, ...expected } = await exploreConfig(config, { threads: 1 });
    expect(await exploreConfig(config, checkpointOptions(1))).toMatchObject(expected);
    expect(readdirSync(dir)).not.toContain('states-0-0.bin');
  });

  it.each(['states-0-0.bin', 'states-0-7.bin', 'checkpoint.json', 'checkpoint.json.new'])(
    "keeps a user's %s that has appeared since the command's first check",
    async (name) => {
      writeFileSync(join(dir, name), 'mine');
      await exploreConfig({ acceptors: 3, ballots: 2, values: 2 }, checkpointOptions(1, false));
      expect(readFileSync(join(dir, name), 'utf8')).toBe('mine');
    },
  );

  it('cannot be resumed with different bounds', async () => {
    await searchUntil({ acceptors: 3, ballots: 3, values: 2 }, 1, 5000);
    await expect(
      exploreConfig({ acceptors: 3, ballots: 2, values: 2 }, checkpointOptions(1)),
    ).rejects.toMatchObject({
      name: 'CheckpointError',
      code: 'OTHER_SEARCH',
      message: expect.stringContaining('different search: ballots was 3 but is now 2') as string,
    });
  });

  const stateFile = (): string =>
    join(
      dir,
      readdirSync(dir).find((file) => file.startsWith('states'))!,
    );
  const flipBit = (file: string): void => {
    const bytes = readFileSync(file);
    bytes[bytes.length >> 1]! ^= 4;
    writeFileSync(file, bytes);
  };
  it.each<[string, () => void]>([
    ['a bit of the states flipped', () => flipBit(stateFile())],
    ['a bit of the manifest flipped', () => flipBit(join(dir, 'checkpoint.json'))],
    ['the states cut', () => writeFileSync(stateFile(), readFileSync(stateFile()).subarray(8))],
    ['the states longer', () => appendFileSync(stateFile(), 'x')],
    ['the states gone', () => rmSync(stateFile())],
    ['the manifest empty', () => writeFileSync(join(dir, 'checkpoint.json'), '')],
    ['the manifest of something else', () => writeFileSync(join(dir, 'checkpoint.json'), '[1]')],
  ])('is rejected if it is damaged: %s', async (_, damageCheckpoint) => {
    await searchUntil({ acceptors: 3, ballots: 3, values: 2 }, 1, 5000);
    damageCheckpoint();
    await expect(
      exploreConfig({ acceptors: 3, ballots: 3, values: 2 }, checkpointOptions(1)),
    ).rejects.toMatchObject({ name: 'CheckpointError', code: 'DAMAGED' });
  });
});

/** Runs the CLI and returns its output. Kills it after `killAfterMs` unless it has finished. */
async function runCli(threads: number, killAfterMs?: number): Promise<string> {
  const child = startPaxcheck([
    'explore',
    '-b',
    '3',
    '--symmetry',
    'none',
    '--json',
    '-t',
    String(threads),
    '--checkpoint',
    dir,
    '--checkpoint-seconds',
    '0',
    '--resume',
  ]);
  child.stderr.pipe(process.stderr);
  const result = resultOf(child);
  if (killAfterMs !== undefined)
    await Promise.race([result, setTimeout(killAfterMs).then(() => child.kill('SIGKILL'))]);
  return (await result).stdout;
}

describe('a search that is killed at a random moment', () => {
  const attemptCount = 20;
  it(`resumes and ends with the same counts (A=3 B=3 V=2, ${attemptCount} times, 1 and 2 threads)`, async () => {
    for (let attempt = 0; attempt < attemptCount; attempt++) {
      rmSync(dir, { recursive: true, force: true });
      await runCli(1 + (attempt % 2), 400 + Math.random() * 1000);
      await runCli(2 - (attempt % 2), 400 + Math.random() * 1000);
      expect(JSON.parse(await runCli(1 + (attempt % 2)))).toMatchObject({
        verdict: 'conforms',
        complete: true,
        distinct: 185369,
        depth: 25,
        transitions: 491535,
      });
    }
  });
});
