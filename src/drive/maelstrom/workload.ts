/** Decides which request to send next, and when. Faults steer the choice through `focus`. */

import type { RandomChoices } from '../../base/random-choices.js';
import type { Clients } from './clients.js';
import type { Key, Keys } from './keys.js';
import type { Run } from './run.js';
import type { MaelstromOperation } from './types.js';

/** After a stall of this process, the requests that are overdue by more than this are skipped. */
const MAX_BACKLOG_MS = 50;
/** A burst counts against the rate, but must not leave the rest of its fault without load. */
const MAX_PAUSE_AFTER_BURST_MS = 250;
const MAX_BURST_KEYS = 20;
const OPERATION_TYPES = ['read', 'read', 'write', 'write', 'cas'] as const;

export interface Focus {
  /** The nodes that a fault separates from the majority, the old leader first. */
  readonly minority: readonly string[];
  /** A pending write can block the reads behind it, and so hide that they would be stale. */
  readonly isMinorityReadOnly?: boolean;
  /** Restricts the requests to all nodes. */
  readonly only?: 'reads' | 'nothing';
}

export const NO_FOCUS: Focus = { minority: [] };

export class Workload {
  focus = NO_FOCUS;
  /** For each node, when the latest write or cas that succeeded there began. */
  private readonly writeStartsMs = new Map<string, number>();
  /** The number of writes and cas operations that have succeeded. */
  writeCount = 0;
  /** Nodes that forward no requests serve only while they lead. */
  private servingNode: string | undefined;
  private nextRequestMs = 0;

  constructor(
    private readonly run: Run,
    private readonly nodes: readonly string[],
    private readonly clients: Clients,
    private readonly keys: Keys,
    private readonly random: RandomChoices,
  ) {}

  hasWrittenSince(timeMs: number, nodes = this.nodes): boolean {
    return nodes.some((node) => (this.writeStartsMs.get(node) ?? -1) >= timeMs);
  }

  sendDueRequests(): void {
    const nowMs = this.run.nowMs();
    const latestMs = nowMs + MAX_PAUSE_AFTER_BURST_MS + 4000 / this.run.settings.rate;
    this.nextRequestMs = Math.min(latestMs, Math.max(this.nextRequestMs, nowMs - MAX_BACKLOG_MS));
    while (this.nextRequestMs <= nowMs && this.focus.only !== 'nothing') {
      const freeNodes = this.nodes.filter(
        (node) => this.clients.canSendTo(node) && !this.clients.isBusy(node),
      );
      if (freeNodes.length === 0) return;
      this.sendNextRequest(freeNodes);
    }
  }

  /** Sends a request for every key in use at once, so that a short fault affects many keys. */
  accessEveryKeyAt(node: string, type: 'read' | 'write'): void {
    for (const key of this.keys.activeKeys.slice(0, MAX_BURST_KEYS)) this.send(node, type, key);
  }

  private sendNextRequest(freeNodes: readonly string[]): void {
    const { random, keys, focus } = this;
    const favourite = random.pick([this.servingNode, focus.minority[0], undefined]);
    const node = freeNodes.find((free) => free === favourite) ?? random.pick(freeNodes);
    const isInMinority = focus.minority.includes(node);
    const unreadKeys = !isInMinority && random.chance(0.5) ? keys.unreadKeys() : [];
    if (unreadKeys.length > 0) {
      this.send(node, 'read', random.pick(unreadKeys));
      return;
    }
    const key = keys.pick(random);
    // A write to an unread key would destroy the evidence of a lost write.
    const prefersRead = !isInMinority && keys.isUnread(key) && random.chance(0.6);
    this.send(node, prefersRead ? 'read' : random.pick(OPERATION_TYPES), key);
    // Leaderless protocols conflict only if two nodes work on a key at the same moment.
    if (random.chance(0.15)) this.send(random.pick(freeNodes), random.pick(OPERATION_TYPES), key);
  }

  private send(node: string, wantedType: MaelstromOperation['type'], key: Key): void {
    const { focus, keys } = this;
    if (!this.clients.canSendTo(node)) return;
    // A read always ends as `ok` or `fail`, so every key in the history file can be judged.
    const mustRead =
      key.operationCount === 0 ||
      focus.only === 'reads' ||
      (focus.isMinorityReadOnly === true && focus.minority.includes(node));
    const { epoch } = keys;
    this.nextRequestMs += (2000 * this.random.fraction()) / this.run.settings.rate;
    this.clients.send(node, mustRead ? 'read' : wantedType, key, (operation) => {
      if (operation.type !== 'read') this.noteWrite(operation, key);
      else if (!focus.minority.includes(node)) key.readEpoch = Math.max(key.readEpoch, epoch);
    });
  }

  /** A stale read is most likely right after a write, at a node that has not heard of the write. */
  private noteWrite({ node, startMs }: MaelstromOperation, key: Key): void {
    const { random, focus } = this;
    this.writeCount++;
    this.writeStartsMs.set(node, Math.max(startMs, this.writeStartsMs.get(node) ?? 0));
    this.servingNode = node;
    if (focus.only === 'nothing') return;
    const [oldLeader] = focus.minority;
    if (oldLeader !== undefined && !focus.minority.includes(node) && random.chance(0.6))
      this.send(oldLeader, 'read', key);
    else if (random.chance(0.2)) this.send(random.pick(this.nodes), 'read', key);
  }
}
