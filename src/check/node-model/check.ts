/**
 * Checks a trace against a node model. Each node's lines are followed on their own (follower.ts).
 * The resulting moves are merged into one causal order, for the network and the invariants.
 */

import type { Cluster } from '../../../model/nodes/cluster.js';
import { keepsOneCopy } from '../../../model/nodes/network.js';
import { clusterBehind } from '../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../model/protocol.js';
import { ModelError } from '../../engine/general/model-error.js';
import { mergeNodes } from '../ordering/merge.js';
import { loggedSendsOf, type Move } from './candidates.js';
import type { Packet } from './channels.js';
import { GroupTally } from './coverage.js';
import { Follower } from './follower.js';
import { MEMORY_LIMIT, NOTHING_EXERCISED, unconfirmedMessage } from './gaps.js';
import { Invariants, type ClusterProtocol } from './invariants.js';
import { HeapFullError, Monitor, type MonitorOptions } from './monitor.js';
import { CAUSAL_ORDER, MoveCursor, explainRefusedDelivery } from './order.js';
import { Reader } from './reader.js';
import { RecentRun, actionOf } from './recent-run.js';
import { countSpareRepeats } from './repeats.js';
import type {
  ModelCheckOptions,
  ModelCheckResult,
  ModelEvent,
  ModelGap,
  ModelMismatch,
  ModelSend,
  ModelSource,
} from './types.js';
import { hashOf } from './values.js';

const DEFAULT_MAX_CANDIDATES = 2000;

interface Options extends ModelCheckOptions, MonitorOptions {
  /** Every file is complete, and no message is taken on trust. */
  readonly isStrict?: boolean | undefined;
}

export async function checkModelTrace<S, A>(
  protocol: Protocol<S, A>,
  sources: readonly ModelSource[],
  { maxCandidates = DEFAULT_MAX_CANDIDATES, isStrict = false, ...monitorOptions }: Options = {},
): Promise<ModelCheckResult> {
  const cluster = clusterBehind(protocol);
  if (cluster === undefined)
    throw new ModelError(
      'NOT_A_NODE_MODEL',
      'A trace can be checked only against a model of nodes and messages.',
      'Build the model with nodeProtocol, and leave its initial and next unchanged.',
    );
  const monitor = new Monitor(monitorOptions);
  const followers = cluster.nodes.map(
    (node) => new Follower(cluster, node, maxCandidates, monitor),
  );
  const reader = new Reader(
    sources.map((source) => ({
      ...source,
      complete: isStrict || source.complete === true,
      batches: monitor.watch(source.batches),
    })),
    new Map(followers.map((follower) => [follower.node.name, follower])),
  );
  try {
    return await new MergedCheck(
      cluster,
      protocol as unknown as ClusterProtocol,
      followers,
      reader,
      monitor,
      isStrict,
    ).run();
  } finally {
    await reader.close();
  }
}

class MergedCheck {
  private readonly cursorByName = new Map<string, MoveCursor>();
  private readonly cursors: readonly MoveCursor[];
  private readonly tallies = new Map<string, GroupTally>();
  private readonly invariants: Invariants;
  private readonly recentRun: RecentRun;
  private readonly gaps: ModelGap[] = [];
  private readonly unconfirmed: { count: number; first?: ModelEvent } = { count: 0 };
  private readonly unsentPackets = new WeakMap<ModelSend, Packet>();
  private mismatch: ModelMismatch | undefined;
  private time = 0;

  constructor(
    private readonly cluster: Cluster,
    protocol: ClusterProtocol,
    private readonly followers: readonly Follower[],
    private readonly reader: Reader,
    private readonly monitor: Monitor,
    private readonly isStrict: boolean,
  ) {
    for (const follower of followers) {
      const { name, group } = follower.node;
      this.cursorByName.set(name, new MoveCursor(follower, cluster.network, this.cursorByName));
      this.tallies.set(group, new GroupTally(group, follower.handlers.stepNames));
    }
    this.cursors = [...this.cursorByName.values()];
    this.invariants = new Invariants(cluster, protocol);
    this.recentRun = new RecentRun(cluster, protocol.initial);
  }

  async run(): Promise<ModelCheckResult> {
    try {
      await this.reader.refuseUnknownNodes();
      await this.merge();
    } catch (error) {
      if (!(error instanceof HeapFullError)) throw error;
      this.gaps.push(MEMORY_LIMIT);
    }
    return this.result();
  }

  private async merge(): Promise<void> {
    const { followers, reader, invariants } = this;
    // A node's declarations arrive with its first line, and the channels depend on them.
    for (const follower of followers) {
      while (!follower.advance()) await reader.readFor(follower);
      const { declarations, firstLine } = follower;
      if (declarations.lateStart === true && firstLine !== undefined)
        this.loseTrackOf(follower, firstLine);
    }
    for (const next of mergeNodes(this.cursors, CAUSAL_ORDER, () => this.fill())) {
      if (!(next instanceof MoveCursor)) await next;
      else if (next.isDoubtfulRepeat)
        next.channel!.spareRepeats = await countSpareRepeats(next, reader);
      else if (this.admitDelivery(next)) this.apply(next, next.head!);
      else await this.refuseDelivery(next);
      if (this.mismatch !== undefined || invariants.violation !== undefined) break;
      this.monitor.tick();
    }
    const completeNodes = followers
      .filter(({ declarations }) => declarations.complete === true)
      .map(({ node }) => node);
    if (invariants.violation === undefined)
      invariants.finish(this.mismatch === undefined ? completeNodes : []);
  }

  private async refuseDelivery(cursor: MoveCursor): Promise<void> {
    try {
      await this.reader.readAll();
      for (const follower of this.followers) follower.advance(Infinity);
    } finally {
      // The later lines only improve the explanation, so a full heap does not change the verdict.
      this.mismatch = explainRefusedDelivery(cursor);
    }
  }

  /** The node's unseen steps may depend on moves that are not merged yet, or on a node without lines. */
  private loseTrackOf({ node }: Follower, event: ModelEvent): void {
    this.invariants.loseOrder(event);
    this.invariants.forget(node);
    for (const other of this.followers)
      if (
        other.hasAllLines &&
        other.firstLine === undefined &&
        other.declarations.complete !== true
      )
        this.invariants.forget(other.node);
  }

  /** Gives every unfinished node a next move, or starts to read the lines that one needs. */
  private fill(): Promise<void> | undefined {
    for (const cursor of this.cursors) {
      if (cursor.head !== undefined) continue;
      if (!cursor.follower.advance()) return this.reader.readFor(cursor.follower);
      cursor.load();
    }
    return undefined;
  }

  /** Returns false if the next move takes a message that the network cannot have. */
  private admitDelivery(cursor: MoveCursor): boolean {
    const { delivery } = cursor;
    if (delivery === 'ready' || delivery === 'repeat') return true;
    if (!cursor.mayTrustSender) return false;
    const { event } = cursor.head!;
    const { follower, head } = cursor.sender!;
    const { handlers, node, declarations } = follower;
    this.unconfirmed.count++;
    this.unconfirmed.first ??= event;
    // Otherwise the message is from before a late start, which leaves the sender's state known.
    if (head === undefined && declarations.complete !== true) {
      if (handlers.canReact()) this.loseTrackOf(follower, event);
      else this.invariants.forget(node);
    }
    const packet = this.packetOf(node.name, event.data.message);
    this.post(cursor.sender!, event.node, packet, hashOf(event.data.message));
    return true;
  }

  private apply(cursor: MoveCursor, move: Move): void {
    const { invariants } = this;
    const { kind, event, local, stop } = move;
    const { node } = cursor.follower;
    if (stop?.error !== undefined) throw stop.error;
    if (stop?.mismatch !== undefined) {
      this.mismatch = { ...stop.mismatch, lastInputs: cursor.lastInputs.toArray() };
      return;
    }
    if (stop?.gap !== undefined) this.gaps.push(stop.gap);
    if (kind === 'skip') this.loseTrackOf(cursor.follower, event);
    if (kind === 'send') this.sendLate(cursor, move);
    else if (kind !== 'queue') {
      this.time++;
      cursor.channel?.deliver(this.time);
      if (move.sent.length > 0) this.send(cursor, move);
      this.tallies.get(node.group)!.add(move);
      this.recentRun.add(move);
      // On a persistent network, the model has no step for an ignored or lost message.
      const { network } = this.cluster;
      const isStep = network !== 'persistent' || (kind !== 'ignore' && kind !== 'lose');
      if (isStep && kind !== 'skip' && invariants.isActive) {
        invariants.recall(node, cursor.local);
        invariants.check(this.time, node, local, actionOf(network, move), event);
      }
    }
    cursor.finishMove();
  }

  private send(sender: MoveCursor, move: Move): void {
    const from = move.event.node;
    // A packet that never leaves an inbox can be in several.
    const isShared = keepsOneCopy(this.cluster.network);
    for (const { to, message } of loggedSendsOf(move)) {
      const packet = this.packetOf(from, message);
      const hash = hashOf(message);
      for (const receiver of to)
        this.post(sender, receiver, isShared ? packet : { ...packet }, hash);
    }
    // The model's handlers are atomic, so the invariants see these messages before they can arrive.
    for (const send of move.unsent) {
      const packet = this.packetOf(from, send.message);
      this.unsentPackets.set(send, packet);
      this.invariants.addToInbox(send.to, packet);
    }
  }

  private sendLate(sender: MoveCursor, move: Move): void {
    const send = move.origin!;
    const channel = this.cursorByName.get(send.to)!.channelFrom(sender);
    channel.send(this.unsentPackets.get(send)!, hashOf(send.message));
    this.unsentPackets.delete(send);
    this.tallies.get(sender.follower.node.group)!.add(move);
  }

  private packetOf(from: string, message: unknown): Packet {
    return { envelope: { from, message }, sentAt: this.time, goneAt: undefined };
  }

  private post(sender: MoveCursor, to: string, packet: Packet, hash: number): void {
    if (this.cursorByName.get(to)!.channelFrom(sender).send(packet, hash))
      this.invariants.addToInbox(to, packet);
  }

  private result(): ModelCheckResult {
    const { followers, invariants, mismatch } = this;
    const { violation } = invariants;
    const gaps = [...this.gaps, ...invariants.gaps];
    const facts = {
      events: this.reader.eventCount,
      steps: this.time,
      peakCandidates: Math.max(0, ...followers.map(({ peakCandidates }) => peakCandidates)),
      gaps,
      coverage: [...this.tallies.values()].map(({ coverage }) => coverage),
      invariants: invariants.counts,
      invariantsStoppedAt: invariants.orderLostAt,
      unloggedNodes: followers
        .filter(({ firstLine, hasAllLines }) => hasAllLines && firstLine === undefined)
        .map(({ node }) => node.name),
      unconfirmed: this.unconfirmed,
    };
    if (violation !== undefined)
      return { verdict: 'unsafe', violation, run: this.recentRun.toRun(), ...facts };
    if (mismatch !== undefined)
      return { verdict: 'deviates', mismatch, run: this.recentRun.toRun(), ...facts };
    if (!gaps.includes(MEMORY_LIMIT))
      gaps.push(...followers.flatMap(({ startGap }) => startGap ?? []));
    if (this.isStrict && this.unconfirmed.first !== undefined)
      gaps.push(unconfirmedMessage(this.unconfirmed.first));
    if (gaps.length === 0 && !followers.some(({ isExercised }) => isExercised))
      gaps.push(NOTHING_EXERCISED);
    return { verdict: gaps.length > 0 ? 'inconclusive' : 'conforms', ...facts };
  }
}
