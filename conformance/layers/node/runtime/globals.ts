/**
 * All starts share one realm, so that `instanceof` works on what Node returns. Each has its own
 * `process`, `console` and HTTP agents, and its own view of the shared objects.
 */

import { createHook } from 'node:async_hooks';
import diagnostics from 'node:diagnostics_channel';
import dns from 'node:dns';
import net from 'node:net';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { type Dispatcher, separateDispatcher } from '../network/pools.js';
import { real } from '../real.js';
import { perStart } from '../start.js';
import { terminal } from './console.js';
import { ownProcess } from './process.js';
import { enterShared, leaveShared, watchObject, watchRegistrations } from './shared.js';

type Constructor = new (options: unknown) => Dispatcher;

const DISPATCHER = Symbol.for('undici.globalDispatcher.2');
const OLDER_DISPATCHER = Symbol.for('undici.globalDispatcher.1');

/** The long timeouts of `fetch` would share one timer among all nodes. */
const NO_TIMEOUTS = { headersTimeout: 0, bodyTimeout: 0, connect: { timeout: 0 } };

/** Node's defaults that a program reads and sets through a pair of functions. */
const DEFAULTS: readonly (readonly [read: () => unknown, write: (value: never) => void])[] = [
  [dns.getDefaultResultOrder, dns.setDefaultResultOrder],
  [net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily],
  [net.getDefaultAutoSelectFamilyAttemptTimeout, net.setDefaultAutoSelectFamilyAttemptTimeout],
  ...[false, true].map(
    (isObjectMode) =>
      [
        () => stream.getDefaultHighWaterMark(isObjectMode),
        (size: number) => stream.setDefaultHighWaterMark(isObjectMode, size),
      ] as const,
  ),
];

/** Presents them as the properties of an object. */
const defaults = {};
for (const [index, [get, set]] of DEFAULTS.entries())
  Object.defineProperty(defaults, index, { get, set });

/** Node does not export the classes behind `fetch`. */
const classOf = (key: symbol): Constructor =>
  (Reflect.get(globalThis, key) as object).constructor as Constructor;

let classes: { Agent: Constructor; OlderAgent: Constructor };

/** Node loads `fetch` and `WebSocket` at their first use. */
function loadWebClients(): void {
  const crypto = real.process.getBuiltinModule('node:crypto');
  const { randomFillSync } = crypto;
  // All nodes' WebSockets take their masks from one pool, so those must all be the same.
  Object.assign(crypto, { randomFillSync: (pool: Buffer) => pool.fill(0) });
  new Headers().has('x');
  Object.assign(crypto, { randomFillSync });
}

function watchListeners(): void {
  const ignore = (): void => undefined;
  // A channel changes its class while it has subscribers.
  const channel = diagnostics.channel('paxcheck');
  channel.subscribe(ignore);
  const activeChannel = Object.getPrototypeOf(channel) as object;
  watchRegistrations(activeChannel, 'subscribe', 'unsubscribe');
  watchRegistrations(activeChannel, 'bindStore', 'unbindStore');
  watchRegistrations(Object.getPrototypeOf(createHook({})) as object, 'enable', 'disable');
  watchRegistrations(PerformanceObserver.prototype, 'observe', 'disconnect');
}

/** Call it once the layer has replaced all that it does. */
export function prepareGlobals(): void {
  loadWebClients();
  classes = { Agent: classOf(DISPATCHER), OlderAgent: classOf(OLDER_DISPATCHER) };
  watchListeners();
}

const own = perStart(() => {
  const http = real.process.getBuiltinModule('node:http');
  const dispatcher = new classes.Agent(NO_TIMEOUTS);
  const replaced = {
    process: ownProcess(),
    console: terminal().console,
    [DISPATCHER]: dispatcher,
    [OLDER_DISPATCHER]: new classes.OlderAgent(dispatcher),
  };
  watchObject(globalThis, Reflect.ownKeys(replaced));
  for (const object of [Math, JSON, Date, Error, Buffer, performance, crypto, navigator])
    watchObject(object);
  for (const object of [sessionStorage, inspect.defaultOptions, defaults, http])
    watchObject(object);
  http.globalAgent = new http.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 });
  return replaced;
});

const directDispatcher = perStart(() => new classes.Agent(NO_TIMEOUTS));

export function enterGlobals(): void {
  const replaced = own();
  enterShared();
  Object.assign(globalThis, replaced);
  // The program may have set a dispatcher of its own.
  separateDispatcher(replaced[DISPATCHER], directDispatcher);
  // `util.parseArgs` reads these.
  real.process.argv = ownProcess().argv;
}

/** The start's `process` stays, so that a stray callback cannot reach the real one. */
export function leaveGlobals(): void {
  const replaced = own();
  leaveShared();
  for (const key of Reflect.ownKeys(replaced))
    Reflect.set(replaced, key, Reflect.get(globalThis, key));
}
