/** A leader of a log by the guards of the model, mutants included: it prepares once for all slots, and proposes in one after another. */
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

/** What it takes the promises for in this slot. */
export type Takes = (heard: ProposalContext['heard'], slot: number) => ProposalContext['heard'];

/** What it does about slots that acceptors have trimmed. */
export interface Habits {
  readonly takes?: Takes;
  /**
   * In slots that were trimmed, so that too few acceptors tell of them: by default it goes on above. `waits`: for more promises. `resigns`: it proposes nothing at all.
   * `repeats`: it proposes what it knows to be chosen. `insists`: what it has proposed there before.
   */
  readonly untold?: 'waits' | 'resigns' | 'repeats' | 'insists';
}

/** `fillsGaps`: where no vote is reported, but in a later slot, it proposes to do nothing; otherwise what a client waits for, if one does. */
export const logLeader = (
  mutant?: LogMutant,
  fillsGaps = false,
  habits: Habits = {},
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
    createLeader: (init) => new LogLeader(init, disks, fillsGaps, habits, mutant),
  };
};

class LogLeader implements LocalLeader {
  private readonly leader: Leader;
  private readonly quorums: Quorums;
  private histories: readonly History[];
  /** What clients have asked for, as values of the first slot. */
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

  /** A new ballot of its own, above all that it has heard of. */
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

  /** In each slot up to the last that a promise speaks of, and then as long as clients wait. */
  private proposals(): DriveAnnouncement[] {
    const { untold } = this.habits;
    const heard = this.histories.map((history) => this.leader.hears(history, this.ballot));
    const reported = reportedVotes(heard.flat()).map(({ value }) => value);
    const used = (): Value[] =>
      this.accepts.filter(({ ballot }) => ballot === this.ballot).map(({ value }) => value);
    const floor = Math.max(0, ...heard.flat().map((promise) => promise.floor ?? 0));
    if (floor > 0 && untold === 'resigns') return [];
    const out: DriveAnnouncement[] = [];
    for (const slot of slotsOf(ALL)) {
      if (used().some((value) => slotOf(ALL, value) === slot)) continue;
      const next = this.wanted.find(
        (value) => ![...reported, ...used()].some((other) => tokenOf(other) === tokenOf(value)),
      );
      const isBelow = reported.some((value) => slotOf(ALL, value) >= slot);
      if (next === undefined && !isBelow) break;
      const value =
        this.choose(slot, this.fillsGaps && isBelow ? undefined : next, heard) ??
        this.remembered().find((known) => slotOf(ALL, known) === slot);
      if (value === undefined && slot < floor && untold !== 'waits') continue;
      if (value === undefined) break;
      this.accepts = [...this.accepts, { ballot: this.ballot, value }];
      out.push({ kind: 'accept', ballot: this.ballot, ...slotValue(value) });
    }
    return out;
  }

  /** What it may propose where nobody tells it anything. */
  private remembered(): readonly Value[] {
    const { untold } = this.habits;
    return untold === 'repeats'
      ? this.announced
      : untold === 'insists'
        ? this.accepts.map(({ value }) => value)
        : [];
  }

  /** Of what its guard allows here: what a client waits for, or nothing to do, or what it must take. */
  private choose(
    slot: number,
    next: Value | undefined,
    heard: ProposalContext['heard'],
  ): Value | undefined {
    const context = {
      ballot: this.ballot,
      opened: true,
      proposed: [],
      heard: this.habits.takes?.(heard, slot) ?? heard,
      quorums: this.quorums,
    };
    const here = [...(next === undefined ? [] : [tokenOf(next)]), NOOP, 'x', 'y', 'z'].map(
      (token) => valueAt(slot, token),
    );
    return here.find((value) => allows(this.leader.mayAccept, inSlot(ALL, { ...context, value })));
  }

  private decisions(): DriveAnnouncement[] {
    const fresh = referenceLearner({
      accepts: this.accepts,
      histories: this.histories,
      quorums: this.quorums,
    }).filter((value) => !this.announced.includes(value));
    this.announced = [...this.announced, ...fresh];
    return fresh.map((value) => ({ kind: 'chosen', ...slotValue(value) }));
  }
}
