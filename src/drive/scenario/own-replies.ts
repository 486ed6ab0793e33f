/**
 * Infers the promises and votes that a colocated node (a leader that is also an acceptor) makes
 * without a message. A correct node may make them early, late or never, so a reply is inferred only
 * when one of the node's messages relies on it or reports it. The reply is then placed as late as
 * the acceptor rules allow. If no place is valid, it goes just before the message that relies on
 * it, where the trace checker reports the violation.
 */
import { allows } from '../../../model/guard.js';
import { EMPTY_HISTORY, highestVoteAmong } from '../../../model/history.js';
import { lenientLeader } from '../../../model/leader.js';
import { majorities } from '../../../model/quorum.js';
import { promiseReportsHighestVote } from '../../../model/rules/acceptor-rules.js';
import { NO_KNOWLEDGE, usingKnownValues } from '../../../model/rules/known-values.js';
import { promisesIn, slotOf, votesIn } from '../../../model/slots.js';
import type { Ballot, PromiseMessage, Reply, Slots, Value, Vote } from '../../../model/types.js';
import { sameVote } from '../../../model/types.js';
import { memoizeByKey } from '../../base/memoize.js';
import type { DriveAnnouncement, DrivePromise, DriveReply } from '../../trace/wire/wire.js';
import type { NodeAction, OwnReply, Scenario, ScenarioStep } from './scenario.js';
import type { RoleOutcome } from './subject.js';
import type { KnownReply, ScenarioConfig } from './trace.js';
import { bestSupportedBallot, ownAcceptorOf, votesInReplies } from './trace.js';
import type { WireProposal } from './values.js';
import { VALUES_IN_SLOT } from './values.js';

type InputStep = Extract<ScenarioStep, { kind: 'input' }>;
type ActionsByStep = readonly (readonly NodeAction[])[];

/**
 * The timeline of the scenario that ends with each step. Search states share their earlier steps,
 * so only new steps need inference. own-replies.slow.test.ts compares this with a fresh timeline.
 */
const timelineCache = new WeakMap<ScenarioStep, Timeline>();

/**
 * Returns what the implementation did in each step. For a colocated node this includes its promises
 * and votes, shown or inferred, but not its refusals, because an acceptor may always refuse.
 */
export function nodeActionsOf(config: ScenarioConfig, scenario: Scenario): ActionsByStep {
  const acceptor = ownAcceptorOf(config);
  if (acceptor === undefined)
    return scenario.map((step) => (step.kind === 'input' ? step.outcome.out : []));
  const timeline = new Timeline(config, scenario, acceptor, longestCachedPrefix(scenario));
  if (scenario.length > 0) timelineCache.set(scenario.at(-1)!, timeline);
  return timeline.actionsByStep();
}

function longestCachedPrefix(scenario: Scenario): Timeline | undefined {
  for (let index = scenario.length - 1; index >= 0; index--) {
    const timeline = timelineCache.get(scenario[index]!);
    if (timeline?.scenario.every((step, position) => step === scenario[position])) return timeline;
  }
  return undefined;
}

/** Tells the model's slot functions how `ValueTable` encodes slots. */
const LAYOUT: Slots = { values: VALUES_IN_SLOT };

const majoritiesOf = memoizeByKey((acceptors: number) => majorities(acceptors));

const INFORMED_LEADER = usingKnownValues(lenientLeader);

/** Returns the model's form of a promise that reports the highest of these votes in each slot. */
export function promiseReporting(
  ballot: Ballot,
  votes: readonly Vote[],
  floor = 0,
): PromiseMessage[] {
  const highestVotes = new Map<number, Vote>();
  for (const vote of votes) {
    const slot = slotOf(LAYOUT, vote.value);
    highestVotes.set(slot, highestVoteAmong([highestVotes.get(slot) ?? vote, vote])!);
  }
  return promiseListing(ballot, [...highestVotes.values()], floor);
}

const promiseListing = (ballot: Ballot, votes: readonly Vote[], floor: number): PromiseMessage[] =>
  (votes.length === 0 ? [null] : votes).map((vote) => ({
    kind: 'promise',
    ballot,
    vote,
    ...(floor > 0 && { floor }),
  }));

const isPromise = (reply: Reply): reply is PromiseMessage => reply.kind === 'promise';

/** An action of the node, with the index of its scenario step. */
interface Entry {
  readonly step: number;
  readonly action: NodeAction;
  /** For an `accept`: the proposal. */
  readonly proposal?: Vote;
}

const replyOf = ({ action }: Entry): Reply | undefined =>
  action.kind === 'own' ? action.replies[0] : undefined;

function promisedBallotOf(entry: Entry): Ballot | undefined {
  const reply = replyOf(entry);
  return reply?.kind === 'promise' ? reply.ballot : undefined;
}

function voteOf(entry: Entry): Vote | undefined {
  const reply = replyOf(entry);
  return reply?.kind === 'accepted' ? { ballot: reply.ballot, value: reply.value } : undefined;
}

const inferredReply = (replies: readonly Reply[]): OwnReply => ({
  kind: 'own',
  replies,
  isInferred: true,
});

/** Returns the promise that a correct acceptor makes after these entries. */
const inferredPromise = (ballot: Ballot, earlierEntries: readonly Entry[]): OwnReply =>
  inferredReply(
    promiseReporting(
      ballot,
      earlierEntries.flatMap((entry) => voteOf(entry) ?? []).filter((vote) => vote.ballot < ballot),
    ),
  );

/** The actions of a colocated node in order. */
class Timeline {
  private entries: Entry[];
  /** The index of the scenario step whose actions are being added. */
  private step = 0;

  constructor(
    private readonly config: ScenarioConfig,
    readonly scenario: Scenario,
    private readonly ownAcceptor: number,
    prefix?: Timeline,
  ) {
    this.entries = [...(prefix?.entries ?? [])];
    for (let index = prefix?.scenario.length ?? 0; index < scenario.length; index++) {
      const step = scenario[index]!;
      if (step.kind !== 'input') continue;
      this.step = index;
      for (const reply of step.outcome.replies ?? []) this.addShownReply(reply, step);
      for (const message of step.outcome.out) this.addAnnouncement(message);
    }
  }

  actionsByStep(): ActionsByStep {
    const actionsByStep = this.scenario.map((): NodeAction[] => []);
    for (const { step, action } of this.entries) actionsByStep[step]!.push(action);
    return actionsByStep;
  }

  private decode(message: WireProposal & Pick<DriveReply, 'ballot'>): Vote {
    const { ballots, values } = this.config;
    return { ballot: ballots.rankOf(message.ballot), value: values.decodeProposal(message) };
  }

  private addShownReply(reply: DriveReply, { input, outcome }: InputStep): void {
    if (reply.kind === 'nack') return;
    const { ballots } = this.config;
    const ballot = ballots.rankOf(reply.ballot);
    // Some protocols refuse with a promise or vote for the acceptor's current, higher ballot.
    const request = input.kind === 'deliver' ? input.message : undefined;
    const isRequest = request?.kind === 'prepare' || request?.kind === 'accept';
    if (isRequest && ballot > ballots.rankOf(request.ballot)) return;
    const replies: readonly Reply[] =
      reply.kind === 'accepted'
        ? [{ kind: 'accepted', ...this.decode(reply) }]
        : this.decodePromise(reply, outcome);
    if (replies[0]!.kind === 'promise') this.explainPromise(replies[0]!, votesInReplies(replies));
    this.entries.push({ step: this.step, action: { kind: 'own', replies, isInferred: false } });
  }

  private decodePromise(
    { ballot, votes, floor = 1 }: DrivePromise,
    { decided = [] }: RoleOutcome,
  ): PromiseMessage[] {
    // The model reports a chosen value as a vote in the promised ballot (`promiseOfChosen`).
    const reports = [...votes, ...decided.map((decision) => ({ ...decision, ballot }))];
    return promiseListing(
      this.config.ballots.rankOf(ballot),
      reports.map((report) => this.decode(report)),
      floor - 1,
    );
  }

  /** Infers the votes that a promise reports, and those that chose the slots it calls decided. */
  private explainPromise({ ballot, floor = 0 }: PromiseMessage, reports: readonly Vote[]): void {
    for (const report of reports)
      if (!this.tryToInferVote(report) && report.ballot >= ballot)
        this.tryToInferChoice(report.value);
    for (const { value } of this.ownProposals())
      if (slotOf(LAYOUT, value) < floor) this.tryToInferChoice(value);
  }

  private addAnnouncement(action: DriveAnnouncement): void {
    if (action.kind === 'accept') {
      const proposal = this.decode(action);
      this.explainProposal(proposal);
      this.entries.push({ step: this.step, action, proposal });
      return;
    }
    if (action.kind !== 'prepare') this.explainDecision(this.config.values.decodeProposal(action));
    this.entries.push({ step: this.step, action });
  }

  /** Infers the node's own promise, or the vote that lets it skip phase 1, if it needs either. */
  private explainProposal(proposal: Vote): void {
    if (this.isJustified(proposal, this.entries, this.step)) return;
    const entriesWithPromise = this.withPromise(proposal.ballot);
    const skipsPhase1 =
      !this.isJustified(proposal, entriesWithPromise, this.step) &&
      this.tryToInferChoice(proposal.value);
    if (!skipsPhase1) this.entries = entriesWithPromise;
  }

  /** Infers the node's vote for its own proposal, unless the known votes are a quorum already. */
  private explainDecision(value: Value): void {
    if (this.isKnownToBeChosen(value, this.knownReplies(this.entries, this.step))) return;
    if (this.tryToInferChoice(value)) return;
    const [forbiddenVote] = this.decisiveVotes(value);
    if (forbiddenVote !== undefined) {
      this.entries = this.inserting(
        inferredReply([{ kind: 'accepted', ...forbiddenVote }]),
        this.entries.length,
      );
      return;
    }
    // The decision lacks a quorum anyway, but the counterexample must not omit the node's own vote.
    const latestProposal = this.ownProposals().find((proposal) => proposal.value === value);
    if (latestProposal !== undefined) this.tryToInferVote(latestProposal);
  }

  /** Returns true if it has added an own vote that completes a quorum for the value. */
  private tryToInferChoice(value: Value): boolean {
    return this.decisiveVotes(value).some((vote) => this.tryToInferVote(vote));
  }

  /** Returns the node's proposals, latest first. */
  private ownProposals(): Vote[] {
    return this.entries.flatMap(({ proposal }) => proposal ?? []).reverse();
  }

  /** Returns the node's proposals of this value that lack only its own vote for a quorum. */
  private decisiveVotes(value: Value): Vote[] {
    const knownReplies = this.knownReplies(this.entries, this.step);
    if (this.isKnownToBeChosen(value, knownReplies)) return [];
    return this.ownProposals().filter(
      (vote) =>
        vote.value === value &&
        this.isKnownToBeChosen(value, [
          ...knownReplies,
          { from: this.ownAcceptor, replies: [{ kind: 'accepted', ...vote }] },
        ]),
    );
  }

  private isKnownToBeChosen(value: Value, knownReplies: readonly KnownReply[]): boolean {
    return bestSupportedBallot(knownReplies, value).voters.length * 2 > this.config.acceptors;
  }

  /** Returns the replies that the node had received by this step, and its own in `entries`. */
  private knownReplies(entries: readonly Entry[], step: number): KnownReply[] {
    const knownReplies: KnownReply[] = [...(this.scenario[step] as InputStep).receivedReplies];
    for (const { action } of entries)
      if (action.kind === 'own')
        knownReplies.push({ from: this.ownAcceptor, replies: action.replies });
    return knownReplies;
  }

  /** Returns true if the leader rules allow the proposal in this step, after these entries. */
  private isJustified({ ballot, value }: Vote, entries: readonly Entry[], step: number): boolean {
    const { acceptors } = this.config;
    const slot = slotOf(LAYOUT, value);
    const knownReplies = this.knownReplies(entries, step);
    const heard = Array.from({ length: acceptors }, (_, acceptor) =>
      knownReplies
        .filter(({ from, replies }) => from === acceptor && replies[0]?.ballot === ballot)
        .flatMap(({ replies }) => promisesIn(LAYOUT, replies.filter(isPromise), slot)),
    );
    const context = {
      ballot,
      value: value % VALUES_IN_SLOT,
      opened: true,
      proposed: [],
      heard,
      quorums: majoritiesOf(acceptors),
    };
    if (allows(lenientLeader.mayAccept, context)) return true;
    const proposals = [
      ...this.rivalProposalsBefore(step),
      ...entries.flatMap(({ proposal }) => proposal ?? []),
    ];
    const known = { ...NO_KNOWLEDGE, proposals: votesIn(LAYOUT, proposals, slot) };
    return (
      allows(INFORMED_LEADER.mayAccept, { ...context, known }) ||
      this.isKnownToBeChosen(value, knownReplies)
    );
  }

  private rivalProposalsBefore(step: number): Vote[] {
    return this.scenario
      .slice(0, step)
      .flatMap((earlier) =>
        earlier.kind === 'step' && earlier.transition.action.kind === 'accept'
          ? [earlier.transition.action]
          : [],
      );
  }

  private inserting(action: OwnReply, index: number): Entry[] {
    const step = this.entries[index]?.step ?? this.step;
    return [...this.entries.slice(0, index), { step, action }, ...this.entries.slice(index)];
  }

  /** Returns the index of the first matching entry, or else the index after the last entry. */
  private indexOrEnd(matches: (entry: Entry) => boolean): number {
    const index = this.entries.findIndex(matches);
    return index < 0 ? this.entries.length : index;
  }

  /**
   * Returns the entries with the node's promise of its own ballot. If the node promised a higher
   * ballot after its prepare, its own promise comes before that one.
   */
  private withPromise(ballot: Ballot): Entry[] {
    const { entries, config } = this;
    if (entries.some((entry) => promisedBallotOf(entry) === ballot)) return entries;
    const prepareIndex = this.indexOrEnd(
      ({ action }) => action.kind === 'prepare' && config.ballots.rankOf(action.ballot) === ballot,
    );
    const higherPromiseIndex = this.indexOrEnd((entry) => (promisedBallotOf(entry) ?? 0) > ballot);
    const index = prepareIndex < higherPromiseIndex ? higherPromiseIndex : entries.length;
    return this.inserting(inferredPromise(ballot, entries.slice(0, index)), index);
  }

  /**
   * Adds the vote before the node's first higher promise or vote. Returns false, and adds nothing,
   * if the node had not heard of the proposal by then or if its later messages deny the vote.
   */
  private tryToInferVote(vote: Vote): boolean {
    if (this.entries.some((entry) => sameVote(voteOf(entry) ?? null, vote))) return true;
    const slot = slotOf(LAYOUT, vote.value);
    const index = this.indexOrEnd((entry) => {
      const reply = replyOf(entry);
      const isInOtherSlot = reply?.kind === 'accepted' && slotOf(LAYOUT, reply.value) !== slot;
      return reply !== undefined && reply.ballot > vote.ballot && !isInOtherSlot;
    });
    if (!this.hadHeardOf(vote, index)) return false;
    const entries = this.inserting(inferredReply([{ kind: 'accepted', ...vote }]), index);
    for (let later = index + 1; later < entries.length; later++) {
      const { step, action, proposal } = entries[later]!;
      if (action.kind === 'own' && isPromise(action.replies[0]!)) {
        const { ballot } = action.replies[0];
        if (action.isInferred)
          entries[later] = { step, action: inferredPromise(ballot, entries.slice(0, later)) };
        else if (omitsVote(action, vote)) return false;
      }
      const isAffected = proposal !== undefined && slotOf(LAYOUT, proposal.value) === slot;
      if (isAffected && !this.isJustified(proposal, entries.slice(0, later), step)) return false;
    }
    this.entries = entries;
    return true;
  }

  /** Returns true if the node had made or received this proposal before the entry at `index`. */
  private hadHeardOf(vote: Vote, index: number): boolean {
    if (this.entries.slice(0, index).some(({ proposal = null }) => sameVote(proposal, vote)))
      return true;
    return this.scenario.slice(0, (this.entries[index]?.step ?? this.step) + 1).some((step) => {
      if (step.kind !== 'input' || step.input.kind !== 'deliver') return false;
      const { message } = step.input;
      const proposals =
        message.kind === 'promise' ? message.votes : message.kind === 'accept' ? [message] : [];
      return proposals.some((proposal) => sameVote(this.decode(proposal), vote));
    });
  }
}

/** Returns true if the promise would have had to report the vote, and does not. */
function omitsVote({ replies }: OwnReply, vote: Vote): boolean {
  const slot = slotOf(LAYOUT, vote.value);
  const { ballot, floor } = replies[0] as PromiseMessage;
  const [promise] = promisesIn(
    LAYOUT,
    promiseReporting(ballot, votesInReplies(replies), floor),
    slot,
  );
  const history = { ...EMPTY_HISTORY, votes: votesIn(LAYOUT, [vote], slot) };
  return (
    promise !== undefined &&
    !promiseReportsHighestVote['no-higher-vote-was-cast']!.holds({ history, promise })
  );
}
