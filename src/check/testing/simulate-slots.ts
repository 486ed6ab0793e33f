/** Simulates the profiles that vote on one value at a time: `synod`, `multi`, `fast` and `register`. */

import { type LogEvent, type NodeId, type Profile, type Vote, MAJORITY, NODES } from './log.js';
import type { Network, Protocol, RunOptions } from './network.js';
import type { Random } from './random.js';

interface Leadership {
  readonly node: NodeId;
  readonly ballot: number;
  readonly reports: Map<NodeId, readonly Vote[]>;
  /** The voters for each slot and value. */
  readonly voters: Map<string, Set<NodeId>>;
  nextSlot: number;
  isFast: boolean;
}

interface NodeState {
  promised: number;
  /** The latest vote in each slot. */
  readonly votes: Map<number, Vote>;
  /** The decided slots, or the decided ballots of a register. */
  readonly decidedInstances: Set<number>;
  leadership: Leadership | undefined;
}

const newNode = (): NodeState => ({
  promised: 0,
  votes: new Map(),
  decidedInstances: new Set(),
  leadership: undefined,
});

export class SlotProtocol implements Protocol {
  private readonly nodes = { n1: newNode(), n2: newNode(), n3: newNode() };
  private readonly storedEntries = new Set<Vote>();
  private readonly firstSlot: number;
  private readonly endSlot: number;
  private readonly decisionsNameBallot: boolean;

  constructor(
    private readonly profile: Profile,
    private readonly options: RunOptions,
    private readonly network: Network,
    private readonly random: Random,
  ) {
    this.firstSlot = profile === 'multi' ? random.intBelow(2) : 0;
    this.endSlot = this.firstSlot + (profile === 'multi' ? options.slots : 1);
    this.decisionsNameBallot = profile === 'register' || random.percentChance(50);
  }

  startBallot(node: NodeId, ballot: number): void {
    let from = this.firstSlot;
    while (this.profile === 'multi' && this.nodes[node].decidedInstances.has(from)) from++;
    const leadership: Leadership = {
      node,
      ballot,
      reports: new Map(),
      voters: new Map(),
      nextSlot: from,
      isFast: false,
    };
    this.nodes[node].leadership = leadership;
    this.request(
      leadership,
      { at: node, kind: 'prepare', ballot, ...this.multiPaxosFields({ from }) },
      (acceptor) => this.onPrepare(acceptor, leadership, from),
    );
  }

  propose(node: NodeId): void {
    const { leadership } = this.nodes[node];
    const quorumSize = this.options.mutant === 'leader-skips-quorum' ? 1 : MAJORITY;
    if (leadership === undefined || leadership.reports.size < quorumSize) return;
    if (leadership.nextSlot >= this.endSlot) return;
    const { ballot } = leadership;
    const slot = leadership.nextSlot++;
    const adoptedValue = this.valueToAdopt(leadership, slot);
    if (this.profile === 'fast' && adoptedValue === undefined && ballot === 1) {
      this.openFastBallot(leadership);
      return;
    }
    const value = adoptedValue ?? `v${ballot}${this.profile === 'multi' ? `.${slot}` : ''}`;
    this.request(
      leadership,
      { at: node, kind: 'accept', ballot, ...this.multiPaxosFields({ slot }), value },
      (acceptor) => this.onAccept(acceptor, leadership, slot, value),
    );
  }

  recover(node: NodeId): Partial<LogEvent> {
    const state = this.nodes[node];
    state.leadership = undefined;
    if (this.options.mutant === 'restart-forgets') {
      state.promised = 0;
      state.votes.clear();
    }
    if (this.random.percentChance(30)) return {};
    return {
      promised: state.promised === 0 ? [] : state.promised,
      votes: [...state.votes.values()],
    };
  }

  /** A leader that stores first answers its own request, and sends it at once, later or never. */
  private request(leadership: Leadership, message: LogEvent, answer: (node: NodeId) => void): void {
    const send = (): void => {
      if (!this.isLeading(leadership) || this.network.isDown(message.at)) return;
      this.network.log(message);
      this.network.broadcast(answer);
    };
    if (this.options.logsWrites) answer(message.at);
    if (!this.options.logsWrites || this.random.percentChance(60)) send();
    else if (this.random.percentChance(80)) this.network.send(message.at, send);
  }

  private get storesEntries(): boolean {
    return this.options.logsWrites === true && ['synod', 'multi'].includes(this.profile);
  }

  /** Writes an entry over a lower one, without voting for it. */
  private store(node: NodeId, entry: Vote): void {
    const { votes } = this.nodes[node];
    if (entry.ballot <= (votes.get(entry.slot ?? 0)?.ballot ?? 0)) return;
    const copy = { ...entry };
    this.storedEntries.add(copy);
    votes.set(entry.slot ?? 0, copy);
    this.network.log({ at: node, kind: 'accepted', ...entry });
  }

  private multiPaxosFields<T extends object>(fields: T): T | undefined {
    return this.profile === 'multi' ? fields : undefined;
  }

  private isLeading(leadership: Leadership): boolean {
    return this.nodes[leadership.node].leadership === leadership;
  }

  private onPrepare(node: NodeId, leadership: Leadership, from: number): void {
    const state = this.nodes[node];
    const { ballot } = leadership;
    if (ballot <= state.promised) return;
    state.promised = ballot;
    const votes =
      this.options.mutant === 'promise-omits-vote'
        ? []
        : [...state.votes.values()].filter(({ slot = 0 }) => slot >= from);
    this.network.log({
      at: node,
      kind: 'promise',
      ballot,
      ...this.multiPaxosFields({ from }),
      votes,
    });
    this.network.send(leadership.node, () => {
      if (!this.isLeading(leadership) || leadership.reports.has(node)) return;
      leadership.reports.set(node, votes);
      if (this.storesEntries) for (const vote of votes) this.store(leadership.node, vote);
      this.propose(leadership.node);
    });
  }

  private valueToAdopt({ reports }: Leadership, slot: number): string | undefined {
    if (this.profile === 'register' || this.options.mutant === 'leader-ignores-reports')
      return undefined;
    const votes = [...reports.values()].flat().filter((vote) => (vote.slot ?? 0) === slot);
    // After a collision in a fast ballot nothing is chosen, so either reported value is safe.
    return votes.sort((a, b) => b.ballot - a.ballot)[0]?.value;
  }

  private openFastBallot(leadership: Leadership): void {
    leadership.isFast = true;
    this.network.log({ at: leadership.node, kind: 'accept', ballot: leadership.ballot, any: true });
    for (const value of ['x', this.random.pick(['x', 'y'])])
      this.network.broadcast((acceptor) => this.onAccept(acceptor, leadership, 0, value));
  }

  private onAccept(
    node: NodeId,
    leadership: Leadership,
    slot: number,
    proposedValue: string,
  ): void {
    const { mutant } = this.options;
    const state = this.nodes[node];
    const { ballot } = leadership;
    const previousVote = state.votes.get(slot);
    const isRepeat = previousVote?.ballot === ballot && !this.storedEntries.has(previousVote);
    if (isRepeat && previousVote.value !== proposedValue) return;
    if (!isRepeat && ballot < state.promised && mutant !== 'votes-below-promise') return;

    const value =
      mutant === 'votes-for-unproposed' && this.random.percentChance(30) ? 'z' : proposedValue;
    const vote = { ballot, ...this.multiPaxosFields({ slot }), value };
    state.promised = Math.max(state.promised, ballot);
    state.votes.set(slot, vote);
    if (this.random.percentChance(3)) {
      // The vote is durable, but the node crashes before it logs or sends it.
      this.network.crash(node);
      return;
    }
    this.network.log({ at: node, kind: 'accepted', ...vote });
    this.network.send(leadership.node, () => this.onVote(node, leadership, slot, proposedValue));
  }

  private onVote(voter: NodeId, leadership: Leadership, slot: number, value: string): void {
    const key = `${slot} ${value}`;
    const voters = leadership.voters.get(key) ?? new Set();
    if (!this.isLeading(leadership) || voters.has(voter)) return;
    leadership.voters.set(key, voters.add(voter));
    const quorum = leadership.isFast ? NODES.length : MAJORITY;
    if (voters.size !== (this.options.mutant === 'decides-on-one-vote' ? 1 : quorum)) return;

    const { ballot } = leadership;
    const decision = { ...this.multiPaxosFields({ slot }), value };
    this.network.log({ at: leadership.node, kind: 'chosen', ballot, ...decision });
    this.network.broadcast((node) => {
      const { decidedInstances } = this.nodes[node];
      const instance = this.profile === 'register' ? ballot : slot;
      if (decidedInstances.has(instance)) return;
      decidedInstances.add(instance);
      const ballotField = this.decisionsNameBallot && { ballot };
      this.network.log({ at: node, kind: 'decided', ...ballotField, ...decision });
      if (!this.storesEntries) return;
      // The entry keeps its ballot, or gets the one that the node has promised.
      const state = this.nodes[node];
      state.promised = Math.max(state.promised, ballot);
      this.store(node, { ballot: this.random.pick([ballot, state.promised]), ...decision });
    });
  }
}
