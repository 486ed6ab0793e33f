/**
 * Simulates a cluster over a network that delays, drops and duplicates messages. It is written from
 * the protocols' descriptions and uses no guard of the model, so that it can test the checker. It
 * runs Raft for `append` and `commit`, and Sequence Paxos for `stop-sign`.
 */

import type { Activation } from '../../../../../model/whole-log/membership.js';
import { type RandomNumbers, randomBelow, randomSequence } from '../../../../base/random.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';

export const SIMULATED_BUGS = [
  'loses-entries',
  'forgets-promise',
  'ignores-reports',
  'commits-alone',
] as const;

export interface SimulationOptions {
  readonly activation: Activation;
  readonly ids: readonly string[];
  /** If true, all nodes are voters throughout. Otherwise the first three are the initial voters. */
  readonly hasFixedMembers?: boolean;
  readonly bug?: (typeof SIMULATED_BUGS)[number] | undefined;
}

interface Members {
  readonly members: readonly string[];
  readonly outgoing: readonly string[];
}

interface Entry {
  readonly ballot: number;
  readonly change?: Members;
  /** The client request that the entry holds. */
  readonly op: string;
}

/** The replicated log that a promise reports. */
interface Report {
  readonly last: readonly [ballot: number, length: number];
  readonly log: readonly Entry[];
}

interface SimulatedNode {
  readonly id: string;
  promised: number;
  promisedTo: string | undefined;
  log: Entry[];
  /** The ballot of the leader whose log the node adopted last. */
  followed: number;
  committed: number;
  applied: number;
  /** The position to which the node's state machine returns at a restart. */
  snapshot: number;
  role: 'follower' | 'candidate' | 'leader';
  /** The length of the log that survives a crash. A leader sends entries before it stores them. */
  stored: number;
  openRequests: Set<string>;
  promises: Map<string, Report>;
  votes: Map<string, number>;
  /** The length of the leader's log at its election, and the members that it had then. */
  electedLength: number;
  electedMembers: Members;
}

/** Each stop-sign starts a new range of ballots. */
const BALLOTS_PER_CONFIGURATION = 10_000;

const isQuorum = ({ members, outgoing }: Members, has: (id: string) => boolean): boolean =>
  [members, outgoing].every((ids) => ids.length === 0 || 2 * ids.filter(has).length > ids.length);

const lastChangeOf = (log: readonly Entry[], upto: number): number =>
  log
    .slice(0, upto)
    .map(({ change }) => change !== undefined)
    .lastIndexOf(true) + 1;

const compareReports = ({ last: a }: Report, { last: b }: Report): number =>
  a[0] - b[0] || a[1] - b[1];

const stateOf = (log: readonly Entry[], upto: number): string => `after ${log[upto - 1]?.op ?? ''}`;

const startsWith = (log: readonly Entry[], prefix: readonly Entry[]): boolean =>
  prefix.every((entry, index) => log[index] === entry);

class Simulation {
  readonly events: TraceEvent[] = [];
  private readonly nodes: SimulatedNode[];
  private readonly deliveries: (() => void)[] = [];
  private readonly random: RandomNumbers;
  private readonly initial: Members;
  /** Implementations log changes in different ways; each run picks one. */
  private readonly style: Record<
    'followers' | 'from' | 'pending' | 'pendingMembers' | 'chosen' | 'resends' | 'adoption',
    boolean
  >;

  private readonly activation: Activation;
  private readonly ids: readonly string[];

  constructor(
    seed: number,
    private readonly options: SimulationOptions,
  ) {
    const { activation, ids, hasFixedMembers = false } = options;
    this.activation = activation;
    this.ids = ids;
    this.random = randomSequence(seed);
    this.initial = { members: hasFixedMembers ? ids : ids.slice(0, 3), outgoing: [] };
    this.style = {
      followers: this.chance(2),
      from: activation === 'append' || this.chance(2),
      pending: activation !== 'append' && !this.chance(4),
      pendingMembers: this.chance(2),
      chosen: !this.chance(4),
      resends: this.chance(2),
      adoption: seed % 2 === 0,
    };
    this.nodes = ids.map((id) => ({
      id,
      promised: 0,
      promisedTo: undefined,
      log: [],
      followed: 0,
      committed: 0,
      applied: 0,
      snapshot: 0,
      role: 'follower',
      stored: 0,
      openRequests: new Set(),
      promises: new Map(),
      votes: new Map(),
      electedLength: 0,
      electedMembers: this.initial,
    }));
    // The nodes that join later start with no configuration.
    for (const node of this.nodes.slice(0, 3)) this.logConfiguration(node, 0);
  }

  step(): void {
    const node = this.pick(this.nodes);
    const leaders = this.nodes.filter(({ role }) => role === 'leader');
    const roll = randomBelow(this.random, 100);
    if (roll < 55) this.deliver();
    else if (roll < 68) this.apply(this.chance(2) ? node : (leaders.at(-1) ?? node));
    else if (roll < 69) this.restart(node);
    else if (roll < 70 || (leaders.length === 0 && roll < 76)) this.campaign(node);
    else if (leaders.length === 0) this.deliver();
    else if (roll < 73 || (roll < 76 && this.options.hasFixedMembers === true))
      this.append(this.pick(leaders), undefined);
    else if (roll < 79) this.proposeChange(this.pick(leaders));
    else if (roll < 80) this.compact(node);
    else if (roll < 82) this.sendSnapshot(this.pick(leaders), node);
    else this.replicate(this.pick(leaders), node);
  }

  private chance(oneIn: number): boolean {
    return randomBelow(this.random, oneIn) === 0;
  }

  private pick<T>(items: readonly T[]): T {
    return items[randomBelow(this.random, items.length)]!;
  }

  private emit({ id }: SimulatedNode, kind: string, fields: object): void {
    this.events.push({ at: id, kind, ...fields } as TraceEvent);
  }

  private deliver(): void {
    const index = randomBelow(this.random, this.deliveries.length);
    const delivery = this.deliveries[index];
    if (!this.chance(10)) this.deliveries.splice(index, 1);
    if (!this.chance(20)) delivery?.();
  }

  private membersAt({ log }: SimulatedNode, upto: number): Members {
    return log[lastChangeOf(log, upto) - 1]?.change ?? this.initial;
  }

  private membersOf(node: SimulatedNode): Members {
    if (this.activation === 'stop-sign' && node.role === 'leader') return node.electedMembers;
    return this.membersAt(node, this.activation === 'append' ? node.log.length : node.applied);
  }

  private logConfiguration(node: SimulatedNode, upto: number): void {
    if (this.options.hasFixedMembers === true) return;
    const from = lastChangeOf(node.log, upto);
    this.emit(node, 'configure', {
      ...this.membersAt(node, upto),
      ...(this.style.from && { from }),
    });
  }

  private endOf({ log, followed }: SimulatedNode): [number, number] {
    if (log.length === 0) return [0, 0];
    return [this.activation === 'stop-sign' ? followed : log.at(-1)!.ballot, log.length];
  }

  private reportOf(node: SimulatedNode): Report {
    this.store(node);
    return { last: this.endOf(node), log: [...node.log] };
  }

  private store(node: SimulatedNode): void {
    node.stored = node.log.length;
  }

  /** Returns false if the message belongs to a ballot below the node's promise. */
  private enterBallot(node: SimulatedNode, ballot: number): boolean {
    if (ballot > node.promised)
      Object.assign(node, { promised: ballot, promisedTo: undefined, role: 'follower' });
    return ballot === node.promised;
  }

  private campaign(node: SimulatedNode): void {
    const { members, outgoing } = this.membersOf(node);
    const hasUnappliedChange = lastChangeOf(node.log, node.committed) > node.applied;
    if (![...members, ...outgoing].includes(node.id)) return;
    if (this.activation !== 'append' && hasUnappliedChange) return;
    const stopSigns = node.log.slice(0, node.applied).filter(({ change }) => change).length;
    const lowestBallot =
      this.activation === 'stop-sign' ? stopSigns * BALLOTS_PER_CONFIGURATION : 0;
    if (node.promised >= lowestBallot + BALLOTS_PER_CONFIGURATION) return;
    const ballot = Math.max(node.promised, lowestBallot) + 1;
    const ownReport = this.reportOf(node);
    // Unless members change, a Sequence Paxos leader adopts a voter's log instead of being refused.
    const adopts = this.activation === 'stop-sign' && this.options.hasFixedMembers === true;
    const refusesStaleLog = !adopts && this.options.bug !== 'ignores-reports';
    const request = (voter: SimulatedNode): void => {
      const report = this.reportOf(voter);
      if (!this.enterBallot(voter, ballot) || (voter.promisedTo ?? node.id) !== node.id) return;
      if ((refusesStaleLog && compareReports(report, ownReport) > 0) || voter.followed === ballot)
        return;
      voter.promisedTo = node.id;
      this.emit(voter, 'promise', { ballot, to: node.id, last: report.last });
      this.deliveries.push(() => {
        this.countPromise(node, voter.id, ballot, report);
      });
    };
    this.emit(node, 'prepare', { ballot });
    request(node);
    Object.assign(node, { role: 'candidate', promises: new Map([[node.id, ownReport]]) });
    for (const voter of this.nodes.filter((other) => other !== node))
      this.deliveries.push(() => {
        request(voter);
      });
  }

  private countPromise(node: SimulatedNode, voter: string, ballot: number, report: Report): void {
    if (node.role !== 'candidate' || node.promised !== ballot) return;
    node.promises.set(voter, report);
    if (!isQuorum(this.membersOf(node), (id) => node.promises.has(id))) return;
    const reports = [...node.promises.values()].sort(compareReports);
    const { log, last } =
      this.options.bug === 'ignores-reports' ? this.reportOf(node) : reports.at(-1)!;
    node.log = [...log];
    node.stored = log.length;
    const upto = node.log.length;
    Object.assign(node, { electedLength: upto, electedMembers: this.membersOf(node) });
    Object.assign(node, { role: 'leader', followed: ballot, votes: new Map() });
    this.emit(node, 'accept', {
      ballot,
      upto,
      ...(this.style.adoption && { last, quorum: [...node.promises.keys()] }),
    });
    if (this.activation === 'stop-sign') this.voteForOwnLog(node);
    this.append(node, undefined);
  }

  private isStopped({ log, electedMembers }: SimulatedNode): boolean {
    const change = log.at(-1)?.change;
    return this.activation === 'stop-sign' && change !== undefined && change !== electedMembers;
  }

  private append(leader: SimulatedNode, change: Members | undefined): void {
    if (this.isStopped(leader)) return;
    const ballot = leader.promised;
    const op = `r${this.events.length}`;
    const from = leader.log.push({ ballot, op, ...(change && { change }) });
    leader.openRequests.add(op);
    this.emit(leader, 'propose', { op, value: op, slot: from });
    this.emit(leader, 'accept', { ballot, upto: from });
    if (change && this.activation === 'append') this.logConfiguration(leader, from);
    if (change && this.style.pending)
      this.emit(leader, 'configure', {
        pending: true,
        from,
        ...(this.style.pendingMembers && change),
      });
    if (change !== undefined || !this.chance(3)) this.voteForOwnLog(leader);
    else
      this.deliveries.push(() => {
        if (leader.role === 'leader' && leader.promised === ballot) this.voteForOwnLog(leader);
      });
  }

  private voteForOwnLog(leader: SimulatedNode): void {
    this.store(leader);
    this.emit(leader, 'accepted', { ballot: leader.promised, upto: leader.log.length });
    this.countVote(leader, leader.id, leader.promised, leader.log.length);
  }

  private proposeChange(leader: SimulatedNode): void {
    if (this.options.hasFixedMembers === true) return;
    const { log, committed, applied, electedLength } = leader;
    const { members, outgoing } = this.membersOf(leader);
    const settled = this.activation === 'append' ? committed : applied;
    if (this.activation !== 'stop-sign' && lastChangeOf(log, log.length) > settled) return;
    const anyMembers = this.ids.filter(() => this.chance(2));
    const toggled = this.pick(this.ids);
    const oneChanged = this.ids.filter((id) => members.includes(id) !== (id === toggled));
    let change: Members | undefined;
    if (outgoing.length > 0) change = { members, outgoing: [] };
    else if (this.activation === 'stop-sign') change = { members: anyMembers, outgoing: [] };
    else if (this.chance(3)) change = { members: anyMembers, outgoing: members };
    else if (this.activation === 'commit' || committed > electedLength)
      change = { members: oneChanged, outgoing: [] };
    if (change !== undefined && change.members.length > 0) this.append(leader, change);
  }

  private replicate(leader: SimulatedNode, node: SimulatedNode): void {
    if (node === leader) return;
    const { promised: ballot, committed, electedLength } = leader;
    const shortest = this.activation === 'stop-sign' ? electedLength : 1;
    const upto = Math.max(shortest, leader.log.length - randomBelow(this.random, 2));
    const entries = leader.log.slice(0, upto);
    if (this.style.resends && this.chance(4))
      this.emit(leader, 'accept', { ballot, upto: leader.log.length });
    this.deliveries.push(() => {
      if (!this.enterBallot(node, ballot)) return;
      const previousMembers = this.membersOf(node);
      const keepsLog = this.activation !== 'stop-sign' || node.followed === ballot;
      if (!keepsLog || !startsWith(node.log, entries)) node.log = [...entries];
      Object.assign(node, { role: 'follower', followed: ballot });
      const isChanged = this.activation === 'append' && this.membersOf(node) !== previousMembers;
      if (isChanged && this.style.followers) this.logConfiguration(node, node.log.length);
      this.store(node);
      this.emit(node, 'accepted', { ballot, upto, last: node.log.length });
      this.decide(node, Math.min(committed, upto));
      this.deliveries.push(() => {
        this.countVote(leader, node.id, ballot, upto);
      });
    });
  }

  private compact(node: SimulatedNode): void {
    const upto = node.applied;
    if (upto <= node.snapshot || upto > node.stored) return;
    node.snapshot = upto;
    this.emit(node, 'snapshot', { upto, value: stateOf(node.log, upto) });
    this.emit(node, 'trim', { upto });
  }

  private sendSnapshot(leader: SimulatedNode, node: SimulatedNode): void {
    const entries = leader.log.slice(0, leader.applied);
    const upto = entries.length;
    const { promised: ballot } = leader;
    if (node === leader || this.activation === 'stop-sign') return;
    this.deliveries.push(() => {
      if (!this.enterBallot(node, ballot) || upto <= node.committed) return;
      if (!startsWith(node.log, entries)) node.log = [...entries];
      Object.assign(node, { role: 'follower', committed: upto, applied: upto, snapshot: upto });
      this.store(node);
      this.emit(node, 'snapshot', {
        value: stateOf(entries, upto),
        upto,
        installed: true,
        ballot: entries.at(-1)!.ballot,
        last: node.log.length,
      });
      if (this.activation === 'commit' && (!this.style.from || this.style.followers))
        this.logConfiguration(node, upto);
    });
  }

  private countVote(leader: SimulatedNode, voter: string, ballot: number, upto: number): void {
    if (leader.role !== 'leader' || leader.promised !== ballot) return;
    leader.votes.set(voter, Math.max(upto, leader.votes.get(voter) ?? 0));
    this.commit(leader);
  }

  private commit(leader: SimulatedNode): void {
    const { votes, promised: ballot, log } = leader;
    const upto = Math.max(
      0,
      ...[...votes.values()].filter(
        (length) =>
          (this.activation === 'stop-sign' || log[length - 1]?.ballot === ballot) &&
          (this.options.bug === 'commits-alone' ||
            isQuorum(this.membersOf(leader), (id) => (votes.get(id) ?? 0) >= length)),
      ),
    );
    if (upto > leader.stored) this.store(leader);
    if (upto > leader.committed && this.style.chosen) this.emit(leader, 'chosen', { ballot, upto });
    this.decide(leader, upto);
  }

  private decide(node: SimulatedNode, upto: number): void {
    if (upto <= node.committed) return;
    node.committed = upto;
    this.emit(node, 'decided', { upto });
  }

  private apply(node: SimulatedNode): void {
    while (node.applied < Math.min(node.committed, node.log.length)) {
      const { op, change } = node.log[node.applied++]!;
      this.emit(node, 'applied', { slot: node.applied, value: op });
      if (node.openRequests.delete(op)) this.emit(node, 'returned', { op, slot: node.applied });
      if (change === undefined || this.activation === 'append') continue;
      this.logConfiguration(node, node.applied);
      if (this.activation === 'stop-sign') node.role = 'follower';
      if (node.role === 'leader') this.commit(node);
      return;
    }
  }

  /** Returns the last entry of each ballot. Of the trimmed entries, a node knows only the last. */
  private recoveredEndsOf(node: SimulatedNode): [number, number][] {
    const { log, snapshot } = node;
    if (this.activation === 'stop-sign') return log.length === 0 ? [] : [this.endOf(node)];
    return log
      .map(({ ballot }, index): [number, number] => [ballot, index + 1])
      .filter(([ballot, length]) => length >= snapshot && log[length]?.ballot !== ballot);
  }

  private restart(node: SimulatedNode): void {
    const { bug } = this.options;
    Object.assign(node, { role: 'follower', applied: node.snapshot, openRequests: new Set() });
    node.log = node.log.slice(0, bug === 'loses-entries' ? node.snapshot : node.stored);
    node.committed = Math.min(node.committed, node.log.length);
    this.store(node);
    if (bug === 'forgets-promise')
      Object.assign(node, { promised: node.followed, promisedTo: undefined });
    this.emit(node, 'restart', {
      promised: node.promised === 0 ? [] : node.promised,
      log: this.recoveredEndsOf(node),
    });
    if (node.snapshot > 0) this.emit(node, 'snapshot', { upto: node.snapshot });
    if (this.activation !== 'append') this.logConfiguration(node, node.applied);
  }
}

export function simulateRun(seed: number, steps: number, options: SimulationOptions): TraceEvent[] {
  const simulation = new Simulation(seed, options);
  for (let step = 0; step < steps; step++) simulation.step();
  return simulation.events;
}
