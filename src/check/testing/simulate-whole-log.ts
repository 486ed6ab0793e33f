/**
 * Simulates the `whole-log` profile as Raft does it (`"stamp": "entry"`), within the behaviour that
 * oracle.ts can search: at most three ballots, each with one candidate, and no snapshots or
 * membership changes. profiles/whole-log/testing/simulator.ts has richer runs, which the oracle
 * cannot judge.
 */

import { type Entries, ballotEnds, endOf, isAhead, isPrefix } from './entries.js';
import { type LogEvent, type NodeId, MAJORITY, NODES } from './log.js';
import type { Network, Protocol, RunOptions } from './network.js';
import type { Random } from './random.js';

interface Leadership {
  readonly node: NodeId;
  readonly ballot: number;
  readonly promisingNodes: Set<NodeId>;
  /** The longest log that each node has acknowledged. */
  readonly acknowledgedLengths: Map<NodeId, number>;
  isElected: boolean;
  chosenLength: number;
}

interface NodeState {
  promisedBallot: number;
  entries: Entries;
  decidedLength: number;
  leadership: Leadership | undefined;
}

const newNode = (): NodeState => ({
  promisedBallot: 0,
  entries: [],
  decidedLength: 0,
  leadership: undefined,
});

const nodesOtherThan = (node: NodeId): NodeId[] => NODES.filter((otherNode) => otherNode !== node);

export class WholeLogProtocol implements Protocol {
  private readonly nodes = { n1: newNode(), n2: newNode(), n3: newNode() };

  constructor(
    private readonly options: RunOptions,
    private readonly network: Network,
    private readonly random: Random,
  ) {}

  startBallot(node: NodeId, ballot: number): void {
    const leadership: Leadership = {
      node,
      ballot,
      promisingNodes: new Set([node]),
      acknowledgedLengths: new Map(),
      isElected: false,
      chosenLength: 0,
    };
    this.nodes[node].leadership = leadership;
    this.network.log({ at: node, kind: 'prepare', ballot });
    this.onPrepare(node, leadership);
    this.network.broadcast(
      (otherNode) => this.onPrepare(otherNode, leadership),
      nodesOtherThan(node),
    );
  }

  propose(node: NodeId): void {
    const state = this.nodes[node];
    const { leadership } = state;
    if (!leadership?.isElected || !this.isLeading(leadership)) return;
    if (state.entries.length >= this.options.slots) return;
    state.entries = [...state.entries, leadership.ballot];
    this.replicate(leadership);
  }

  recover(node: NodeId): Partial<LogEvent> {
    const state = this.nodes[node];
    state.leadership = undefined;
    if (this.options.mutant === 'restart-forgets') {
      state.promisedBallot = 0;
      state.entries = [];
    }
    if (this.random.percentChance(30)) return {};
    return {
      promised: state.promisedBallot === 0 ? [] : state.promisedBallot,
      log: ballotEnds(state.entries),
    };
  }

  private isLeading(leadership: Leadership): boolean {
    const state = this.nodes[leadership.node];
    return state.leadership === leadership && state.promisedBallot === leadership.ballot;
  }

  private onPrepare(node: NodeId, leadership: Leadership): void {
    const { mutant } = this.options;
    const state = this.nodes[node];
    const { ballot, promisingNodes } = leadership;
    if (ballot <= state.promisedBallot) return;
    state.promisedBallot = ballot;
    const reportedLogEnd = endOf(mutant === 'promise-omits-vote' ? [] : state.entries);
    this.network.log({
      at: node,
      kind: 'promise',
      ballot,
      to: leadership.node,
      last: reportedLogEnd,
    });
    this.network.send(leadership.node, () => {
      if (!this.isLeading(leadership) || leadership.isElected) return;
      const leaderLogEnd = endOf(this.nodes[leadership.node].entries);
      if (!isAhead(reportedLogEnd, leaderLogEnd) || mutant === 'leader-ignores-reports')
        promisingNodes.add(node);
      if (promisingNodes.size < MAJORITY && mutant !== 'leader-skips-quorum') return;
      leadership.isElected = true;
      this.replicate(leadership);
    });
  }

  private replicate(leadership: Leadership): void {
    const { node, ballot } = leadership;
    const { entries } = this.nodes[node];
    this.network.log({ at: node, kind: 'accept', ballot, upto: entries.length });
    if (entries.length === 0) return;
    this.onAccept(node, leadership, entries);
    this.network.broadcast(
      (otherNode) => this.onAccept(otherNode, leadership, entries),
      nodesOtherThan(node),
    );
  }

  private onAccept(node: NodeId, leadership: Leadership, proposedEntries: Entries): void {
    const { mutant } = this.options;
    const state = this.nodes[node];
    const { ballot } = leadership;
    if (ballot < state.promisedBallot && mutant !== 'votes-below-promise') return;
    const addsEntry =
      mutant === 'votes-for-unproposed' &&
      node !== leadership.node &&
      this.random.percentChance(30);
    const entries = addsEntry ? [...proposedEntries, ballot] : proposedEntries;
    state.promisedBallot = Math.max(state.promisedBallot, ballot);
    if (!isPrefix(entries, state.entries)) state.entries = entries;
    this.network.log({ at: node, kind: 'accepted', ballot, upto: entries.length });
    this.network.send(leadership.node, () => this.onVote(node, leadership, proposedEntries));
  }

  private onVote(voter: NodeId, leadership: Leadership, entries: Entries): void {
    const { ballot, acknowledgedLengths } = leadership;
    const upto = entries.length;
    if (!this.isLeading(leadership)) return;
    acknowledgedLengths.set(voter, Math.max(upto, acknowledgedLengths.get(voter) ?? 0));
    const votes = [...acknowledgedLengths.values()].filter((length) => length >= upto).length;
    const quorumSize = this.options.mutant === 'decides-on-one-vote' ? 1 : MAJORITY;
    // A leader counts votes only for entries of its own ballot (figure 8 of the Raft paper).
    if (votes < quorumSize || upto <= leadership.chosenLength || entries.at(-1) !== ballot) return;
    leadership.chosenLength = upto;
    this.network.log({ at: leadership.node, kind: 'chosen', ballot, upto });
    this.network.broadcast((node) => {
      const state = this.nodes[node];
      if (upto <= state.decidedLength || !isPrefix(entries, state.entries)) return;
      state.decidedLength = upto;
      this.network.log({ at: node, kind: 'decided', upto });
    });
  }
}
