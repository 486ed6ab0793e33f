// When a node gets its next request. ../go/layer.integration.test.ts has the same cases.

import { describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { writeFiles } from '../lone-program.js';
import { canRunPrograms, lines } from './layer.js';
import { LoneNode } from './lone-node.js';

const TICK = 'while True: time.sleep(0.09)';

/** Its `on_request` prints the value and the second, and returns at once unless it gets "slow". */
async function startNode(main: string): Promise<LoneNode> {
  const node = new LoneNode({
    main,
    start: lines(
      'program = node.run("main.py")',
      'times = []',
      'def on_request(value):',
      '    times.append(time.monotonic())',
      '    print(value, "at", round(times[-1] - times[0]))',
      '    if value == "decide": node.decided(len(times))',
      '    if value == "slow": time.sleep(1)',
      '    if value == "call": program.type(value)',
      'node.on_request = on_request',
    ),
  });
  await node.start();
  return node;
}

describe.runIf(canRunPrograms)('a request to a Python node', () => {
  test.each([
    ['late', ['own', 're: own']],
    ['immediate', []],
  ])("leaves a connection on which the program's messages are %s", async (choice, texts) => {
    const node = new LoneNode({
      main: lines(
        'listener, pool = socket.create_server(("", 8000)), []',
        'def echo(peer):',
        '    while True: peer.sendall(b"re: " + peer.recv(9))',
        'threading.Thread(target=lambda: echo(listener.accept()[0])).start()',
        'def call(text):',
        '    if not pool: pool.append(socket.create_connection(("localhost", 8000)))',
        '    pool[0].sendall(text.encode())',
        '    print(pool[0].recv(99).decode())',
        'call(input())',
      ),
      start: lines(
        'program = node.run("main.py")',
        'def on_request(value):',
        '    program.globals["call"](value)',
        '    program.type("own")',
        'node.on_request = on_request',
      ),
    });
    node.settings = { chosen: { 'reused connections to itself': choice } };
    await node.start();
    expect(await node.request('x', 0)).toEqual(['re: x', 're: own']);
    expect(node.sent.map(({ text }) => text)).toEqual(texts);
  });

  test('waits until the script of an earlier one has ended, and only the latest does', async () => {
    const node = new LoneNode({
      main: lines('print(sys.argv[1])', 'time.sleep(15)'),
      start: 'node.on_request = lambda value: node.run("main.py", value)',
    });
    await node.start();
    expect(await node.request('x')).toEqual(['x']);
    expect(await node.request('y', 0)).toEqual([expect.stringContaining('a request waits')]);
    expect(await node.request('z', 4000)).toEqual([]);
    expect(await node.wait(60_000)).toEqual(['z']);
  });

  test.each([
    ['has returned', 'pass'],
    ['has set a handler', 'input()'],
  ])('waits until `start` %s', async (_, rest) => {
    const start = lines('time.sleep(15)', 'node.on_request = print', rest);
    const node = new LoneNode({ main: '', start });
    await node.start();
    expect([await node.request('x', 0), await node.wait(6000)]).toEqual([[], ['x']]);
  });

  test.each([
    ['returns', 'time.sleep(1)'],
    ['stays in a loop', 'while True: time.sleep(1)'],
    ['waits for good', 'input()'],
  ])('ends the test with advice if `start` %s without a handler', (_, body) => {
    const cwd = temporaryFolder();
    writeFiles(cwd, {
      'adapter.py': lines(
        'import time',
        'from paxos_program import serve_program',
        `def start(node):\n    ${body}`,
        'serve_program({"name": "x"}, start, node_of=lambda host, port: 0)',
      ),
    });
    const { status, stdout, stderr } = runPaxcheck(['drive', '--program', 'adapter.py'], { cwd });
    expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toMatch(/has not set .*`node.spawn`/);
    expect(status).toBe(4);
  });

  test.each([
    ['no timer', 'input()'],
    ['only a distant timer', 'time.sleep(600)'],
  ])('goes at once if the node has %s', async (_, main) => {
    const node = await startNode(main);
    await node.request('x', 0);
    expect(await node.request('y', 0)).toEqual(['y at 0']);
  });

  test('waits while timers keep the node busy, twice as long each time', async () => {
    const node = await startNode(TICK);
    await node.request('a', 0);
    expect(await node.request('b', 6000)).toEqual(['b at 5']);
    expect(await node.request('c', 10_000)).toEqual(['c at 15']);
    expect(await node.request('d', 20_000)).toEqual(['d at 35']);
  });

  test('waits while the node awaits an answer over TCP', async () => {
    const node = await startNode(
      lines(
        'input()',
        'threading.Thread(target=socket.create_connection, args=[("localhost", 8000)]).start()',
        'input()',
      ),
    );
    node.loses = () => true;
    await node.request('call', 0);
    expect(await node.request('y')).toEqual(['y at 5']);
  });

  test.each([
    ['decide', 5],
    ['slow', 6],
  ])('needs no patience after "%s", which also resets it', async (value, second) => {
    const node = await startNode(TICK);
    await node.request('a', 0);
    expect(await node.request(value, second * 1000)).toEqual([`${value} at 5`]);
    expect(await node.request('b', 0)).toEqual([`b at ${second}`]);
    expect(await node.request('c')).toEqual([`c at ${second + 5}`]);
  });
});
