// What only the JavaScript host does: it replaces Node's own timers, and detects real I/O.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { Probe, type ProbeNode } from '../probe.js';

const HOST = new URL(
  '../../../starters/cluster/javascript/paxos-cluster/host.mjs',
  import.meta.url,
);

/** Starts a node that runs this code on each request. */
async function nodeThatRuns(code: string): Promise<ProbeNode> {
  const folder = temporaryFolder();
  writeFileSync(
    join(folder, 'main.mjs'),
    `import { serve } from ${JSON.stringify(HOST)};
    import assert from 'node:assert';
    import nodeConsole, { Console, assert as importedAssert } from 'node:console';
    import * as consoleModule from 'node:console';
    import { createRequire } from 'node:module';
    import { createServer } from 'node:net';
    import * as timers from 'node:timers/promises';
    import { promisify } from 'node:util';
    const { assert: requiredAssert } = createRequire(import.meta.url)('console');
    const { assert: copiedAssert } = console;
    const logger = new Console(process.stderr);
    serve({ name: 'test' }, (host) => {
      const note = (value = performance.now()) => host.send('n3', value);
      return { async onRequest() { ${code} } };
    });`,
  );
  const probe = new Probe('node main.mjs', folder);
  onTestFinished(() => {
    probe.stop();
  });
  await probe.newRun();
  return probe.n1;
}

test.each([
  ['const t = setInterval(note, 10); setTimeout(clearInterval, 35, t);', [10, 20, 30]],
  ['const t = setTimeout(note, 10).unref(); setTimeout(() => t.refresh(), 5);', [15]],
  ['const t = setTimeout(() => { setTimeout(note, 5); clearTimeout(t); }, 10);', [15]],
  ['await promisify(setTimeout)(7); await timers.scheduler.wait(2); setImmediate(note);', [10]],
  ['for await (const _ of timers.setInterval(4)) if (host.now() > 8) break; else note();', [4, 8]],
  ['await timers.setTimeout(90, 0, { signal: AbortSignal.timeout(6) }).catch(() => note());', [6]],
])('follows the virtual clock: %s', async (code, times) => {
  const node = await nodeThatRuns(code);
  expect([await node.run(), await node.fireAll()]).toEqual([[], times]);
});

test('with a bound on drift, neither a fractional nor a very long timer is early', async () => {
  const node = await nodeThatRuns("setTimeout(note, 1.2); host.setTimer('a', 3e9, note);");
  node.setSynchronized(true);
  await node.init({ now: 100 });
  await node.run();
  expect(await node.fireAll()).toEqual([102, 3e9 + 100]);
});

test('a timer does not overtake an older one that is due no later', async () => {
  const node = await nodeThatRuns('[20, 10, 20].forEach((ms, i) => setTimeout(note, ms, i));');
  await node.run();
  expect(await node.fireAll('latest')).toEqual([1, 0, 2]);
});

test('long fractions and strings of digits are not read as wide integers', async () => {
  const value = [0.1234567890123456, 2 ** 53 - 1, 1e300, '"12345678901234567890'];
  const node = await nodeThatRuns(
    `host.disk.write('a', ${JSON.stringify(value)}); note(host.disk.read('a'));`,
  );
  expect(await node.run()).toEqual([value]);
});

test.each([
  ["void host.call('n2', 1, 5);", /TimeoutError: n2 did not reply within 5 ms/],
  ["createServer().listen(0, '127.0.0.1');", /reached a limit.*waits for real I\/O/],
  [
    "const late = host.call('n2', 1, 5); await timers.setTimeout(9); await late.catch(() => {});",
    /promise\.catch/,
  ],
  [
    "process.on('unhandledRejection', () => {}); void (async () => null.x)();",
    /an error: TypeError/,
  ],
  ["process.on('unhandledRejection', () => {}); throw new Error('own');", /an error: Error: own/],
])('answers with an error: %s', async (code, message) => {
  const node = await nodeThatRuns(code);
  await expect(node.run().then(() => node.fireAll())).rejects.toThrow(message);
});

test.each([
  ...[
    'console.assert',
    'nodeConsole.assert',
    'consoleModule.assert',
    'importedAssert',
    'requiredAssert',
    'copiedAssert',
    'logger.assert',
  ].map((name) => `${name}(holds, 'planted');`),
  'await Promise.allSettled([check()]);',
  'await Promise.any([1, check()]);',
  'await Promise.race(new Set([1, check()]).values());',
  "await Promise.all([host.call('n2', 1, 1), check()]).catch(() => {});",
])('an assertion cannot fail unnoticed: %s', async (code) => {
  const node = await nodeThatRuns(
    `const holds = host.now() === 0;
    const check = () => timers.setTimeout(5).then(() => assert(holds, 'planted'));
    ${code} setTimeout(note, 9, 'done');`,
  );
  const request = () => node.run().then(() => node.fireAll());
  expect(await request()).toEqual(['done']);
  await expect(request()).rejects.toThrow(/an error: .*planted/);
});

test.each([
  ['await Promise.all([check()]).catch(() => {});', true],
  ['await Promise.all([Promise.all([check()])]);', false],
])('a failed assertion says that catching it does not help: %s', async (code, isAdvised) => {
  const node = await nodeThatRuns(`const check = async () => assert(false, 'planted'); ${code}`);
  const error = await node.run().then(
    () => undefined,
    (failure: unknown) => failure,
  );
  expect(String(error)).toContain('planted');
  // An unindented line would replace the assertion's message in the report.
  expect(/\n +This counts.*new Error/.test(String(error))).toBe(isAdvised);
});

test('a host that a global keeps across a restart cannot send', async () => {
  const node = await nodeThatRuns('(globalThis.firstNote ??= note)();');
  await node.run();
  await node.restart();
  await expect(node.run()).rejects.toThrow(
    /reached a limit.*n1 acted while it was not running.*cluster: false/,
  );
});

test.each([
  'await Promise.allSettled(calls);',
  "await Promise.allSettled([...calls, Promise.reject(new Error('on purpose'))]);",
  'await Promise.any(calls).catch(() => {});',
  'await Promise.race(calls).catch(() => {});',
  'calls[1].catch(() => {}); for (const call of calls) await call.catch(() => {});',
  "process.on('unhandledRejection', () => {}); for (const call of calls) await call.catch(() => {});",
])('a node may collect calls that fail: %s', async (code) => {
  const node = await nodeThatRuns(
    `const calls = [9, 5].map((ms) => host.call('n2', 1, ms)); ${code} note('done');`,
  );
  await node.run();
  expect(await node.fireAll()).toEqual(['done']);
});
