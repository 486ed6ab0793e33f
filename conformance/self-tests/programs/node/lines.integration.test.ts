// The lines that the Node layer names when it is asked to explain.

import { describe, expect, test } from 'vitest';
import { type Case, LoneNode, canRunNode } from './lone-node.js';

const mainOf = (...lines: string[]): Case => ({ main: lines.join('\n') });

/** Each row has a program, and for each message or printed line a part of its text and its stack. */
const PROGRAMS: [string, Case, string[][]][] = [
  [
    'writes, also behind a connect',
    mainOf(
      "net.createServer((peer) => peer.on('data', () => reply(peer))).listen(port);",
      "function reply(peer) { peer.write('pong'); }",
      "const socket = net.connect(port).on('data', (data) => print(`got ${data}`));",
      "socket.write('ping');",
      "socket.write('again');",
    ),
    [
      ['ping', 'main.mjs:4'],
      ['pong', 'main.mjs:2', 'main.mjs:1'],
      ['got pong', 'main.mjs:3'],
      ['got pong', 'main.mjs:3'],
    ],
  ],
  [
    'datagrams, also before a bind',
    mainOf(
      "dgram.createSocket('udp4').bind(port); const socket = dgram.createSocket('udp4');",
      "socket.send('first', port, host);",
      "socket.send('second', port, host); await sleep(5);",
      "socket.send('third', port, 'localhost');",
    ),
    [
      ['first', 'main.mjs:2'],
      ['second', 'main.mjs:3'],
      ['third', 'main.mjs:4'],
    ],
  ],
  [
    'HTTP, also on a connection that is used again',
    mainOf(
      "http.createServer((_, response) => response.end('fine')).listen(port);",
      "await (await fetch(`http://${host}:${port}/one`, { method: 'POST', body: 'x' })).text(); await sleep(5);",
      "await (await fetch(`http://${host}:${port}/two`, { method: 'POST', body: 'y' })).text();",
      "http.get({ host, port, path: '/three' }, (response) => response.resume());",
    ),
    ['/one', '/two', '/three'].flatMap((path, index) => [
      [path, `main.mjs:${index + 2}`],
      ['fine', 'main.mjs:1'],
    ]),
  ],
  [
    'HTTP/2',
    mainOf(
      "import http2 from 'node:http2';",
      "http2.createServer((_, response) => response.end('fine')).listen(port);",
      "http2.connect(`http://${host}:${port}`).request({ ':path': '/one' }).resume();",
    ),
    [
      ['/one', 'main.mjs:3'],
      ['', 'main.mjs:2'],
    ],
  ],
  [
    "TypeScript's source, without the adapter or a package",
    {
      files: {
        'node_modules/log/index.js': 'exports.log = (text) => console.log(text);',
        'vote.ts':
          "import { log } from 'log';\nenum Kind { A }\n\ntype T = string;\nexport const vote = (text: T): void =>\n  log(text + Kind.A);",
      },
      start: "(await node.run('vote.ts')).vote('voted');",
    },
    [['voted0', 'vote.ts:6']],
  ],
];

describe.runIf(canRunNode)('a Node node that explains', () => {
  test.each(PROGRAMS)('names the lines of %s, in the same run', async (_, program, expected) => {
    const node = new LoneNode(program);
    const printed = await node.start();
    const sent = node.sent.splice(0);
    expect(node.lines).toEqual([]);
    node.explains = true;
    expect([await node.start(), node.sent]).toEqual([printed, sent]);
    expect(node.lines).toEqual(
      expected.map(([text, ...stack]): unknown[] => [expect.stringContaining(text!), ...stack]),
    );
  });

  test("names the line that has set each timer, also if it is the adapter's", async () => {
    const node = new LoneNode({
      ...mainOf(
        'const ticks = setInterval(() => {}, 20);',
        'setTimeout(() => clearInterval(ticks), 50);',
        'void sleep(60);',
      ),
      start: "setTimeout(() => {}, 70); await node.run('main.mjs');",
    });
    node.explains = true;
    await node.start();
    const lines = [1, 1, 2, 3].map((line) => `main.mjs:${line}`);
    expect(node.timerLines).toEqual([...lines, 'adapter.mjs:4']);
  });

  test('names the line of each write, sync and rename', async () => {
    const node = new LoneNode(
      mainOf(
        "const file = await fs.promises.open('new', 'w');",
        "await file.writeFile('x');",
        'await file.sync();',
        "fs.renameSync('new', 'state');",
      ),
    );
    await node.start();
    expect((await node.lastAnswer()).files).toEqual(
      expect.arrayContaining(
        ['write', 'sync', 'rename'].map((kind, index): unknown =>
          expect.objectContaining({ do: kind, at: `main.mjs:${index + 2}` }),
        ),
      ),
    );
  });
});
