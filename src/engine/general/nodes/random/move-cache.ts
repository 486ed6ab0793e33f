/**
 * Memoises the steps of nodes for random runs. Unlike a search, long runs rarely repeat an inbox, so
 * moves are kept by local state and message, and an inbox is only a list of envelope ids.
 */
import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { isFifo, networkEvents } from '../../../../../model/nodes/network.js';
import type { Inbox } from '../../../../../model/nodes/network.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import { HashFingerprinter } from '../../fingerprint.js';
import type { Hash } from '../../fingerprint.js';
import type { NumberedEffect } from '../effects.js';
import { HandlerCalls } from '../handler-calls.js';
import { InboxIds } from '../inboxes.js';
import { ValueIds } from '../values.js';
import { termOf } from './nodes-hash.js';
import { kindOfNodeAction } from '../../random/swarm.js';
import type { StepTraits } from '../../random/swarm.js';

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
  /** By twice the envelope's id, plus one if it waits behind another in a FIFO channel. */
  deliveries: Map<number, readonly Move[]> | undefined;
}

/** The walker sets `target` and `isIdle` anew in each state. */
export interface Move extends StepTraits {
  readonly action: NodeAction<unknown>;
  readonly local: Local;
  readonly sends: NumberedEffect['sends'];
  readonly isSilent: boolean;
  /** True if the move takes its message out of the inbox. */
  readonly consumes: boolean;
  /** Undefined until the move is first taken. */
  coverageRow: number | undefined;
}

export interface MoveList {
  readonly moves: Move[];
  /** For each move, the position of its message in the inbox. */
  readonly positions: number[];
}

const NO_MESSAGE = -1;
const NO_MOVES: readonly Move[] = [];

/** Rough sizes on the heap. A value is also kept as two texts and a snapshot. */
const BYTES_PER_CHARACTER = 12;
const BYTES_PER_VALUE = 800;
const BYTES_PER_MOVE = 400;
const BYTES_PER_ENTRY = 50;

export class MoveCache {
  readonly values: ValueIds<unknown>[];
  readonly inboxes: InboxIds;
  private readonly calls: HandlerCalls;
  private readonly locals: (Local | undefined)[][];
  private readonly fingerprinter = new HashFingerprinter();
  /** Equal kinds share one string, which makes them quick to look up. */
  private readonly kinds = new Map<string, string>();
  private moveCount = 0;
  private deliveryCount = 0;
  private inboxReads = 0;

  constructor(private readonly cluster: Cluster) {
    this.values = cluster.nodes.map(() => new ValueIds(false));
    this.locals = cluster.nodes.map(() => []);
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

  get localCount(): number {
    return this.values.reduce((sum, { values }) => sum + values.length, 0);
  }

  localOf(node: number, value: unknown): Local {
    return this.localWithId(node, this.values[node]!.idOf(value));
  }

  envelopesOf(inbox: readonly number[]): Inbox {
    return inbox.map((id) => this.inboxes.envelopes.values[id]!);
  }

  /** Lists a node's moves in the order of the protocol's `next`. */
  movesOf(local: Local, inbox: readonly number[], canCrash: boolean): MoveList {
    const list: MoveList = { moves: [], positions: [] };
    append(list, local.steps ?? this.stepsOf(local, inbox), NO_MESSAGE);
    const envelopes = this.inboxes.envelopes.values;
    const keepsOrder = isFifo(this.cluster.network);
    const deliveries = (local.deliveries ??= new Map<number, readonly Move[]>());
    for (let position = 0; position < inbox.length; position++) {
      const id = inbox[position]!;
      const waits =
        keepsOrder && position > 0 && envelopes[inbox[position - 1]!]!.from === envelopes[id]!.from;
      const key = 2 * id + Number(waits);
      let moves = deliveries.get(key);
      if (moves === undefined)
        deliveries.set(key, (moves = this.learnDeliveries(local, inbox, position)));
      append(list, moves, position);
    }
    if (canCrash) append(list, (local.crashes ??= this.learnCrashes(local)), NO_MESSAGE);
    return list;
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

  private learnDeliveries(
    local: Local,
    inbox: readonly number[],
    position: number,
  ): readonly Move[] {
    const node = this.cluster.nodes[local.node]!.name;
    const envelopes = this.envelopesOf(inbox);
    const { from, message } = envelopes[position]!;
    const moves: Move[] = [];
    for (const { kind, inbox: rest } of networkEvents(this.cluster.network, envelopes, position)) {
      const consumes = rest !== envelopes;
      let effects =
        kind === 'lose' ? [] : this.calls.receive(local.node, local.id, inbox[position]!);
      if (effects.length === 0 && consumes) effects = [{ local: local.id, sent: [], sends: [] }];
      for (const effect of effects)
        moves.push(
          this.moveOf(local, effect, { kind, node, from, message, sent: effect.sent }, consumes),
        );
    }
    this.deliveryCount++;
    // A copy has no spare capacity.
    return moves.length === 0 ? NO_MOVES : moves.slice();
  }

  private learnCrashes(local: Local): Move[] {
    const node = this.cluster.nodes[local.node]!.name;
    return this.calls
      .restart(local.node, local.id)
      .map((effect) => this.moveOf(local, effect, { kind: 'crash', node, sent: [] }));
  }

  private moveOf(
    { node }: Local,
    { local, sends }: NumberedEffect,
    action: NodeAction<unknown>,
    consumes = false,
  ): Move {
    const kind = kindOfNodeAction(action);
    if (!this.kinds.has(kind)) this.kinds.set(kind, kind);
    this.moveCount++;
    return {
      kind: this.kinds.get(kind)!,
      event: this.hashOf({ ...action, sent: undefined }).low,
      target: 0,
      isIdle: false,
      action,
      local: this.localWithId(node, local),
      sends,
      isSilent: action.sent.length === 0,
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
      deliveries: undefined,
    });
  }

  private hashOf(value: unknown): Hash {
    const { fingerprinter } = this;
    fingerprinter.fingerprint(value);
    return { low: fingerprinter.words[0]!, high: fingerprinter.words[1]! };
  }
}

function append(list: MoveList, moves: readonly Move[], position: number): void {
  for (const move of moves) {
    list.moves.push(move);
    list.positions.push(position);
  }
}
