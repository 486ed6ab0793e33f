/**
 * A minimal Multi-Paxos simulator that generates the trace of a correct cluster, or of one with an
 * injected bug.
 */

import {
  ACCEPTORS,
  LEADERS,
  LEARNERS,
  RECONFIGURABLE_ACCEPTORS,
} from '../trace-generator/headers.js';
import type { ReportedVote, TraceEvent } from '../trace/wire/wire.js';

export { configuredHeader, logHeader } from '../trace-generator/headers.js';

/** The injectable bugs. Each affects acceptor a1, all leaders, or all learners. */
export const LOG_BUGS = [
  'votes below its promise',
  'forgets its votes in promises',
  'reports only its first vote',
  'trims what is not decided',
  'loses its votes in a restart',
  'leader does not wait for promises',
  'leader takes its own value',
  'leader uses promises of later slots',
  'learner counts votes of different ballots',
  'learner skips a slot',
] as const;
export type LogBug = (typeof LOG_BUGS)[number];

/** The injectable bugs of runs with reconfiguration. */
export const CONFIGURATION_BUGS = [
  'goes by the configuration before',
  'adopts after it proposed',
  'one leader holds another configuration',
  'one leader takes it to begin later',
] as const;
export type ConfigurationBug = (typeof CONFIGURATION_BUGS)[number];

export interface LogRunOptions {
  readonly steps: number;
  readonly slots: number;
  readonly bug?: LogBug | ConfigurationBug;
  /** Whether the run includes reconfigurations. Use `configuredHeader` for such runs. */
  readonly hasReconfiguration?: boolean;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
}

interface Vote {
  readonly ballot: number;
  readonly value: string;
}

interface Acceptor {
  promisedBallot: number;
  votes: Map<number, Vote>;
  firstRetainedSlot: number;
}

interface ReceivedPromise {
  readonly votes: ReadonlyMap<number, Vote>;
  readonly firstRetainedSlot: number;
}

interface Leader {
  ballot: number;
  firstSlot: number;
  readonly promises: Map<string, ReceivedPromise>;
  readonly proposedValueBySlot: Map<number, string>;
}

/** A configuration with majority quorums over `members`, in force from slot `from`. */
export interface RunConfiguration {
  readonly from: number;
  readonly members: readonly string[];
}

interface Learner {
  readonly decidedValueBySlot: Map<number, string>;
  nextSlotToApply: number;
}

/** The smallest quorum size of any configuration. */
const MIN_QUORUM_SIZE = 2;

class MultiPaxosSimulator {
  readonly events: TraceEvent[] = [];
  private readonly acceptorIds: readonly string[];
  private readonly acceptors: Map<string, Acceptor>;
  private readonly leaders = new Map(
    LEADERS.map((id): [string, Leader] => [
      id,
      { ballot: 0, firstSlot: 0, promises: new Map(), proposedValueBySlot: new Map() },
    ]),
  );
  private readonly learners = new Map(
    LEARNERS.map((id): [string, Learner] => [
      id,
      { decidedValueBySlot: new Map(), nextSlotToApply: 0 },
    ]),
  );
  /** The voters of every logged vote, keyed by slot, ballot and value. */
  private readonly tallies = new Map<string, Set<string>>();
  private highestBallot = 0;
  private valueCount = 0;
  /** The configurations created so far, indexed by epoch. */
  private readonly configurations: RunConfiguration[] = [{ from: 0, members: ACCEPTORS }];
  /** The highest epoch that each node has adopted. */
  private readonly adoptedEpochs = new Map<string, number>();
  private highestUsedSlot = -1;

  constructor(private readonly options: LogRunOptions) {
    this.acceptorIds = options.hasReconfiguration === true ? RECONFIGURABLE_ACCEPTORS : ACCEPTORS;
    this.acceptors = new Map(
      this.acceptorIds.map((id) => [
        id,
        { promisedBallot: 0, votes: new Map(), firstRetainedSlot: 0 },
      ]),
    );
  }

  private randomBelow(n: number): number {
    return Math.floor(this.options.random() * n);
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.randomBelow(items.length)]!;
  }

  private hasBug(bug: LogBug | ConfigurationBug, node?: string): boolean {
    return this.options.bug === bug && (node === undefined || node === 'a1');
  }

  step(): void {
    const choices: (() => void)[] = [
      () => this.promise(),
      () => this.promise(),
      () => this.propose(),
      () => this.propose(),
      () => this.vote(),
      () => this.vote(),
      () => this.vote(),
      () => this.vote(),
      () => this.decide(),
      () => this.decide(),
      () => this.apply(),
    ];
    if (this.options.hasReconfiguration === true && this.randomBelow(12) === 0)
      this.addConfiguration();
    const roll = this.randomBelow(choices.length * 4);
    if (roll === 0 || this.highestBallot === 0) this.prepare();
    else if (roll === 1) this.restart();
    else if (roll === 2) this.trim();
    else choices[roll % choices.length]!();
  }

  /**
   * Adds a configuration that starts at an unused slot, unless no slot is left or four
   * configurations already exist. A random node then adopts every configuration that it does not
   * know yet.
   */
  private addConfiguration(): void {
    const from =
      Math.max(this.highestUsedSlot + 1, this.configurations.at(-1)!.from) + this.randomBelow(2);
    if (this.configurations.length < 4 && from < this.options.slots)
      this.configurations.push({ from, members: this.randomMembers() });
    this.adoptConfigurations(
      this.pick([...this.acceptorIds, ...LEADERS, ...LEARNERS]),
      this.options.slots,
    );
  }

  /** Picks two to four acceptors at random. */
  private randomMembers(): string[] {
    const firstMemberIndex = this.randomBelow(this.acceptorIds.length);
    return Array.from(
      { length: 2 + this.randomBelow(3) },
      (_, index) => this.acceptorIds[(firstMemberIndex + index) % this.acceptorIds.length]!,
    ).sort();
  }

  /** Logs the node's adoption of every new configuration that starts at or before `slot`. */
  private adoptConfigurations(node: string, slot: number): void {
    for (
      let epoch = (this.adoptedEpochs.get(node) ?? 0) + 1;
      epoch < this.configurations.length;
      epoch++
    ) {
      const { from, members } = this.configurations[epoch]!;
      if (from > slot) break;
      this.adoptedEpochs.set(node, epoch);
      const nonMembers = RECONFIGURABLE_ACCEPTORS.filter((id) => !members.includes(id));
      this.events.push({
        at: node,
        kind: 'configure',
        epoch,
        quorums: { kind: 'majority' },
        from: this.hasBug('one leader takes it to begin later') && node === 'p1' ? from + 1 : from,
        members:
          this.hasBug('one leader holds another configuration') && node === 'p1'
            ? nonMembers
            : [...members],
      });
    }
  }

  private isQuorum(slot: number, acceptors: Iterable<string>): boolean {
    const currentEpoch = this.configurations.filter(({ from }) => from <= slot).length - 1;
    const { members } =
      this.configurations[
        this.hasBug('goes by the configuration before')
          ? Math.max(0, currentEpoch - 1)
          : currentEpoch
      ]!;
    return [...acceptors].filter((id) => members.includes(id)).length > members.length / 2;
  }

  private prepare(): void {
    const node = this.pick(LEADERS);
    const appliedSlotCount = this.learners.get(this.pick(LEARNERS))!.nextSlotToApply;
    this.leaders.set(node, {
      ballot: (this.highestBallot += 1),
      firstSlot: this.randomBelow(appliedSlotCount + 1),
      promises: new Map(),
      proposedValueBySlot: new Map(),
    });
    const { ballot, firstSlot } = this.leaders.get(node)!;
    this.events.push({
      at: node,
      kind: 'prepare',
      ballot,
      ...(firstSlot > 0 && { from: firstSlot }),
    });
  }

  private promise(): void {
    const [node, leaderId] = [this.pick(this.acceptorIds), this.pick(LEADERS)];
    const acceptor = this.acceptors.get(node)!;
    const { ballot, firstSlot, promises } = this.leaders.get(leaderId)!;
    if (ballot === 0 || ballot <= acceptor.promisedBallot) return;
    if (!this.hasBug('votes below its promise', node) || this.randomBelow(2) === 0)
      acceptor.promisedBallot = ballot;
    const reportableVotes = [...acceptor.votes]
      .filter(([slot]) => slot >= firstSlot && slot >= acceptor.firstRetainedSlot)
      .sort(([a], [b]) => a - b);
    const votes = this.hasBug('forgets its votes in promises', node)
      ? []
      : this.hasBug('reports only its first vote', node)
        ? reportableVotes.slice(0, 1)
        : reportableVotes;
    promises.set(node, { votes: new Map(votes), firstRetainedSlot: acceptor.firstRetainedSlot });
    const reportedVotes = votes.map(([slot, vote]): ReportedVote => ({
      slot,
      ballot: vote.ballot,
      value: vote.value,
    }));
    this.events.push({
      at: node,
      kind: 'promise',
      ballot,
      ...(firstSlot > 0 && { from: firstSlot }),
      ...(acceptor.firstRetainedSlot > firstSlot && { floor: acceptor.firstRetainedSlot }),
      votes: reportedVotes,
    });
  }

  private propose(): void {
    const node = this.pick(LEADERS);
    const { ballot, firstSlot, promises, proposedValueBySlot } = this.leaders.get(node)!;
    if (
      ballot === 0 ||
      (promises.size < MIN_QUORUM_SIZE && !this.hasBug('leader does not wait for promises'))
    )
      return;
    const floor = Math.max(
      0,
      ...[...promises.values()].map((promise) => promise.firstRetainedSlot),
    );
    const lowestSlot = this.hasBug('leader uses promises of later slots')
      ? 0
      : Math.max(firstSlot, floor);
    const slot = lowestSlot + this.randomBelow(Math.max(1, this.options.slots - lowestSlot));
    if (slot >= this.options.slots || proposedValueBySlot.has(slot)) return;
    if (!this.isQuorum(slot, promises.keys()) && !this.hasBug('leader does not wait for promises'))
      return;
    if (!this.hasBug('adopts after it proposed')) this.adoptConfigurations(node, slot);
    const reportedVotes = [...promises.values()]
      .flatMap(({ votes }) => votes.get(slot) ?? [])
      .sort((a, b) => b.ballot - a.ballot);
    const ownValue = this.randomBelow(5) === 0 ? 'noop' : `v${(this.valueCount += 1)}`;
    const value =
      reportedVotes.length === 0 || this.hasBug('leader takes its own value')
        ? ownValue
        : reportedVotes[0]!.value;
    if (value === ownValue && ownValue !== 'noop')
      this.events.push({ at: node, kind: 'propose', value });
    proposedValueBySlot.set(slot, value);
    this.events.push({ at: node, kind: 'accept', ballot, slot, value });
    this.adoptConfigurations(node, slot);
    this.highestUsedSlot = Math.max(this.highestUsedSlot, slot);
  }

  private vote(node = this.pick(this.acceptorIds), isUnlogged = false): void {
    const leaderId = this.pick(LEADERS);
    const acceptor = this.acceptors.get(node)!;
    const { ballot, proposedValueBySlot } = this.leaders.get(leaderId)!;
    const unvotedProposals = [...proposedValueBySlot].filter(
      ([slot]) => slot >= acceptor.firstRetainedSlot && acceptor.votes.get(slot)?.ballot !== ballot,
    );
    if (unvotedProposals.length === 0 || ballot < acceptor.promisedBallot) return;
    const [slot, value] = this.pick(unvotedProposals);
    acceptor.promisedBallot = ballot;
    acceptor.votes.set(slot, { ballot, value });
    if (isUnlogged) return;
    const key = this.hasBug('learner counts votes of different ballots')
      ? `${slot} ${value}`
      : `${slot} ${ballot} ${value}`;
    this.tallies.set(key, (this.tallies.get(key) ?? new Set()).add(node));
    this.events.push({ at: node, kind: 'accepted', ballot, slot, value });
  }

  private decide(): void {
    const chosenTallies = [...this.tallies].filter(([key, voters]) =>
      this.isQuorum(Number(key.split(' ')[0]), voters),
    );
    if (chosenTallies.length === 0) return;
    const [slot, value] = ((keyParts: string[]) =>
      [Number(keyParts[0]), keyParts.at(-1)!] as const)(this.pick(chosenTallies)[0].split(' '));
    const node = this.pick(LEARNERS);
    const { decidedValueBySlot } = this.learners.get(node)!;
    if (decidedValueBySlot.has(slot)) return;
    this.adoptConfigurations(node, slot);
    decidedValueBySlot.set(slot, value);
    this.events.push({ at: node, kind: 'decided', slot, value });
  }

  private apply(): void {
    const node = this.pick(LEARNERS);
    const learner = this.learners.get(node)!;
    if (this.hasBug('learner skips a slot') && this.randomBelow(3) === 0)
      learner.nextSlotToApply += 1;
    const value = learner.decidedValueBySlot.get(learner.nextSlotToApply);
    if (value === undefined) return;
    // The trace has no `applied` event for a slot that holds a no-op.
    if (value !== 'noop')
      this.events.push({ at: node, kind: 'applied', slot: learner.nextSlotToApply, value });
    learner.nextSlotToApply += 1;
  }

  private restart(): void {
    const node = this.pick(this.acceptorIds);
    const acceptor = this.acceptors.get(node)!;
    if (this.hasBug('loses its votes in a restart', node)) acceptor.votes = new Map();
    const logsRecoveredState = this.randomBelow(2) === 0;
    if (this.randomBelow(2) === 0) this.vote(node, true);
    this.events.push(
      { at: node, kind: 'crash' },
      {
        at: node,
        kind: 'restart',
        ...(logsRecoveredState && {
          promised: acceptor.promisedBallot === 0 ? [] : acceptor.promisedBallot,
        }),
      },
    );
  }

  private trim(): void {
    const node = this.pick(this.acceptorIds);
    const acceptor = this.acceptors.get(node)!;
    const appliedSlotCount = Math.min(
      ...[...this.learners.values()].map(({ nextSlotToApply }) => nextSlotToApply),
    );
    const upto = this.hasBug('trims what is not decided', node)
      ? this.randomBelow(this.options.slots)
      : this.randomBelow(appliedSlotCount + 1) - 1;
    if (upto < acceptor.firstRetainedSlot) return;
    acceptor.firstRetainedSlot = upto + 1;
    for (const slot of [...acceptor.votes.keys()]) if (slot <= upto) acceptor.votes.delete(slot);
    this.events.push({ at: node, kind: 'trim', upto });
  }
}

/** Simulates a run and returns its events in execution order. */
export function logRun(options: LogRunOptions): TraceEvent[] {
  const run = new MultiPaxosSimulator(options);
  for (let step = 0; step < options.steps; step++) run.step();
  return run.events;
}
