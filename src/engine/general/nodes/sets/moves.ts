/**
 * Translates the results of handlers into moves between cells. Ask only for moves that a reachable
 * state makes, because each one extends the graph that decides which messages are dead.
 */

import { networkEvents } from '../../../../../model/nodes/network.js';
import type { NumberedEffect } from '../effects.js';
import { EMPTY_INBOX } from '../inboxes.js';
import type { Cell, Level, Move, Operation } from './layout.js';
import { keepWholeInbox, type Pass } from './pass.js';
import { COSTS } from './work.js';

interface Sends {
  readonly toSelf: readonly number[];
  readonly below: Operation | undefined;
}

const NO_SENDS: Sends = { toSelf: [], below: undefined };

export class Moves {
  private readonly operations = new Map<string, Operation>();
  /** An envelope names its sender, so an effect that sends belongs to one node. */
  private readonly sends = new Map<NumberedEffect, Sends>();

  constructor(private readonly pass: Pass) {}

  initialCellOf(level: Level): Cell {
    if (level.kind !== 'node') return level.cellOf(0, EMPTY_INBOX);
    const locals = this.pass.memo.locals[level.node]!;
    const local = locals.idOf(this.pass.cluster.nodes[level.node]!.initial);
    return level.cellOf(locals.firstEqualIdOf(local), EMPTY_INBOX);
  }

  /** Returns the moves that depend on no other level, and sets the cell's `inboxSteps`. */
  learnMoves(level: Level, cell: Cell): readonly Move[] {
    const moves =
      level.kind === 'crashes'
        ? this.crashesOf(level, cell)
        : [...this.stepsOf(level, cell), ...this.networkMovesOf(level, cell)];
    return (cell.moves = moves.filter(({ target, below }) => target !== cell || below));
  }

  /** Returns the moves that receive the envelope from a channel. */
  learnDelivery(level: Level, cell: Cell, envelope: number): readonly Move[] {
    const moves = this.receive(level, cell, envelope, cell.inbox);
    (cell.deliveries ??= new Map()).set(envelope, moves);
    return moves;
  }

  /** Returns what the operation makes of a cell at its level. */
  learnTarget({ level, change, targets }: Operation, cell: Cell): Cell {
    const target =
      change === 'restart'
        ? this.restart(level, cell)
        : this.liveCellOf(level, cell.local, this.pass.layout.inboxWith(cell.inbox, change));
    targets.set(cell, target);
    return target;
  }

  ofStep(level: Level, cell: Cell, name: string, effects: readonly NumberedEffect[]): Move[] {
    this.pass.usage.noteStep(level.node, cell.local, name, effects);
    return effects.map((effect) => this.moveOf(level, cell, effect, cell.inbox));
  }

  /** Returns the same changes, for a set that may be open down to the level `last`. */
  reclosing(operation: Operation | undefined, last: Level): Operation {
    if (operation === undefined || operation.level.index > last.index)
      return this.operationOf(last, [], operation, true);
    const { level, change, next } = operation;
    return this.operationOf(
      level,
      change,
      level === last ? next : this.reclosing(next, last),
      true,
    );
  }

  private crashesOf(level: Level, { local: crashes }: Cell): Move[] {
    const { cluster, layout } = this.pass;
    if (crashes === cluster.maxCrashes) return [];
    const target = level.cellOf(crashes + 1, EMPTY_INBOX);
    return layout.nodeLevels
      .filter(({ node }) => cluster.nodes[node]!.restart !== undefined)
      .map((nodeLevel) => ({ target, below: this.operationOf(nodeLevel, 'restart', undefined) }));
  }

  private stepsOf(level: Level, cell: Cell): Move[] {
    if (level.kind !== 'node') return [];
    const { cluster, memo } = this.pass;
    const { node } = level;
    return Object.keys(cluster.nodes[node]!.steps ?? {}).flatMap((name) => {
      const effects = memo.calls.stepWithoutInbox(node, name, cell.local);
      if (effects !== undefined) return this.ofStep(level, cell, name, effects);
      keepWholeInbox(this.pass, node);
      cell.inboxSteps = [...cell.inboxSteps, name];
      return [];
    });
  }

  /** A channel only loses messages. Its deliveries begin at the receiver's level. */
  private networkMovesOf(level: Level, cell: Cell): Move[] {
    const { cluster, memo, usage } = this.pass;
    const entries = memo.inboxes.entriesOf(cell.inbox);
    const moves: Move[] = [];
    for (const [position, { id }] of entries.entries())
      for (const { kind, inbox } of networkEvents(cluster.network, entries, position)) {
        const rest = inbox === entries ? cell.inbox : memo.inboxes.idOf(inbox);
        if (kind === 'lose') {
          usage.noteLoss(level.node, id);
          moves.push({ target: level.cellOf(cell.local, rest), below: undefined });
        } else if (level.kind === 'node') {
          moves.push(...this.receive(level, cell, id, rest));
        }
      }
    return moves;
  }

  private receive(level: Level, cell: Cell, envelope: number, rest: number): Move[] {
    const { cluster, memo, usage } = this.pass;
    const { local } = cell;
    let effects = memo.calls.receive(level.node, local, envelope);
    // An ignored message still leaves a consuming network.
    if (effects.length === 0 && cluster.network !== 'persistent')
      effects = [{ local, sent: [], sends: [] }];
    usage.noteDelivery(level.node, local, envelope, effects);
    return effects.map((effect) => this.moveOf(level, cell, effect, rest));
  }

  private restart(level: Level, cell: Cell): Cell {
    const effect = this.pass.memo.calls.restart(level.node, cell.local)[0]!;
    this.pass.usage.noteRestart(level.node, cell.local, effect);
    return this.moveOf(level, cell, effect, cell.inbox).target;
  }

  private moveOf(level: Level, cell: Cell, effect: NumberedEffect, inbox: number): Move {
    const { memo, deadMessages, layout } = this.pass;
    const { node, depths } = level;
    const local = memo.locals[node]!.firstEqualIdOf(effect.local);
    deadMessages.noteMove(node, cell.local, local);
    const { toSelf, below } = this.sends.get(effect) ?? this.learnSends(level, effect);
    const target = this.liveCellOf(level, local, layout.inboxWith(inbox, toSelf));
    if (local !== cell.local) depths[local] = Math.max(depths[local]!, depths[cell.local]! + 1);
    return { target, below };
  }

  /** A channel does not know its receiver's state, so channels.ts drops its dead messages. */
  private liveCellOf(level: Level, local: number, inbox: number): Cell {
    const { memo, deadMessages, meter } = this.pass;
    meter.work += COSTS.translation;
    if (level.kind === 'channel') return level.cellOf(local, inbox);
    const isDead = (envelope: number): boolean => deadMessages.drops(level.node, local, envelope);
    return level.cellOf(local, memo.inboxes.idWithout(inbox, isDead));
  }

  private learnSends(source: Level, effect: NumberedEffect): Sends {
    if (effect.sends.length === 0) return NO_SENDS;
    const { layout, memo, usage } = this.pass;
    const byLevel = new Map<Level, number[]>();
    for (const { receiver, envelope } of effect.sends) {
      const level = layout.levelBetween(source.node, receiver);
      const first = memo.inboxes.envelopes.firstEqualIdOf(envelope);
      byLevel.set(level, [...(byLevel.get(level) ?? []), first]);
      usage.noteSend(receiver, first);
    }
    let below: Operation | undefined;
    for (const [level, envelopes] of [...byLevel].sort(([a], [b]) => b.index - a.index))
      if (level !== source) below = this.operationOf(level, envelopes, below);
    const sends = { toSelf: byLevel.get(source) ?? [], below };
    this.sends.set(effect, sends);
    return sends;
  }

  private operationOf(
    level: Level,
    change: Operation['change'],
    next: Operation | undefined,
    recloses = false,
  ): Operation {
    const { operations } = this;
    const name = [level.index, change, next?.key, recloses].join(' ');
    if (!operations.has(name))
      operations.set(name, {
        key: this.pass.diagrams.newKey(),
        level,
        change,
        next,
        recloses,
        targets: new Map(),
      });
    return operations.get(name)!;
  }
}
