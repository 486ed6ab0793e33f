/**
 * Model-checks the exceptions for leaders. The engine's leaders see only their own ballot, so this
 * test enumerates the states itself, and lets every leader know every message.
 */

import { describe, expect, it } from 'vitest';
import { fastPaxos } from '../fast.js';
import { allows, without } from '../guard.js';
import { type Leader, type LeaderKnowledge, exceptWhen, lenientLeader } from '../leader.js';
import { chosenValues, tally } from '../learner.js';
import { flexible } from '../quorum.js';
import {
  type Cluster,
  type Synod,
  actionsOf,
  fastAnyValue,
  initialCluster,
  isEnabled,
  messageHistoryOf,
  proposalContext,
  synod,
  take,
} from '../synod.js';
import type { Vote } from '../types.js';
import {
  informedFastLeader,
  repeatsChosenValue,
  repeatsEarlierProposal,
  usingKnownValues,
} from './known-values.js';

/** A leader may wrongly believe that any proposed value is decided, and claims to have seen votes. */
function knowledgeIn(protocol: Synod, cluster: Cluster, { value }: Vote): LeaderKnowledge {
  const messages = messageHistoryOf(protocol, cluster);
  const isFast = protocol.profile === 'fast';
  const isProposed = cluster.accepts.some((proposal) => proposal.value === value);
  return {
    proposals: cluster.accepts,
    tallies: isFast ? tally(messages) : [],
    chosen: chosenValues(messages),
    decision: isProposed && !isFast ? { value, hasSeenVotes: true } : undefined,
    isTrimmed: false,
    anyValue: isFast ? fastAnyValue(protocol) : undefined,
  };
}

/** In the model's fast ballots, as in a trace's, the leader proposes "any" and nothing else. */
const fitsBallot = (protocol: Synod, { ballot, value }: Vote): boolean =>
  protocol.quorums.fast === undefined ||
  protocol.quorums.fast.ballots.includes(ballot) === (value === fastAnyValue(protocol));

/** Acceptors are interchangeable, and their histories determine their states. */
const keyOf = ({ accepts, acceptors }: Cluster): string =>
  JSON.stringify(accepts) +
  acceptors
    .map(({ history }) => JSON.stringify(history))
    .sort()
    .join();

/** Visits every reachable state. `usesException` is true if an exception ever enabled a proposal. */
function modelCheck(protocol: Synod, leader: Leader): { isSafe: boolean; usesException: boolean } {
  const actions = actionsOf(protocol).filter(({ kind }) => kind !== 'prepare' && kind !== 'crash');
  // Sending a prepare only enables steps, so all are sent from the start.
  const prepares = Array.from({ length: protocol.ballots }, (_, index) => index + 1);
  const stack = [{ ...initialCluster(protocol), prepares } as Cluster];
  const visited = new Set<string>();
  let usesException = false;
  for (let cluster = stack.pop(); cluster !== undefined; cluster = stack.pop()) {
    if (chosenValues(messageHistoryOf(protocol, cluster)).length > 1)
      return { isSafe: false, usesException };
    for (const action of actions) {
      if (action.kind === 'accept') {
        const context = proposalContext(protocol, cluster, action);
        if (context.proposed.length > 0 || !fitsBallot(protocol, action)) continue;
        const known = knowledgeIn(protocol, cluster, action);
        if (!allows(leader.mayAccept, { ...context, known })) continue;
        usesException ||= !allows(leader.mayAccept, context);
      } else if (!isEnabled(protocol, cluster, action)) continue;
      const { next, replies } = take(protocol, cluster, action);
      if (action.kind !== 'accept' && replies.every(({ kind }) => kind === 'nack')) continue;
      if (visited.size < visited.add(keyOf(next)).size) stack.push(next);
    }
  }
  return { isSafe: true, usesException };
}

const SAFE = { isSafe: true, usesException: true };
const MAJORITIES = synod(3, 3, 2);
const BALLOTS = process.env.PAXCHECK_SLOW === 'all' ? 4 : 3;
const ONE_PROMISE = synod(2, BALLOTS, 2, { quorums: flexible(2, 1, 2) });
const ONE_VOTE = synod(2, BALLOTS, 2, { quorums: flexible(2, 2, 1) });
const fastWith = (ballots: number[]): Synod =>
  fastPaxos(3, 3, 2, { fast: { ballots, sets: [0b111] } });

const leaderWith = (remembered = repeatsEarlierProposal, chosen = repeatsChosenValue): Leader =>
  usingKnownValues(lenientLeader, remembered, chosen);

describe('a leader that uses both exceptions keeps agreement', () => {
  it.each([
    ['majorities (A=3 B=3 V=2)', MAJORITIES],
    [`phase 1 quorums of one (A=2 B=${BALLOTS} V=2)`, ONE_PROMISE],
    [`phase 2 quorums of one (A=2 B=${BALLOTS} V=2)`, ONE_VOTE],
  ])('with %s', (_, protocol) => {
    expect(modelCheck(protocol, leaderWith())).toEqual(SAFE);
  });

  it.each([1, 2])('if ballot %i is fast (A=3 B=3 V=2)', (ballot) => {
    expect(modelCheck(fastWith([ballot]), informedFastLeader)).toEqual(SAFE);
  });
});

describe('a leader loses agreement', () => {
  it.each(['value-was-proposed', 'reports-are-lower'])('without %s (A=3 B=3 V=2)', (name) => {
    const leader = leaderWith(without(repeatsEarlierProposal, name));
    expect(modelCheck(MAJORITIES, leader).isSafe).toBe(false);
  });

  it('without value-is-chosen (A=3 B=3 V=2)', () => {
    const leader = leaderWith(undefined, without(repeatsChosenValue, 'value-is-chosen'));
    expect(modelCheck(MAJORITIES, leader).isSafe).toBe(false);
  });

  it('if it overrides reported votes from the remembered fast ballot itself (A=3 B=3 V=2)', () => {
    const overriding = exceptWhen(informedFastLeader, ['accept-takes-highest-vote'], (context) =>
      (context.known?.proposals ?? []).some((earlier) =>
        allows(repeatsEarlierProposal, {
          ...context,
          earlier: { ...earlier, ballot: earlier.ballot + 0.5 },
        }),
      ),
    );
    expect(modelCheck(fastWith([1]), overriding).isSafe).toBe(false);
  });
});

// The leaders above already meet the other two conditions for chosen values whenever v is chosen.
it(`keeps agreement without ballot-is-earlier, which only registers need (A=2 B=${BALLOTS} V=2)`, () => {
  const leader = leaderWith(without(repeatsEarlierProposal, 'ballot-is-earlier'));
  expect(modelCheck(ONE_PROMISE, leader)).toEqual(SAFE);
});
