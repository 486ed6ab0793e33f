/**
 * Memoises the steps of nodes for random runs. Unlike a search, long runs rarely repeat an inbox, so
 * moves are kept by local state and message, and an inbox is only a list of envelope ids.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { isFifo, networkEvents, type Inbox } from '../../../../../model/nodes/network.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import { HashFingerprinter, type Hash } from '../../fingerprint.js';
import { kindOfNodeAction, type StepTraits } from '../../random/swarm.js';
import { ABSENT, PairMap } from '../../tables.js';
import type { NumberedEffect } from '../effects.js';
import { HandlerCalls } from '../handler-calls.js';
import { InboxIds } from '../inboxes.js';
import { ValueIds } from '../values.js';
import { termOf } from './nodes-hash.js';

/** A local state of one node, with the moves that are known from there. */
export interface Local {
  readonly node: number;
  /** The index in `cluster.groups`. */
  readonly group: number;
  readonly id: number;
  readonly value: unknown;
  /** See nodes-hash.ts. */
  readonly term: Hash;
  /** Stays undefined if one of the steps reads the inbox. */
  steps: readonly Move[] | undefined;
  stepsByInbox: Map<number, readonly Move[]> | undefined;
  crashes: readonly Move[] | undefined;
}

/**
 * The walker sets `target` and `isIdle` anew in each state. The move's own hash is what it adds to its
 * node's term. Most time goes into waiting for memory, so weighing a move reads no other object.
 */
export interface Move extends StepTraits, Hash {
  readonly action: NodeAction<unknown>;
  readonly local: Local;
  readonly sends: NumberedEffect['sends'];
  readonly isSilent: boolean;
  /** True if the move takes its message out of the inbox. */
  readonly consumes: boolean;
  /** Undefined until the move is first taken. */
  coverageRow: number | undefined;
}

/** Is reused from state to state, so only the first `length` items count. */
export class MoveList {
  length = 0;
  readonly moves: Move[] = [];
  /** For each move, the position of its message in the inbox. */
  readonly positions: number[] = [];

  add(move: Move, position: number): void {
    this.moves[this.length] = move;
    this.positions[this.length++] = position;
  }
}

const NO_MESSAGE = -1;
const NO_DELIVERIES = 0;

/** Rough sizes on the heap. A value is also kept as two texts and a snapshot. */
const BYTES_PER_CHARACTER = 12;
const BYTES_PER_VALUE = 800;
const BYTES_PER_MOVE = 400;
const BYTES_PER_ENTRY = 50;

export class MoveCache {
  readonly values: ValueIds<unknown>[];
  readonly inboxes: InboxIds;
  moveCount = 0;
  private readonly calls: HandlerCalls;
  private readonly locals: (Local | undefined)[][];
  private readonly fingerprinter = new HashFingerprinter();
  /** Equal kinds share one string, which makes them quick to look up. */
  private readonly kinds = new Map<string, string>();
  /** The moves for one local state and envelope follow each other, and end with undefined. */
  private readonly deliveries: (Move | undefined)[] = [undefined];
  /** By node, local state and twice the envelope's id, plus one if it waits in a FIFO channel. */
  private readonly deliveryStarts: PairMap[];
  private readonly losesMessages: boolean;
  private deliveryCount = 0;
  private inboxReads = 0;

  constructor(private readonly cluster: Cluster) {
    this.values = cluster.nodes.map(() => new ValueIds(false));
    this.locals = cluster.nodes.map(() => []);
    this.deliveryStarts = cluster.nodes.map(() => new PairMap());
    this.losesMessages = cluster.network !== 'persistent' && cluster.network.loss === true;
    this.inboxes = new InboxIds(cluster.network, false);
    this.calls = new HandlerCalls(cluster, this.values, this.inboxes, () => this.inboxReads++);
  }

  get bytes(): number {
    const { calls, inboxes } = this;
    return [...this.values, inboxes.envelopes].reduce(
      (sum, { values, textLength }) =>
        sum + BYTES_PER_VALUE * values.length + BYTES_PER_CHARACTER * textLength,
      BYTES_PER_MOVE * this.moveCount +
        BYTES_PER_ENTRY * (calls.callCount + this.deliveryCount) +
        calls.bytes +
        inboxes.bytes,
    );
  }

  localOf(node: number, value: unknown): Local {
    return this.localWithId(node, this.values[node]!.idOf(value));
  }

  envelopesOf(inbox: readonly number[]): Inbox {
    return inbox.map((id) => this.inboxes.envelopes.values[id]!);
  }

  /** Lists a node's moves in the order of the protocol's `next`. */
  listMoves(list: MoveList, local: Local, inbox: readonly number[], canCrash: boolean): void {
    const { deliveries } = this;
    list.length = 0;
    for (const move of local.steps ?? this.stepsOf(local, inbox)) list.add(move, NO_MESSAGE);
    const envelopes = this.inboxes.envelopes.values;
    const keepsOrder = isFifo(this.cluster.network);
    const starts = this.deliveryStarts[local.node]!;
    for (let position = 0; position < inbox.length; position++) {
      const id = inbox[position]!;
      const waits =
        keepsOrder && position > 0 && envelopes[inbox[position - 1]!]!.from === envelopes[id]!.from;
      if (waits && !this.losesMessages) continue;
      const key = 2 * id + (waits ? 1 : 0);
      let index = starts.get(local.id, key);
      if (index === ABSENT)
        index = starts.add(local.id, key, this.learnDeliveries(local, inbox, position));
      while (deliveries[index] !== undefined) list.add(deliveries[index++]!, position);
    }
    if (canCrash)
      for (const move of (local.crashes ??= this.learnCrashes(local))) list.add(move, NO_MESSAGE);
  }

  /** Finds the modifications that no check of a call's own arguments could see. */
  assertIntact(): void {
    for (const ids of [...this.values, this.inboxes.envelopes])
      for (const id of ids.values.keys()) ids.assertSameText(id, 'The model');
  }

  private stepsOf(local: Local, inbox: readonly number[]): readonly Move[] {
    const inboxId = this.inboxes.idOfList(inbox);
    const known = local.stepsByInbox?.get(inboxId);
    if (known !== undefined) return known;
    const { name: node, steps = {} } = this.cluster.nodes[local.node]!;
    const { inboxReads } = this;
    const moves: Move[] = [];
    for (const name of Object.keys(steps))
      for (const effect of this.calls.step(local.node, name, local.id, inboxId))
        moves.push(this.moveOf(local, effect, { kind: 'step', node, name, sent: effect.sent }));
    if (this.inboxReads === inboxReads) return (local.steps = moves);
    // `calls` checks only a sample of the steps that read an inbox.
    this.values[local.node]!.assertIntact(local.id, `A step of ${node}`);
    (local.stepsByInbox ??= new Map()).set(inboxId, moves);
    return moves;
  }

  /** Returns their start in `deliveries`. */
  private learnDeliveries(local: Local, inbox: readonly number[], position: number): number {
    const node = this.cluster.nodes[local.node]!.name;
    const envelopes = this.envelopesOf(inbox);
    const { from, message } = envelopes[position]!;
    const { deliveries } = this;
    const start = deliveries.length;
    for (const { kind, inbox: rest } of networkEvents(this.cluster.network, envelopes, position)) {
      const consumes = rest !== envelopes;
      let effects =
        kind === 'lose' ? [] : this.calls.receive(local.node, local.id, inbox[position]!);
      if (effects.length === 0 && consumes) effects = [{ local: local.id, sent: [], sends: [] }];
      for (const effect of effects)
        deliveries.push(
          this.moveOf(local, effect, { kind, node, from, message, sent: effect.sent }, consumes),
        );
    }
    this.deliveryCount++;
    if (deliveries.length === start) return NO_DELIVERIES;
    deliveries.push(undefined);
    return start;
  }

  private learnCrashes(local: Local): Move[] {
    const node = this.cluster.nodes[local.node]!.name;
    return this.calls
      .restart(local.node, local.id)
      .map((effect) => this.moveOf(local, effect, { kind: 'crash', node, sent: [] }));
  }

  private moveOf(
    { node, term }: Local,
    { local, sends }: NumberedEffect,
    action: NodeAction<unknown>,
    consumes = false,
  ): Move {
    const kind = kindOfNodeAction(action);
    if (!this.kinds.has(kind)) this.kinds.set(kind, kind);
    this.moveCount++;
    const after = this.localWithId(node, local);
    return {
      kind: this.kinds.get(kind)!,
      event: this.hashOf({ ...action, sent: undefined }).low,
      target: 0,
      isIdle: false,
      run: 0,
      firstTurn: 0,
      kindIndex: 0,
      low: (after.term.low - term.low) | 0,
      high: (after.term.high - term.high) | 0,
      isSilent: action.sent.length === 0,
      action,
      local: after,
      sends,
      consumes,
      coverageRow: undefined,
    };
  }

  private localWithId(node: number, id: number): Local {
    const value = this.values[node]!.values[id];
    return (this.locals[node]![id] ??= {
      node,
      group: this.cluster.groups.indexOf(this.cluster.nodes[node]!.group),
      id,
      value,
      term: termOf(this.cluster.nodes[node]!.name, this.hashOf(value)),
      steps: undefined,
      stepsByInbox: undefined,
      crashes: undefined,
    });
  }

  private hashOf(value: unknown): Hash {
    const { fingerprinter } = this;
    fingerprinter.fingerprint(value);
    return { low: fingerprinter.words[0]!, high: fingerprinter.words[1]! };
  }
}
