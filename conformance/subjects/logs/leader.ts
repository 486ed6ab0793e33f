/**
 * A Multi-Paxos leader built on the model's guards, including mutants. It prepares once for all
 * slots and then proposes slot by slot.
 */
import type { History } from '../../../model/history.js';
import { EMPTY_HISTORY, say } from '../../../model/history.js';
import type { Leader, ProposalContext } from '../../../model/leader.js';
import { referenceLeader, reportedVotes } from '../../../model/leader.js';
import { allows } from '../../../model/guard.js';
import { referenceLearner } from '../../../model/learner.js';
import type { LogMutant } from '../../../model/mutants/log-mutants.js';
import type { Quorums } from '../../../model/quorum.js';
import { majorities } from '../../../model/quorum.js';
import { inSlot, slotOf, slotsOf } from '../../../model/slots.js';
import type { Ballot, Value, Vote } from '../../../model/words.js';
import type { Announced, LocalLeader, NodeModule } from '../../../src/drive/module/module.js';
import type { DriveAnnouncement, DriveReply, InitCommand } from '../../../src/trace/wire/wire.js';
import { ALL, NOOP, repliesOf, slotValue, tokenOf, valueAt } from './words.js';

/** Returns the promises as the leader interprets them for one slot. */
export type Takes = (promises: ProposalContext['heard'], slot: number) => ProposalContext['heard'];

/** Configures how the leader interprets promises and handles trimmed slots. */
export interface Habits {
  readonly takes?: Takes;
  /**
   * The policy for a slot that too few acceptors report because they trimmed it. By default the
   * leader skips it. `waits` waits for more promises, `resigns` proposes nothing at all, `repeats`
   * proposes the value that it knows is chosen, and `insists` repeats its own earlier proposal.
   */
  readonly untold?: 'waits' | 'resigns' | 'repeats' | 'insists';
}

/**
 * Creates a Multi-Paxos leader. With `fillsGaps`, it proposes a no-op in an empty slot below a
 * reported vote; otherwise it uses a waiting client request, if any.
 */
export const logLeader = (
  mutant?: LogMutant,
  fillsGaps = false,
  options: Habits = {},
): NodeModule => {
  const disks = new Map<string, Ballot>();
  return {
    implementation: {
      name: mutant === undefined ? 'a leader of a log' : `${mutant.id}: ${mutant.title}`,
      language: 'TypeScript',
    },
    capabilities: { crash: true },
    profiles: ['multi'],
    values: { kind: 'word' },
    noop: NOOP,
    disks: 'names',
    createLeader: (init) => new LogLeader(init, disks, fillsGaps, options, mutant),
  };
};

class LogLeader implements LocalLeader {
  private readonly leader: Leader;
  private readonly quorums: Quorums;
  private histories: readonly History[];
  /** The client requests, encoded as values of the first slot. */
  private readonly wanted: Value[] = [];
  private ballot: Ballot = 0;
  private highest: Ballot;
  private accepts: readonly Vote[] = [];
  private announced: readonly Value[] = [];

  constructor(
    private readonly init: InitCommand,
    private readonly disks: Map<string, Ballot>,
    private readonly fillsGaps: boolean,
    private readonly habits: Habits,
    mutant?: LogMutant,
  ) {
    this.quorums = majorities(init.nodes.length);
    this.histories = init.nodes.map(() => EMPTY_HISTORY);
    this.highest = disks.get(init.dir) ?? 0;
    this.leader = mutant?.parts(ALL, init.nodes.length).leader ?? referenceLeader;
  }

  propose(value: unknown): DriveAnnouncement[] {
    this.wanted.push(valueAt(0, value));
    return this.ballot === 0 ? this.fire() : this.proposals();
  }

  /** Starts a ballot that this leader owns, above all ballots that it has seen. */
  fire(): DriveAnnouncement[] {
    const { leaders = [], node, dir } = this.init;
    do this.highest++;
    while (leaders[(this.highest - 1) % leaders.length] !== node);
    this.ballot = this.highest;
    this.disks.set(dir, this.ballot);
    return [{ kind: 'prepare', ballot: this.ballot }];
  }

  deliver(message: DriveReply, from: string): Announced {
    if (message.kind === 'nack')
      this.highest = Math.max(this.highest, Number(message.promised ?? 0));
    const acceptor = this.init.nodes.indexOf(from);
    this.histories = this.histories.map((history, index) =>
      index === acceptor ? repliesOf(message).reduce(say, history) : history,
    );
    return [...this.proposals(), ...this.decisions()];
  }

  /**
   * Proposes in every slot up to the last reported one, and in further slots while client requests
   * are waiting.
   */
  private proposals(): DriveAnnouncement[] {
    const { untold } = this.habits;
    const promises = this.histories.map((history) => this.leader.hears(history, this.ballot));
    const reportedValues = reportedVotes(promises.flat()).map(({ value }) => value);
    const proposedValues = (): Value[] =>
      this.accepts.filter(({ ballot }) => ballot === this.ballot).map(({ value }) => value);
    const floor = Math.max(0, ...promises.flat().map((promise) => promise.floor ?? 0));
    if (floor > 0 && untold === 'resigns') return [];
    const out: DriveAnnouncement[] = [];
    for (const slot of slotsOf(ALL)) {
      if (proposedValues().some((value) => slotOf(ALL, value) === slot)) continue;
      const nextRequest = this.wanted.find(
        (value) =>
          ![...reportedValues, ...proposedValues()].some(
            (existingValue) => tokenOf(existingValue) === tokenOf(value),
          ),
      );
      const hasLaterReport = reportedValues.some((value) => slotOf(ALL, value) >= slot);
      if (nextRequest === undefined && !hasLaterReport) break;
      const value =
        this.choose(slot, this.fillsGaps && hasLaterReport ? undefined : nextRequest, promises) ??
        this.remembered().find((fallbackValue) => slotOf(ALL, fallbackValue) === slot);
      if (value === undefined && slot < floor && untold !== 'waits') continue;
      if (value === undefined) break;
      this.accepts = [...this.accepts, { ballot: this.ballot, value }];
      out.push({ kind: 'accept', ballot: this.ballot, ...slotValue(value) });
    }
    return out;
  }

  /**
   * Returns the values that the leader may propose in a slot for which it has no quorum of reports.
   */
  private remembered(): readonly Value[] {
    const { untold } = this.habits;
    return untold === 'repeats'
      ? this.announced
      : untold === 'insists'
        ? this.accepts.map(({ value }) => value)
        : [];
  }

  /**
   * Returns the first value that the guard allows in the slot: the waiting request, a no-op, or the
   * value that must be adopted.
   */
  private choose(
    slot: number,
    nextRequest: Value | undefined,
    promises: ProposalContext['heard'],
  ): Value | undefined {
    const context = {
      ballot: this.ballot,
      opened: true,
      proposed: [],
      heard: this.habits.takes?.(promises, slot) ?? promises,
      quorums: this.quorums,
    };
    const candidates = [
      ...(nextRequest === undefined ? [] : [tokenOf(nextRequest)]),
      NOOP,
      'x',
      'y',
      'z',
    ].map((token) => valueAt(slot, token));
    return candidates.find((value) =>
      allows(this.leader.mayAccept, inSlot(ALL, { ...context, value })),
    );
  }

  private decisions(): DriveAnnouncement[] {
    const newlyChosen = referenceLearner({
      accepts: this.accepts,
      histories: this.histories,
      quorums: this.quorums,
    }).filter((value) => !this.announced.includes(value));
    this.announced = [...this.announced, ...newlyChosen];
    return newlyChosen.map((value) => ({ kind: 'chosen', ...slotValue(value) }));
  }
}
