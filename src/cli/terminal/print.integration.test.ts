import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { CLI_MAIN, startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const UNSAFE_TRACE = fileURLToPath(
  new URL('../../../traces/rejected/mutant-A1.ndjson', import.meta.url),
);

const folder = temporaryFolder();

describe('closing the output pipe does not change the exit code', () => {
  it.each([
    ['the report', ['check', UNSAFE_TRACE], 1],
    ['more than a pipe holds', ['convert', '--to', 'itf', UNSAFE_TRACE], 0],
  ])('when printing %s', async (_, args, code) => {
    const child = startPaxcheck(args);
    child.stdout.destroy();
    child.stderr.destroy();
    expect(await once(child, 'exit')).toEqual([code, null]);
  });
});

describe('standard output that cannot be written', { tags: 'needs-unix-tools' }, () => {
  it.each([
    ['is read-only', 'exec "$@" 1</dev/null', ['check', UNSAFE_TRACE]],
    [
      'is read-only, for streamed text',
      'exec "$@" 1</dev/null',
      ['convert', '--to', 'itf', UNSAFE_TRACE],
    ],
    ['takes only a part', 'ulimit -f 1; exec "$@" >report', ['check', '-f', 'html', UNSAFE_TRACE]],
  ])('is reported if it %s', (_, script, args) => {
    const command = ['-c', script, 'sh', process.execPath, CLI_MAIN, ...args];
    const { status, stderr } = spawnSync('sh', command, { cwd: folder, encoding: 'utf8' });
    expect(stderr).toMatch(
      /^paxcheck: Cannot write to standard output \(E[A-Z]+: .*\n {2}hint: .*\n$/,
    );
    expect(status).toBe(2);
  });
});

/**
 * Returns the source of a faulty acceptor module that prints on every message. `prelude` is code
 * that tampers with standard output.
 */
const moduleSource = (prelude: string): string => `${prelude}
export const createAcceptor = () => ({
  deliver({ kind, ballot, value }) {
    console.log('got', kind);
    process.stdout.write('and more\\n');
    return kind === 'prepare' ? { kind: 'promise', ballot, votes: [] } : { kind: 'accepted', ballot, value };
  },
});
`;

describe('a user module cannot corrupt the report', () => {
  it.each([
    ['prints', ''],
    ['silences the console', 'console.log = () => {};'],
    ['silences standard output', 'process.stdout.write = () => true;'],
  ])('even if it %s', async (name, prelude) => {
    const file = join(folder, `${name.replaceAll(' ', '-')}.mjs`);
    writeFileSync(file, moduleSource(prelude));
    const child = startPaxcheck(['drive', '--json', '--length', '2', '--module', file]);
    const [report, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
    expect(JSON.parse(report)).toMatchObject({ format: 'paxcheck-drive', verdict: 'unsafe' });
    expect(stderr.includes('got prepare')).toBe(prelude === '');
  });
});
