/**
 * The rules that involve more than one node: ballot ownership, decisions and quorum intersection.
 */

import { fastQuorumsIntersect } from '../fast.js';
import type { Guard } from '../guard.js';
import { type Tally, distinct } from '../learner.js';
import {
  type AcceptorSet,
  type Quorums,
  disjointQuorums,
  includesQuorum,
  membersOf,
  quorumsIn,
} from '../quorum.js';
import type { Ballot, Names, Value } from '../types.js';

/** A ballot belongs to the node that opened it first. Nodes are identified by arbitrary names. */
export const ballotOwned: Guard<{
  readonly ballot: Ballot;
  readonly node: string;
  readonly owner: string | undefined;
}> = {
  'ballot-owned': {
    formula: 'the ballot has no other leader',
    holds: ({ node, owner }) => owner === undefined || owner === node,
    numbers: ({ ballot, node, owner }, names) =>
      `the leader of ballot ${names.ballot(ballot)} is ${owner ?? 'unknown'}, not ${node}`,
  },
};

/**
 * A restarted leader still owns its ballot unless it proposes a second value in it. It may have
 * stored its proposal, so a repeated prepare, which has no `value`, shows no fault.
 */
export const mayResumeBallot = (value: Value | undefined, proposed: readonly Value[]): boolean =>
  value === undefined || proposed.length === 0 || proposed.includes(value);

/**
 * Leaders may compete for *shared* ballots if no acceptor promises one to two of them. An unknown
 * addressee is undefined, and may be a rival.
 */
export const promisedToOneLeader: Guard<{
  readonly ballot: Ballot;
  readonly to: string | undefined;
  readonly earlier: string | undefined;
}> = {
  'ballot-owned': {
    formula: 'a repeated promise of a shared ballot goes to the same leader',
    holds: ({ to, earlier }) => to !== undefined && to === earlier,
    numbers: ({ ballot, to, earlier }, names) =>
      `ballot ${names.ballot(ballot)} was promised to ${earlier ?? 'an unnamed leader'}, ` +
      `and again to ${to ?? 'an unnamed leader'}`,
  },
};

/**
 * The lowest ballot may skip phase 1, because nothing can be chosen below it. A shared ballot still
 * needs it to elect a leader.
 */
export const needsPhase1 = (ballot: Ballot, lowestBallot: Ballot, isShared = false): boolean =>
  isShared || ballot > lowestBallot;

export const promiseHasPrepare: Guard<{
  readonly ballot: Ballot;
  readonly prepares: readonly Ballot[];
}> = {
  'promise-has-prepare': {
    formula: 'prepare(b) was sent',
    holds: ({ ballot, prepares }) => prepares.includes(ballot),
    numbers: ({ ballot }, names) =>
      `no earlier prepare for ballot ${names.ballot(ballot)} covers this promise`,
  },
};

interface Decision {
  /** Each distinct vote (ballot and value), with the acceptors that cast it. */
  readonly tallies: readonly Tally[];
  readonly quorums: Quorums;
  readonly value: Value;
  /**
   * The evidence that the learner cites for its decision, if any: the ballot, and the acceptors
   * whose votes it counted toward a quorum.
   */
  readonly ballot?: Ballot | undefined;
  readonly counted?: AcceptorSet | undefined;
}

/**
 * A decision needs a phase 2 quorum of distinct acceptors that voted for the value in one ballot.
 */
export const decisionHasQuorum: Guard<Decision> = {
  'decision-has-quorum': {
    formula:
      'a phase 2 quorum voted for v in one ballot (using the ballot ' +
      'and acceptors that the decision names, if any)',
    holds: ({ tallies, quorums, value, ballot, counted }) =>
      tallies.some(
        ({ vote, voters }) =>
          vote.value === value &&
          (ballot === undefined || vote.ballot === ballot) &&
          (counted === undefined || (voters & counted) === counted) &&
          includesQuorum(quorumsIn(quorums, vote.ballot).phase2, counted ?? voters),
      ),
    numbers: ({ tallies, value }, names) => {
      const voterTextsByBallot = tallies
        .filter(({ vote }) => vote.value === value)
        .map(
          ({ vote, voters }) =>
            `${membersOf(voters).map(names.acceptor).join(', ')} in ballot ${names.ballot(vote.ballot)}`,
        );
      return `votes for ${names.value(value)}: ${voterTextsByBallot.join('; ') || 'none'}`;
    },
  },
};

const formatValues = (values: readonly Value[], names: Names): string =>
  values.map(names.value).join(' and ');

/**
 * The acceptors that a learner cites for its decision must form a quorum, whether or not their
 * votes were logged.
 */
export const countedIsQuorum: Guard<{ readonly counted: AcceptorSet; readonly quorums: Quorums }> =
  {
    'decision-has-quorum': {
      formula: 'the counted acceptors form a phase 2 quorum',
      holds: ({ counted, quorums }) => includesQuorum(quorums.phase2, counted),
      numbers: ({ counted }, names) =>
        `counted: {${membersOf(counted).map(names.acceptor).join(', ')}}`,
    },
  };

/**
 * In a trace that may omit votes, a decision is valid only if some quorum could have voted for the
 * decided value.
 */
export const decisionWasPossible: Guard<{
  readonly value: Value;
  readonly able: readonly Tally[];
  readonly possible: readonly Tally[];
}> = {
  'decision-has-quorum': {
    formula: 'a phase 2 quorum could have voted for v in one ballot without violating a promise',
    holds: ({ possible }) => possible.length > 0,
    numbers: ({ value, able }, names) =>
      `acceptors that could have voted for ${names.value(value)}: ` +
      (able
        .map(
          ({ vote, voters }) =>
            `${membersOf(voters).map(names.acceptor).join(', ') || 'nobody'} in ballot ${names.ballot(vote.ballot)}`,
        )
        .join('; ') || 'nobody'),
  },
};

/** A node logs no events between its crash and its restart. */
export const downIsSilent: Guard<{ readonly downSince: number | undefined }> = {
  'down-is-silent': {
    formula: 'the node did not crash, or has restarted',
    holds: ({ downSince }) => downSince === undefined,
    numbers: ({ downSince }) =>
      `the node crashed at line ${downSince ?? '?'} and has not restarted`,
  },
};

/** At most one value is chosen (voted for by a quorum) or decided (announced by a learner). */
export const agreement: Guard<{
  readonly chosen: readonly Value[];
  readonly decided: readonly Value[];
}> = {
  agreement: {
    formula: 'at most one value is chosen or decided',
    holds: ({ chosen, decided }) => distinct([...chosen, ...decided]).length <= 1,
    numbers: ({ chosen, decided }, names) =>
      `chosen: ${formatValues(distinct(chosen), names) || 'nothing'}; decided: ` +
      (formatValues(distinct(decided), names) || 'nothing'),
    isTerse: true,
  },
};

export const decisionStable: Guard<{ readonly value: Value; readonly before: Value | undefined }> =
  {
    'decision-stable': {
      formula: 'this learner decided no other value before',
      holds: ({ value, before }) => before === undefined || before === value,
      numbers: ({ value, before }, names) =>
        'the learner decided ' +
        `${before === undefined ? 'nothing' : names.value(before)} earlier and ` +
        `now decides ${names.value(value)}`,
    },
  };

export const validity: Guard<{ readonly value: Value; readonly proposed: readonly Value[] }> = {
  validity: {
    formula: 'v was proposed',
    holds: ({ value, proposed }) => proposed.includes(value),
    numbers: ({ value, proposed }, names) =>
      `${names.value(value)} is not among the proposed values: ` +
      (formatValues(distinct(proposed), names) || 'nothing'),
  },
};

export const quorumsIntersect: Guard<Quorums> = {
  'quorums-intersect': {
    formula: 'every phase 1 quorum intersects every phase 2 quorum',
    holds: (quorums) => disjointQuorums(quorums) === null,
    numbers: (quorums, names) => {
      const [phase1Quorum, phase2Quorum] = (disjointQuorums(quorums) ?? [0, 0]).map(
        (set) => `{${membersOf(set).map(names.acceptor).join(', ')}}`,
      );
      return `${phase1Quorum ?? ''} (phase 1) and ${phase2Quorum ?? ''} (phase 2) have no acceptor in common`;
    },
  },
  ...fastQuorumsIntersect,
};

/** Only one leader can win a shared ballot if the phase 1 quorums also intersect each other. */
export const sharedQuorumsIntersect: Guard<Quorums> = {
  ...quorumsIntersect,
  'elections-intersect': {
    formula: 'with shared ballots, any two phase 1 quorums intersect',
    holds: ({ phase1 }) => disjointQuorums({ phase1, phase2: phase1 }) === null,
    numbers: ({ phase1 }, names) =>
      (disjointQuorums({ phase1, phase2: phase1 }) ?? [])
        .map((set) => `{${membersOf(set).map(names.acceptor).join(', ')}}`)
        .join(' and ') + ' can promise one ballot to different leaders',
  },
};
