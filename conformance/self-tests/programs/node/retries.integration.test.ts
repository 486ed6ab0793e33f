// How the layer sends lost segments again.

import { describe, expect, test } from 'vitest';
import { LoneNode, canRunNode } from './lone-node.js';

describe.runIf(canRunNode)('a lost segment', () => {
  test.each([
    ['the dialer', 'client', 'server'],
    ['the listener', 'server', 'client'],
  ])('of %s arrives once the network recovers', async (_, writer, reader) => {
    const node = new LoneNode({
      main: `
        const listener = net.createServer().listen(port);
        const client = net.connect(port);
        const [server] = await once(listener, 'connection');
        ${reader}.on('data', (data) => print(String(data)));
        ${writer}.write('vote');`,
    });
    node.loses = ({ text }) => text.includes('vote');
    expect(await node.start()).toEqual([]);
    expect(node.sent.some(node.loses)).toBe(true);
    node.loses = () => false;
    expect(await node.wait(10_000)).toEqual(['vote']);
  });
});
