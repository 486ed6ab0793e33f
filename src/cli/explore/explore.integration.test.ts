import { spawn } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';

interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

async function explore(args: readonly string[], interruptAfterMs?: number): Promise<ProcessResult> {
  const child = spawn(process.execPath, [bundled('src/cli/main.js'), 'explore', ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const exitCode = new Promise<number | null>((resolve) => child.on('close', resolve));
  if (interruptAfterMs !== undefined)
    void setTimeout(interruptAfterMs).then(() => child.kill('SIGINT'));
  return { code: await exitCode, stdout, stderr };
}

describe('paxcheck explore rejects conflicting options with exit code 64', () => {
  it.each([
    [['--resume'], '--resume needs --checkpoint'],
    [['--checkpoint-seconds', '1'], '--checkpoint-seconds needs --checkpoint'],
    [['--depth', '5'], '--depth needs --random'],
    [['--random', '5', '--threads', '2'], '--random does not go together with --threads'],
    [['--graph', 'g', '--trace', './g'], '--graph and --trace name the same file'],
    [
      ['--protocol', 'whole-log', '--slots', '2'],
      '--slots has no meaning for logs that are adopted as a whole',
    ],
    [['--entries', '2'], '--entries is for logs that are adopted as a whole'],
    [
      ['--reduce', '--invariant', 'FreshBallotDecides'],
      'FreshBallotDecides cannot be checked with --reduce',
    ],
  ])('rejects %j', async (args, message) => {
    expect(await explore(args)).toMatchObject({
      code: 64,
      stdout: '',
      stderr: expect.stringContaining(message) as unknown,
    });
  });
});

describe('paxcheck explore reports partial results as inconclusive, with exit code 2, when interrupted', () => {
  it.each(['1', '2'])('with %s threads (A=6 B=4 V=2, grid quorums)', async (threads) => {
    // With grid quorums the acceptors are not interchangeable, so symmetry reduction cannot
    // shorten the search. It is therefore certain to be still running when the test interrupts it
    // after 5 seconds.
    const { code, stdout } = await explore(
      ['-a', '6', '-b', '4', '--quorums', '2x3', '-t', threads, '--json'],
      5000,
    );
    expect(code).toBe(2);
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'inconclusive',
      limit: 'interrupt',
      complete: false,
    });
  });
});
