/** A server's replica: it executes the decided batches in slot order, and each request once. */

import type { Acceptor } from './acceptor.js';
import {
  type Answer,
  type Batch,
  type Command,
  type Environment,
  type Snapshot,
  batchFields,
  requestId,
} from './messages.js';

export class Replica {
  /** The last slot that the state reflects. */
  lastSlot = 0;
  /** The clients that wait for an answer from this server. */
  readonly waitingClients = new Set<string>();
  private data = new Map<string, string>();
  private answers = new Map<string, Answer>();
  private readonly decisions: Map<number, Batch>;

  constructor(
    private readonly env: Environment,
    private readonly disk: Acceptor,
  ) {
    this.decisions = env.settings.storesDecisions ? disk.decisions : new Map<number, Batch>();
    this.restore(disk.snapshot);
    this.applyDecisions();
  }

  onDecide(slot: number, batch: Batch): void {
    if (slot <= this.lastSlot || this.decisions.has(slot)) return;
    this.decisions.set(slot, batch);
    this.env.log('decided', { slot, ...batchFields(batch) });
    this.applyDecisions();
  }

  onSnapshot(snapshot: Snapshot): void {
    if (snapshot.lastSlot <= this.lastSlot) return;
    this.restore(snapshot);
    this.saveAndTrim(snapshot);
    this.applyDecisions();
  }

  onCatchUp(peer: string, from: number): void {
    const { snapshot } = this.disk;
    if (from <= snapshot.lastSlot) this.env.send(peer, { kind: 'snapshot', snapshot });
    for (const [slot, batch] of this.decisions)
      if (slot >= from) this.env.send(peer, { kind: 'decide', slot, batch });
  }

  private applyDecisions(): void {
    for (let batch; (batch = this.decisions.get(this.lastSlot + 1)) !== undefined;) {
      const slot = ++this.lastSlot;
      for (const command of batch) this.applyCommand(slot, command);
      this.env.log('applied', { slot, ...batchFields(batch) });
      if (slot - this.disk.snapshot.lastSlot >= this.env.settings.slotsPerSnapshot)
        this.saveAndTrim({
          lastSlot: slot,
          data: new Map(this.data),
          answers: new Map(this.env.bug === 'table-not-in-snapshot' ? [] : this.answers),
        });
    }
  }

  private applyCommand(slot: number, command: Command): void {
    const { client, sequence } = command;
    const op = requestId(command);
    let answer = this.env.bug === 'no-duplicate-table' ? undefined : this.answers.get(client);
    if (answer !== undefined && sequence <= answer.sequence) this.env.log('skipped', { slot, op });
    else {
      answer = { sequence, slot, result: this.execute(command) };
      this.answers.set(client, answer);
      this.env.log('executed', { slot, op, result: answer.result });
    }
    if (!this.waitingClients.delete(client)) return;
    if (this.env.settings.logsAtServers && answer.sequence === sequence)
      this.env.log('returned', { op, slot: answer.slot });
    this.env.send(client, { kind: 'reply', answer });
  }

  private execute({ action, key, argument }: Command): string {
    const current = this.data.get(key) ?? '';
    if (action === 'get') return current;
    this.data.set(key, action === 'put' ? argument : current + argument);
    return 'ok';
  }

  private restore({ lastSlot, data, answers }: Snapshot): void {
    this.lastSlot = lastSlot;
    this.data = new Map(data);
    this.answers = new Map(answers);
  }

  private saveAndTrim(snapshot: Snapshot): void {
    this.disk.saveAndTrim(snapshot);
    for (const slot of this.decisions.keys())
      if (slot <= snapshot.lastSlot) this.decisions.delete(slot);
  }
}
