/**
 * Infers the promises and votes that a colocated node (a leader that is also an acceptor) makes
 * without a message. A correct node may make them early, late or never, so a reply is inferred only
 * when one of the node's messages relies on it or reports it. The reply is then placed as late as
 * the acceptor rules allow. If no place is valid, it goes just before the message that relies on
 * it, where the trace checker reports the violation. An inferred promise covers only the slot of
 * the proposal that relies on it.
 */

import { allows } from '../../../../model/guard.js';
import { EMPTY_HISTORY, addReply } from '../../../../model/history.js';
import { lenientLeader } from '../../../../model/leader.js';
import { majorities } from '../../../../model/quorum.js';
import { NO_KNOWLEDGE, usingKnownValues } from '../../../../model/rules/known-values.js';
import {
  type SubstituteContext,
  passesOnProposal,
} from '../../../../model/rules/substitute-reports.js';
import { promisesIn, slotOf, votesIn } from '../../../../model/slots.js';
import {
  type Ballot,
  type PromiseMessage,
  type Reply,
  type Value,
  type Vote,
  sameVote,
} from '../../../../model/types.js';
import { memoizeByKey } from '../../../base/memoize.js';
import type { DriveAnnouncement, DrivePromise, DriveReply } from '../../../trace/wire/wire.js';
import { LAYOUT, omitsVote, promiseListing, promiseReporting } from './own-promises.js';
import {
  type NodeAction,
  type OwnReply,
  type Scenario,
  type ScenarioStep,
  inputsOf,
} from './scenario.js';
import type { RoleOutcome } from './subject.js';
import {
  type KnownReply,
  type ScenarioConfig,
  bestSupportedBallot,
  isMajority,
  ownAcceptorOf,
  promisesFor,
} from './trace.js';
import { type WireProposal, VALUES_IN_SLOT } from './values.js';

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
  // A second instance has its own acceptor, and knows nothing of the first one's messages.
  for (const [index, step] of scenario.entries())
    if (step.kind === 'input' && step.input.kind === 'another' && step.input.node !== config.node)
      return [
        ...nodeActionsOf(config, scenario.slice(0, index)),
        ...nodeActionsOf({ ...config, node: step.input.node }, scenario.slice(index)),
      ];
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

const majoritiesOf = memoizeByKey((acceptors: number) => majorities(acceptors));

const INFORMED_LEADER = usingKnownValues(lenientLeader);

const isPromise = (reply: Reply): reply is PromiseMessage => reply.kind === 'promise';

/** An action of the node, with the index of its scenario step. */
interface Entry {
  readonly step: number;
  readonly action: NodeAction;
  /** For an `accept`: the proposal. */
  readonly proposal?: Vote;
  /** For a promise to a rival: what the node knew about each of its reports. */
  readonly reports?: readonly SubstituteContext[];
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

const inferredVote = (vote: Vote): OwnReply => ({
  kind: 'own',
  replies: [{ kind: 'accepted', ...vote }],
  isInferred: true,
});

const votesBelow = (ballot: Ballot, entries: readonly Entry[]): Vote[] =>
  entries.flatMap((entry) => voteOf(entry) ?? []).filter((vote) => vote.ballot < ballot);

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
    if (reply.kind === 'promise') {
      this.addShownPromise(reply, outcome);
      return;
    }
    const replies = [{ kind: 'accepted', ...this.decode(reply) } as const];
    this.entries.push({ step: this.step, action: { kind: 'own', replies, isInferred: false } });
  }

  private addShownPromise(message: DrivePromise, { decided = [] }: RoleOutcome): void {
    const ballot = this.config.ballots.rankOf(message.ballot);
    const floor = (message.floor ?? 1) - 1;
    // The model reports a chosen value as a vote in the promised ballot (`promiseOfChosen`).
    const decisions = decided.map((decision) => ({ ...decision, ballot: message.ballot }));
    const votes = [...message.votes, ...decisions].map((vote) => this.decode(vote));
    this.explainPromise(ballot, floor, votes);
    const reports = this.contextsOf(ballot, votes);
    const action: OwnReply = {
      kind: 'own',
      replies: promiseListing(ballot, votes, floor),
      isInferred: false,
      reportsUncastVote: reports.some(
        (report) =>
          !this.hasVoted(report.promise.vote) &&
          !report.hasDecided &&
          allows(passesOnProposal, report),
      ),
    };
    this.entries.push({ step: this.step, action, reports });
  }

  /** Infers the votes that a promise reports, and those that chose the slots it calls decided. */
  private explainPromise(ballot: Ballot, floor: number, reportedVotes: readonly Vote[]): void {
    for (const vote of reportedVotes)
      if (!this.tryToInferVote(vote) && vote.ballot >= ballot) this.tryToInferChoice(vote.value);
    for (const { value } of this.ownProposals())
      if (slotOf(LAYOUT, value) < floor) this.tryToInferChoice(value);
    // A node that had no reason to refuse a rival's proposal, and reports it, has voted in silence.
    const uncastVotes = reportedVotes.filter((vote) => !this.hasVoted(vote));
    for (const report of this.contextsOf(ballot, uncastVotes))
      if (
        !allows(passesOnProposal, report) &&
        allows(passesOnProposal, { ...report, ledBallot: Infinity })
      )
        this.entries.push({ step: this.step, action: inferredVote(report.promise.vote) });
  }

  /** Returns what the node knows now about each of these reports, within the report's slot. */
  private contextsOf(ballot: Ballot, votes: readonly Vote[]): SubstituteContext[] {
    if (votes.length === 0) return [];
    const proposals = [...this.ownProposals(), ...this.receivedProposals()];
    const knownReplies = this.knownReplies(this.entries, this.step);
    const ledBallots = this.entries.map(({ action }) =>
      action.kind === 'prepare' ? this.config.ballots.rankOf(action.ballot) : 0,
    );
    return votes.map((vote) => {
      const isChosen = this.isKnownToBeChosen(vote.value, knownReplies, vote.ballot);
      return {
        history: this.entries
          .filter((entry) => this.concernsSlotOf(vote.value, entry))
          .reduce((history, entry) => addReply(history, replyOf(entry)!), EMPTY_HISTORY),
        promise: { kind: 'promise', ballot, vote },
        proposals,
        chosenIn: isChosen ? vote.ballot : Infinity,
        ledBallot: Math.max(0, ...ledBallots),
        hasDecided: isChosen,
      };
    });
  }

  private hasVoted(vote: Vote): boolean {
    return this.entries.some((entry) => sameVote(voteOf(entry) ?? null, vote));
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
    const entriesWithPromise = this.withPromiseFor(proposal);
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
      this.entries = this.inserting(inferredVote(forbiddenVote), this.entries.length);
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
          { ...inferredVote(vote), from: this.ownAcceptor },
        ]),
    );
  }

  private isKnownToBeChosen(
    value: Value,
    knownReplies: readonly KnownReply[],
    maxBallot = Infinity,
  ): boolean {
    const extraVotes = (ballot: Ballot): number => (ballot > maxBallot ? Infinity : 0);
    const { voters } = bestSupportedBallot(knownReplies, value, extraVotes);
    return isMajority(voters.length, this.config.acceptors);
  }

  /** Returns the replies that the node had received by this step, and its own in `entries`. */
  private knownReplies(entries: readonly Entry[], step: number): KnownReply[] {
    const scenarioStep = this.scenario[step]!;
    const ownReplies = entries.flatMap(({ action }) =>
      action.kind === 'own' ? { ...action, from: this.ownAcceptor } : [],
    );
    return [...(scenarioStep.kind === 'input' ? scenarioStep.receivedReplies : []), ...ownReplies];
  }

  /** Returns true if the leader rules allow the proposal in this step, after these entries. */
  private isJustified({ ballot, value }: Vote, entries: readonly Entry[], step: number): boolean {
    const { acceptors, values } = this.config;
    const slot = slotOf(LAYOUT, value);
    const knownReplies = this.knownReplies(entries, step);
    const promises = promisesFor(knownReplies, ballot, values.slotOf(value));
    const heard = Array.from({ length: acceptors }, (_, acceptor) =>
      promises
        .filter(({ from }) => from === acceptor)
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

  /** Returns true if the entry is a promise or vote that applies to the slot of this value. */
  private concernsSlotOf(value: Value, entry: Entry): boolean {
    const { action } = entry;
    if (action.kind !== 'own') return false;
    const { values } = this.config;
    const vote = voteOf(entry);
    const slot = vote === undefined ? action.onlySlot : values.slotOf(vote.value);
    return slot === undefined || slot === values.slotOf(value);
  }

  /** Returns the promise that follows these entries in the slot of this value. */
  private inferredPromise(earlierEntries: readonly Entry[], { ballot, value }: Vote): OwnReply {
    const { values } = this.config;
    const entriesInSlot = earlierEntries.filter((entry) => this.concernsSlotOf(value, entry));
    return {
      kind: 'own',
      replies: promiseReporting(ballot, votesBelow(ballot, entriesInSlot)),
      isInferred: true,
      ...(values.isMultiPaxos && { onlySlot: values.slotOf(value) }),
    };
  }

  /**
   * Returns the entries with the node's promise for its own proposal. If the node promised a higher
   * ballot after its prepare, its own promise comes before that one.
   */
  private withPromiseFor({ ballot, value }: Vote): Entry[] {
    const { entries, config } = this;
    const promisedInSlot = (entry: Entry): Ballot =>
      this.concernsSlotOf(value, entry) ? (promisedBallotOf(entry) ?? 0) : 0;
    if (entries.some((entry) => promisedInSlot(entry) === ballot)) return entries;
    const prepareIndex = this.indexOrEnd(
      ({ action }) => action.kind === 'prepare' && config.ballots.rankOf(action.ballot) === ballot,
    );
    const higherPromiseIndex = this.indexOrEnd((entry) => promisedInSlot(entry) > ballot);
    const index = prepareIndex < higherPromiseIndex ? higherPromiseIndex : entries.length;
    return this.inserting(this.inferredPromise(entries.slice(0, index), { ballot, value }), index);
  }

  /**
   * Adds the vote before the node's first higher promise or vote. Returns false, and adds nothing,
   * if the node had not made that proposal by then, or if its later messages deny the vote.
   */
  private tryToInferVote(vote: Vote): boolean {
    if (this.hasVoted(vote)) return true;
    const slot = slotOf(LAYOUT, vote.value);
    const index = this.indexOrEnd(
      (entry) => this.concernsSlotOf(vote.value, entry) && replyOf(entry)!.ballot > vote.ballot,
    );
    if (!this.entries.slice(0, index).some(({ proposal = null }) => sameVote(proposal, vote)))
      return false;
    const entries = this.inserting(inferredVote(vote), index);
    for (let later = index + 1; later < entries.length; later++) {
      const entry = entries[later]!;
      const { step, proposal, reports } = entry;
      const promisedBallot = promisedBallotOf(entry);
      const earlierEntries = entries.slice(0, later);
      if (promisedBallot !== undefined && this.concernsSlotOf(vote.value, entry)) {
        const action =
          reports === undefined
            ? this.inferredPromise(earlierEntries, { ...vote, ballot: promisedBallot })
            : (entry.action as OwnReply);
        if (omitsVote(action.replies.filter(isPromise), reports ?? [], vote)) return false;
        entries[later] = { ...entry, action };
      }
      const isAffected = proposal !== undefined && slotOf(LAYOUT, proposal.value) === slot;
      if (isAffected && !this.isJustified(proposal, earlierEntries, step)) return false;
    }
    this.entries = entries;
    return true;
  }

  /** Returns the proposals in the accepts and promises that the node has received. */
  private receivedProposals(): Vote[] {
    return inputsOf(this.scenario.slice(0, this.step + 1)).flatMap((input) => {
      if (input.kind !== 'deliver') return [];
      const { message } = input;
      if (message.kind === 'promise') return message.votes.map((vote) => this.decode(vote));
      return message.kind === 'accept' ? this.decode(message) : [];
    });
  }
}
