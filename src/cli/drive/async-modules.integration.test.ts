import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { bundled } from '../../testing/bundled.mjs';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

/** A correct acceptor, which runs `setUp` once, and `onAccept` before each accept. */
function acceptorWith(setUp: string, onAccept = '', name = 'acceptor.mjs'): string {
  const file = join(temporaryFolder(), name);
  writeFileSync(
    file,
    `${setUp};
    export function createAcceptor() {
      let promised = 0, votes = [];
      return {
        async deliver({ kind, ballot, value }) {
          if (kind === 'accept') { ${onAccept} }
          if (ballot < promised) return undefined;
          promised = ballot;
          if (kind === 'prepare') return { kind: 'promise', ballot, votes };
          votes = [{ ballot, value }];
          return { kind: 'accepted', ballot, value };
        },
      };
    }`,
  );
  return file;
}

const drive = (file: string, ...options: string[]) =>
  runPaxcheck(['drive', '--strict', '--length', '2', '--module', file, ...options]);

const TIMER = 'setInterval(() => {}, 50)';
const FOREVER = 'await new Promise(() => {})';
const ONE_SECOND = ['--timeout', '1', '--start-timeout', '1'];

test('a running timer does not keep the command from ending with its whole report', () => {
  const { status, stdout } = drive(acceptorWith(TIMER), '--json');
  expect([status, JSON.parse(stdout).verdict]).toEqual([0, 'conforms']);
});

test.each([
  ['', FOREVER, /deliver\(\{ kind: 'accept'.* never settles/],
  [TIMER, FOREVER, /deliver\(\{ kind: 'accept'.* within 1 s[^]*raise --timeout/],
  [FOREVER, '', /top-level await never settles/],
  [
    '',
    "Promise.reject(new Error('the adapter is shut'))",
    /the adapter is shut[^]*acceptor\.mjs:6/,
  ],
  ["setTimeout(() => { throw new Error('late'); }, 600)", '', /Error: late/],
  ['', `setTimeout(() => { throw new Error('the cause'); }); ${FOREVER}`, /the cause/],
  ["Promise.reject('boom')", '', /awaits: 'boom'/],
  ["throw new Error('before the adapter starts')", '', /before the adapter starts/],
])('fails without a pass after %j and %j', (setUp, onAccept, message) => {
  const { status, stdout, stderr } = drive(acceptorWith(setUp, onAccept), ...ONE_SECOND);
  expect(stdout + stderr).toMatch(message);
  expect(stdout + stderr).not.toMatch(/CONFORMS|internal error/);
  expect(status).toBe(4);
});

test('a slow call passes once the timeout is raised', () => {
  const file = acceptorWith(
    'let ms = 1500',
    'if (ms) await new Promise((end) => setTimeout(end, ms)); ms = 0',
  );
  expect(drive(file, ...ONE_SECOND).status).toBe(4);
  expect(drive(file, '--start-timeout', '1', '--timeout', '9').status).toBe(0);
});

test('TypeScript that does not load gets the advice to build it', () => {
  const { status, stderr } = drive(acceptorWith("import './style.css'", '', 'acceptor.ts'));
  expect([status, stderr]).toEqual([4, expect.stringContaining('build that first')]);
});

test('a model that waits forever, or leaves a timer, ends the command', () => {
  const explore = (setUp: string) => {
    const file = join(temporaryFolder(), 'model.mjs');
    const property = "{ name: 'Small', kind: 'state', holds: (n) => n < 1 }";
    writeFileSync(
      file,
      `${setUp}; export default { initial: 0, properties: [${property}],
        next: (n) => (n ? [] : [{ action: 'go', next: 1 }]) };`,
    );
    return runPaxcheck(['explore', '--module', file]);
  };
  expect(explore(TIMER).status).toBe(1);
  expect(explore(FOREVER)).toMatchObject({
    status: 3,
    stderr: expect.stringContaining('never settles'),
  });
});

test("the library rejects, and its caller's process goes on", () => {
  const urlOf = (path: string) => JSON.stringify(pathToFileURL(path).href);
  const program = `
    import { driveAcceptor } from ${urlOf(bundled('src/drive.js'))};
    await driveAcceptor(await import(${urlOf(acceptorWith('', FOREVER))})).catch((error) => console.log(error.code));
    setTimeout(() => console.log('still here'), 10);`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
    encoding: 'utf8',
  });
  expect(stdout).toBe('ADAPTER_TIMEOUT\nstill here\n');
});
