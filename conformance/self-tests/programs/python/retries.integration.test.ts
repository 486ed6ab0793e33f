// How the layer sends lost segments again. ../java/retries.integration.test.ts has the same case.

import { describe, expect, test } from 'vitest';
import { canRunPrograms, lines } from './layer.js';
import { LoneNode } from './lone-node.js';

/** Each write fits into a step, but all three together do not. */
const THREE_LARGE_WRITES = lines(
  'input()',
  'listener = socket.create_server(("127.0.0.1", 8000))',
  'def read(accepted):',
  '    print(len(accepted.makefile("rb").read(300_000)))',
  'def write(client):',
  '    time.sleep(0.1)',
  '    client.sendall(bytes(300_000))',
  '    time.sleep(60)',
  'for _ in range(3):',
  '    client = socket.create_connection(("127.0.0.1", 8000))',
  '    threading.Thread(target=read, args=[listener.accept()[0]]).start()',
  '    threading.Thread(target=write, args=[client]).start()',
  '    time.sleep(0.01)',
);

describe.runIf(canRunPrograms)('lost writes', () => {
  test('arrive, although together they exceed what a step may send', async () => {
    const node = new LoneNode({
      main: THREE_LARGE_WRITES,
      start: 'node.on_request = node.run("main.py").type',
    });
    await node.start();
    await node.request('go', 50);
    node.loses = () => true;
    expect(await node.wait(500)).toEqual([]);
    node.loses = () => false;
    expect(await node.wait(10_000)).toEqual(['300000', '300000', '300000']);
  });
});
