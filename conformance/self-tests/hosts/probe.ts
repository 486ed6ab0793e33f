// Plays paxcheck's part of the driver protocol, and hides how a host names and groups its timers.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { FileOperation } from '../../../src/trace/wire/wire.js';
import { OTHER_LOCALE_ENV } from './locale.js';

export const NODES = ['n1', 'n2', 'n3'];
const HANG_MS = 60_000;

/** README.md lists the steps. */
export type Step = { do: string } & Record<string, unknown>;

export interface Answer {
  id: number;
  ok?: boolean;
  refused?: boolean;
  unsynced?: boolean;
  settings?: { name: string; value: unknown; index: number }[];
  unsupported?: boolean;
  error?: { message: string; hostLimit?: boolean };
  uncaught?: string;
  files?: FileOperation[];
  lines?: { out?: number; printed?: string; fired?: true; stack: string[] }[];
  out: { to: string; message: unknown }[];
  events: unknown[];
  timers: { id: string; after?: number }[];
  /** The bodies of the messages in `out`. */
  messages: unknown[];
}

export class Probe {
  readonly n1 = new ProbeNode(this, 'n1');
  readonly n2 = new ProbeNode(this, 'n2');
  readonly n3 = new ProbeNode(this, 'n3');
  hello: Record<string, unknown> = {};
  seed = 1;
  /** As in paxcheck, each run has new data folders. */
  runFolder = '';
  /** The latest answer, as the host wrote it. */
  lastLine = '';
  private lastId = 0;
  private readonly child: ChildProcess;
  private readonly lines: AsyncIterator<string>;

  constructor(
    command: string,
    private readonly folder: string,
  ) {
    // Unlike a pipe, a file shows whether a print was flushed before the answer.
    const stderr = openSync(join(folder, 'stderr'), 'w');
    this.child = spawn('bash', ['-c', command], {
      cwd: folder,
      env: OTHER_LOCALE_ENV,
      stdio: ['pipe', 'pipe', stderr],
    });
    closeSync(stderr);
    this.child.stdin!.on('error', () => this.stop());
    this.lines = createInterface({ input: this.child.stdout! })[Symbol.asyncIterator]();
  }

  get stderr(): string {
    return readFileSync(join(this.folder, 'stderr'), 'utf8');
  }

  /** Sends a command, in which a bigint or a string such as 'number:1.0' is written as a number. */
  async ask(command: object): Promise<Answer> {
    const text = JSON.stringify({ id: ++this.lastId, ...command }, (_key, value: unknown) =>
      typeof value === 'bigint' ? `number:${value}` : value,
    ).replaceAll(/"number:(-?[\d.]+)"/g, '$1');
    this.child.stdin!.write(`${text}\n`);
    const watchdog = setTimeout(() => this.stop(), HANG_MS);
    const line = await this.lines.next();
    clearTimeout(watchdog);
    assert(line.done !== true, `No answer to ${text}\n${this.stderr}`);
    this.lastLine = line.value;
    const fields = JSON.parse(line.value) as Partial<Answer> & { id: number };
    assert.equal(fields.id, this.lastId);
    const messages = (fields.out ?? []).map(({ message }) => message);
    return { out: [], events: [], timers: [], ...fields, messages };
  }

  async newRun(seed = 1, nodes = [this.n1, this.n2, this.n3]): Promise<void> {
    if (this.lastId === 0)
      this.hello = { ...(await this.ask({ command: 'hello', versions: [1] })) };
    this.seed = seed;
    this.runFolder = mkdtempSync(join(this.folder, 'disk-'));
    for (const name of NODES) mkdirSync(join(this.runFolder, name));
    for (const node of nodes) {
      node.setSynchronized(false);
      await node.init();
    }
  }

  stop(): void {
    this.child.stdin!.destroy();
    this.child.kill('SIGKILL');
  }
}

export class ProbeNode {
  /** When each timer that paxcheck would hold is due. */
  readonly timers = new Map<string, number>();
  nowMs = 0;
  /** The time of the latest input, once the node's clock follows `nowMs`. */
  private inputTimeMs: number | undefined;

  constructor(
    private readonly probe: Probe,
    private readonly name: string,
  ) {}

  /** As in paxcheck, the pending timers become due. */
  setSynchronized(isSynchronized: boolean): void {
    this.inputTimeMs = isSynchronized ? this.nowMs : undefined;
    for (const timer of this.timers.keys()) this.timers.set(timer, this.nowMs);
  }

  /** Sends a command to this node, and throws if the answer is an error. */
  async ask(command: string, fields: object = {}): Promise<Answer> {
    let elapsed: number | undefined;
    if (this.inputTimeMs !== undefined && command !== 'crash' && command !== 'state')
      [elapsed, this.inputTimeMs] = [this.nowMs - this.inputTimeMs, this.nowMs];
    const answer = await this.probe.ask({ command, node: this.name, elapsed, ...fields });
    if (answer.error?.hostLimit)
      throw new Error(`The host reached a limit: ${answer.error.message}`);
    if (answer.error) throw new Error(`The host answered with an error: ${answer.error.message}`);
    for (const { id, after = 0 } of answer.timers) this.timers.set(id, this.nowMs + after);
    return answer;
  }

  async init(fields: object = {}): Promise<void> {
    this.timers.clear();
    const { ok, out, events } = await this.ask('init', {
      nodes: NODES,
      role: 'node',
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      dir: join(this.probe.runFolder, this.name),
      seed: this.probe.seed,
      ...fields,
    });
    assert.deepEqual({ ok, out, events }, { ok: true, out: [], events: [] });
  }

  async crash(fields: object = {}): Promise<void> {
    const { id } = await this.ask('crash', fields);
    assert.deepEqual(JSON.parse(this.probe.lastLine), { id, ok: true });
  }

  async restart(): Promise<void> {
    await this.crash();
    await this.init();
  }

  /** Like the methods below, returns the bodies of the messages that the node sends. */
  async run(...steps: Step[]): Promise<unknown[]> {
    return (await this.ask('propose', { value: steps })).messages;
  }

  async deliver(from: string, message: unknown): Promise<unknown[]> {
    return (await this.ask('deliver', { from, message })).messages;
  }

  /** Lets time pass, and fires the timers that become due. */
  async wait(ms: number): Promise<unknown[]> {
    const endMs = this.nowMs + ms;
    const messages = await this.fireAll('earliest', endMs);
    this.nowMs = endMs;
    return messages;
  }

  /** Fires timers until none is left that is due by `endMs`. */
  async fireAll(first: 'earliest' | 'latest' = 'earliest', endMs = Infinity): Promise<unknown[]> {
    const messages: unknown[] = [];
    for (let fired = 0; this.timers.size > 0; fired++) {
      assert(fired < 1000, 'The node never stops setting timers.');
      const byTime = [...this.timers].sort((a, b) => a[1] - b[1]);
      const [timer, dueMs] = byTime.at(first === 'earliest' ? 0 : -1)!;
      if (dueMs > endMs) break;
      this.timers.delete(timer);
      this.nowMs = Math.max(this.nowMs, dueMs);
      messages.push(...(await this.ask('fire', { timer })).messages);
    }
    return messages;
  }
}
