import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';
import { learnCommand } from './learn.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const root = fileURLToPath(new URL('../../..', import.meta.url));
const temp = mkdtempSync(join(tmpdir(), 'learn-test-'));
afterAll(() => rmSync(temp, { recursive: true }));

function learn(...args: string[]) {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [bundled('src/cli/main.js'), 'learn', ...args],
    { cwd: root, encoding: 'utf8' },
  );
  return { status, stdout, stderr };
}

describe('paxcheck learn', () => {
  test.runIf(SLOW)(
    'the seed: exit code 1, replayed; its machine as a file and as a picture; the file is explored like it',
    () => {
      const [machine, dot] = [join(temp, 'seed.json'), join(temp, 'seed.dot')];
      const { status, stdout } = learn(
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
      expect(stdout).toContain('it differs from the reference in 2 ways');
      expect(stdout).toContain(
        '\n  replayed on the implementation: confirmed (3 new acceptors, 11 inputs)\n',
      );
      expect(readFileSync(dot, 'utf8')).toMatch(/^digraph acceptor/);
      const loaded = learn('--json', '--length', '2', '--load', machine);
      expect(loaded.status).toBe(1);
      const report = JSON.parse(loaded.stdout) as { machine: { states: unknown } };
      expect(report).toMatchObject({
        format: 'paxcheck-learn',
        version: 1,
        verdict: 'unsafe',
        consequence: { actions: 17 },
      });
      expect(report.machine.states).toEqual(
        (JSON.parse(readFileSync(machine, 'utf8')) as { states: unknown }).states,
      );
    },
  );

  test.runIf(SLOW)(
    'bad files: exit code 3; an adapter that fails: 4; nothing tested: 5, and no file',
    () => {
      const file = join(temp, 'bad.json');
      writeFileSync(file, '{"format":"paxcheck-machine"}');
      expect(learn('--load', file)).toMatchObject({
        status: 3,
        stdout: '',
        stderr: expect.stringMatching(/bad\.json: MachineFileError: .*required property/),
      });
      const machines = learn('--json', '--', 'no-such-program-anywhere');
      expect(machines.status).toBe(4);
      expect(JSON.parse(machines.stdout)).toMatchObject({
        format: 'paxcheck-learn',
        version: 1,
        error: { code: 'ADAPTER_NOT_FOUND' },
      });
      const silent = join(temp, 'silent.ts');
      writeFileSync(
        silent,
        'export function createAcceptor() { return { deliver() { return []; } }; }\n',
      );
      const written = join(temp, 'silent.json');
      expect(learn('--length', '2', '--module', silent, '-o', written)).toMatchObject({
        status: 5,
        stderr: expect.stringContaining('was not written'),
      });
      expect(existsSync(written)).toBe(false);
    },
  );

  test.each([
    [[], /nothing to learn/],
    [['--module', 'x.ts', '--load', 'y.json'], /--module and --load were given/],
    [['--faulty', '4', '--', 'x'], /--faulty 4 of 3 acceptors/],
    [['--extra-states', '3', '--', 'x'], /whole number from 0 to 2/],
  ])('wrong usage: %j is refused', async (args, message) => {
    const silent = learnCommand()
      .exitOverride()
      .configureOutput({ writeErr: () => undefined });
    await expect(silent.parseAsync(args, { from: 'user' })).rejects.toThrow(message);
  });
});
