import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { bundled } from '../../testing/bundled.mjs';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { learnCommand } from './learn.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const tempFolder = temporaryFolder();

const runLearn = (...args: string[]) => runPaxcheck(['learn', ...args], { cwd: root });

describe('paxcheck learn', () => {
  test('exits with 1 for the seed acceptor, writes its machine and diagram, and gives the same verdict after --load', () => {
    const [machine, dot] = [join(tempFolder, 'seed.json'), join(tempFolder, 'seed.dot')];
    const { status, stdout } = runLearn(
      '--length',
      '2',
      '-o',
      machine,
      '--dot',
      dot,
      '--module',
      bundled('conformance/subjects/seed.js'),
    );
    expect(status).toBe(1);
    expect(stdout).toContain('2 differences from the reference acceptor');
    expect(stdout).toContain('\nReproduce: paxcheck learn --length 2 --module ');
    expect(stdout).toContain(
      '\n  Confirmed by replaying this run on the implementation (3 acceptors, 11 inputs).\n',
    );
    expect(readFileSync(dot, 'utf8')).toMatch(/^digraph acceptor/);
    const reloadedRun = runLearn('--json', '--length', '2', '--load', machine);
    expect(reloadedRun.status).toBe(1);
    const report = JSON.parse(reloadedRun.stdout) as { machine: { states: unknown } };
    expect(report).toMatchObject({
      format: 'paxcheck-learn',
      version: 1,
      verdict: 'unsafe',
      consequence: { actions: 17 },
    });
    expect(report.machine.states).toEqual(
      (JSON.parse(readFileSync(machine, 'utf8')) as { states: unknown }).states,
    );
  });

  test('exits with 3 for a bad file, 4 for an adapter failure, and 5 without writing a file if nothing was tested', () => {
    const file = join(tempFolder, 'bad.json');
    writeFileSync(file, '{"format":"paxcheck-machine"}');
    expect(runLearn('--load', file)).toMatchObject({
      status: 3,
      stdout: '',
      stderr: expect.stringMatching(
        /Cannot load the state machine in .*bad\.json: .*required property/,
      ),
    });
    const jsonRun = runLearn('--json', '--', 'no-such-program-anywhere');
    expect(jsonRun.status).toBe(4);
    expect(JSON.parse(jsonRun.stdout)).toMatchObject({
      format: 'paxcheck-learn',
      version: 1,
      error: { code: 'ADAPTER_NOT_FOUND' },
    });
    const silentFixture = join(tempFolder, 'silent.ts');
    writeFileSync(
      silentFixture,
      'export function createAcceptor() { return { deliver() { return []; } }; }\n',
    );
    const outputFile = join(tempFolder, 'silent.json');
    expect(runLearn('--length', '2', '--module', silentFixture, '-o', outputFile)).toMatchObject({
      status: 5,
      stderr: expect.stringContaining('was not written'),
    });
    expect(existsSync(outputFile)).toBe(false);
  });

  test.each([
    [[], /No acceptor to learn/],
    [['--module', 'x.ts', '--load', 'y.json'], /was given: --module and --load/],
    [['--faulty', '4', '--', 'x'], /--faulty 4 exceeds the cluster size of 3/],
    [['--extra-states', '3', '--', 'x'], /whole number from 0 to 2/],
  ])('rejects the arguments %j', async (args, message) => {
    const silentFixture = learnCommand()
      .exitOverride()
      .configureOutput({ writeErr: () => undefined });
    await expect(silentFixture.parseAsync(args, { from: 'user' })).rejects.toThrow(message);
  });
});
