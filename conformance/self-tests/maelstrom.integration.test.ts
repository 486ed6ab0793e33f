/** Runs `paxcheck drive --maelstrom` from the command line, on the example node and broken nodes. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test, vi } from 'vitest';
import { resultOf, startPaxcheck } from '../../src/testing/cli.js';
import { temporaryFolder } from '../../src/testing/temporary-folder.js';

const EXAMPLE = [fileURLToPath(new URL('../adapters/maelstrom/caspaxos.mjs', import.meta.url))];

function startCommand(args: readonly string[]) {
  const child = startPaxcheck(args);
  return { child, finished: resultOf(child) };
}

const startDrive = (options: string, nodeArguments: readonly string[]) =>
  startCommand([
    ...`drive --maelstrom --node-count 3 --seed 1 ${options}`.split(' '),
    ...['--out', temporaryFolder(), '--', process.execPath, ...nodeArguments],
  ]);

const drive = (options: string, nodeArguments: readonly string[]) =>
  startDrive(options, nodeArguments).finished;

/** Returns the arguments for a node that answers `init`, and runs `onRequest` for other messages. */
const scriptedNode = (onRequest: string): string[] => [
  '--eval',
  `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    const reply = (fields) =>
      console.log(JSON.stringify({ src: dest, dest: src, body: { ...fields, in_reply_to: body.msg_id } }));
    if (body.type === 'init') reply({ type: 'init_ok' });
    else { ${onRequest} }
  });`,
];

/** In a container, a dead process may stay a zombie, which has an empty command line. */
function isRunning(processId: number): boolean {
  try {
    if (existsSync('/proc')) return readFileSync(`/proc/${processId}/cmdline`).length > 0;
    return process.kill(processId, 0);
  } catch {
    return false;
  }
}

describe('paxcheck drive --maelstrom', () => {
  test('passes the correct example, its trace events and its saved history', async () => {
    const { status, stdout } = await drive(
      '--time-limit 8 --faults isolate,loss --rate 40 --json',
      [...EXAMPLE, '--trace'],
    );
    const result = JSON.parse(stdout);
    expect([status, result.verdict]).toEqual([0, 'conforms']);
    expect(result.counts.succeeded).toBeGreaterThan(0);
    expect(result.traces.verdicts.conforms).toBeGreaterThan(0);
    expect(result.traces.violation).toBeUndefined();
    expect((await startCommand(['check', result.files.history]).finished).status).toBe(0);
  });

  // The latency makes every write take long enough for a stale read, even on a slow machine.
  test('finds a stale read, and saves a history that shows it', async () => {
    const options = '--time-limit 20 --faults isolate --key-count 2 --latency 10 --json';
    const { status, stdout } = await drive(options, [...EXAMPLE, '--bug', 'local-read']);
    const result = JSON.parse(stdout);
    expect([status, result.verdict]).toEqual([1, 'unsafe']);
    expect(result.violation.operations.length).toBeGreaterThan(0);
    expect((await startCommand(['check', result.files.history]).finished).status).toBe(1);
  });

  test('reports a violated rule that only the trace events show', async () => {
    const votesBelowItsPromise = scriptedNode(`
      for (const event of [{ kind: 'promise', ballot: 2, votes: [] }, { kind: 'accepted', ballot: 1, value: 1 }])
        if (!globalThis.hasLogged) console.error(JSON.stringify({ at: dest, slot: 0, ...event }));
      globalThis.hasLogged = true;
      reply({ type: 'error', code: body.type === 'read' ? 20 : 11 });`);
    const { status, stdout } = await drive('--time-limit 3 --faults none', votesBelowItsPromise);
    expect(stdout).toContain('promise-kept');
    expect(status).toBe(1);
  });

  test('exits with 5 if no operation succeeds', async () => {
    const refuses = scriptedNode(`reply({ type: 'error', code: 11 });`);
    expect((await drive('--time-limit 2', refuses)).status).toBe(5);
  });

  test.each([
    ['exits', scriptedNode(`console.error('disk' + ' full'); process.exit(3);`)],
    ['prints text', scriptedNode(`console.error('disk' + ' full'); console.log('hello');`)],
  ])('exits with 4 and shows the stderr of a node that %s', async (_name, node) => {
    const { status, stderr } = await drive('--time-limit 20', node);
    expect(status).toBe(4);
    expect(stderr).toContain('disk full');
  });

  test('exits with 4 if a node never answers init', async () => {
    const silent = ['--eval', 'process.stdin.resume()'];
    const { status, stderr } = await drive('--start-timeout 1', silent);
    expect(status).toBe(4);
    expect(stderr).toContain('init');
  });

  test(
    'ends all nodes on Ctrl-C, also those that outlive their input',
    { tags: 'needs-signals' },
    async () => {
      const folder = temporaryFolder();
      const node = scriptedNode(`
      setInterval(() => {}, 1000);
      require('node:fs').writeFileSync(${JSON.stringify(folder)} + '/' + process.pid, '');`);
      const { child, finished } = startDrive('--time-limit 25', node);
      await vi.waitUntil(() => readdirSync(folder).length === 3, { timeout: 20_000 });
      child.kill('SIGINT');
      expect((await finished).status).not.toBe(0);
      const processIds = readdirSync(folder).map(Number);
      await vi.waitUntil(() => !processIds.some(isRunning), { timeout: 10_000 });
    },
  );
});
