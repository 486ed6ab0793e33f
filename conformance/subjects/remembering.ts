/**
 * Leaders that carry state from one ballot to the next. Only a sequence of several ballots reveals
 * their behaviour.
 */

import type { Announced, LocalLeader, NodeModule } from '../../src/drive/adapter/module/module.js';
import type { DriveReply, InitCommand } from '../../src/trace/wire/wire.js';

/**
 * A value that the leader could propose: a reported vote, or the client's request, which is given
 * ballot 0.
 */
interface Candidate {
  readonly ballot: number;
  readonly value: unknown;
}

/**
 * The behaviours in which these leaders differ. Each leader gets a new instance, so the functions
 * may keep state.
 */
interface LeaderBehaviour {
  /**
   * Selects the value to propose. `candidates` holds the client's request, followed by the votes
   * that a majority reported.
   */
  readonly chooseValue?: (candidates: readonly Candidate[], ballot: number) => Candidate;
  /** Returns the leader's next ballot, given the highest one that it has seen. */
  readonly nextBallot?: (
    highestSeenBallot: number,
    ownsBallot: (ballot: number) => boolean,
  ) => number;
  /** Converts a nack into another kind of reply, to simulate a leader that misinterprets nacks. */
  readonly interpretNack?: (refusal: DriveReply, ballot: number) => DriveReply;
}

const highestCandidate = (candidates: readonly Candidate[]): Candidate =>
  candidates.reduce((highestVote, vote) => (vote.ballot > highestVote.ballot ? vote : highestVote));

function nextOwnedBallot(
  highestSeenBallot: number,
  ownsBallot: (ballot: number) => boolean,
): number {
  return ownsBallot(highestSeenBallot + 1)
    ? highestSeenBallot + 1
    : nextOwnedBallot(highestSeenBallot + 1, ownsBallot);
}

const createLeaderModule = (createBehaviour: () => LeaderBehaviour) => (): NodeModule => ({
  createLeader: (init) => createLeaderWith(init, createBehaviour()),
});

function createLeaderWith(
  { node, nodes, leaders }: InitCommand,
  {
    chooseValue = highestCandidate,
    nextBallot = nextOwnedBallot,
    interpretNack = (refusal) => refusal,
  }: LeaderBehaviour,
): LocalLeader {
  const answers = {
    promise: new Map<string, readonly Candidate[]>(),
    accepted: new Map<string, readonly Candidate[]>(),
  };
  const majority = Math.floor(nodes.length / 2) + 1;
  let [ballot, highestSeenBallot]: [number, number] = [0, 0];
  let request: Candidate | undefined;
  const fire = (): Announced => {
    if (request === undefined) return [];
    for (const kind of [answers.promise, answers.accepted]) kind.clear();
    ballot = highestSeenBallot = nextBallot(
      highestSeenBallot,
      (candidateBallot) => leaders?.[(candidateBallot - 1) % leaders.length] === node,
    );
    return { kind: 'prepare', ballot };
  };
  return {
    fire,
    propose(value) {
      if (request !== undefined) return [];
      request = { ballot: 0, value };
      return fire();
    },
    deliver(reply, from) {
      if (reply.kind === 'nack')
        highestSeenBallot = Math.max(highestSeenBallot, Number(reply.promised ?? 0));
      const message = reply.kind === 'nack' ? interpretNack(reply, ballot) : reply;
      if (message.kind === 'nack' || message.ballot !== ballot) return [];
      const repliesOfKind = answers[message.kind];
      if (repliesOfKind.has(from) || repliesOfKind.size === majority) return [];
      repliesOfKind.set(
        from,
        message.kind === 'promise' ? (message.votes as unknown as readonly Candidate[]) : [],
      );
      if (repliesOfKind.size < majority) return [];
      if (message.kind === 'accepted') return { kind: 'chosen', value: message.value };
      return {
        kind: 'accept',
        ballot,
        value: chooseValue([request!, ...[...repliesOfKind.values()].flat()], ballot).value,
      };
    },
  };
}

const keepsFirstValue = (): LeaderBehaviour => {
  let firstChoice: Candidate | undefined;
  return { chooseValue: (candidates) => (firstChoice ??= highestCandidate(candidates)) };
};

const usesEachVoteOnce = (): LeaderBehaviour => {
  const seenBallots = new Set<number>();
  return {
    chooseValue(candidates) {
      const unseenCandidates = candidates.filter(
        ({ ballot }) => ballot === 0 || !seenBallots.has(ballot),
      );
      for (const { ballot } of candidates) seenBallots.add(ballot);
      return highestCandidate(unseenCandidates);
    },
  };
};

const ignoresVotesFromThirdBallot = (): LeaderBehaviour => {
  let ballotCount = 0;
  return {
    chooseValue: (candidates) =>
      ++ballotCount < 3 ? highestCandidate(candidates) : candidates[0]!,
  };
};

/**
 * Creates a faulty leader behaviour. If a nack says that the leader's own ballot is already
 * promised, the leader counts it as a promise that reports no vote. This is unsafe because the
 * acceptor's original promise, which was lost, may have reported a vote.
 */
const treatsNackAsPromise = (): LeaderBehaviour => ({
  interpretNack: (refusal, ballot) =>
    refusal.kind === 'nack' && refusal.promised === ballot
      ? { kind: 'promise', ballot, votes: [] }
      : refusal,
});

const usesForeignBallots = (): LeaderBehaviour => ({
  nextBallot: (highestSeenBallot, ownsBallot) =>
    highestSeenBallot === 0
      ? nextOwnedBallot(highestSeenBallot, ownsBallot)
      : highestSeenBallot + 1,
});

/**
 * Creates a correct leader behaviour: adopt the highest vote reported in any ballot so far. This is
 * safe even if the current majority reports only a lower vote, because no other value can have been
 * chosen in the ballots between the two votes.
 */
const remembersHighestVote = (): LeaderBehaviour => {
  let highestVoteSoFar: Candidate | undefined;
  return {
    chooseValue: (candidates) =>
      (highestVoteSoFar = highestCandidate([
        ...candidates,
        ...(highestVoteSoFar === undefined ? [] : [highestVoteSoFar]),
      ])),
  };
};

/**
 * Creates a correct leader behaviour: the leader treats its own last proposal as a reported vote.
 * This is safe because the proposed value was safe in its ballot.
 */
const countsOwnProposal = (): LeaderBehaviour => {
  let lastProposal: Candidate | undefined;
  return {
    chooseValue: (candidates, ballot) =>
      (lastProposal = {
        ...highestCandidate([...candidates, ...(lastProposal === undefined ? [] : [lastProposal])]),
        ballot,
      }),
  };
};

export interface NamedNodeModule {
  readonly id: string;
  readonly title: string;
  readonly module: () => NodeModule;
}

/** Unsafe leader variants that carry state from one ballot to the next. */
export const UNSAFE_STATEFUL_LEADERS: readonly NamedNodeModule[] = [
  {
    id: 'stubborn',
    title: 'proposes in all ballots what it proposed in its first',
    module: createLeaderModule(keepsFirstValue),
  },
  { id: 'bored', title: 'heeds each vote once', module: createLeaderModule(usesEachVoteOnce) },
  {
    id: 'impatient',
    title: 'proposes its own value from its third ballot on',
    module: createLeaderModule(ignoresVotesFromThirdBallot),
  },
  {
    id: 'hasty',
    title: 'takes the refusal of a message that came twice for a promise without a vote',
    module: createLeaderModule(treatsNackAsPromise),
  },
  {
    id: 'counting',
    title: 'leads its first ballot, and counts on from there',
    module: createLeaderModule(usesForeignBallots),
  },
];

/** Correct leader variants that carry state from one ballot to the next. */
export const CORRECT_STATEFUL_LEADERS: readonly NamedNodeModule[] = [
  { id: 'plain', title: 'takes nothing along', module: createLeaderModule(() => ({})) },
  {
    id: 'attentive',
    title: 'goes by the highest vote that it ever heard of, in earlier ballots, too',
    module: createLeaderModule(remembersHighestVote),
  },
  {
    id: 'proud',
    title: 'counts its own last proposal as a vote',
    module: createLeaderModule(countsOwnProposal),
  },
];
