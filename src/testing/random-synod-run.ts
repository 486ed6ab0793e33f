/**
 * Generates long random runs of a correct single-decree cluster, with crashes, decisions, and late
 * or duplicated messages. Every step obeys the model's guards.
 */

import { type AcceptorState, mayPromise, mayVote, referenceParts } from '../../model/acceptor.js';
import { allows } from '../../model/guard.js';
import { type History, EMPTY_HISTORY, addReply } from '../../model/history.js';
import { lenientLeader, proposable } from '../../model/leader.js';
import { chosenVotes, votersOf } from '../../model/learner.js';
import { type Quorums, includesQuorum, setOf } from '../../model/quorum.js';
import type { Vote } from '../../model/types.js';
import type { TraceEvent } from '../trace/wire/wire.js';

interface SimulatedAcceptor {
  state: AcceptorState;
  history: History;
  readonly loggedVotes: Vote[];
  isDown: boolean;
}

/** The step kinds to draw from. A kind is repeated in proportion to its probability. */
const STEP_KINDS = [
  'prepare',
  'promise',
  'promise',
  'promise',
  'accept',
  'accept',
  'vote',
  'vote',
  'vote',
  'vote',
  'decide',
  'crash',
] as const;

const acceptorId = (acceptor: number): string => `a${acceptor + 1}`;
const toTraceVote = ({ ballot, value }: Vote) => ({ ballot, value: `v${value}` });

/**
 * A simulated single-decree Paxos cluster with one method for each kind of step. Calling a method
 * does nothing if that step is not currently enabled.
 */
class SynodSimulator {
  readonly events: TraceEvent[] = [];
  private readonly acceptors: readonly SimulatedAcceptor[];
  private readonly prepares: number[] = [];
  private readonly accepts: Vote[] = [];

  constructor(
    private readonly quorums: Quorums,
    private readonly ballots: number,
    private readonly values: number,
    private readonly randomBelow: (bound: number) => number,
  ) {
    this.acceptors = Array.from({ length: quorums.acceptors }, () => ({
      state: referenceParts.initial,
      history: EMPTY_HISTORY,
      loggedVotes: [],
      isDown: false,
    }));
  }

  prepare(): void {
    const ballot = Math.min(this.ballots, Math.max(0, ...this.prepares) + 1);
    if (this.randomBelow(3) > 0 && this.prepares.length > 0) return;
    if (!this.prepares.includes(ballot)) this.prepares.push(ballot);
    this.events.push({ at: 'p1', kind: 'prepare', ballot });
  }

  promise(index: number): void {
    if (this.prepares.length === 0) return;
    const acceptor = this.acceptors[index]!;
    const ballot = this.pickRecent(this.prepares);
    if (acceptor.isDown || !allows(mayPromise, { state: acceptor.state, ballot })) return;
    const { vote } = acceptor.state;
    acceptor.state = { promised: ballot, vote };
    acceptor.history = addReply(acceptor.history, { kind: 'promise', ballot, vote });
    const votes = vote === null ? [] : [toTraceVote(vote)];
    this.events.push({ at: acceptorId(index), kind: 'promise', ballot, votes });
  }

  accept(): void {
    if (this.prepares.length === 0) return;
    const ballot = this.pickRecent(this.prepares);
    const promises = this.acceptors.map(({ history }) => lenientLeader.hears(history, ballot));
    const proposedValues = this.accepts
      .filter((proposal) => proposal.ballot === ballot)
      .map(({ value }) => value);
    const allowedValues = proposable(
      lenientLeader,
      { ballot, opened: true, proposed: proposedValues, heard: promises, quorums: this.quorums },
      this.values,
    );
    if (allowedValues.length === 0) return;
    const proposal = { ballot, value: allowedValues[this.randomBelow(allowedValues.length)]! };
    if (proposedValues.length === 0) this.accepts.push(proposal);
    const quorum = promises.flatMap(({ length }, index) => (length > 0 ? [acceptorId(index)] : []));
    const listsQuorum = this.randomBelow(3) === 0 && proposedValues.length === 0;
    this.events.push({
      at: 'p1',
      kind: 'accept',
      ...toTraceVote(proposal),
      ...(listsQuorum && { quorum }),
    });
  }

  vote(index: number): void {
    if (this.accepts.length === 0) return;
    const acceptor = this.acceptors[index]!;
    const vote = this.pickRecent(this.accepts);
    if (acceptor.isDown || !allows(mayVote, { state: acceptor.state, ...vote })) return;
    acceptor.state = { promised: vote.ballot, vote };
    acceptor.history = addReply(acceptor.history, { kind: 'accepted', ...vote });
    // The acceptor may crash after storing the vote and before logging it.
    if (this.randomBelow(8) === 0) {
      this.stop(index);
      return;
    }
    acceptor.loggedVotes.push(vote);
    this.events.push({ at: acceptorId(index), kind: 'accepted', ...toTraceVote(vote) });
  }

  decide(): void {
    // Learners see only the votes that were logged.
    const histories = this.acceptors.map(({ loggedVotes }) => ({
      ...EMPTY_HISTORY,
      votes: loggedVotes,
    }));
    const [vote] = chosenVotes({ accepts: this.accepts, histories, quorums: this.quorums });
    if (vote === undefined || this.randomBelow(2) > 0) return;
    const voters = votersOf({ histories }, vote);
    const listsQuorum =
      this.randomBelow(3) === 0 && includesQuorum(this.quorums.phase2, setOf(voters));
    this.events.push({
      at: `l${1 + this.randomBelow(2)}`,
      kind: 'decided',
      value: `v${vote.value}`,
      ...(listsQuorum && { ballot: vote.ballot, quorum: voters.map(acceptorId) }),
    });
  }

  /** Restarts the acceptor if it is down, and otherwise crashes it one time in four. */
  crash(index: number): void {
    if (this.acceptors[index]!.isDown) this.restart(index);
    else if (this.randomBelow(4) === 0) this.stop(index);
  }

  private stop(index: number): void {
    this.acceptors[index]!.isDown = true;
    this.events.push({ at: acceptorId(index), kind: 'crash' });
  }

  private restart(index: number): void {
    const acceptor = this.acceptors[index]!;
    const { promised, vote } = acceptor.state;
    acceptor.isDown = false;
    const logsRecoveredState = this.randomBelow(2) === 0;
    this.events.push({
      at: acceptorId(index),
      kind: 'restart',
      ...(logsRecoveredState && {
        promised: promised === 0 ? [] : promised,
        votes: vote === null ? [] : [toTraceVote(vote)],
      }),
    });
  }

  /** Picks a message, preferring the latest two so that stale messages are rarer. */
  private pickRecent<T>(messages: readonly T[]): T {
    const age = this.randomBelow(this.randomBelow(4) === 0 ? messages.length : 2);
    return messages[Math.max(0, messages.length - 1 - age)]!;
  }
}

/**
 * Generates up to `length` events in execution order, using at most `ballots` ballots.
 * `randomBelow(n)` must return an integer from 0 to n - 1.
 */
export function randomSynodRun(
  quorums: Quorums,
  ballots: number,
  values: number,
  length: number,
  randomBelow: (bound: number) => number,
): TraceEvent[] {
  const simulator = new SynodSimulator(quorums, ballots, values, randomBelow);
  for (let attempts = 0; simulator.events.length < length && attempts < length * 20; attempts++) {
    const kind = STEP_KINDS[randomBelow(STEP_KINDS.length)]!;
    simulator[kind](randomBelow(quorums.acceptors));
  }
  return simulator.events;
}
