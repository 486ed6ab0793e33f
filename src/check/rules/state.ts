/**
 * The checker's state for one consensus instance: the messages seen so far, with their senders and
 * lines. Each acceptor's state is the one that the reference acceptor would have after sending the
 * same replies.
 */

import { type AcceptorState, referenceParts } from '../../../model/acceptor.js';
import { allows } from '../../../model/guard.js';
import {
  type Appender,
  type History,
  EMPTY_HISTORY,
  hasVote,
  highestPromise,
  addReplyWith,
} from '../../../model/history.js';
import type { Justification } from '../../../model/justification.js';
import type { Decision } from '../../../model/leader.js';
import type { Tally } from '../../../model/learner.js';
import {
  type AcceptorSet,
  type Quorums,
  includesQuorum,
  quorumsIn,
  setOf,
} from '../../../model/quorum.js';
import { promiseMonotone, promiseReportsHighestVote } from '../../../model/rules/acceptor-rules.js';
import type { Cluster } from '../../../model/synod.js';
import {
  type Ballot,
  type PromiseMessage,
  type Reply,
  type Value,
  type Vote,
  sameVote,
} from '../../../model/types.js';
import {
  type CrashLostVotes,
  NO_CRASH_LOST_VOTES,
  crashLostVotesAfterCrash,
} from './crash-lost-votes.js';
import { type BallotOwner, NodeFacts } from './node-facts.js';

/** A promise in the checker's state, marked if the promise alone justifies a proposal. */
export interface CheckedPromise extends PromiseMessage {
  readonly endsPhase1?: true;
  /** In a shared ballot, the only leader that may count the promise, if the trace shows it. */
  readonly to?: string;
  /** Set if the promise names no leader, and `to` is the only one that had prepared the ballot. */
  readonly isToInferred?: true;
}

export interface AcceptorRecord {
  history: History;
  state: AcceptorState;
  /**
   * True between the acceptor's logged crash and its restart. The flag is used only to track the
   * votes that a crash may leave unlogged.
   */
  isDown: boolean;
  crashLostVotes: CrashLostVotes;
  /** Set once the acceptor has violated `promiseMonotone`. */
  hasLoweredPromise?: true;
  /** The entries that the node has stored without voting for them. */
  storedEntries?: readonly Vote[];
  /** The highest ballot that the node had promised or led at its last crash. */
  ballotAtCrash?: Ballot;
}

/**
 * The unlogged promises that may justify a proposal, and the proposal's position among all
 * proposals.
 */
export interface TrackedJustification extends Justification {
  /**
   * The acceptors whose promises the leader may have used: the quorum that its proposal names, or
   * else all acceptors.
   */
  readonly used: AcceptorSet;
  /** The number of proposals that are known to precede the proposal being justified. */
  readonly proposed: number;
}

const higherVote = (a: Vote | null, b: Vote | null): Vote | null =>
  a === null || (b !== null && b.ballot > a.ballot) ? b : a;

/**
 * The checker's state for one consensus instance. Copies of the state share their lists
 * (copy-on-write): a list is modified in place only if no other state references it.
 */
export class CheckState {
  readonly acceptors: AcceptorRecord[];
  prepares: readonly Ballot[] = [];
  ballotOwners: readonly BallotOwner[] = [];
  private highestOwnedBallot: Ballot = 0;
  accepts: readonly Vote[] = [];
  /**
   * The proposals that were sent after some acceptor had promised a higher ballot. Each entry lists
   * the acceptors that had made such a promise.
   */
  lateProposals: readonly Tally[] = [];
  /** One entry for each proposal that unlogged promises must justify. */
  justifications: readonly TrackedJustification[] = [];
  decisionsByNode: readonly (Decision & { readonly node: string })[] = [];
  /** True once a promise has left out this slot because its acceptor trimmed the slot. */
  isTrimmed = false;
  /**
   * Each ballot-value pair that has votes, with the acceptors that voted for it. The list is
   * updated incrementally, because recomputing it for every event would be slow.
   */
  tallies: readonly Tally[] = [];
  /** The values chosen so far. `chosenOrDecided` adds the values that nodes have decided. */
  chosen: readonly Value[] = [];
  chosenOrDecided: readonly Value[] = [];
  /** The values that clients requested. Appended in place, because there may be many. */
  readonly requestedValues: Value[] = [];
  /** The lists that no other state or caller references. */
  private unsharedLists = new WeakSet<readonly unknown[]>();

  /**
   * `lines` maps each message's key to the line where it first appears. Pass null if line numbers
   * are not needed.
   */
  constructor(
    readonly quorums: Quorums,
    readonly nodes = new NodeFacts(),
    private readonly lines: Map<string, number> | null = new Map(),
    source?: CheckState,
  ) {
    this.acceptors = [];
    for (let acceptor = 0; acceptor < quorums.acceptors; acceptor++) {
      const sourceRecord = source?.acceptors[acceptor];
      this.acceptors.push(
        sourceRecord === undefined
          ? {
              history: EMPTY_HISTORY,
              state: referenceParts.initial,
              isDown: false,
              crashLostVotes: NO_CRASH_LOST_VOTES,
            }
          : { ...sourceRecord },
      );
    }
    if (source === undefined) return;
    this.prepares = source.prepares;
    this.ballotOwners = source.ballotOwners;
    this.highestOwnedBallot = source.highestOwnedBallot;
    this.accepts = source.accepts;
    this.lateProposals = source.lateProposals;
    this.justifications = source.justifications;
    this.decisionsByNode = source.decisionsByNode;
    this.isTrimmed = source.isTrimmed;
    this.tallies = source.tallies;
    this.chosen = source.chosen;
    this.chosenOrDecided = source.chosenOrDecided;
    this.requestedValues.push(...source.requestedValues);
  }

  /**
   * Returns an independent copy of the state without line numbers. Different quorums may be passed
   * only while no value has been proposed, voted for or decided (see `dependsOnQuorums`).
   */
  copy(quorums = this.quorums, nodes = this.nodes): CheckState {
    this.markListsShared();
    return new CheckState(quorums, nodes, null, this);
  }

  /**
   * Returns a copy with renumbered ballots. `renumber` must preserve their order and map 0 and
   * Infinity to themselves. `nodes` belongs to the trace that the copy will be used in.
   */
  withRenumberedBallots(renumber: (ballot: Ballot) => Ballot, nodes = this.nodes): CheckState {
    const state = this.copy(this.quorums, nodes);
    const renumberItem = <T extends { readonly ballot: Ballot }>(item: T): T => ({
      ...item,
      ballot: renumber(item.ballot),
    });
    const renumberVote = (vote: Vote | null): Vote | null => vote && renumberItem(vote);
    for (const record of state.acceptors) {
      const {
        history: { promises, votes, nacks },
        state: { promised, vote },
        crashLostVotes,
      } = record;
      record.history = {
        promises: promises.map((promise) => ({
          ...renumberItem(promise),
          vote: renumberVote(promise.vote),
        })),
        votes: votes.map(renumberItem),
        nacks: nacks.map(renumber),
      };
      record.state = { promised: renumber(promised), vote: renumberVote(vote) };
      if (record.storedEntries) record.storedEntries = record.storedEntries.map(renumberItem);
      if (record.ballotAtCrash) record.ballotAtCrash = renumber(record.ballotAtCrash);
      record.crashLostVotes = {
        votes: crashLostVotes.votes.map(renumberItem),
        highestPossibleBallot: renumber(crashLostVotes.highestPossibleBallot),
      };
    }
    const tally = ({ vote, voters }: Tally): Tally => ({ vote: renumberItem(vote), voters });
    state.prepares = this.prepares.map(renumber);
    state.ballotOwners = this.ballotOwners.map(renumberItem);
    state.highestOwnedBallot = Math.max(0, ...state.ballotOwners.map(({ ballot }) => ballot));
    state.accepts = this.accepts.map(renumberItem);
    state.lateProposals = this.lateProposals.map(tally);
    state.justifications = this.justifications.map((justification) => ({
      ...justification,
      vote: renumberItem(justification.vote),
      adoptionCases: justification.adoptionCases.map((adoptionCase) => ({
        ...adoptionCase,
        highest: renumber(adoptionCase.highest),
      })),
    }));
    state.tallies = this.tallies.map(tally);
    return state;
  }

  private markListsShared(): void {
    this.unsharedLists = new WeakSet();
  }

  private readonly appendCopyOnWrite: Appender = (list, item) => {
    if (this.unsharedLists.has(list)) {
      (list as unknown[]).push(item);
      return list;
    }
    const extendedList = list.concat([item]);
    this.unsharedLists.add(extendedList);
    return extendedList;
  };

  /** Estimates the state's size by counting its recorded messages and ballots. */
  get estimatedSize(): number {
    const { prepares, ballotOwners, accepts, requestedValues } = this;
    return this.acceptors.reduce(
      (sum, { history: { promises, votes } }) => sum + promises.length + votes.length,
      prepares.length + ballotOwners.length + accepts.length + requestedValues.length,
    );
  }

  /**
   * True once something was proposed, voted for or decided, after which the quorums cannot be
   * replaced.
   */
  get dependsOnQuorums(): boolean {
    return this.accepts.length + this.tallies.length + this.decisionsByNode.length > 0;
  }

  /**
   * Returns a key that is equal for states that would treat all future events the same way. `idOf`
   * replaces long lists by short ids, and must return equal ids for equal lists.
   */
  canonicalKey(idOf: (list: readonly unknown[]) => number): string {
    this.markListsShared();
    const sortedDecisions = [...this.decisionsByNode].sort((a, b) => (a.node < b.node ? -1 : 1));
    const tallies = [...this.tallies].sort(
      (a, b) => a.vote.ballot - b.vote.ballot || a.vote.value - b.vote.value,
    );
    const acceptors = this.acceptors.map(
      ({ history: { promises, votes, ...otherHistory }, ...otherRecordFields }) => [
        idOf(promises),
        idOf(votes),
        otherHistory,
        otherRecordFields,
      ],
    );
    return JSON.stringify([
      idOf(this.quorums.phase1),
      idOf(this.quorums.phase2),
      acceptors,
      idOf(this.prepares),
      idOf(this.ballotOwners),
      idOf(this.accepts),
      this.lateProposals,
      this.justifications,
      sortedDecisions,
      this.isTrimmed,
      tallies,
      this.chosen,
      this.chosenOrDecided,
      idOf(this.requestedValues),
    ]);
  }

  get decided(): Value[] {
    return this.decisionsByNode.map(({ value }) => value);
  }

  /** The checker's state, converted to the model's `Cluster` type. */
  get cluster(): Cluster {
    this.markListsShared();
    return {
      prepares: [...this.prepares].sort((a, b) => a - b),
      accepts: [...this.accepts].sort((a, b) => a.ballot - b.ballot || a.value - b.value),
      acceptors: this.acceptors.map(({ state, history }) => ({
        state,
        history: {
          ...history,
          promises: history.promises.map(
            ({ endsPhase1: _, to: __, isToInferred: ___, ...promise }: CheckedPromise) => promise,
          ),
        },
      })),
    };
  }

  /**
   * Records an acceptor's reply, whether or not it is valid. A reply in a lower ballot never lowers
   * the acceptor's recorded promise or vote. The exception is a promise that reports the wrong
   * vote: the reported vote then replaces the acceptor's vote.
   */
  recordReply(acceptor: number, reply: Reply, line: number): void {
    const record = this.acceptors[acceptor]!;
    const { state, history } = record;
    if (reply.kind === 'promise') {
      if (!allows(promiseMonotone, { history, promise: reply })) record.hasLoweredPromise = true;
      const isReportCorrect = allows(promiseReportsHighestVote, { history, promise: reply });
      record.state = {
        promised: Math.max(state.promised, reply.ballot),
        vote: isReportCorrect ? higherVote(state.vote, reply.vote) : reply.vote,
      };
    }
    if (reply.kind === 'accepted' && !hasVote(history, reply)) {
      record.state = {
        promised: Math.max(state.promised, reply.ballot),
        vote: higherVote(state.vote, { ballot: reply.ballot, value: reply.value }),
      };
      this.countVote(acceptor, reply);
    }
    record.history = addReplyWith(this.appendCopyOnWrite, history, reply);
    this.recordLine(line, reply.kind, acceptor, reply.ballot);
  }

  /** Records a promise that reports a chosen value or a substitute. The acceptor keeps its vote. */
  recordPromiseKeepingVote(acceptor: number, promise: CheckedPromise, line: number): void {
    const record = this.acceptors[acceptor]!;
    const { vote } = record.state;
    this.recordReply(acceptor, promise, line);
    record.state = { ...record.state, vote };
  }

  store(acceptor: number, entry: Vote): void {
    const record = this.acceptors[acceptor]!;
    if (!this.hasStored(acceptor, entry))
      record.storedEntries = [...(record.storedEntries ?? []), entry];
  }

  /** Returns true if the node has stored the entry, and has not voted for it. */
  hasStored(acceptor: number, entry: Vote): boolean {
    const record = this.acceptors[acceptor];
    return (
      record?.storedEntries?.some((stored) => sameVote(stored, entry)) === true &&
      !hasVote(record.history, entry)
    );
  }

  private countVote(acceptor: number, { ballot, value }: Vote): void {
    const index = findTallyIndex(this.tallies, { ballot, value });
    const existingTally = this.tallies[index];
    const tally = {
      vote: existingTally?.vote ?? { ballot, value },
      voters: (existingTally?.voters ?? 0) | (1 << acceptor),
    };
    if (existingTally === undefined) this.tallies = this.appendCopyOnWrite(this.tallies, tally);
    else {
      if (!this.unsharedLists.has(this.tallies))
        this.unsharedLists.add((this.tallies = [...this.tallies]));
      (this.tallies as Tally[])[index] = tally;
    }
    if (
      this.chosen.includes(value) ||
      !includesQuorum(quorumsIn(this.quorums, ballot).phase2, tally.voters)
    )
      return;
    this.chosen = [...this.chosen, value];
    this.addChosenOrDecided(value);
  }

  private addChosenOrDecided(value: Value): void {
    if (!this.chosenOrDecided.includes(value))
      this.chosenOrDecided = [...this.chosenOrDecided, value];
  }

  decide(node: string, value: Value, line: number, hasSeenVotes = false): void {
    const earlierDecision = this.decisionsByNode.find((decision) => decision.node === node);
    if (earlierDecision === undefined) {
      this.decisionsByNode = [...this.decisionsByNode, { node, value, hasSeenVotes }];
      this.addChosenOrDecided(value);
    } else if (hasSeenVotes && !earlierDecision.hasSeenVotes && earlierDecision.value === value)
      this.decisionsByNode = this.decisionsByNode.map((decision) =>
        decision === earlierDecision ? { node, value, hasSeenVotes } : decision,
      );
    this.recordLine(line, 'decided', node);
  }

  /** Returns the first value that the node decided. */
  decisionOf(node: string): Value | undefined {
    for (const decision of this.decisionsByNode) if (decision.node === node) return decision.value;
    return undefined;
  }

  /**
   * Returns true if the acceptor had already promised a higher ballot when this vote's proposal was
   * sent.
   */
  wasProposedAfterHigherPromise(acceptor: number, vote: Vote): boolean {
    return this.lateProposals.some(
      (tally) => sameVote(tally.vote, vote) && (tally.voters & (1 << acceptor)) !== 0,
    );
  }

  /**
   * Records a crash of the acceptor. `areProposalsKnown` is true if `accepts` holds every proposal
   * so far.
   */
  crash(acceptor: number, areProposalsKnown: boolean): void {
    const record = this.acceptors[acceptor]!;
    record.crashLostVotes = crashLostVotesAfterCrash(record, this.accepts, areProposalsKnown);
    record.isDown = true;
  }

  /**
   * Records a restart. If the recovered vote is logged, the crash cannot have hidden a higher one.
   */
  recordRestart(acceptor: number, recoveredVote: Vote | null | undefined): void {
    const record = this.acceptors[acceptor]!;
    record.isDown = false;
    if (recoveredVote === undefined) return;
    const highestBallot = recoveredVote?.ballot ?? 0;
    record.crashLostVotes = {
      votes: record.crashLostVotes.votes.filter(({ ballot }) => ballot <= highestBallot),
      highestPossibleBallot: Math.min(record.crashLostVotes.highestPossibleBallot, highestBallot),
    };
  }

  recordPrepare(ballot: Ballot): void {
    if (this.prepares.at(-1) !== ballot && !this.prepares.includes(ballot))
      this.prepares = this.appendCopyOnWrite(this.prepares, ballot);
  }

  propose(vote: Vote, line: number): void {
    if (!this.accepts.some((earlierProposal) => sameVote(earlierProposal, vote))) {
      this.accepts = this.appendCopyOnWrite(this.accepts, vote);
      const voters = setOf(
        this.acceptors.flatMap(({ history }, acceptor) =>
          highestPromise(history) > vote.ballot ? [acceptor] : [],
        ),
      );
      if (voters !== 0) this.lateProposals = [...this.lateProposals, { vote, voters }];
    }
    this.recordLine(line, 'accept', vote.ballot, vote.value);
  }

  /**
   * Records the ballot's owner, which is the first node to use it. If that node has restarted, its
   * new incarnation takes over.
   */
  recordOwner(ballot: Ballot, { node, at }: Omit<BallotOwner, 'ballot'>, line: number): void {
    const currentOwner = this.ownerOf(ballot);
    if (currentOwner === undefined)
      this.ballotOwners = this.appendCopyOnWrite(this.ballotOwners, { ballot, node, at });
    else if (currentOwner.at === at && currentOwner.node !== node)
      this.ballotOwners = this.ballotOwners.map((owner) =>
        owner === currentOwner ? { ballot, node, at } : owner,
      );
    this.highestOwnedBallot = Math.max(this.highestOwnedBallot, ballot);
    this.recordLine(line, 'owner', ballot);
  }

  /**
   * Records a promise that omits this slot because the acceptor has trimmed the slot from its
   * replicated log. The vote is `forgotten` if the promise has no floor that says so.
   */
  recordTrimmedPromise(
    acceptor: number,
    ballot: Ballot,
    line: number,
    kind: 'floor' | 'forgotten' = 'floor',
  ): void {
    this.isTrimmed = true;
    this.recordLine(line, kind, acceptor, ballot);
  }

  ownerOf(ballot: Ballot): BallotOwner | undefined {
    if (ballot > this.highestOwnedBallot) return undefined;
    for (let index = this.ballotOwners.length - 1; index >= 0; index--) {
      const owner = this.ballotOwners[index]!;
      if (owner.ballot === ballot && owner.isCandidate !== true) return owner;
    }
    return undefined;
  }

  /** Returns the nodes that have prepared this shared ballot. */
  candidatesFor(ballot: Ballot): string[] {
    return this.ballotOwners
      .filter((owner) => owner.ballot === ballot && owner.isCandidate)
      .map(({ at }) => at);
  }

  recordRepeater(ballot: Ballot, repeater: number): void {
    this.ballotOwners = this.ballotOwners.map((owner) =>
      owner.ballot === ballot ? { repeater, ...owner } : owner,
    );
  }

  recordCandidate(ballot: Ballot, at: string): void {
    const candidate = { ballot, node: at, at, isCandidate: true } as const;
    this.ballotOwners = this.appendCopyOnWrite(this.ballotOwners, candidate);
  }

  private recordLine(line: number, kind: string, owner: string | number, detail?: number): void {
    if (this.lines === null) return;
    const key = messageKey(kind, owner, detail);
    if (!this.lines.has(key)) this.lines.set(key, line);
  }

  /**
   * Returns the line at which a message was first logged. The meaning of the arguments depends on
   * the kind:
   * - an acceptor's reply: `owner` is the acceptor and `detail` is the ballot;
   * - a proposal: `owner` is the ballot and `detail` is the value;
   * - 'owner': `owner` is a ballot;
   * - 'decided': `owner` is a node.
   */
  lineOf(
    kind: 'promise' | 'floor' | 'forgotten' | 'accepted' | 'accept' | 'owner' | 'decided',
    owner: string | number,
    detail?: number,
  ): number | undefined {
    return this.lines?.get(messageKey(kind, owner, detail));
  }
}

/**
 * Returns the index of the entry in `tallies` with this ballot and value, or -1. Searches
 * backwards, because most votes are for the latest proposal.
 */
function findTallyIndex(tallies: readonly Tally[], { ballot, value }: Vote): number {
  let index = tallies.length - 1;
  while (
    index >= 0 &&
    (tallies[index]!.vote.ballot !== ballot || tallies[index]!.vote.value !== value)
  )
    index--;
  return index;
}

const messageKey = (kind: string, owner: string | number, detail?: number): string =>
  `${kind} ${owner} ${detail ?? ''}`;

interface WithBallot {
  readonly ballot: Ballot;
}

/**
 * Returns every ballot that occurs in the state. These are the ballots that
 * `CheckState.withRenumberedBallots` maps.
 */
export function ballotsInState({
  acceptors,
  prepares,
  ballotOwners,
  accepts,
  lateProposals,
  tallies,
  justifications,
}: CheckState): Set<Ballot> {
  // Every new slot state passes through here, so no intermediate lists are built.
  const ballots = new Set(prepares);
  const addBallotsOf = (items: readonly WithBallot[]): void => {
    for (const { ballot } of items) ballots.add(ballot);
  };
  for (const { history, state, crashLostVotes, storedEntries, ballotAtCrash } of acceptors) {
    if (storedEntries) addBallotsOf(storedEntries);
    ballots.add(state.promised).add(state.vote?.ballot ?? 0);
    ballots.add(crashLostVotes.highestPossibleBallot).add(ballotAtCrash ?? 0);
    for (const ballot of history.nacks) ballots.add(ballot);
    for (const { ballot, vote } of history.promises) ballots.add(ballot).add(vote?.ballot ?? 0);
    addBallotsOf(history.votes);
    addBallotsOf(crashLostVotes.votes);
  }
  addBallotsOf(ballotOwners);
  addBallotsOf(accepts);
  for (const { vote } of [...lateProposals, ...tallies]) ballots.add(vote.ballot);
  for (const { vote, adoptionCases } of justifications) {
    ballots.add(vote.ballot);
    for (const { highest } of adoptionCases) ballots.add(highest);
  }
  return ballots;
}
