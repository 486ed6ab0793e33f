import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../model/nodes/node-protocol.js';
import type { NodeGroup } from '../../../../model/nodes/types.js';
import type { Protocol } from '../../../../model/protocol.js';
import { randomBelow, randomSequence } from '../../../base/random.js';
import { sampleOf } from '../../../testing/sample.js';
import { commitNodes, paxosNodes } from '../../../tools/bench/peers/node-models.js';
import { exploreNaively } from '../../reference-explorer.js';
import { interleavedHelpers } from '../../testing/interleaved-helpers.js';
import { canonicalText } from '../plain-data.js';
import { type ProtocolOptions, exploreProtocol } from '../protocol.js';
import { RowQueue } from '../tables.js';
import { NeedsOneThread } from './tasks.js';

const SEEDS = [1, 2, 3, 4, 5, 6];

const exploreShared = <S, A>(
  protocol: Protocol<S, A>,
  seed: number,
  options: ProtocolOptions = {},
) =>
  exploreProtocol(protocol, { ...options, helpers: interleavedHelpers(protocol, options, seed) });

/** Three nodes that each send once, and whose handlers come from a random table. */
function randomNodes(seed: number, symmetric = false) {
  const nextRandom = randomSequence(seed);
  const table = Array.from({ length: 12 }, () => randomBelow(nextRandom, 3));
  const names = ['a', 'b', 'c'];
  const group: NodeGroup<number, number> = {
    names,
    symmetric,
    initial: -1,
    steps: {
      start: (state, { self }) => {
        const to = symmetric ? self : names[table[9 + names.indexOf(self)]!]!;
        return state < 0 ? { state: 0, send: { to, message: table[0]! } } : undefined;
      },
    },
    receive: (state, message) => (state < 0 ? undefined : { state: table[3 * state + message]! }),
    restart: (state) => (state < 0 ? state : 1),
  };
  return nodeProtocol({
    nodes: { group },
    crashes: 1 + (seed % 2),
    network: { loss: (seed & 1) > 0, duplication: (seed & 2) > 0, reordering: (seed & 4) > 0 },
    properties: [
      {
        name: 'Low',
        kind: 'state',
        holds: ({ nodes }) => Math.min(...Object.values(nodes.group)) < 1,
      },
    ],
  });
}

/** A tree in which state 0 has `width` children, each with one child. */
function broom(width: number): Protocol<number, string> {
  // The search asks for these steps again for each path that it follows.
  const fan = Array.from({ length: width }, (_, index) => ({ action: 'fan', next: index + 1 }));
  return {
    initial: 0,
    next: (state) => (state === 0 ? fan : [{ action: 'end', next: -Math.abs(state) }]),
    properties: [{ name: 'Leaf', kind: 'possibility', holds: (state) => state === -(width >> 1) }],
  };
}

function compareWithNaive<S, A>(protocol: Protocol<S, A>, seeds: readonly number[]): void {
  const { shortestLengths, ...counts } = exploreNaively(protocol, canonicalText);
  const { coverage } = exploreProtocol(protocol, { exhaust: true });
  for (const seed of seeds) {
    const result = exploreShared(protocol, seed, { exhaust: true });
    expect(result).toMatchObject({ ...counts, coverage, complete: true });
    expect(result.threads).toBeGreaterThan(1);
    for (const { name, run } of result.properties)
      expect(run?.transitions.length).toBe(shortestLengths.get(name));
  }
}

describe('a search that threads share', () => {
  it('matches the naive search on random node models', { tags: 'long' }, () => {
    for (let seed = 0; seed < 16; seed++) compareWithNaive(randomNodes(seed), [seed, seed + 16]);
  });

  it('matches the naive search on Paxos and on a faulty two-phase commit', { tags: 'long' }, () => {
    compareWithNaive(paxosNodes(2, 2, 2), SEEDS);
    compareWithNaive(commitNodes(3, true), SEEDS);
  });

  it.each(sampleOf(1, SEEDS))(
    'merges the same symmetric states as one thread (seed %i)',
    (seed) => {
      const protocol = randomNodes(seed, true);
      const { distinct, depth, transitions, coverage } = exploreProtocol(protocol, {
        exhaust: true,
      });
      const result = exploreShared(protocol, seed, { exhaust: true });
      expect(result).toMatchObject({ distinct, depth, transitions, coverage });
    },
  );

  it('grows the visited set within one state, and while threads share it', { tags: 'long' }, () => {
    const result = exploreShared(broom(30_000), 1);
    expect(result).toMatchObject({ distinct: 60_001, transitions: 60_000, verdict: 'conforms' });
  });

  it(
    'keeps counts and shortest runs when it looks up candidates in batches',
    { tags: 'long' },
    () => {
      const names = ['a', 'b', 'c', 'd', 'e'];
      const counters: NodeGroup<number, never> = {
        names,
        initial: 0,
        steps: { add: (count) => (count < 9 ? { state: count + 1 } : undefined) },
      };
      const protocol = nodeProtocol({
        nodes: { counters },
        properties: [
          {
            name: 'Low',
            kind: 'state',
            holds: ({ nodes }) => names.some((name) => nodes.counters[name] !== 6),
          },
        ],
      });
      const properties = [{ run: { transitions: Array.from({ length: 5 * 6 }, () => ({})) } }];
      const whole = { distinct: 10 ** 5, transitions: 5 * 9 * 10 ** 4, depth: 46, properties };
      expect(exploreProtocol(protocol, { exhaust: true })).toMatchObject(whole);
      expect(exploreShared(protocol, 1, { exhaust: true })).toMatchObject(whole);
      expect(exploreProtocol(protocol)).toMatchObject({ depth: 31, complete: false, properties });
    },
  );

  it.each(SEEDS)('stops near the state limit (seed %i)', (seed) => {
    const { limit, verdict, distinct } = exploreShared(broom(100), seed, { maxStates: 150 });
    expect([limit, verdict]).toEqual(['states', 'inconclusive']);
    expect(distinct).toBeLessThan(155);
  });

  it('gives no result if a path leads two threads to different states', () => {
    const protocol = broom(10);
    const reversed = { ...protocol, next: (state: number) => [...protocol.next(state)].reverse() };
    const helpers = interleavedHelpers(reversed, {}, 1);
    expect(() => exploreProtocol(protocol, { helpers })).toThrow(NeedsOneThread);
  });
});

it.each(sampleOf(1, [1, 30, 31, 70]))(
  'the queue returns the rows that it was given (width %i)',
  (width) => {
    const nextRandom = randomSequence(width);
    const rows = Array.from({ length: 100_000 / width }, () =>
      Int32Array.from({ length: width }, () => randomBelow(nextRandom, 3) - 1),
    );
    const queue = new RowQueue(width);
    const row = new Int32Array(width);
    const shifted = rows.map((_, index) => {
      for (const next of rows.slice(2 * index, 2 * index + 2)) queue.push(next);
      queue.shiftInto(row);
      return row.join();
    });
    expect(shifted.join()).toBe(rows.join());
  },
);
