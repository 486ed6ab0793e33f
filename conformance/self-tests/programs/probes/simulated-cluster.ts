// Runs the probes on simulated sockets, by playing paxcheck's part of the driver protocol.

import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { type Cluster, NO_ANSWER, NODES, type NodeName } from './cluster.js';
import { LineProcess } from './line-process.js';

/** Longer than a timeout that a network layer might plausibly impose. */
const PAUSE_MS = 300_000;
const MAX_ANSWER_BYTES = 2 ** 20;
const MAX_INPUTS_PER_WAIT = 2000;

export interface Faults {
  /** Returns the index of the next message to deliver, or `count` to let a timer fire first. */
  choose?(count: number): number;
  /** Delivers each message twice, and before each operation all earlier ones, even the lost. */
  repeats?: boolean;
  /** Receives the position of a message among all that were sent, from 0. */
  loses?(position: number): boolean;
}

interface Envelope {
  from: NodeName;
  to: NodeName;
  message: unknown;
}

interface Answer {
  error?: { message: string };
  uncaught?: string;
  caps?: { cluster?: boolean; crash?: boolean };
  out?: Omit<Envelope, 'from'>[];
  events?: { kind: string; value?: unknown }[];
  timers?: { id: string; after?: number }[];
}

/** The adapter's processes, which serve many scenarios. */
export class Adapter {
  private readonly processes = new Map<NodeName, LineProcess>();
  private lastId = 0;

  constructor(
    private readonly command: string[],
    private readonly folder: string,
    readonly disksFolder: string = folder,
  ) {}

  async ask(node: NodeName, command: object): Promise<Answer> {
    if (!this.processes.has(node)) {
      this.processes.set(node, new LineProcess(this.command, this.folder));
      await this.ask(node, { command: 'hello', versions: [1], node: undefined });
    }
    const adapter = this.processes.get(node)!;
    adapter.write(JSON.stringify({ id: ++this.lastId, node, ...command }));
    const line = await adapter.read();
    if (line.length > MAX_ANSWER_BYTES)
      throw new Error(`${node} answered with ${line.length} bytes.`);
    const answer = JSON.parse(line) as Answer;
    const failure = answer.error?.message ?? answer.uncaught;
    if (failure === undefined) return answer;
    await this.stop();
    throw new Error(`${node}: ${failure}\n${adapter.stderr}`);
  }

  async stop(): Promise<void> {
    for (const adapter of this.processes.values()) await adapter.kill();
    this.processes.clear();
  }
}

export class SimulatedCluster implements Cluster {
  sentCount = 0;
  private nowMs = 0;
  private isHolding = false;
  private readonly folder: string;
  private readonly running = new Set<NodeName>();
  private readonly inFlight: Envelope[] = [];
  private readonly past: Envelope[] = [];
  private timers: { node: NodeName; id: string; dueMs: number }[] = [];
  private readonly printed: Record<NodeName, string[]> = { n1: [], n2: [] };

  constructor(
    private readonly adapter: Adapter,
    private readonly faults: Faults,
  ) {
    this.folder = mkdtempSync(join(adapter.disksFolder, 'disks-'));
  }

  async start(node: NodeName): Promise<void> {
    const dir = join(this.folder, node);
    mkdirSync(dir, { recursive: true });
    this.running.add(node);
    await this.step(node, {
      command: 'init',
      nodes: NODES,
      role: 'node',
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      dir,
      seed: 1,
    });
  }

  async kill(node: NodeName): Promise<void> {
    this.running.delete(node);
    this.timers = this.timers.filter((timer) => timer.node !== node);
    await this.adapter.ask(node, { command: 'crash' });
  }

  async begin(node: NodeName, operation: string): Promise<void> {
    if (this.faults.repeats) for (const old of [...this.past]) await this.deliver(old);
    await this.step(node, { command: 'propose', value: operation });
    if (!this.isHolding) await this.runUntil(() => this.inFlight.length === 0);
  }

  async result(node: NodeName): Promise<string> {
    const lines = this.printed[node];
    await this.runUntil(() => lines.length > 0 && (this.isHolding || this.inFlight.length === 0));
    return lines.shift() ?? NO_ANSWER;
  }

  pause(): Promise<void> {
    return this.runUntil(() => false);
  }

  hold(): void {
    this.isHolding = true;
  }

  /** Gives up after a pause. */
  private async runUntil(isDone: () => boolean): Promise<void> {
    const endMs = this.nowMs + PAUSE_MS;
    for (let inputs = 0; !isDone(); inputs++) {
      if (inputs > MAX_INPUTS_PER_WAIT) throw new Error('The nodes never come to rest.');
      const [envelope] = this.inFlight.splice(this.faults.choose?.(this.inFlight.length) ?? 0, 1);
      if (envelope !== undefined) {
        this.past.push(envelope);
        await this.deliver(envelope);
        if (this.faults.repeats) await this.deliver(envelope);
        continue;
      }
      const timer = this.timers.sort((a, b) => a.dueMs - b.dueMs)[0];
      if (timer !== undefined && timer.dueMs <= endMs) {
        this.nowMs = timer.dueMs;
        this.timers.shift();
        await this.step(timer.node, { command: 'fire', timer: timer.id });
      } else if (this.inFlight.length === 0) {
        this.nowMs = endMs;
        return;
      }
    }
  }

  private async deliver({ from, to, message }: Envelope): Promise<void> {
    if (this.running.has(to)) await this.step(to, { command: 'deliver', from, message });
  }

  private async step(node: NodeName, command: object): Promise<void> {
    const { out = [], events = [], timers = [] } = await this.adapter.ask(node, command);
    for (const sent of out) {
      const isLost = this.faults.loses?.(this.sentCount);
      this.sentCount++;
      (isLost ? this.past : this.inFlight).push({ from: node, ...sent });
    }
    for (const { value } of events) this.printed[node].push(String(value));
    for (const { id, after = 0 } of timers) {
      this.timers = this.timers.filter((timer) => timer.node !== node || timer.id !== id);
      this.timers.push({ node, id, dueMs: this.nowMs + after });
    }
  }
}
