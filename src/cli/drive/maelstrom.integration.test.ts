import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tempVariableName } from '../../base/shell.js';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { driveCommand } from './drive.js';

const folder = temporaryFolder();

/** Runs one node, whose `answer` is an expression for the reply to any request but `init`. */
function driveNode(answer: string, ...options: string[]) {
  writeFileSync(
    join(folder, 'node.cjs'),
    `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      const reply = body.type === 'init' ? { type: 'init_ok' } : ${answer};
      console.log(JSON.stringify({ src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id } }));
    });`,
  );
  return runPaxcheck(
    [
      ...['drive', '--maelstrom', '--node-count', '1', ...options],
      ...['--', process.execPath, 'node.cjs'],
    ],
    {
      cwd: folder,
      env: { [tempVariableName()]: folder, INIT_CWD: folder, GITHUB_STEP_SUMMARY: '' },
    },
  );
}

const INVENTS_VALUES = "{ type: body.type + '_ok', value: 987654321 }";

describe('paxcheck drive --maelstrom', () => {
  it('exits with 1 for a violation, and saves the timeline beside the history', () => {
    const { status, stdout } = driveNode(INVENTS_VALUES, '--json', '--out', 'a/b');
    const report = JSON.parse(stdout);
    expect(status).toBe(1);
    expect(report).toMatchObject({
      format: 'paxcheck-drive',
      role: 'maelstrom',
      verdict: 'unsafe',
      implementation: { name: 'node.cjs' },
      files: { folder: 'a/b' },
    });
    expect(report.caveats.join()).not.toContain('known');
    expect(readFileSync(join(folder, report.files.report), 'utf8')).toContain('<svg');
    expect(existsSync(join(folder, report.files.history))).toBe(true);
  });

  it('tolerates a violation that is a known failure', () => {
    const failures = [{ id: 'linearizable', issue: 'https://example.org/1' }];
    writeFileSync(
      join(folder, 'known.json'),
      JSON.stringify({ format: 'paxcheck-known-failures', version: 1, failures }),
    );
    expect(driveNode(INVENTS_VALUES, '--known-failures', 'known.json')).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^UNSAFE.*^Caveat: +The test ends at its first/ms),
    });
  });

  it('exits with 5 if no operation succeeds', () => {
    expect(driveNode("{ type: 'error', code: 11 }", '--max-seconds', '1')).toMatchObject({
      status: 5,
      stdout: expect.stringContaining('no operation succeeded'),
    });
  });

  it.each(['text', 'json', 'github', 'html'])(
    'exits with 4 if a node exits, and shows its stderr as text in the %s format',
    (format) => {
      const { status, stdout, stderr } = driveNode(
        String.raw`(require('node:fs').writeSync(2, '::warning::out of cheese\t\u001b[2J\n'), process.exit(3))`,
        ...['--format', format],
      );
      expect(status).toBe(4);
      expect(format === 'text' ? stderr : stdout).toMatch(/out of cheese( {4}|\\t)/);
      expect(stdout + stderr).not.toContain('\u001b');
      expect(stdout + stderr).not.toMatch(/^\s*::warning/m);
    },
  );

  it.each([
    ['--maelstrom --replay x', /--replay does not apply to --maelstrom/],
    ['--maelstrom --role cluster', /--role does not apply to --maelstrom/],
    ['--maelstrom --length 2', /--length does not apply to --maelstrom/],
    ['--maelstrom --module x.js', /--module does not apply to --maelstrom/],
    ['--rate 5', /--rate applies only to --maelstrom/],
    ['--role cluster --faults none', /--faults applies only to --maelstrom/],
    ['--time-limit 5', /--time-limit applies only to --role cluster and --maelstrom/],
    ['--role cluster --node-count 9', /at most 7 nodes/],
    ['--maelstrom --nodes 3 --node-count 5', /cannot be used with/],
    ['--maelstrom --workload broadcast', /lin-kv/],
    ['--maelstrom --nemesis meteor', /"meteor" is not a fault/],
    ['--maelstrom --concurrency 0', /concurrency must be/],
  ])('refuses %s', async (options, message) => {
    const quietCommand = driveCommand()
      .exitOverride()
      .configureOutput({ writeErr: () => undefined });
    await expect(
      quietCommand.parseAsync([...options.split(' '), '--', 'x'], { from: 'user' }),
    ).rejects.toThrow(message);
  });
});
