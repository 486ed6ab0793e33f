/**
 * A Multi-Paxos leader built on the proposal rules of the model, or of one of its mutants. It runs
 * phase 1 once for all slots and then proposes slot by slot.
 */

import { allows } from '../../../model/guard.js';
import { type History, EMPTY_HISTORY, addReply } from '../../../model/history.js';
import {
  type Leader,
  type ProposalContext,
  referenceLeader,
  reportedVotes,
} from '../../../model/leader.js';
import { referenceLearner } from '../../../model/learner.js';
import type { LogMutant } from '../../../model/mutants/log-mutants.js';
import { type Quorums, majorities } from '../../../model/quorum.js';
import { inSlot, slotOf, slotsOf } from '../../../model/slots.js';
import type { Ballot, Value, Vote } from '../../../model/types.js';
import type {
  Announced,
  LocalLeader,
  NodeModule,
} from '../../../src/drive/adapter/module/module.js';
import type { DriveAnnouncement, DriveReply, InitCommand } from '../../../src/trace/wire/wire.js';
import { SLOT_LAYOUT, NOOP, repliesOf, slotValue, tokenOf, valueAt } from './slot-encoding.js';

/** Returns the promises as the leader interprets them for one slot. */
export type PromiseInterpreter = (
  promises: ProposalContext['heard'],
  slot: number,
) => ProposalContext['heard'];

/**
 * Configures how the leader interprets promises, and how it handles slots that acceptors have
 * removed by log compaction.
 */
export interface LogLeaderOptions {
  readonly interpretPromises?: PromiseInterpreter;
  /**
   * What the leader does with a slot for which it has no quorum of reports, because acceptors have
   * compacted that slot away. By default it skips the slot.
   * - `waits`: it waits for more promises.
   * - `resigns`: it proposes nothing at all.
   * - `repeats`: it proposes the value that it knows is chosen.
   * - `insists`: it repeats its own earlier proposal.
   */
  readonly trimmedSlotPolicy?: 'waits' | 'resigns' | 'repeats' | 'insists';
}

/**
 * Creates a Multi-Paxos leader. A gap is a slot without reported votes below a slot that has one.
 * With `fillsGaps`, the leader proposes a no-op in each gap; otherwise it proposes a waiting client
 * request there, if it has one.
 */
export const logLeader = (
  mutant?: LogMutant,
  fillsGaps = false,
  options: LogLeaderOptions = {},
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
  /**
   * The values that clients have requested. The model's integer encoding of a value includes a slot
   * number; these values are all encoded with slot 0.
   */
  private readonly clientValues: Value[] = [];
  private ballot: Ballot = 0;
  private highestSeenBallot: Ballot;
  private accepts: readonly Vote[] = [];
  private announcedValues: readonly Value[] = [];

  constructor(
    private readonly init: InitCommand,
    private readonly disks: Map<string, Ballot>,
    private readonly fillsGaps: boolean,
    private readonly options: LogLeaderOptions,
    mutant?: LogMutant,
  ) {
    this.quorums = majorities(init.nodes.length);
    this.histories = init.nodes.map(() => EMPTY_HISTORY);
    this.highestSeenBallot = disks.get(init.dir) ?? 0;
    this.leader = mutant?.parts(SLOT_LAYOUT, init.nodes.length).leader ?? referenceLeader;
  }

  propose(value: unknown): DriveAnnouncement[] {
    this.clientValues.push(valueAt(0, value));
    return this.ballot === 0 ? this.fire() : this.proposals();
  }

  /** Starts a ballot that this leader owns, above all ballots that it has seen. */
  fire(): DriveAnnouncement[] {
    const { leaders = [], node, dir } = this.init;
    do this.highestSeenBallot++;
    while (leaders[(this.highestSeenBallot - 1) % leaders.length] !== node);
    this.ballot = this.highestSeenBallot;
    this.disks.set(dir, this.ballot);
    return [{ kind: 'prepare', ballot: this.ballot }];
  }

  deliver(message: DriveReply, from: string): Announced {
    if (message.kind === 'nack')
      this.highestSeenBallot = Math.max(this.highestSeenBallot, Number(message.promised ?? 0));
    const acceptor = this.init.nodes.indexOf(from);
    this.histories = this.histories.map((history, index) =>
      index === acceptor ? repliesOf(message).reduce(addReply, history) : history,
    );
    return [...this.proposals(), ...this.decisions()];
  }

  /**
   * Proposes in every slot up to the last slot with a reported vote, and in further slots while
   * client requests are waiting.
   */
  private proposals(): DriveAnnouncement[] {
    const { trimmedSlotPolicy } = this.options;
    const promises = this.histories.map((history) => this.leader.hears(history, this.ballot));
    const reportedValues = reportedVotes(promises.flat()).map(({ value }) => value);
    const proposedValues = (): Value[] =>
      this.accepts.filter(({ ballot }) => ballot === this.ballot).map(({ value }) => value);
    const floor = Math.max(0, ...promises.flat().map((promise) => promise.floor ?? 0));
    if (floor > 0 && trimmedSlotPolicy === 'resigns') return [];
    const acceptMessages: DriveAnnouncement[] = [];
    for (const slot of slotsOf(SLOT_LAYOUT)) {
      if (proposedValues().some((value) => slotOf(SLOT_LAYOUT, value) === slot)) continue;
      const nextRequest = this.clientValues.find(
        (value) =>
          ![...reportedValues, ...proposedValues()].some(
            (existingValue) => tokenOf(existingValue) === tokenOf(value),
          ),
      );
      const hasLaterReport = reportedValues.some((value) => slotOf(SLOT_LAYOUT, value) >= slot);
      if (nextRequest === undefined && !hasLaterReport) break;
      const value =
        this.chooseValue(
          slot,
          this.fillsGaps && hasLaterReport ? undefined : nextRequest,
          promises,
        ) ??
        this.fallbackValues().find((fallbackValue) => slotOf(SLOT_LAYOUT, fallbackValue) === slot);
      if (value === undefined && slot < floor && trimmedSlotPolicy !== 'waits') continue;
      if (value === undefined) break;
      this.accepts = [...this.accepts, { ballot: this.ballot, value }];
      acceptMessages.push({ kind: 'accept', ballot: this.ballot, ...slotValue(value) });
    }
    return acceptMessages;
  }

  /**
   * Returns the values that the leader may propose in a slot for which it has no quorum of reports.
   */
  private fallbackValues(): readonly Value[] {
    const { trimmedSlotPolicy } = this.options;
    return trimmedSlotPolicy === 'repeats'
      ? this.announcedValues
      : trimmedSlotPolicy === 'insists'
        ? this.accepts.map(({ value }) => value)
        : [];
  }

  /**
   * Selects the value to propose in a slot. It tries the waiting client request, a no-op and the
   * reported value that must be adopted, in that order, and returns the first that the model's
   * leader rule allows.
   */
  private chooseValue(
    slot: number,
    nextRequest: Value | undefined,
    promises: ProposalContext['heard'],
  ): Value | undefined {
    const context = {
      ballot: this.ballot,
      opened: true,
      proposed: [],
      heard: this.options.interpretPromises?.(promises, slot) ?? promises,
      quorums: this.quorums,
    };
    const candidates = [
      ...(nextRequest === undefined ? [] : [tokenOf(nextRequest)]),
      NOOP,
      'x',
      'y',
      'z',
      'w',
    ].map((token) => valueAt(slot, token));
    return candidates.find((value) =>
      allows(this.leader.mayAccept, inSlot(SLOT_LAYOUT, { ...context, value })),
    );
  }

  private decisions(): DriveAnnouncement[] {
    const newlyChosenValues = referenceLearner({
      accepts: this.accepts,
      histories: this.histories,
      quorums: this.quorums,
    }).filter((value) => !this.announcedValues.includes(value));
    this.announcedValues = [...this.announcedValues, ...newlyChosenValues];
    return newlyChosenValues.map((value) => ({ kind: 'chosen', ...slotValue(value) }));
  }
}
