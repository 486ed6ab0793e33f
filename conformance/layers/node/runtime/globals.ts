/**
 * All starts share one realm, so that `instanceof` works on what Node returns. Each has its own
 * `process`, `console`, HTTP agents, and the globals that it sets. Those are in place during its steps.
 */

import type * as Http from 'node:http';
import { compileFunction } from 'node:vm';
import { real } from '../real.js';
import { perStart } from '../start.js';
import { terminal } from './console.js';
import { ownProcess } from './process.js';

type Constructor = new (options: unknown) => object;

const DISPATCHER = Symbol.for('undici.globalDispatcher.2');
const OLDER_DISPATCHER = Symbol.for('undici.globalDispatcher.1');

/** The long timeouts of `fetch` would share one timer among all nodes. */
const NO_TIMEOUTS = { headersTimeout: 0, bodyTimeout: 0, connect: { timeout: 0 } };

const commonKeys = new Set<PropertyKey>();

/** Node's own globals, and what each start finds under them. */
let common: { keys: PropertyKey[]; values: unknown[]; read: () => unknown[] };

/** Every step reads these globals, which V8 does far faster if the code names each. */
function compileReader(keys: readonly PropertyKey[]): () => unknown[] {
  const reads = keys.map(
    (key, index) => `global[${typeof key === 'string' ? JSON.stringify(key) : `keys[${index}]`}]`,
  );
  const read = compileFunction(`return [${reads.join()}];`, ['global', 'keys']);
  return read.bind(undefined, globalThis, keys) as () => unknown[];
}

const holding = (value: unknown): PropertyDescriptor => ({
  value,
  writable: true,
  configurable: true,
});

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

/** Call it once the layer has replaced all that it does. */
export function noteCommonGlobals(): void {
  loadWebClients();
  classes = { Agent: classOf(DISPATCHER), OlderAgent: classOf(OLDER_DISPATCHER) };
  const allKeys = Reflect.ownKeys(globalThis);
  for (const key of allKeys) commonKeys.add(key);
  const keys = allKeys.filter(
    (key) => !['process', 'console', DISPATCHER, OLDER_DISPATCHER].includes(key),
  );
  const read = compileReader(keys);
  common = { keys, values: read(), read };
}

const http = (): typeof Http => real.process.getBuiltinModule('node:http');

const own = perStart(() => {
  const dispatcher = new classes.Agent(NO_TIMEOUTS);
  return {
    added: new Map<PropertyKey, PropertyDescriptor>(),
    replaced: {
      process: ownProcess(),
      console: terminal().console,
      [DISPATCHER]: dispatcher,
      [OLDER_DISPATCHER]: new classes.OlderAgent(dispatcher),
    },
    agent: new (http().Agent)({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }),
  };
});

export function enterGlobals(): void {
  const { added, replaced, agent } = own();
  for (const [key, descriptor] of added) Reflect.defineProperty(globalThis, key, descriptor);
  Object.assign(globalThis, replaced);
  http().globalAgent = agent;
  // `util.parseArgs` reads these.
  real.process.argv = ownProcess().argv;
}

/** The start's `process` stays, so that a stray callback cannot reach the real one. */
export function leaveGlobals(): void {
  const state = own();
  state.added.clear();
  for (const key of Reflect.ownKeys(globalThis).filter((each) => !commonKeys.has(each))) {
    state.added.set(key, Object.getOwnPropertyDescriptor(globalThis, key)!);
    if (!Reflect.deleteProperty(globalThis, key)) commonKeys.add(key);
  }
  common.read().forEach((value, index) => {
    if (Object.is(value, common.values[index])) return;
    state.added.set(common.keys[index]!, holding(value));
    Reflect.defineProperty(globalThis, common.keys[index]!, holding(common.values[index]));
  });
  for (const key of Reflect.ownKeys(state.replaced))
    Reflect.set(state.replaced, key, Reflect.get(globalThis, key));
  state.agent = http().globalAgent;
}
