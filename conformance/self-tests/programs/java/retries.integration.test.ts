// How the layer sends lost segments again.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

/** Each write fits into a step, but all three together do not. */
const THREE_LARGE_WRITES: Case = {
  main: `
    var listener = new ServerSocket(port);
    for (int count = 0; count < 3; count++) {
      var client = new Socket(LOOPBACK, port);
      var accepted = listener.accept();
      spawn(() -> print(accepted.getInputStream().readNBytes(300_000).length));
      spawn(() -> { pause(100); client.getOutputStream().write(new byte[300_000]); });
      pause(10);
    }`,
};

describe.skipIf(!canRunJava)('lost writes', () => {
  const cases = new Cases([THREE_LARGE_WRITES]);

  test('arrive, although together they exceed what a step may send', async () => {
    const node = await cases.start(THREE_LARGE_WRITES);
    await node.runMain(50);
    node.loses = () => true;
    expect(await node.wait(500)).toEqual([]);
    node.loses = () => false;
    expect(await node.wait(10_000)).toEqual(['300000', '300000', '300000']);
  });
});
