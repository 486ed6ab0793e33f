/**
 * Decides whether a correct continuation can choose a second or an unrequested value, for clusters
 * that are too large for the model checker. quorum-search.test.ts compares it with the model checker.
 *
 * The search is exact within the protocol's bounds, for three reasons:
 *
 * 1. Each acceptor acts in ascending ballots, so every run can be sorted by ballot, and within a
 *    ballot into promises, proposals and votes. In that order a promise disables no later step, so
 *    every acceptor that can promise does. Only the proposals and their voters are choices.
 * 2. Acceptors with the same state and the same place in the quorums are interchangeable.
 * 3. A vote matters only if it helps to choose a value, or if it is the highest vote that a later
 *    leader adopts. Any other vote can be left out, because that only lowers a reported ballot. So
 *    the voters for a proposal are nobody, one acceptor, or the rest of a minimal quorum.
 *    `lastIrregularBallot` names the exceptions, where every number of voters is tried.
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import { distinct, votersOf } from '../../../model/learner.js';
import {
  type AcceptorSet,
  disjointQuorums,
  membersOf,
  quorumsIn,
  setOf,
} from '../../../model/quorum.js';
import type { ContinuationOptions } from '../../../model/rules/correct-protocol.js';
import {
  type Acceptor,
  type Action,
  type Cluster,
  type Synod,
  isEnabled,
  localStep,
  messageHistoryOf,
  take,
} from '../../../model/synod.js';
import type { Ballot, Value, Vote } from '../../../model/types.js';
import type { Run } from '../../engine/paxos/counterexample/run.js';
import {
  classesOf,
  quorumRolesOf,
  representativeQuorums,
  representativeSubsets,
} from './acceptor-classes.js';

export interface SearchOutcome {
  /** A run of the model that chooses a second or an unrequested value. */
  readonly run: Run | undefined;
  /** False if the search was stopped, so that finding no run proves nothing. */
  readonly isComplete: boolean;
}

/** A run under construction, and the values that are chosen or decided at its end. */
interface Path {
  readonly cluster: Cluster;
  readonly actions: readonly Action[];
  readonly chosen: readonly Value[];
}

const stateOf = ({ state }: Acceptor): AcceptorState => state as AcceptorState;

/** Returns every proposal, and every vote that was cast, reported or recovered. */
const mentionedVotes = ({ accepts, acceptors }: Cluster): Vote[] => [
  ...accepts,
  ...acceptors.flatMap((acceptor) => [
    ...acceptor.history.votes,
    ...[stateOf(acceptor), ...acceptor.history.promises].flatMap(({ vote }) => vote ?? []),
  ]),
];

/** Returns true if the acceptor can count as a voter in `ballot` and yet hide that from a later leader. */
function mayHideVote(acceptor: Acceptor, ballot: Ballot): boolean {
  const { promised, vote } = stateOf(acceptor);
  const hasVoted = acceptor.history.votes.some((cast) => cast.ballot === ballot);
  return (
    (hasVoted && Math.min(promised, vote?.ballot ?? 0) < ballot) ||
    ((hasVoted || promised <= ballot) &&
      acceptor.history.promises.some(
        (promise) => promise.ballot > ballot && (promise.vote?.ballot ?? 0) < ballot,
      ))
  );
}

class QuorumSearch {
  isStopped = false;
  private stateCount = 0;
  private readonly visitedKeys = new Set<string>();
  private readonly roles: readonly number[];
  private readonly values: readonly Value[];
  private readonly unrequestedValues: readonly Value[];
  /**
   * Up to this ballot, a vote can matter in other ways: it can replace a higher vote, if an acceptor
   * lost its promise but kept its vote, or it can be part of a Fast Paxos collision.
   */
  private readonly lastIrregularBallot: Ballot;
  /** The votes that can be chosen first without binding every later leader to their value. */
  private readonly unstableVotes: readonly Vote[];

  constructor(
    private readonly protocol: Synod,
    start: Cluster,
    { unrequestedValues = [] }: ContinuationOptions,
    private readonly shouldStop: (stateCount: number) => boolean,
  ) {
    const { quorums } = protocol;
    const ballots = Array.from({ length: protocol.ballots }, (_, index) => index + 1);
    const votes = mentionedVotes(start);
    const mayHaveRival = ({ ballot, value }: Vote, upTo: Ballot): boolean =>
      votes.some((vote) => vote.value !== value && vote.ballot >= ballot && vote.ballot <= upTo);
    this.roles = quorumRolesOf(quorums, start.acceptors.length);
    this.values = Array.from({ length: protocol.values }, (_, value) => value);
    this.unrequestedValues = unrequestedValues;
    this.lastIrregularBallot = Math.max(
      0,
      ...start.acceptors
        .map(stateOf)
        .map(({ promised, vote }) => (vote !== null && vote.ballot > promised ? vote.ballot : 0)),
      // A proposal can collide with any different vote that is mentioned in its ballot.
      ...(quorums.fast === undefined
        ? []
        : [
            ...quorums.fast.ballots,
            ...votes
              .filter(
                (vote) =>
                  mayHaveRival(vote, vote.ballot) ||
                  !start.accepts.some(({ ballot }) => ballot === vote.ballot),
              )
              .map(({ ballot }) => ballot),
          ]),
    );
    // This is the induction step of the Paxos proof, with each of its premises tested.
    const hasDisjointQuorums = disjointQuorums(quorums) !== null;
    this.unstableVotes = ballots
      .flatMap((ballot) => this.values.map((value) => ({ ballot, value })))
      .filter(
        (vote) =>
          hasDisjointQuorums ||
          mayHaveRival(vote, Infinity) ||
          start.acceptors.some((acceptor) => mayHideVote(acceptor, vote.ballot)),
      );
  }

  isViolation(chosen: readonly Value[]): boolean {
    return chosen.length > 1 || chosen.some((value) => this.unrequestedValues.includes(value));
  }

  /** Returns a continuation of `path` to a violation that uses only `ballot` and higher ballots. */
  searchFrom(path: Path, ballot: Ballot): Path | undefined {
    if (this.isViolation(path.chosen)) return path;
    if (ballot > this.protocol.ballots || this.usefulValues(path, ballot).length === 0)
      return undefined;
    const key = `${ballot} ${path.chosen.join()} ${this.acceptorKeys(path, ballot).sort().join()}`;
    if (this.visitedKeys.has(key)) return undefined;
    this.visitedKeys.add(key);
    const promises = path.cluster.acceptors.flatMap((state, acceptor): Action[] =>
      stateOf(state).promised < ballot ? [{ kind: 'promise', acceptor, ballot }] : [],
    );
    return this.searchProposals(
      this.extend(path, [{ kind: 'prepare', ballot }, ...promises]),
      ballot,
    );
  }

  private searchProposals(path: Path, ballot: Ballot): Path | undefined {
    const { protocol } = this;
    const { quorums } = protocol;
    const classes = classesOf(this.acceptorKeys(path, ballot));
    const phase1 = representativeQuorums(quorumsIn(quorums, ballot).phase1, classes);
    const reducedProtocol = {
      ...protocol,
      quorums: { ...quorums, phase1, ...(quorums.fast && { fast: { ...quorums.fast, phase1 } }) },
    };
    const values = this.usefulValues(path, ballot);
    for (const value of values) {
      const action = { kind: 'accept', ballot, value } as const;
      const violation =
        !path.cluster.accepts.some((sent) => sent.ballot === ballot && sent.value === value) &&
        isEnabled(reducedProtocol, path.cluster, action) &&
        this.searchProposals(this.extend(path, [action]), ballot);
      if (violation) return violation;
    }
    return this.searchVotes(path, ballot, values);
  }

  /** Tries the voters for each of `values` in turn, and then continues with the next ballot. */
  private searchVotes(path: Path, ballot: Ballot, values: readonly Value[]): Path | undefined {
    const [value, ...otherValues] = values;
    if (value === undefined || this.isViolation(path.chosen))
      return this.searchFrom(path, ballot + 1);
    const { protocol } = this;
    const vote = { ballot, value };
    const voteOf = (acceptor: number): Action => ({ kind: 'vote', acceptor, ...vote });
    const willingVoters = isEnabled(protocol, path.cluster, voteOf(0))
      ? setOf(
          path.cluster.acceptors.flatMap(({ state }, acceptor) =>
            localStep(protocol.machines[acceptor]!, state, voteOf(acceptor)).replies[0]?.kind ===
            'accepted'
              ? [acceptor]
              : [],
          ),
        )
      : 0;
    if (willingVoters === 0) return this.searchVotes(path, ballot, otherValues);
    const earlierVoters = setOf(votersOf(messageHistoryOf(protocol, path.cluster), vote));
    const reachableQuorums = quorumsIn(protocol.quorums, ballot).phase2.filter(
      (quorum) => (quorum & ~(willingVoters | earlierVoters)) === 0,
    );
    const quorumRests = reachableQuorums.map((quorum) => quorum & ~earlierVoters);
    for (const voters of this.voterChoices(path, vote, willingVoters, quorumRests)) {
      this.isStopped ||= this.shouldStop(++this.stateCount);
      if (this.isStopped) return undefined;
      const isChosen = quorumRests.some((rest) => (rest & ~voters) === 0);
      const violation = this.searchVotes(
        {
          ...this.extend(path, membersOf(voters).map(voteOf)),
          chosen: isChosen ? distinct([...path.chosen, value]) : path.chosen,
        },
        ballot,
        otherValues,
      );
      if (violation) return violation;
    }
    return undefined;
  }

  /** `quorumRests` holds the votes that each phase 2 quorum that can still choose `vote` lacks. */
  private voterChoices(
    path: Path,
    { ballot, value }: Vote,
    willingVoters: AcceptorSet,
    quorumRests: readonly AcceptorSet[],
  ): AcceptorSet[] {
    if (quorumRests.length > 0 && this.isViolation(distinct([...path.chosen, value])))
      return [willingVoters];
    const classes = classesOf(this.acceptorKeys(path, ballot)).filter(
      (members) => (members & willingVoters) !== 0,
    );
    if (ballot <= this.lastIrregularBallot) return representativeSubsets(classes).reverse();
    const isUnstable = this.unstableVotes.some(
      (vote) => vote.ballot === ballot && vote.value === value,
    );
    return [
      ...new Set([
        ...(isUnstable ? representativeQuorums(quorumRests, classes) : []),
        0,
        ...classes.map((members) => members & -members),
      ]),
    ];
  }

  /** Returns the values for which a vote in `ballot` or later can lead to a violation. */
  private usefulValues({ chosen }: Path, ballot: Ballot): readonly Value[] {
    return ballot <= this.lastIrregularBallot ||
      (chosen.length === 0 && this.unstableVotes.some((vote) => vote.ballot >= ballot))
      ? this.values
      : this.values.filter((value) => this.isViolation(distinct([...chosen, value])));
  }

  /** Describes each acceptor by everything that can affect `ballot` and higher ballots. */
  private acceptorKeys({ cluster }: Path, ballot: Ballot): string[] {
    const voteKey = (vote: Vote | null): string => (vote ? `${vote.ballot}:${vote.value}` : '');
    return cluster.acceptors.map((acceptor, index) => {
      const { promised, vote } = stateOf(acceptor);
      let key = `${this.roles[index]!} ${Math.max(promised, ballot - 1)} ${voteKey(vote)}`;
      for (const promise of acceptor.history.promises)
        if (promise.ballot >= ballot) key += ` p${promise.ballot}/${voteKey(promise.vote)}`;
      for (const cast of acceptor.history.votes)
        if (cast.ballot >= ballot) key += ` v${voteKey(cast)}`;
      return key;
    });
  }

  private extend(path: Path, actions: readonly Action[]): Path {
    return {
      chosen: path.chosen,
      actions: [...path.actions, ...actions],
      cluster: actions.reduce(
        (cluster, action) => take(this.protocol, cluster, action).next,
        path.cluster,
      ),
    };
  }
}

/** Returns the run of these actions, or undefined if the model does not allow one of them. */
function replay(protocol: Synod, start: Cluster, actions: readonly Action[]): Run | undefined {
  const transitions = [];
  let cluster = start;
  for (const action of actions) {
    if (!isEnabled(protocol, cluster, action)) return undefined;
    const transition = take(protocol, cluster, action);
    transitions.push(transition);
    cluster = transition.next;
  }
  return { start, transitions };
}

/**
 * A Fast Paxos leader reads one promise per acceptor, so a repeated promise can disable a proposal,
 * contrary to reason 1 above.
 */
const mayRepeatFastPromise = ({ quorums }: Synod, { acceptors }: Cluster): boolean =>
  quorums.fast !== undefined &&
  acceptors.some((acceptor) =>
    acceptor.history.promises.some(({ ballot }) => ballot > stateOf(acceptor).promised),
  );

/**
 * Searches `protocol`, which `createCorrectProtocol(options)` built. A counterexample is replayed in
 * the model, and has no step that could be left out.
 */
export function searchQuorums(
  protocol: Synod,
  start: Cluster,
  options: ContinuationOptions,
  shouldStop: (stateCount: number) => boolean,
): SearchOutcome {
  const search = new QuorumSearch(protocol, start, options, shouldStop);
  const chosenIn = (cluster: Cluster): readonly Value[] =>
    protocol.learner(messageHistoryOf(protocol, cluster));
  const path = search.searchFrom({ cluster: start, actions: [], chosen: chosenIn(start) }, 1);
  if (path === undefined)
    return {
      run: undefined,
      isComplete: !search.isStopped && !mayRepeatFastPromise(protocol, start),
    };
  const counterexampleOf = (actions: readonly Action[]): Run | undefined => {
    const run = replay(protocol, start, actions);
    return run && search.isViolation(chosenIn(run.transitions.at(-1)?.next ?? start))
      ? run
      : undefined;
  };
  let { actions } = path;
  // A step depends only on earlier steps, so dropping from the end frees the earlier ones.
  for (let index = actions.length - 1; index >= 0; index--) {
    const shorterActions = actions.filter((_, position) => position !== index);
    if (counterexampleOf(shorterActions) !== undefined) actions = shorterActions;
  }
  return { run: counterexampleOf(actions), isComplete: false };
}
