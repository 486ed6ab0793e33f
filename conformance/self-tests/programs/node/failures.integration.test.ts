// What blames a Node program, and what is a limit of the layer.

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { writeFiles } from '../lone-program.js';
import { type Case, LoneNode, RUN_MAIN, canRunNode } from './lone-node.js';

const BLAMED: [string, string, RegExp][] = [
  ['an exception, with its line', '\nnull.vote;', /^TypeError.*\n {2}at main\.mjs:2$/],
  ['a syntax error, with its line', '\nlet = = 1;', /^SyntaxError.*\n {2}at main\.mjs:2$/],
  ['a missing export', '\nimport { vote } from "node:os";', /'vote'\n {2}at main\.mjs:2$/],
  ['an exception in a timer', 'setTimeout(() => JSON.parse(""), 5);', /^SyntaxError/],
  ['a rejection', 'Promise.reject(new Error("own"));', /^Error: own/],
  ["a socket's error without a listener", 'net.connect(port);', /ECONNREFUSED/],
  ['a missing package', 'import "missing";', /Cannot find package 'missing'/],
  [
    'an exit with an error',
    'print("no quorum"); process.exit(3);',
    /^the program exits with status 3 after printing: no quorum\n {2}at main\.mjs:1/,
  ],
  ['an exit code, once nothing is left to do', 'process.exitCode = 2;', /exits with status 2/],
  ['an abort', 'process.abort();', /ends itself with SIGABRT/],
  [
    'an error in its own handler',
    'process.on("uncaughtException", () => null.x); throw new Error();',
    /^TypeError/,
  ],
];

const SPARED: Record<string, string> = {
  'an error that its own handler takes':
    'process.on("uncaughtException", () => {}); Promise.reject(new Error()); throw new Error();',
  'an exit code, while it still listens': 'process.exitCode = 2; net.createServer().listen(port);',
  'an exit with 0': 'process.exit();',
  'a failed console.assert': 'console.assert(false);',
  'an address at which nobody listens': 'net.connect(1).on("error", () => {});',
  'a module that it loads but does not use': 'import "node:child_process"; import "node:cluster";',
};

/** `fallback` is the code that runs if the addon does not load. */
const withAddon = (fallback: string): Record<string, string> => ({
  'a.node': '',
  'a.cjs': `try { require('./a.node'); } catch (error) { ${fallback} }`,
});

const LIMITS: [string, Case, RegExp][] = [
  [
    'a subprocess, even if the program catches the error',
    { main: 'import { exec } from "node:child_process"; try { exec("true"); } catch {}' },
    /a subprocess.*\n {2}at main\.mjs:1/,
  ],
  ['a worker', { main: 'new (await import("node:worker_threads")).Worker("");' }, /a worker/],
  ['TLS', { main: 'await fetch("https://localhost:" + port);' }, /TLS/],
  [
    'an addon',
    { files: { 'a.node': '', 'a.cjs': 'require("./a.node");' }, main: 'import "./a.cjs";' },
    /the addon/,
  ],
  [
    'an addon whose package throws an error of its own',
    { files: withAddon('throw new Error("No native build");'), main: 'import "./a.cjs";' },
    /the addon a\.node.*fails with: Error: No native build\.\n.*a\.cjs:1/,
  ],
  [
    'an addon whose error is thrown later',
    { files: withAddon('setTimeout(() => { throw error; }, 5);'), main: 'import "./a.cjs";' },
    /the addon a\.node/,
  ],
  [
    'an addon whose error it only prints',
    { files: withAddon('console.error(error);'), main: 'import "./a.cjs";' },
    /the addon a\.node/,
  ],
  ['an inherited socket', { main: 'net.createServer().listen({ fd: 3 });' }, /inherits/],
  ['a bound socket', { main: 'new net.BoundSocket();' }, /BoundSocket/],
  ['`util.throttle`', { main: '(await import("node:util")).throttle(print, 1, 5);' }, /throttle/],
  ['an unknown address', { main: 'net.connect(9);' }, /127\.0\.0\.1:9, for which `nodeOf`/],
  [
    'a flood',
    { main: 'net.createServer().listen(port); net.connect(port).write("x".repeat(800_000));' },
    /700 kB/,
  ],
  ['endless callbacks', { main: 'for (;;) await fs.promises.stat(".");' }, /keep each other busy/],
  ['endless computation', { main: 'for (;;);' }, /computes for seconds/],
  [
    'the state of a real run',
    { files: { state: '1' }, main: 'fs.readFileSync("state"); fs.writeFileSync("state", "2");' },
    /the file state, which existed before the test.*node\.hide\('state'\)/,
  ],
];

describe.runIf(canRunNode)('a Node node', () => {
  test.each(BLAMED)('is blamed for %s', async (_, main, message) => {
    const node = new LoneNode({ main });
    await node.start();
    expect(node.uncaught.take()).toEqual([expect.stringMatching(message)]);
  });

  test('names a line whose path has spaces and parentheses', async () => {
    const node = new LoneNode({
      files: { 'a (copy)/b.mjs': 'function vote() { null.x; }\nvote();' },
      start: "await node.run('a (copy)/b.mjs');",
    });
    await node.start();
    expect(node.uncaught.take()).toEqual([
      expect.stringContaining('\n  at vote (a (copy)/b.mjs:1)\n  at a (copy)/b.mjs:2'),
    ]);
  });

  test.each(Object.entries(SPARED))('is not blamed for %s', async (_, main) => {
    const node = new LoneNode({ main });
    await node.start();
    expect(node.uncaught.take()).toEqual([]);
  });

  test.each(LIMITS)('reaches a limit at %s', async (_, each, advice) => {
    await expect(new LoneNode(each).start()).rejects.toThrow(
      new RegExp(`a limit: .*${advice.source}`),
    );
  });

  test('goes on without an optional addon, and is blamed for its own errors', async () => {
    const node = new LoneNode({
      files: withAddon('console.log("fallback");'),
      main: `
        import './a.cjs';
        if (fs.existsSync('state')) throw new Error('restart');
        fs.writeFileSync('state', '');
        setTimeout(() => { throw new Error('later'); }, 5);`,
    });
    expect(await node.start()).toEqual([expect.stringContaining('the addon a.node'), 'fallback']);
    await node.restart();
    expect(node.uncaught.take()).toEqual([
      expect.stringMatching(/^Error: later/),
      expect.stringMatching(/^Error: restart/),
    ]);
  });

  test('reaches a limit at a named pipe', async () => {
    const node = new LoneNode({ main: "fs.writeFileSync('pipe', 'x');" });
    execFileSync('mkfifo', [join(node.project, 'pipe')]);
    await expect(node.start()).rejects.toThrow(/a limit: .*the device or pipe/);
  });

  test.each([
    ["node.hide('sta*');", 'undefined'],
    ["node.copy('state');", 'old'],
    ["node.write('state', 'given');", 'given'],
  ])('changes an old file after %s', async (advice, first) => {
    const node = new LoneNode({
      files: { state: 'old' },
      start: advice + RUN_MAIN,
      main: `
        print(fs.existsSync('state') ? fs.readFileSync('state', 'utf8') : 'undefined');
        fs.writeFileSync('state', 'new');`,
    });
    expect([await node.start(), await node.restart()]).toEqual([[first], ['new']]);
  });

  test('shows its lines while `onStep` waits', async () => {
    const node = new LoneNode({
      start: `${RUN_MAIN} node.onPrint = node.decided; node.onStep = () => new Promise(() => {});`,
      main: "setTimeout(print, 5, 'chosen');",
    });
    await node.start();
    expect(node.events).toEqual([{ kind: 'decided', value: 'chosen' }]);
  });

  test("ends the test at a watcher's error, unless a call has failed", async () => {
    const watching = (code: string): LoneNode =>
      new LoneNode({ start: `node.onStep = () => ${code};` });
    await expect(watching("Promise.reject(new Error('two values'))").start()).rejects.toThrow(
      /two values/,
    );
    expect(await watching("fetch('http://localhost:8000')").start()).toEqual(
      expect.arrayContaining([expect.stringContaining('onStep has ended with')]),
    );
  });

  test('shows a last line that has no end', async () => {
    const node = new LoneNode({
      start: `${RUN_MAIN} node.onPrint = (line) => node.decided(line);`,
      main: "process.stdout.write('chosen'); process.exit();",
    });
    await node.start();
    expect(node.events).toEqual([{ kind: 'decided', value: 'chosen' }]);
  });

  test('does nothing after its exit, but the adapter sees its last line', async () => {
    const node = new LoneNode({
      start: `${RUN_MAIN} node.onPrint = (line) => node.decided(line);`,
      main: `
        setTimeout(print, 5, 'timer');
        print('chosen');
        try { process.exit(); } finally { print('finally'); }`,
    });
    expect(await node.start()).toEqual(['chosen', 'paxcheck: the program has exited with 0.']);
    expect(node.events).toEqual([{ kind: 'decided', value: 'chosen' }]);
  });
});

test.runIf(canRunNode)('a release of Node that does not fit gets a message, and no verdict', () => {
  const cwd = temporaryFolder();
  writeFiles(cwd, {
    'adapter.mjs': "import { serveProgram } from 'paxcheck/program';",
    'change.cjs': "delete require('node:net').Socket.prototype._reset;",
  });
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(join(cwd, 'change.cjs'))}` };
  const { status, stdout, stderr } = runPaxcheck(['drive', '--program', 'adapter.mjs'], {
    cwd,
    env,
  });
  expect({ status, stdout }).toEqual({ status: 4, stdout: '' });
  expect(stderr).toMatch(/does not fit Node v\d+.*_reset/);
});

test.runIf(canRunNode)('an adapter with `put` but no `get` is refused', () => {
  const cwd = temporaryFolder();
  writeFiles(cwd, {
    'adapter.mjs': `import { serveProgram } from 'paxcheck/program';
      serveProgram({ name: 'half', nodeOf() {}, start() {}, put() {} });`,
  });
  const { stderr } = runPaxcheck(['drive', '--program', 'adapter.mjs'], { cwd });
  expect(stderr).toContain('needs both `put` and `get`');
});

test.runIf(canRunNode)('an adapter that fails as it loads is named, with its line', () => {
  const cwd = temporaryFolder();
  writeFiles(cwd, { 'adapter.mjs': "import { serveProgram } from 'paxcheck/program';\nnull.x;" });
  const { status, stderr } = runPaxcheck(['drive', '--program', 'adapter.mjs'], { cwd });
  expect(status).toBe(4);
  expect(stderr).toMatch(/The adapter has failed with TypeError.*adapter\.mjs:2.*Fix that error/s);
});

describe.runIf(canRunNode)('a request to a Node node', () => {
  const SERVER = "http.createServer((_, response) => response.end('own')).listen(port);";

  test('reaches its own node without a message', async () => {
    const node = new LoneNode({
      main: SERVER,
      start: `${RUN_MAIN} node.onRequest = async () => console.log(await (await fetch('http://localhost:8000')).text());`,
    });
    await node.start();
    expect([await node.request('x'), node.sent]).toEqual([['own'], []]);
  });

  test.each([
    ['fetch', '(path) => fetch(url + path).then((response) => response.text())'],
    [
      'node:http',
      "(path) => once(http.get(url + path), 'response').then(([body]) => body.toArray())",
    ],
  ])("shares no connection of %s with the program's call to itself", async (_, call) => {
    const node = new LoneNode({
      main: `
        const url = 'http://127.0.0.1:' + port;
        export const call = ${call};
        http.createServer((request, response) => {
          if (request.url === '/request') setTimeout(call, 100, '/own');
          response.end();
        }).listen(port);`,
      start: `
        const { call } = await node.run('main.mjs', [8000]);
        node.onRequest = () => call('/request');`,
    });
    await node.start();
    for (const value of ['x', 'y']) await node.request(value, 500);
    const paths = node.sent.flatMap(({ text }) => /GET (\S+)/.exec(text)?.[1] ?? []);
    expect(paths).toEqual(['/own', '/own']);
  });

  test('waits for `start`, and for an earlier one', async () => {
    const node = new LoneNode({
      start: `
        const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
        await sleep(15_000);
        node.onRequest = (value) => (console.log(value), sleep(1000));`,
    });
    await node.start();
    expect(await node.request('x', 0)).toEqual([]);
    expect(await node.lastAnswer()).toHaveProperty('unready');
    expect(await node.wait(5500)).toEqual(['x']);
    expect(await node.request('y')).toEqual([expect.stringContaining('a request waits'), 'y']);
  });

  test.each([
    ["fetch('http://localhost:8000')", []],
    ["Promise.reject(new Error('no quorum'))", []],
    ["node.run('refused.cjs')", []],
    ["node.run('mistaken.cjs')", [expect.stringMatching(/^TypeError/)]],
  ])('may fail, but not by a mistake: %s', async (code, uncaught) => {
    const node = new LoneNode({
      files: { 'refused.cjs': "require('net').connect(8000);", 'mistaken.cjs': 'null.vote;' },
      start: `node.onRequest = () => ${code};`,
    });
    await node.start();
    await node.request('x');
    expect(node.uncaught.take()).toEqual(uncaught);
  });

  test('may run a script, whose end leaves the node running', async () => {
    const node = new LoneNode({
      main: SERVER,
      files: {
        'client.cjs':
          "fetch('http://localhost:8000').then(() => { console.log(process.argv[2]); process.exit(1); });",
      },
      start: `${RUN_MAIN} node.onRequest = (value) => node.run('client.cjs', [value]);`,
    });
    await node.start();
    expect([await node.request('x'), await node.request('y')]).toEqual([['x'], ['y']]);
  });

  async function startStore(expression: string): Promise<LoneNode> {
    const node = new LoneNode({
      files: { 'client.mjs': 'export const put = (reply) => reply.ok;' },
      fields: ['put', 'get', 'compareAndSet']
        .map((name) => `${name}: async (node) => ${expression},`)
        .join(''),
    });
    await node.start();
    return node;
  }

  test.each(['write', 'read', 'compare-and-set'])(
    "blames a store's adapter for a TypeError in its %s",
    async (does) => {
      const node = await startStore('node.client.call()');
      await expect(node.operate({ op: 'a', does, value: 'x' })).rejects.toThrow(
        /TypeError: .*adapter\.mjs:2/s,
      );
    },
  );

  test.each([
    ['a refused connection', "fetch('http://127.0.0.1:8000')"],
    ["a TypeError in the program's client", "(await import('./client.mjs')).put()"],
    ['a reply that is no JSON', "JSON.parse('no leader')"],
  ])("leaves a store's write unknown after %s", async (_, expression) => {
    const node = await startStore(expression);
    await node.operate({ op: 'a', does: 'write', value: 'x' });
    expect([node.events, node.uncaught.take()]).toEqual([[{ kind: 'unknown', op: 'a' }], []]);
  });

  test("reports the outcome of a store's operation", async () => {
    const node = new LoneNode({
      fields: `
        put(node, value) { if (value !== 'ok') throw value === 'no' ? new Failed() : new Error(); },
        get: async () => '',`,
    });
    await node.start();
    for (const value of ['ok', 'no', 'lost'])
      await node.operate({ op: value, does: 'write', value });
    await node.operate({ op: 'read', does: 'read', value: null });
    expect(node.events).toEqual([
      { kind: 'returned', op: 'ok' },
      { kind: 'failed', op: 'no' },
      { kind: 'unknown', op: 'lost' },
      { kind: 'returned', op: 'read', value: null },
    ]);
    await expect(node.operate({ op: 'set', does: 'compare-and-set' })).rejects.toThrow(
      /unsupported/,
    );
  });
});

test.runIf(canRunNode)(
  'an error in the first timer of an imported program is its own',
  async () => {
    const main = "setTimeout(() => { throw new Error('boom'); }, 50);";
    const node = new LoneNode({ main, start: "await import('./main.mjs');" });
    await node.start();
    expect(node.uncaught.take()).toEqual([expect.stringContaining('boom')]);
  },
);
