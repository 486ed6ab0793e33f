import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ballotOrder } from '../../../../trace/wire/ballots.js';
import type { BallotToken, TraceHeader } from '../../../../trace/wire/wire.js';
import { Ranks } from './ranks.js';

const nodes: TraceHeader['nodes'] = [
  { id: 'p1', roles: ['leader'] },
  { id: 'p2', roles: ['leader'] },
  { id: 'p3', roles: ['leader'] },
];

/** Numbers, the same as strings, and such as need strings: around the border of both. */
const counter = fc.oneof(
  fc.nat(9),
  fc.integer({ min: 2147483640, max: 2147483647 }),
  fc.nat(9).map(String),
  fc.bigInt(2147483640n, 2147483660n).map(String),
  fc.bigInt(10n ** 20n, 10n ** 20n + 9n).map(String),
);
const owner = fc.constantFrom('p1', 'p2', 'p3');

it.each<[string, TraceHeader['ballots'], fc.Arbitrary<BallotToken>]>([
  ['integers', { kind: 'integer' }, counter],
  ['pairs', { kind: 'pair' }, fc.tuple(counter, owner)],
  [
    'pairs with owners in another order',
    { kind: 'pair', owners: ['p3', 'p1', 'p2'] },
    fc.tuple(counter, owner),
  ],
  ['names', { kind: 'list', order: ['z', 'b', 'a'] }, fc.constantFrom('a', 'b', 'z')],
])('are ordered as %s are, in whatever order these come', (_, ballots, token) => {
  const order = ballotOrder({ ballots, nodes });
  fc.assert(
    fc.property(fc.array(token, { maxLength: 12 }), (tokens) => {
      const ranks = new Ranks({ ballots, nodes });
      const given = tokens.map((each) => ranks.of(each));
      for (const [index, one] of tokens.entries())
        for (const [place, other] of tokens.entries()) {
          expect(
            Math.sign(given[index]! - given[place]!),
            `${JSON.stringify(one)} and ${JSON.stringify(other)}`,
          ).toBe(Math.sign(order.compare(one, other)));
        }
      expect(tokens.map((each) => ranks.of(each))).toEqual(given);
    }),
  );
});
