import { expect, test } from 'vitest';
import { InFlight } from './in-flight.js';

const NODES = ['n1', 'n2'];

test.each([false, true])(
  'behaves like one list of messages (FIFO: %s)',
  { tags: 'long' },
  (isFifo) => {
    let state = 1;
    const below = (bound: number): number => (state = (state * 48271) % 2147483647) % bound;
    const network = new InFlight(NODES, isFifo);
    let keys: string[] = [];
    for (let step = 0; step < 2000; step++) {
      const choice = keys.length < 8 ? 0 : 1 + below(5);
      if (choice === 0) {
        const [from, to, n] = [NODES[below(2)]!, NODES[below(2)]!, below(2)];
        network.send(from, to, { n });
        keys.push(`${from}>${to} {"n":${n}}`);
        continue;
      }
      const index = below(keys.length);
      const [key, message] = [keys[index]!, network.list()[index]!];
      if (choice === 1) {
        const isMoved = (other: string, at: number): boolean =>
          isFifo ? other.startsWith(key.slice(0, 5)) : at === index;
        keys = [...keys.filter((other, at) => !isMoved(other, at)), ...keys.filter(isMoved)];
        network.postpone(message);
      } else {
        // An action means the oldest of the equal messages, as it does in a schedule.
        expect(network.makeOldestOfEquals(message)).toBe(true);
        expect(network.find(message)).toBe(message);
        if (choice === 2) {
          network.duplicate(message);
          keys.splice(isFifo ? keys.indexOf(key) + 1 : keys.length, 0, key);
        } else {
          network.remove(message);
          keys.splice(keys.indexOf(key), 1);
          expect(network.makeOldestOfEquals(message)).toBe(false);
        }
      }
      expect(network.list().map((inFlight) => inFlight.key)).toEqual(keys);
      expect(network.size).toBe(keys.length);
      expect(network.oldest((_, to) => to === 'n1')?.key).toBe(keys.find((k) => k.includes('>n1')));
    }
  },
);
