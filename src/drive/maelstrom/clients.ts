/**
 * The clients of one round. As in Maelstrom, a client talks to one node and has one request pending
 * at most. A new client joins whenever a node's clients are all waiting, so an unreachable node
 * takes no load away from the others.
 */

import type { RandomChoices } from '../../base/random-choices.js';
import type { Key } from './keys.js';
import type { Message, Network } from './network/types.js';
import { type Completion, type Counts, interpretReply, newCounts } from './replies.js';
import type { Run } from './run.js';
import type { MaelstromOperation } from './types.js';

/** Retries wait a random time up to this limit, so that requests that collided drift apart. */
const MAX_BACKOFF_MS = 300;
const RECENT_MS = 1000;
const MAX_ERROR_CODES = 100;

interface Client {
  readonly name: string;
  /** The client's process number in the history file. */
  process: number;
  requestCount: number;
}

interface NodeClients {
  readonly idleClients: Client[];
  /** In the order of their start. */
  readonly pending: Set<MaelstromOperation>;
  /** When the node gets its next request, if it is slow to answer. */
  retryAtMs: number;
  /** Set if a request timed out while all clients were waiting, and none has been sent since. */
  isBackingOff: boolean;
}

export class Clients {
  readonly counts = newCounts();
  /** Each operation is also counted in the period in which it began. */
  periodCounts: Counts = newCounts();
  private readonly clientsByNode = new Map<string, NodeClients>();
  private readonly pendingCalls = new Set<Promise<void>>();
  private readonly concurrency: number;

  constructor(
    private readonly run: Run,
    private readonly network: Network,
    private readonly random: RandomChoices,
  ) {
    this.concurrency = run.settings.concurrencyFor(network.nodeIds.length);
    for (const node of network.nodeIds)
      this.clientsByNode.set(node, {
        idleClients: [],
        pending: new Set(),
        retryAtMs: 0,
        isBackingOff: false,
      });
  }

  get pendingCount(): number {
    return this.pendingCalls.size;
  }

  canSendTo(node: string): boolean {
    return (
      this.pendingCount < this.concurrency &&
      this.clientsByNode.get(node)!.pending.size < this.concurrency / this.clientsByNode.size
    );
  }

  /**
   * A slow or unreachable node gets only a few requests a second, so that it does not drown in them.
   * Old requests do not count: they were probably lost, and the node may be healthy again.
   */
  isBusy(node: string): boolean {
    const { pending, retryAtMs, isBackingOff } = this.clientsByNode.get(node)!;
    const nowMs = this.run.nowMs();
    const { busyRequestCount } = this.run.settings;
    if (nowMs >= retryAtMs) return false;
    if (isBackingOff) return true;
    if (pending.size < busyRequestCount) return false;
    return [...pending].at(-busyRequestCount)!.startMs > nowMs - RECENT_MS;
  }

  /** Sends a request. Each value is written only once, so a read identifies its write. */
  send(
    node: string,
    type: MaelstromOperation['type'],
    key: Key,
    onSuccess: (operation: MaelstromOperation) => void,
  ): void {
    const { run, periodCounts } = this;
    const nodeClients = this.clientsByNode.get(node)!;
    const client = nodeClients.idleClients.shift() ?? this.newClient();
    const value = type === 'read' ? null : run.newValue();
    const from = type === 'cas' ? (key.likelyValue ?? run.newValue()) : undefined;
    const operation = run.history.invoke(client.process, {
      client: client.name,
      messageId: ++client.requestCount,
      node,
      type,
      key: key.id,
      value,
      ...(from !== undefined && { from }),
      startMs: run.nowMs(),
    });
    key.operationCount++;
    key.pendingCount++;
    nodeClients.pending.add(operation);
    nodeClients.retryAtMs = this.drawRetryTime();
    nodeClients.isBackingOff = false;
    const fields = { read: {}, write: { value }, cas: { from, to: value } }[type];
    const call = this.network
      .call(client.name, node, { type, key: key.id, ...fields }, run.settings.timeoutMs)
      .then((reply) => {
        const completion = interpretReply(type, reply?.body);
        run.history.complete(client.process, operation, completion, run.nowMs());
        for (const counts of [run.counts, this.counts, periodCounts])
          counts[completion.countedAs]++;
        this.noteError(completion);
        if (reply !== undefined) this.noteMalformed(reply, completion);
        // In a Jepsen history, a process ends with its first operation of unknown outcome.
        if (completion.outcome === 'info') {
          client.process = run.newProcess();
          key.unknownCount++;
        }
        // With few clients, the fixed timeout would otherwise set the period of the retries.
        if (reply === undefined && !this.canSendTo(node)) {
          nodeClients.retryAtMs = this.drawRetryTime();
          nodeClients.isBackingOff = true;
        }
        key.pendingCount--;
        nodeClients.pending.delete(operation);
        nodeClients.idleClients.push(client);
        this.pendingCalls.delete(call);
        if (completion.outcome !== 'ok') return;
        run.succeededTypes.add(type);
        key.likelyValue = completion.readValue ?? value ?? undefined;
        onSuccess(operation);
      });
    this.pendingCalls.add(call);
  }

  /** Resolves when every pending operation is recorded. Closing the network ends them at once. */
  async settle(): Promise<void> {
    await Promise.all(this.pendingCalls);
  }

  private drawRetryTime(): number {
    return this.run.nowMs() + MAX_BACKOFF_MS * this.random.fraction();
  }

  private noteError({ error, outcome }: Completion): void {
    if (error === undefined || outcome === 'ok') return;
    const { errorsByCode } = this.run;
    const known = errorsByCode.get(error.code);
    if (known !== undefined) known.count++;
    else if (errorsByCode.size < MAX_ERROR_CODES)
      errorsByCode.set(error.code, { count: 1, text: error.text });
  }

  private noteMalformed(reply: Message, { malformed }: Completion): void {
    if (malformed === undefined) return;
    const { irregularReplies } = this.run;
    const text = reply.text.slice(0, 300);
    irregularReplies.malformed++;
    irregularReplies.firstMalformed ??= text;
    if (malformed === 'value') this.run.firstMistypedRead ??= text;
  }

  private newClient(): Client {
    return { name: this.run.newClientName(), process: this.run.newProcess(), requestCount: 0 };
  }
}
