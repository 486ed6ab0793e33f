/**
 * The rules of spec/synod.md for one slot, as the brute-force test oracle applies them. Covers the
 * profiles `synod`, `multi`, `fast` and `register`.
 */

import type { OracleBlindSpots, Progress } from './blind-spots.js';
import type { CompletionRules } from './completion-search.js';
import {
  type GeneratedLog,
  type LogEvent,
  type NodeId,
  type Vote,
  BALLOTS,
  coversSlot,
  isDecision,
  MAJORITY,
  NODES,
  recoveredPromise,
} from './log.js';

/** The proposal that opens a fast ballot. */
const ANY_VALUE = '(any)';
/** Stands for every value that the log does not name. */
const UNNAMED_VALUE = '(unnamed)';

type ByBallot<T> = Readonly<Partial<Record<number, T>>>;

interface Acceptor {
  readonly votes: ByBallot<string>;
  /**
   * The ballot of a vote that a crash kept from being logged and sent, or 0 if there is none. The
   * vote counts toward a quorum only once the acceptor reports it.
   */
  readonly unloggedVoteBallot: number;
  /** For each promised ballot, the ballot of the reported vote or stored entry, or 0. */
  readonly promises: ByBallot<number>;
  /** The entries that the node has stored without voting for them. */
  readonly stored: ByBallot<string>;
}

export interface SlotState {
  readonly leaders: ByBallot<NodeId>;
  readonly proposals: ByBallot<string>;
  readonly acceptors: Readonly<Record<NodeId, Acceptor>>;
  /** The logged events so far that show a vote or a decision, as sorted indexes. */
  readonly evidence: readonly number[];
}

const NEW_ACCEPTOR: Acceptor = { votes: {}, unloggedVoteBallot: 0, promises: {}, stored: {} };

const entriesOf = ({ votes, stored }: Acceptor): ByBallot<string> => ({ ...votes, ...stored });

const highestBallotIn = (items: ByBallot<unknown>): number =>
  BALLOTS.reduce<number>(
    (highestSoFar, ballot) => (items[ballot] === undefined ? highestSoFar : ballot),
    0,
  );

const withAcceptor = (state: SlotState, node: NodeId, changes: Partial<Acceptor>): SlotState => ({
  ...state,
  acceptors: { ...state.acceptors, [node]: { ...state.acceptors[node], ...changes } },
});

const announce = (state: SlotState, node: NodeId, ballot: number): SlotState =>
  state.acceptors[node].unloggedVoteBallot === ballot
    ? withAcceptor(state, node, { unloggedVoteBallot: 0 })
    : state;

export class SlotRules implements CompletionRules<SlotState> {
  readonly initial: SlotState = {
    leaders: {},
    proposals: {},
    acceptors: { n1: NEW_ACCEPTOR, n2: NEW_ACCEPTOR, n3: NEW_ACCEPTOR },
    evidence: [],
  };
  private readonly events: readonly LogEvent[];
  /** The events and reported votes of this slot. */
  private readonly eventsAndVotes: readonly Partial<Vote>[];
  /**
   * The ballots that the search uses: the lowest one that the log mentions, and all higher ones.
   * The lowest ballot needs no phase 1, so adding a lower ballot cannot make the log valid.
   */
  private readonly ballots: readonly number[];
  private readonly values: Partial<Record<number, readonly string[]>> = {};

  constructor(
    private readonly log: GeneratedLog,
    private readonly blindSpots: OracleBlindSpots,
    private readonly slot: number | undefined,
  ) {
    this.events = log.events.filter((event) => this.affectsSlot(event));
    this.eventsAndVotes = this.events.flatMap((event) => [event, ...this.reportedVotes(event)]);
    const lowestMentionedBallot = BALLOTS.find((candidate) =>
      this.eventsAndVotes.some(({ ballot }) => ballot === candidate),
    );
    this.ballots = BALLOTS.filter((ballot) => ballot >= (lowestMentionedBallot ?? 0));
  }

  applyLogged(state: SlotState, event: LogEvent): SlotState[] {
    if (!this.affectsSlot(event)) return [state];
    const nextStates = this.applyInSlot(state, event);
    if (!isDecision(event) && this.votesShownBy(event).length === 0) return nextStates;
    const evidence = [...state.evidence, this.events.indexOf(event)].sort((a, b) => a - b);
    return nextStates.map((nextState) => ({ ...nextState, evidence }));
  }

  private applyInSlot(state: SlotState, event: LogEvent): SlotState[] {
    const { at, ballot = 0 } = event;
    const loggedValue = event.any ? ANY_VALUE : event.value;
    const values = loggedValue === undefined ? this.valuesFor(ballot) : [loggedValue];
    switch (event.kind) {
      case 'prepare':
        return this.assignLeader(state, at, ballot);
      case 'promise':
        return this.reportsLastVote(state, event)
          ? this.promise(state, at, ballot, event.votes?.length === 0)
          : [];
      case 'accept':
        return values.flatMap((value) => this.propose(state, at, ballot, value));
      case 'accepted':
        return values.flatMap((value) =>
          state.acceptors[at].votes[ballot] === value
            ? [announce(state, at, ballot)]
            : this.voteOrStore(state, event, value),
        );
      case 'chosen':
      case 'decided':
        return this.isChosen(state, event) ? [state] : [];
      case 'restart':
        return this.restart(state, event);
      case 'crash':
      case 'lost':
        return [state];
    }
  }

  applyUnlogged(state: SlotState, progress: Progress): SlotState[] {
    const states: SlotState[] = [];
    for (const node of NODES)
      for (const ballot of this.ballots)
        for (const nextStates of this.unloggedSteps(state, progress, node, ballot))
          states.push(...nextStates);
    return states;
  }

  /**
   * Yields the states after each unlogged step that a node could take. The simulator sends each
   * prepare, promise and proposal only once, so an unlogged step never repeats a logged one of
   * those kinds.
   */
  private *unloggedSteps(
    state: SlotState,
    progress: Progress,
    node: NodeId,
    ballot: number,
  ): Generator<SlotState[]> {
    const canHide = (kind: 'prepare' | 'promise' | 'accept'): boolean =>
      this.blindSpots.canBeUnlogged(node, kind, progress) &&
      !this.events.some(
        (event) =>
          event.kind === kind &&
          event.ballot === ballot &&
          (kind !== 'promise' || event.at === node),
      );
    if (!this.isBallotPrepared(state, ballot) && canHide('prepare'))
      yield this.assignLeader(state, node, ballot);
    if (this.needsPhase1(ballot) && state.proposals[ballot] === undefined && canHide('promise'))
      yield this.promise(state, node, ballot);

    const values = this.valuesFor(ballot);
    if (state.proposals[ballot] === undefined && canHide('accept'))
      for (const value of this.log.profile === 'fast' ? [...values, ANY_VALUE] : values)
        yield this.propose(state, node, ballot, value);

    const votes = (): SlotState[] =>
      values.flatMap((value) => this.voteOrPropose(state, node, ballot, value));
    if (this.blindSpots.canBeUnlogged(node, 'accepted', progress))
      yield ballot === state.acceptors[node].unloggedVoteBallot
        ? [announce(state, node, ballot)]
        : votes();
    else if (this.blindSpots.isAboutToCrash(node, progress))
      yield votes().map((votedState) =>
        withAcceptor(votedState, node, { unloggedVoteBallot: ballot }),
      );

    // An unlogged stored entry matters only if its node reports it.
    if (!this.blindSpots.canBeUnlogged(node, 'accepted', progress)) return;
    const report = this.events.find(
      (event) =>
        event.at === node && this.reportedVotes(event).some((vote) => vote.ballot === ballot),
    );
    if (report === undefined || entriesOf(state.acceptors[node])[ballot] !== undefined) return;
    for (const value of values)
      if (this.isDecided(state, report, value) || this.wasReported(state, node, ballot, value))
        yield this.store(state, node, ballot, value);
  }

  private affectsSlot(event: LogEvent): boolean {
    return event.slot === undefined ? coversSlot(event, this.slot) : event.slot === this.slot;
  }

  private reportedVotes({ votes = [] }: LogEvent): Vote[] {
    return votes.filter(({ slot }) => slot === this.slot);
  }

  private votesShownBy(event: LogEvent): Partial<Vote>[] {
    return event.kind === 'accepted' ? [event] : this.reportedVotes(event);
  }

  private valuesFor(ballot: number): readonly string[] {
    return (this.values[ballot] ??= this.candidateValues(ballot));
  }

  /** Returns the values that the search tries for a ballot when an event does not log its value. */
  private candidateValues(ballot: number): string[] {
    const valuesOf = (mentions: readonly Partial<Vote>[]): string[] => [
      ...new Set(mentions.flatMap(({ value }) => value ?? [])),
    ];
    const valuesInBallot = valuesOf(
      this.eventsAndVotes.filter((mention) => mention.ballot === ballot),
    );
    if (valuesInBallot.length > 0 && this.log.profile !== 'fast') return valuesInBallot;
    if (this.log.profile === 'register')
      return [
        ...valuesOf(this.events.filter((event) => event.ballot === undefined)),
        UNNAMED_VALUE,
      ];
    const valuesInSlot = valuesOf(this.eventsAndVotes);
    return valuesInSlot.length > 0 ? valuesInSlot : [UNNAMED_VALUE];
  }

  private needsPhase1(ballot: number): boolean {
    return ballot !== this.ballots[0];
  }

  /**
   * Returns true if the ballot's prepare was sent or may be unlogged (rules S9 and S20 in
   * spec/synod.md).
   */
  private isBallotPrepared({ leaders }: SlotState, ballot: number): boolean {
    return leaders[ballot] !== undefined || this.blindSpots.isKindUnlogged('prepare');
  }

  /**
   * Makes the node the ballot's leader. Returns no state if the ballot already has another leader
   * (rule S10 in spec/synod.md).
   */
  private assignLeader(state: SlotState, node: NodeId, ballot: number): SlotState[] {
    if ((state.leaders[ballot] ?? node) !== node) return [];
    return [{ ...state, leaders: { ...state.leaders, [ballot]: node } }];
  }

  /**
   * Applies a promise, which reports the acceptor's last vote (rules S3 and S9 in spec/synod.md).
   */
  private promise(
    state: SlotState,
    node: NodeId,
    ballot: number,
    reportsNoVote = false,
  ): SlotState[] {
    const { promises } = state.acceptors[node];
    const votes = entriesOf(state.acceptors[node]);
    // A leader's own promise needs no prepare, but no other node can answer it.
    const isOwn = this.logsPromise(node, ballot) && this.mayLead(node, ballot, 'promise');
    if (!this.isBallotPrepared(state, ballot) && !isOwn) return [];
    if (ballot < highestBallotIn(promises) && promises[ballot] === undefined) return [];
    const promisedState = withAcceptor(state, node, {
      promises: {
        ...promises,
        [ballot]: highestBallotIn(reportsNoVote ? state.acceptors[node].votes : votes),
      },
    });
    return [reportsNoVote ? promisedState : announce(promisedState, node, highestBallotIn(votes))];
  }

  /**
   * Returns true if a promise or restart reports the acceptor's last vote (rules S2 and S7 in
   * spec/synod.md). The simulator reports at most one vote per slot.
   */
  private reportsLastVote(state: SlotState, event: LogEvent): boolean {
    const { votes } = state.acceptors[event.at];
    const entries = entriesOf(state.acceptors[event.at]);
    const [reportedVote] = this.reportedVotes(event);
    if (reportedVote === undefined) {
      // In Multi-Paxos, a restart that lists votes for some slots says nothing about the other
      // slots.
      const saysNothingAboutSlot = event.kind === 'restart' && event.votes?.length !== 0;
      const ballotLimit = event.ballot ?? Infinity;
      const hasVoted = Object.keys(votes).some((ballot) => Number(ballot) < ballotLimit);
      return event.votes === undefined || saysNothingAboutSlot || !hasVoted;
    }
    const value = entries[reportedVote.ballot];
    return (
      value !== undefined &&
      reportedVote.ballot >= highestBallotIn(votes) &&
      (reportedVote.value ?? value) === value
    );
  }

  /**
   * Applies a restart, which must recover the promise and the last vote (rule S7 in spec/synod.md).
   */
  private restart(state: SlotState, event: LogEvent): SlotState[] {
    const { promises, unloggedVoteBallot } = state.acceptors[event.at];
    const [reportedVote] = this.reportedVotes(event);
    const keepsPromise = (recoveredPromise(event) ?? Infinity) >= highestBallotIn(promises);
    if (!keepsPromise || !this.reportsLastVote(state, event)) return [];
    return [
      reportedVote?.ballot === unloggedVoteBallot
        ? announce(state, event.at, unloggedVoteBallot)
        : state,
    ];
  }

  /**
   * Applies a leader's proposal, if the leader rules allow it (S10 to S13 and S20 in
   * spec/synod.md).
   */
  private propose(state: SlotState, node: NodeId, ballot: number, value: string): SlotState[] {
    if ((state.proposals[ballot] ?? value) !== value) return [];
    if (this.needsPhase1(ballot)) {
      const quorums = NODES.map((absentNode) => NODES.filter((member) => member !== absentNode));
      const isAllowed =
        this.mayEndPhase1Early(state, ballot, value) ||
        quorums.some((quorum) => this.quorumAllowsValue(state, quorum, ballot, value));
      const hasOwnPromise = state.acceptors[node].promises[ballot] !== undefined;
      if (!isAllowed || !(hasOwnPromise || this.isBallotPrepared(state, ballot))) return [];
    }
    const proposals = { ...state.proposals, [ballot]: value };
    return this.assignLeader({ ...state, proposals }, node, ballot);
  }

  /**
   * Returns true if a promise reports the value from the preceding ballot or a higher one ("Reports
   * that need no quorum" in spec/synod.md).
   */
  private mayEndPhase1Early({ acceptors }: SlotState, ballot: number, value: string): boolean {
    if (this.log.profile !== 'synod' && this.log.profile !== 'multi') return false;
    return Object.values(acceptors).some((acceptor) => {
      const reportedBallot = acceptor.promises[ballot] ?? 0;
      return reportedBallot >= ballot - 1 && entriesOf(acceptor)[reportedBallot] === value;
    });
  }

  private quorumAllowsValue(
    { acceptors, proposals }: SlotState,
    quorum: readonly NodeId[],
    ballot: number,
    value: string,
  ): boolean {
    const reports = quorum.flatMap((node) => acceptors[node].promises[ballot] ?? []);
    if (reports.length < quorum.length) return false;
    const highestReportedBallot = Math.max(...reports);
    if (highestReportedBallot === 0 || this.log.profile === 'register') return true;
    if (
      quorum.some(
        (node, index) =>
          reports[index] === highestReportedBallot &&
          acceptors[node].stored[highestReportedBallot] === value,
      )
    )
      return true;
    const mayBeRemembered = (earlier: number): boolean =>
      earlier > highestReportedBallot &&
      earlier < ballot &&
      (proposals[earlier] === value || proposals[earlier] === ANY_VALUE);
    if (BALLOTS.some(mayBeRemembered)) return true;
    if (proposals[highestReportedBallot] !== ANY_VALUE)
      return proposals[highestReportedBallot] === value;
    // A fast ballot chooses a value only if all three nodes vote for it. The leader must therefore
    // adopt a fast ballot's value only if its whole quorum reports that value, and the third node
    // has not voted for another one.
    const [firstValue, secondValue] = quorum.map((node, index) =>
      reports[index] === highestReportedBallot
        ? acceptors[node].votes[highestReportedBallot]
        : undefined,
    );
    const isRuledOut = NODES.some(
      (node) => (acceptors[node].votes[highestReportedBallot] ?? firstValue) !== firstValue,
    );
    return firstValue !== secondValue || isRuledOut || firstValue === value;
  }

  /** Returns true if the log shows that the node leads the ballot, or that nobody else answers it. */
  private mayLead(node: NodeId, ballot: number, answer: 'promise' | 'accepted'): boolean {
    const inBallot = this.log.events.filter((event) => event.ballot === ballot);
    const requests = inBallot.filter(({ kind }) => kind === 'prepare' || kind === 'accept');
    const answers = inBallot.filter((event) => event.kind === answer && this.affectsSlot(event));
    return (requests.length > 0 ? requests : answers).every(({ at }) => at === node);
  }

  /** A leader's own vote is its proposal, and must meet the rules for both. */
  private voteOrPropose(
    state: SlotState,
    node: NodeId,
    ballot: number,
    value: string,
  ): SlotState[] {
    const isProposal =
      state.proposals[ballot] === undefined && this.mayLead(node, ballot, 'accepted');
    return (isProposal ? this.propose(state, node, ballot, value) : [state]).flatMap((proposed) =>
      this.vote(proposed, node, ballot, value),
    );
  }

  /** Applies an `accepted` event. One that cannot be a vote may be a stored entry. */
  private voteOrStore(state: SlotState, event: LogEvent, value: string): SlotState[] {
    const { at, ballot = 0 } = event;
    const votedStates = this.voteOrPropose(state, at, ballot, value);
    const hasSource =
      this.isDecided(state, event, value) || this.wasReported(state, at, ballot, value);
    const isOnlyBelowVote =
      this.log.complete.includes('promise') &&
      state.proposals[ballot] === value &&
      ballot >= highestBallotIn(state.acceptors[at].promises);
    return votedStates.length === 0 && hasSource && !isOnlyBelowVote
      ? this.store(state, at, ballot, value)
      : votedStates;
  }

  private store(state: SlotState, node: NodeId, ballot: number, value: string): SlotState[] {
    if (this.log.profile !== 'synod' && this.log.profile !== 'multi') return [];
    return [
      withAcceptor(state, node, { stored: { ...state.acceptors[node].stored, [ballot]: value } }),
    ];
  }

  private logsPromise(node: NodeId, ballot: number): boolean {
    return this.events.some(
      (event) => event.kind === 'promise' && event.at === node && event.ballot === ballot,
    );
  }

  /**
   * Returns true if a promise to the node has reported the entry, which is above the node's votes.
   * Like any exception, that needs a sign in the log: the node's own promise, and the entry at a peer.
   */
  private wasReported(
    { acceptors, leaders }: SlotState,
    node: NodeId,
    ballot: number,
    value: string,
  ): boolean {
    const isHeldByPeer = this.events.some(
      (event) =>
        event.at !== node &&
        (event.kind === 'accepted' ? [event] : this.reportedVotes(event)).some(
          (vote) => vote.ballot === ballot,
        ),
    );
    const showsCampaignOrReport = (own: number): boolean =>
      this.log.events.some(
        (event) =>
          event.ballot === own &&
          (event.at === node
            ? event.kind === 'prepare' || event.kind === 'accept'
            : this.reportedVotes(event).some((vote) => vote.ballot === ballot)),
      );
    const ownBallots = BALLOTS.filter(
      (own) => isHeldByPeer && showsCampaignOrReport(own) && this.logsPromise(node, own),
    ).filter((own) =>
      leaders[own] === undefined
        ? this.blindSpots.isKindUnlogged('prepare') &&
          !this.log.events.some(
            (event) => event.kind === 'accept' && event.ballot === own && event.at !== node,
          )
        : leaders[own] === node,
    );
    return (
      ballot > highestBallotIn(acceptors[node].votes) &&
      Object.values(acceptors).some(
        (peer) =>
          entriesOf(peer)[ballot] === value &&
          ownBallots.some((own) => peer.promises[own] === ballot),
      )
    );
  }

  private isDecided(state: SlotState, event: LogEvent, value: string): boolean {
    const isRepeat =
      this.log.order === 'per-node' &&
      state.acceptors[event.at].stored[event.ballot ?? 0] === value;
    return (
      (isRepeat || this.mayKnowDecision(event)) &&
      this.ballots.some(
        (ballot) =>
          this.showsChoice(state, ballot) &&
          this.isChosen(state, { at: event.at, kind: 'chosen', ballot, value }),
      )
    );
  }

  /**
   * Returns true if a decision, logged or not, can be the entry's source. In total order that is any
   * earlier one. Per-node files need the node's own, before or just after the entry.
   */
  private mayKnowDecision(vote: LogEvent): boolean {
    const { events, order, complete, isLossy, hasEventCount } = this.log;
    const decides = (event: LogEvent): boolean => isDecision(event) && this.affectsSlot(event);
    const isOwn = ({ at }: LogEvent): boolean => at === vote.at;
    const before = events.slice(0, events.indexOf(vote));
    const after = events.slice(before.length + 1);
    if (isLossy || !complete.includes('decided')) return true;
    if (order === 'total') return before.some((event) => decides(event) || event.kind === 'lost');
    if (before.some((event) => isOwn(event) && (decides(event) || event.kind === 'lost')))
      return true;
    const hasSource = events.some(decides);
    const next = hasSource ? after.filter(isOwn) : after;
    while (next[0]?.kind === 'accepted' && isOwn(next[0])) next.shift();
    while (next[0] && isOwn(next[0]) && isDecision(next[0]) && !decides(next[0])) next.shift();
    if (next[0] === undefined) return hasSource && !hasEventCount;
    const isInterrupted = hasSource && ['crash', 'lost'].includes(next[0].kind);
    return isOwn(next[0]) && (decides(next[0]) || isInterrupted);
  }

  /** Returns true if the log has shown a decision, or a quorum of votes in the ballot. */
  private showsChoice({ evidence }: SlotState, ballot: number): boolean {
    const events = evidence.map((index) => this.events[index]!);
    const voters = events
      .filter((event) => this.votesShownBy(event).some((vote) => vote.ballot === ballot))
      .map(({ at }) => at);
    return events.some(isDecision) || new Set(voters).size >= MAJORITY;
  }

  /** Applies a new vote, if the voting rules allow it (S1 and S4 to S6 in spec/synod.md). */
  private vote(state: SlotState, node: NodeId, ballot: number, value: string): SlotState[] {
    const { promises, votes } = state.acceptors[node];
    const proposal = state.proposals[ballot];
    if (ballot < highestBallotIn(promises) || ballot <= highestBallotIn(votes)) return [];
    if (proposal !== value && proposal !== ANY_VALUE) return [];
    return [withAcceptor(state, node, { votes: { ...votes, [ballot]: value } })];
  }

  /**
   * Returns true if a quorum has voted for the decided value (rule S14 in spec/synod.md). Agreement
   * needs no check of its own, because it follows from the other rules.
   */
  private isChosen({ acceptors, proposals }: SlotState, decision: LogEvent): boolean {
    return (decision.ballot === undefined ? this.ballots : [decision.ballot]).some((ballot) => {
      const value = decision.value ?? proposals[ballot] ?? UNNAMED_VALUE;
      const voters = Object.values(acceptors).filter(
        ({ votes, unloggedVoteBallot }) => votes[ballot] === value && unloggedVoteBallot !== ballot,
      );
      return voters.length >= (proposals[ballot] === ANY_VALUE ? NODES.length : MAJORITY);
    });
  }
}
