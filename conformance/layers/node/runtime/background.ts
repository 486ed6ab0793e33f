/** What Node does on other threads would end at a time that does not repeat, or in another node's step. */

import { replaceFunctions } from '../replace.js';
import { current } from '../start.js';
import { fillRandomly, randomFraction } from './clock.js';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;
type Functions = Record<string, AnyFunction>;

/** Makes a function that takes a callback from one that returns its result. */
const withCallback =
  (compute: AnyFunction, spread = (result: unknown): unknown[] => [result]): AnyFunction =>
  (...args) => {
    const callback = args.at(-1);
    if (typeof callback !== 'function') return compute(...args);
    const result = compute(...args.slice(0, -1));
    current().soon(() => (callback as AnyFunction)(null, ...spread(result)));
    return undefined;
  };

const fillWithDigits = (pattern: string): string =>
  pattern.replaceAll('x', () => Math.floor(randomFraction() * 16).toString(16));

const randomUUID = (): string => fillWithDigits('xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx');

function randomUUIDv7(): string {
  const time = Date.now().toString(16).padStart(12, '0');
  return fillWithDigits(`${time.slice(0, 8)}-${time.slice(8)}-7xxx-8xxx-xxxxxxxxxxxx`);
}

const randomInt = (low: number, high?: number): number =>
  high === undefined ? randomInt(0, low) : low + Math.floor(randomFraction() * (high - low));

/** Hands over a result of another thread once the program waits, and holds the step until then. */
async function inTurn(result: Promise<unknown>): Promise<unknown> {
  const start = current();
  result.catch(() => undefined);
  await start.rest();
  start.pendingCount++;
  return result.finally(() => start.pendingCount--);
}

function takeTurns(owner: Functions, names: readonly string[]): void {
  for (const name of names) {
    const original = owner[name]!;
    owner[name] = function (...args) {
      return inTurn(original.apply(this, args) as Promise<unknown>);
    };
  }
}

function replaceCrypto(): void {
  const crypto = process.getBuiltinModule('node:crypto');
  const functions = crypto as unknown as Functions;
  for (const name of Object.keys(crypto).filter((each) => `${each}Sync` in crypto))
    replaceFunctions(crypto, { [name]: withCallback(functions[`${name}Sync`]!) });
  for (const name of ['sign', 'verify', 'diffieHellman', 'encapsulate', 'decapsulate'])
    replaceFunctions(crypto, { [name]: withCallback(functions[name]!) });
  const randomBytes = withCallback((size) => fillRandomly(Buffer.alloc(size as number)));
  replaceFunctions(crypto, {
    ...{ randomUUID, randomUUIDv7, randomBytes },
    ...{ pseudoRandomBytes: randomBytes, prng: randomBytes, rng: randomBytes },
    generateKeyPair: withCallback(functions.generateKeyPairSync!, (pair) =>
      Object.values(pair as object),
    ),
    randomFillSync: fillRandomly,
    randomFill: withCallback(fillRandomly as AnyFunction),
    randomInt: withCallback(randomInt as AnyFunction),
  });
  Object.assign(crypto.webcrypto, { randomUUID, getRandomValues: fillRandomly });
  const subtle = Object.getPrototypeOf(crypto.subtle) as Functions;
  takeTurns(subtle, Object.keys(subtle));
}

/** A stream of zlib gives each chunk to its private handle, which then calls back. */
function replaceZlib(): void {
  const zlib = process.getBuiltinModule('node:zlib');
  const callbacks = new WeakMap<object, AnyFunction>();
  const { createGzip, createBrotliCompress, createBrotliDecompress } = zlib;
  const { createZstdCompress, createZstdDecompress } = zlib;
  for (const create of [
    ...[createGzip, createBrotliCompress, createBrotliDecompress],
    ...[createZstdCompress, createZstdDecompress],
  ]) {
    const prototype = Object.getPrototypeOf(Reflect.get(create(), '_handle')) as Functions;
    const { init, writeSync } = prototype;
    prototype.init = function (...args) {
      callbacks.set(this as object, args.find((each) => typeof each === 'function') as AnyFunction);
      return init!.apply(this, args);
    };
    prototype.write = function (...args) {
      writeSync!.apply(this, args);
      current().soon(() => callbacks.get(this as object)!.call(this));
    };
  }
}

export function replaceBackgroundWork(): void {
  replaceCrypto();
  replaceZlib();
  takeTurns(Reflect.get(globalThis, 'WebAssembly') as Functions, ['compile', 'instantiate']);
  // The collector would call these back at any time.
  Object.assign(FinalizationRegistry.prototype, {
    register: () => undefined,
    unregister: () => false,
  });
}
