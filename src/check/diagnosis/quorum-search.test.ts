import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EMPTY_HISTORY, addReply } from '../../../model/history.js';
import { chosenValues } from '../../../model/learner.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import { type Quorums, flexible, grid, majorities, setsOfSize } from '../../../model/quorum.js';
import {
  type ContinuationOptions,
  createCorrectProtocol,
} from '../../../model/rules/correct-protocol.js';
import { type Cluster, type Synod, messageHistoryOf } from '../../../model/synod.js';
import type { Vote } from '../../../model/types.js';
import { explore } from '../../engine/paxos/engine.js';
import { sampleSize } from '../../testing/sample.js';
import { searchQuorums } from './quorum-search.js';
import { withPrepares } from './renumbering.js';

const BALLOTS = 3;
const ANY = 2;

const fast = (quorums: Quorums, size: number, ballot: number): Quorums => ({
  ...quorums,
  fast: { ballots: [ballot], sets: setsOfSize(quorums.acceptors, size) },
});
const WEIGHTED = [0b0011, 0b0101, 0b1001, 0b1110];
const QUORUM_SYSTEMS: readonly (readonly [string, Quorums])[] = [
  ['majorities of 3', majorities(3)],
  ['majorities of 5', majorities(5)],
  ['flexible quorums', flexible(4, 3, 2)],
  ['disjoint quorums', flexible(4, 2, 2)],
  ['a grid', grid(2, 2)],
  ['weights', { ...majorities(4), phase1: WEIGHTED, phase2: WEIGHTED, symmetric: false }],
  ['Fast Paxos', fast(majorities(4), 3, 1)],
  ['Fast Paxos with small quorums', fast(majorities(3), 2, 2)],
];

/** Generates a state in which leaders proposed anything, and a few acceptors lied or forgot. */
function faultyStates(quorums: Quorums): fc.Arbitrary<[Cluster, ContinuationOptions]> {
  const upTo = (max: number, min = 0) => fc.noBias(fc.integer({ min, max }));
  const step = fc.record({
    kind: upTo(11),
    ballot: upTo(BALLOTS, 1),
    value: upTo(1),
    acceptor: upTo(quorums.acceptors - 1),
    members: upTo(2 ** quorums.acceptors - 1),
  });
  return fc.tuple(fc.array(step, { maxLength: 6 }), upTo(9)).map(([steps, variant]) => {
    const accepts = new Map<string, Vote>();
    const acceptors = Array.from({ length: quorums.acceptors }, () => ({
      state: { promised: 0, vote: null as Vote | null },
      history: EMPTY_HISTORY,
    }));
    for (const { kind, ballot, value, acceptor, members } of steps) {
      const faulty = acceptors[acceptor]!;
      if (kind === 9) faulty.state = { ...faulty.state, promised: ballot - 1 };
      if (kind === 10) faulty.state = { ...faulty.state, vote: null };
      if (kind === 11) faulty.state = { promised: 0, vote: null };
      if (kind > 8) continue;
      const proposal = { ballot, value: quorums.fast?.ballots[0] === ballot ? ANY : value };
      if (kind > 3) accepts.set(`${ballot} ${proposal.value}`, proposal);
      acceptors.forEach((node, index) => {
        const { promised, vote } = node.state;
        if ((members & (1 << index)) === 0 || ballot < promised) return;
        if (kind > 3) {
          node.state = { promised: ballot, vote: { ballot, value } };
          node.history = addReply(node.history, { kind: 'accepted', ballot, value });
        } else if (ballot > promised) {
          const report = kind === 0 && node === faulty ? null : vote;
          node.state = { promised: ballot, vote };
          node.history = addReply(node.history, { kind: 'promise', ballot, vote: report });
        }
      });
    }
    const start = withPrepares({
      prepares: [],
      accepts: [...accepts.keys()].sort().map((key) => accepts.get(key)!),
      acceptors,
    });
    return [
      start,
      {
        quorums,
        bounds: { acceptors: quorums.acceptors, ballots: BALLOTS, values: 2 },
        decided: variant === 0 ? [0] : [],
        unrequestedValues: variant === 1 ? [1] : [],
      },
    ];
  });
}

/** Returns undefined if the model checker reaches its state limit first. */
function modelCheckerFindsViolation(
  start: Cluster,
  options: ContinuationOptions,
): boolean | undefined {
  const agreement = propertyNamed('Agreement')!;
  const validity = {
    ...agreement,
    name: 'OnlyRequestedValues',
    holds: (protocol: Synod, cluster: Cluster) =>
      !chosenValues(messageHistoryOf(protocol, cluster)).includes(1),
  } as Property;
  const properties = options.unrequestedValues?.length ? [agreement, validity] : [agreement];
  const result = explore(createCorrectProtocol(options), {
    start,
    properties,
    symmetry: 'acceptors',
    maxStates: sampleSize(20_000, 100_000),
    until: properties.map(({ name }) => name),
  });
  if (result.properties.some(({ run }) => run !== undefined)) return true;
  return result.complete ? false : undefined;
}

describe('the search over quorums', () => {
  it.each(QUORUM_SYSTEMS)(
    'finds a counterexample exactly if the model checker does, with %s (B=3 V=2)',
    { tags: 'long' },
    async (_, quorums) => {
      await fc.assert(
        fc.property(faultyStates(quorums), ([start, options]) => {
          const protocol = createCorrectProtocol(options);
          const { run, isComplete } = searchQuorums(protocol, start, options, () => false);
          // Only a repeated promise in Fast Paxos may leave the outcome open.
          fc.pre(run !== undefined || isComplete || quorums.fast === undefined);
          expect(run !== undefined || isComplete).toBe(true);
          const expected = modelCheckerFindsViolation(start, options);
          fc.pre(expected !== undefined);
          expect(run !== undefined).toBe(expected);
        }),
        { numRuns: sampleSize(1, 15), seed: 38, endOnFailure: true },
      );
    },
  );
});
