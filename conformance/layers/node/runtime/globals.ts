/**
 * All starts share one realm, so that `instanceof` works on what Node returns. Each has its own
 * `process`, `console` and HTTP agents, and its own view of the shared objects.
 */

import { createHook } from 'node:async_hooks';
import diagnostics from 'node:diagnostics_channel';
import dns from 'node:dns';
import type * as Http from 'node:http';
import net from 'node:net';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { type Dispatcher, separateDispatcher } from '../network/pools.js';
import { real } from '../real.js';
import { perStart } from '../start.js';
import { terminal } from './console.js';
import { ownProcess } from './process.js';
import {
  enterShared,
  ignoreKeys,
  leaveShared,
  watchDefinitions,
  watchObject,
  watchOnUse,
  watchRegistrations,
} from './shared.js';

type Constructor = new (options: unknown) => Dispatcher;

const DISPATCHER = Symbol.for('undici.globalDispatcher.2');
const OLDER_DISPATCHER = Symbol.for('undici.globalDispatcher.1');

const globals = globalThis as typeof globalThis &
  Record<typeof DISPATCHER | typeof OLDER_DISPATCHER, Dispatcher>;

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
  Object.defineProperty(defaults, `default${index}`, { get, set });
Object.seal(defaults);

/** Node does not export the classes behind `fetch`. */
const classOf = (dispatcher: Dispatcher): Constructor => dispatcher.constructor as Constructor;

let classes: { Agent: Constructor; OlderAgent: Constructor };
let http: typeof Http;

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
  classes = { Agent: classOf(globals[DISPATCHER]), OlderAgent: classOf(globals[OLDER_DISPATCHER]) };
  http = real.process.getBuiltinModule('node:http');
  watchListeners();
  watchDefinitions();
  ignoreKeys(globalThis, ['process', 'console', DISPATCHER, OLDER_DISPATCHER]);
  ignoreKeys(http, ['globalAgent']);
  // Merely to list the keys of `sessionStorage` takes a query of SQLite.
  for (const name of ['sessionStorage', 'navigator']) watchOnUse(name);
}

const own = perStart(() => {
  // `Date` is a proxy, and so is slower to read than the class behind it.
  for (const object of [globalThis, Math, JSON, Date.prototype.constructor, Error, Buffer])
    watchObject(object);
  for (const object of [performance, crypto, inspect.defaultOptions, defaults]) watchObject(object);
  const dispatcher = new classes.Agent(NO_TIMEOUTS);
  return {
    process: ownProcess(),
    console: terminal().console,
    dispatcher,
    olderDispatcher: new classes.OlderAgent(dispatcher),
    agent: new http.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }),
  };
});

const directDispatcher = perStart(() => new classes.Agent(NO_TIMEOUTS));

/** V8 sets a global far faster in a statement of its own than in a loop. */
export function enterGlobals(): void {
  const state = own();
  enterShared();
  globals.process = state.process;
  globals.console = state.console;
  globals[DISPATCHER] = state.dispatcher;
  globals[OLDER_DISPATCHER] = state.olderDispatcher;
  http.globalAgent = state.agent;
  // The program may have set a dispatcher of its own.
  separateDispatcher(state.dispatcher, directDispatcher);
  // `util.parseArgs` reads these.
  real.process.argv = ownProcess().argv;
}

/** The start's `process` stays, so that a stray callback cannot reach the real one. */
export function leaveGlobals(): void {
  const state = own();
  leaveShared();
  state.process = globals.process;
  state.console = globals.console;
  state.dispatcher = globals[DISPATCHER];
  state.olderDispatcher = globals[OLDER_DISPATCHER];
  state.agent = http.globalAgent;
}
