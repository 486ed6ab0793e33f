import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';

const UNSAFE = fileURLToPath(new URL('../../../traces/rejected/mutant-A1.ndjson', import.meta.url));

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'print-test-'))));
afterAll(() => rmSync(folder, { recursive: true }));

const start = (args: readonly string[]) =>
  spawn(process.execPath, [bundled('src/cli/main.js'), ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });

describe('whoever stops reading changes no exit code', () => {
  it.each([
    ['the report', ['check', UNSAFE], 1],
    ['more than a pipe holds', ['convert', '--to', 'itf', UNSAFE], 0],
  ])('%s', async (_, args, code) => {
    const child = start(args);
    child.stdout.destroy();
    child.stderr.destroy();
    expect(await once(child, 'exit')).toEqual([code, null]);
  });
});

/** Forgets its promise, so that there is something to tell; `first` is what it does to standard output. */
const moduleThat = (first: string): string => `${first}
export const createAcceptor = () => ({
  deliver({ kind, ballot, value }) {
    console.log('got', kind);
    process.stdout.write('and more\\n');
    return kind === 'prepare' ? { kind: 'promise', ballot, votes: [] } : { kind: 'accepted', ballot, value };
  },
});
`;

describe('a module has no say in the report', () => {
  it.each([
    ['prints', ''],
    ['silences the console', 'console.log = () => {};'],
    ['silences standard output', 'process.stdout.write = () => true;'],
  ])('%s', async (name, first) => {
    const file = join(folder, `${name.replaceAll(' ', '-')}.mjs`);
    writeFileSync(file, moduleThat(first));
    const child = start(['drive', '--json', '--length', '2', '--module', file]);
    const [report, said] = await Promise.all([text(child.stdout), text(child.stderr)]);
    expect(JSON.parse(report)).toMatchObject({ format: 'paxcheck-drive', verdict: 'unsafe' });
    expect(said.includes('got prepare')).toBe(first === '');
  });
});
