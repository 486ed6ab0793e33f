/**
 * Runs your nodes under `paxcheck drive --role cluster`, with a simulated network, clock and disk.
 * TypeScript reads this file's types if `allowJs` is set.
 *
 * Import it before your own code, and only in the program that paxcheck starts. It redirects stdout
 * to stderr, and replaces Math.random, Date, performance.now, AbortSignal.timeout, setTimeout,
 * setInterval and setImmediate, including those of node:timers and node:timers/promises.
 *
 * It cannot control sockets, workers, child processes, asynchronous file access, node:crypto or
 * process.hrtime. Files that you write synchronously in `host.dir` keep every write in a crash, so
 * only `host.disk` reveals a missing sync. All nodes share this process: keep no state in globals.
 *
 * Messages and stored values are copied as JSON. An integer beyond 2^53 - 1 comes back as a bigint,
 * and a smaller one as a number, so apply BigInt() to fields that must always be bigints.
 */
import { createHash } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { createInterface } from 'node:readline';
import nodeTimers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { inspect, promisify } from 'node:util';

/**
 * Handlers may be async. An uncaught error fails the test.
 * @typedef {{
 *   onRequest?(request: Request): unknown,
 *   onMessage?(from: string, body: unknown): unknown,
 *   onCall?(from: string, body: unknown): unknown,
 * }} Node
 */

/**
 * The fields of the driver protocol's `hello`. Without a disk, set `caps: { crash: false }`.
 * @typedef {{ name: string, caps?: Record<string, boolean>, [field: string]: unknown }} Options
 */

/**
 * @typedef {{ value: unknown, op?: string, does?: string, expected?: unknown }} Request
 * @typedef {number | bigint | [counter: number | bigint, owner: string]} Ballot
 * @typedef {{ ballot?: Ballot, value: unknown, slot?: number, chosen?: boolean }} Vote
 * @typedef {{ slot?: number, ops?: string[] }} Entry
 * @typedef {{ id: string, dueMs: number, callback: () => unknown }} Timer
 * @typedef {{ node: string, nodes: string[], dir: string, seed: number }} Init
 * @typedef {{ id: number, node: string } & (
 *   | { command: 'hello' | 'crash' | 'stop' }
 *   | { command: 'init' } & Init
 *   | { command: 'propose' } & Request
 *   | { command: 'deliver', from: string, message: unknown }
 *   | { command: 'fire', timer: string }
 * )} Command
 */

/** A node's view of the world. */
export class Host {
  #incarnation;

  /** @param {Incarnation} incarnation */
  constructor(incarnation) {
    this.#incarnation = incarnation;
    this.id = incarnation.init.node;
    this.nodes = incarnation.init.nodes;
    this.dir = incarnation.init.dir;
    /** Returns a seeded number in [0, 1). */
    this.random = incarnation.random;
    /** @type {Pick<Disk, 'write' | 'read' | 'sync'>} */
    this.disk = incarnation.disk;
    this.report = createReporter(incarnation);
  }

  /** Milliseconds since the run began. The clock advances only when a timer fires. */
  now() {
    return this.#incarnation.nowMs;
  }

  /**
   * Sends a message, which may be lost, duplicated or delayed, even if `to` is this node. The body's
   * keys `rpc` and `rpcReply` are reserved for calls.
   * @param {string} to
   * @param {unknown} body
   */
  send(to, body) {
    this.#incarnation.send(to, body);
  }

  /**
   * Resolves to the result of the peer's `onCall`, or rejects with an error named `TimeoutError`.
   * @param {string} to
   * @param {unknown} body
   * @returns {Promise<unknown>}
   */
  call(to, body, timeoutMs = 1000) {
    return this.#incarnation.call(to, body, timeoutMs);
  }

  /**
   * Sets a timer, which replaces a pending one of the same name.
   * @param {string} name
   * @param {number} ms
   * @param {() => unknown} callback
   */
  setTimer(name, ms, callback) {
    this.#incarnation.setTimer(ms, callback, name);
  }

  /** @param {string} name */
  cancelTimer(name) {
    this.#incarnation.timers.delete(name);
  }
}

/** @param {Incarnation} incarnation */
function createReporter(incarnation) {
  /** @type {(kind: string, fields?: object) => void} */
  const event = (kind, fields) => incarnation.output('events', { kind, ...fields });
  return {
    /** Reports any event of the trace format. */
    event,
    /** @type {(ballot: Ballot, slots?: { slot?: number, from?: number }) => void} */
    prepare: (ballot, slots) => event('prepare', { ballot, ...slots }),
    /** @type {(ballot: Ballot, votes: Vote[], slots?: { slot?: number, from?: number, floor?: number }) => void} */
    promise: (ballot, votes, slots) => event('promise', { ballot, votes, ...slots }),
    /** @type {(ballot: Ballot, value: unknown, entry?: Entry) => void} */
    accept: (ballot, value, entry) => event('accept', { ballot, value, ...entry }),
    /** @type {(ballot: Ballot, value: unknown, entry?: Entry) => void} */
    accepted: (ballot, value, entry) => event('accepted', { ballot, value, ...entry }),
    /** @type {(value: unknown, entry?: Entry) => void} */
    decided: (value, entry) => event('decided', { value, ...entry }),
    /** @type {(slot: number, value: unknown) => void} */
    applied: (slot, value) => event('applied', { slot, value }),
    /** @type {(slot: number, op: string) => void} */
    executed: (slot, op) => event('executed', { slot, op }),
    /** @type {(slot: number, op: string) => void} */
    skipped: (slot, op) => event('skipped', { slot, op }),
    /** @type {(op: string, result?: { slot?: number, value?: unknown, applied?: boolean }) => void} */
    returned: (op, result) => event('returned', { op, ...result }),
    /** @type {(op: string, upto: number) => void} */
    read: (op, upto) => event('read', { op, upto }),
    /** @type {(upto: number) => void} */
    snapshot: (upto) => event('snapshot', { upto }),
    /** @type {(upto: number) => void} */
    trim: (upto) => event('trim', { upto }),
  };
}

/**
 * A crash keeps what was synced before the node's last message or event. That is always possible:
 * the node stopped just after that output, and its later inputs were lost.
 */
class Disk {
  /** @type {Map<string, string>} */
  #written = new Map();
  /** @type {Map<string, string>} */
  #synced = new Map();
  #kept;

  /** @param {Map<string, string>} kept */
  constructor(kept = new Map()) {
    this.#kept = kept;
  }

  /**
   * @param {string} key
   * @param {unknown} value
   */
  write(key, value) {
    this.#written.set(key, toJson(value));
  }

  /**
   * Returns the latest value written, or undefined.
   * @param {string} key
   */
  read(key) {
    const text = this.#written.get(key) ?? this.#synced.get(key) ?? this.#kept.get(key);
    return text === undefined ? undefined : fromJson(text);
  }

  sync() {
    moveEntries(this.#written, this.#synced);
  }

  keepSynced() {
    moveEntries(this.#synced, this.#kept);
  }

  afterCrash() {
    return new Disk(this.#kept);
  }
}

/** @type {(source: Map<string, string>, target: Map<string, string>) => void} */
function moveEntries(source, target) {
  for (const [key, text] of source) target.set(key, text);
  source.clear();
}

/**
 * One life of a node, from a start to a crash. Its tasks wait for its own timers and calls, so they
 * never resume once it is replaced.
 */
class Incarnation {
  /** @type {Node} */
  node = {};
  /** @type {Map<string, Timer>} In the order in which they were set. */
  timers = new Map();
  /** @type {Map<unknown, (reply: unknown) => void>} */
  #calls = new Map();
  #callCount = 0;
  /** @type {{ out: string[], events: string[], timers: Timer[] }} */
  #outputs = { out: [], events: [], timers: [] };

  /**
   * @param {Init} init
   * @param {{ number: number, nowMs: number, disk: Disk }} [previous]
   */
  constructor(init, previous) {
    this.init = init;
    this.number = (previous?.number ?? 0) + 1;
    this.nowMs = previous?.nowMs ?? 0;
    this.disk = previous?.disk.afterCrash() ?? new Disk();
    this.random = createRandom(`${init.seed} ${init.node} ${this.number}`);
  }

  /** @type {(list: 'out' | 'events', item: object) => void} */
  output(list, item) {
    if (this !== running)
      throw new Error(`${this.init.node} acted while it was not running. ${CONTROL_HINT}`);
    this.#outputs[list].push(toJson(item));
    this.disk.keepSynced();
  }

  /** @type {(to: string, message: unknown) => void} */
  send(to, message) {
    this.output('out', { to, message: message ?? null });
  }

  /** @type {(to: string, body: unknown, timeoutMs: number) => Promise<unknown>} */
  call(to, body, timeoutMs) {
    const rpc = `${this.number}.${++this.#callCount}`;
    this.send(to, { rpc, body });
    return new Promise((resolve, reject) => {
      const cancelTimeout = this.setTimer(timeoutMs, () => {
        this.#calls.delete(rpc);
        reject(new DOMException(`${to} did not reply within ${timeoutMs} ms`, 'TimeoutError'));
      });
      this.#calls.set(rpc, (reply) => {
        this.#calls.delete(rpc);
        cancelTimeout();
        resolve(reply);
      });
    });
  }

  /** @type {(from: string, message: unknown) => Promise<void>} */
  async deliver(from, message) {
    const { rpc, rpcReply, body } = /** @type {Record<string, unknown>} */ (message ?? {});
    if (rpcReply !== undefined) this.#calls.get(rpcReply)?.(body);
    else if (rpc !== undefined && this.node.onCall)
      this.send(from, { rpcReply: rpc, body: await this.node.onCall(from, body) });
    else if (this.node.onMessage) await this.node.onMessage(from, message);
    else throw new Error(`The node has no ${rpc === undefined ? 'onMessage' : 'onCall'} handler.`);
  }

  /**
   * Returns a function that cancels the timer.
   * @type {(ms: number, callback: () => unknown, id?: string) => () => void}
   */
  setTimer(ms, callback, id = this.#freeTimerId()) {
    const delayMs = ms > 0 ? Math.min(Math.ceil(ms), MAX_DELAY_MS) : 0;
    const timer = { id, dueMs: this.nowMs + delayMs, callback };
    this.timers.delete(id);
    this.timers.set(id, timer);
    this.#outputs.timers.push(timer);
    return () => {
      if (this.#isPending(timer)) this.timers.delete(id);
    };
  }

  /** paxcheck cannot cancel a timer, but replaces one whose id is used again. */
  #freeTimerId() {
    let number = 1;
    while (this.timers.has(`timeout#${number}`)) number++;
    return `timeout#${number}`;
  }

  /** @param {Timer} timer */
  #isPending(timer) {
    return this.timers.get(timer.id) === timer;
  }

  /**
   * paxcheck fires timers in any order, but JavaScript code may assume that a timer does not
   * overtake an older one that is due no later. So those fire first.
   * @param {string} id
   */
  async fire(id) {
    const fired = this.timers.get(id);
    if (fired === undefined) return;
    const due = [...this.timers.values()].filter(({ dueMs }) => dueMs <= fired.dueMs);
    for (const timer of due.slice(0, due.indexOf(fired) + 1).sort((a, b) => a.dueMs - b.dueMs)) {
      if (!this.#isPending(timer)) continue;
      this.timers.delete(timer.id);
      this.nowMs = Math.max(this.nowMs, timer.dueMs);
      await runUntilIdle(timer.callback);
    }
  }

  /** Returns the fields of the answer as JSON. */
  takeOutputs() {
    const { out, events, timers } = this.#outputs;
    this.#outputs = { out: [], events: [], timers: [] };
    const delays = timers
      .filter((timer) => this.#isPending(timer))
      .map(({ id, dueMs }) => ({ id, after: Math.max(0, dueMs - this.nowMs) }));
    return `"out":[${out.join()}],"events":[${events.join()}],"timers":${toJson(delays)}`;
  }
}

// The driver protocol

const CONTROL_HINT =
  'Wait only for timers and host.call, use files synchronously, and share no state between nodes.';
const MAX_DELAY_MS = 2 ** 31 - 1;
const writeStdout = process.stdout.write.bind(process.stdout);
const realSetImmediate = setImmediate;

/** @type {Incarnation | undefined} The recipient of the current command. */
let running;
/** @type {unknown[]} */
const uncaughtErrors = [];

/**
 * Answers paxcheck's commands, and then ends the process.
 * @param {Options} options
 * @param {(host: Host) => Node} createNode Runs at each start and restart of a node.
 */
export async function serve({ name, caps, ...options }, createNode) {
  const hello = {
    version: 1,
    implementation: { name },
    roles: ['node'],
    complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
    caps: { cluster: true, crash: true, ...caps },
    ...options,
  };
  /** @type {Map<string, Incarnation>} */
  const incarnations = new Map();

  /** @param {Init} init */
  function start(init) {
    const previous = incarnations.get(init.node);
    // Each run has new data folders.
    const incarnation = new Incarnation(
      init,
      previous?.init.dir === init.dir ? previous : undefined,
    );
    incarnations.set(init.node, incarnation);
    running = incarnation;
    incarnation.node = createNode(new Host(incarnation));
    if (incarnation.node instanceof Promise)
      throw new Error('createNode must not be async. Return the node, and let its handlers wait.');
  }

  /** @param {Command} input */
  async function answer(input) {
    const { id } = input;
    running = incarnations.get(input.node);
    switch (input.command) {
      case 'hello':
        return toJson({ id, ...hello });
      case 'init':
        await runUntilIdle(() => start(input));
        return `{"id":${id},"ok":true,${current().takeOutputs()}}`;
      case 'crash':
        return toJson({ id, ok: true });
      case 'propose': {
        const { id: _id, command: _command, node: _node, ...request } = input;
        await runUntilIdle(() => current().node.onRequest?.(request));
        break;
      }
      case 'deliver':
        await runUntilIdle(() => current().deliver(input.from, input.message));
        break;
      case 'fire':
        await current().fire(input.timer);
        break;
      default:
        return toJson({ id, unsupported: true });
    }
    return `{"id":${id},${current().takeOutputs()}}`;
  }

  process.on('uncaughtException', (error) => uncaughtErrors.push(error));
  process.on('unhandledRejection', (error) => uncaughtErrors.push(error));
  for await (const line of createInterface({ input: process.stdin })) {
    const input = /** @type {Command} */ (fromJson(line));
    if (input.command === 'stop') break;
    try {
      writeStdout(`${await answer(input)}\n`);
    } catch (error) {
      const message = (error instanceof Error ? error.stack : undefined) ?? inspect(error);
      writeStdout(`${toJson({ id: input.id, error: { message } })}\n`);
    }
    running = undefined;
  }
  process.exit();
}

function current() {
  if (running) return running;
  throw new Error(`No node is running. Set timers in createNode or in a handler. ${CONTROL_HINT}`);
}

/**
 * Starts a task, and returns when all tasks have ended or wait for an input.
 * @param {() => unknown} task
 */
async function runUntilIdle(task) {
  queueMicrotask(task);
  await new Promise((resolve) => realSetImmediate(resolve));
  if (uncaughtErrors.length > 0) throw uncaughtErrors.splice(0)[0];
  const realIo = process.getActiveResourcesInfo().find((name) => /^(FSReq|TCP|UDP)/.test(name));
  if (realIo) throw new Error(`The node waits for real I/O (${realIo}). ${CONTROL_HINT}`);
}

// JSON with wide integers. The driver protocol reserves strings with this prefix.

const WIDE = '\udfffnumber:';

/** @param {unknown} value */
function toJson(value) {
  try {
    return JSON.stringify(value ?? null);
  } catch {
    return JSON.stringify(value, (_key, /** @type {unknown} */ item) =>
      typeof item === 'bigint' ? `${WIDE}${item}` : item,
    ).replace(/"\\udfffnumber:(-?\d+)"/g, '$1');
  }
}

/** @type {(text: string) => unknown} */
function fromJson(text) {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const stringOrNumber = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;
  const marked = text.replace(stringOrNumber, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${WIDE}${token}"` : token,
  );
  return JSON.parse(marked, (_key, /** @type {unknown} */ item) =>
    typeof item === 'string' && item.startsWith(WIDE) ? BigInt(item.slice(WIDE.length)) : item,
  );
}

// Replacements for Node's random numbers, clocks and timers

/** @param {string} seed */
function createRandom(seed) {
  let count = 0;
  return () =>
    createHash('sha256').update(`${seed} ${count++}`).digest().readUIntBE(0, 6) / 2 ** 48;
}

/** The handle that setTimeout returns. */
class Timeout {
  #schedule;
  #cancel;
  #isClosed = false;

  /**
   * @param {() => unknown} callback
   * @param {number} ms
   */
  constructor(callback, ms, repeats = false) {
    const incarnation = current();
    // As in Node, the least delay is 1 ms, so a loop that polls the clock ends.
    this.#schedule = () =>
      incarnation.setTimer(ms >= 1 ? ms : 1, () => {
        if (repeats) this.refresh();
        callback();
      });
    this.#cancel = this.#schedule();
  }

  refresh() {
    this.#cancel();
    if (!this.#isClosed) this.#cancel = this.#schedule();
    return this;
  }

  close() {
    this.#isClosed = true;
    this.#cancel();
  }

  ref = () => this;
  unref = () => this;
}

/** @typedef {{ signal?: AbortSignal | undefined }} Abortable */

/** @type {(ms: number, value?: unknown, options?: Abortable) => Promise<unknown>} */
function sleep(ms, value, { signal } = {}) {
  return new Promise((resolve, reject) => {
    const timeout = new Timeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, ms);
    function abort() {
      timeout.close();
      reject(new DOMException('The operation was aborted', 'AbortError'));
    }
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort);
  });
}

function replaceTimers() {
  /** @typedef {(...args: unknown[]) => unknown} Callback */
  /** @param {unknown} timeout */
  const clear = (timeout) => {
    if (timeout instanceof Timeout) timeout.close();
  };
  const withCallbacks = {
    /** @type {(callback: Callback, ms: number, ...args: unknown[]) => Timeout} */
    setTimeout: (callback, ms, ...args) => new Timeout(() => callback(...args), ms),
    /** @type {(callback: Callback, ms: number, ...args: unknown[]) => Timeout} */
    setInterval: (callback, ms, ...args) => new Timeout(() => callback(...args), ms, true),
    /** @type {(callback: Callback, ...args: unknown[]) => Timeout} */
    setImmediate: (callback, ...args) => new Timeout(() => callback(...args), 0),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  const withPromises = {
    setTimeout: sleep,
    setImmediate: sleep.bind(null, 0),
    /** @param {Parameters<typeof sleep>} args */
    async *setInterval(...args) {
      for (;;) yield await sleep(...args);
    },
    scheduler: {
      /** @type {(ms: number, options?: Abortable) => Promise<unknown>} */
      wait: (ms, options) => sleep(ms, undefined, options),
      yield: () => sleep(0),
    },
  };
  Object.assign(withCallbacks.setTimeout, { [promisify.custom]: withPromises.setTimeout });
  Object.assign(withCallbacks.setImmediate, { [promisify.custom]: withPromises.setImmediate });
  Object.assign(globalThis, withCallbacks);
  Object.assign(nodeTimers, withCallbacks);
  Object.assign(timerPromises, withPromises);
  syncBuiltinESMExports();
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    current().setTimer(ms, () => controller.abort(new DOMException('Timed out', 'TimeoutError')));
    return controller.signal;
  };
}

function replaceClocks() {
  // Code often takes the time 0 for "never".
  const epochMs = Date.UTC(2020, 0, 1);
  performance.now = () => running?.nowMs ?? 0;
  Date.now = () => epochMs + performance.now();
  globalThis.Date = new Proxy(Date, {
    construct(RealDate, args, target) {
      /** @type {unknown} */
      const date = Reflect.construct(RealDate, args.length > 0 ? args : [Date.now()], target);
      return /** @type {Date} */ (date);
    },
  });
}

const randomDuringImports = createRandom('');
Math.random = () => (running?.random ?? randomDuringImports)();
process.stdout.write = process.stderr.write.bind(process.stderr);
replaceTimers();
replaceClocks();
