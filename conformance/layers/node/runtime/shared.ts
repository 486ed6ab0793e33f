/**
 * The objects that all starts share, such as `globalThis` and the built-in modules. What a start sets on
 * one, or registers with one, is in place only during its own steps.
 */

import { isProxy } from 'node:util/types';
import { compileFunction } from 'node:vm';
import { findRunning, outside, perStart } from '../start.js';

/** Undefined stands for a property that the start has deleted. */
type Changes = Map<PropertyKey, PropertyDescriptor | undefined>;

/** Every step reads these properties, which V8 does far faster if the code names each. */
function compileReader(object: object, keys: readonly PropertyKey[]): () => unknown[] {
  const reads = keys.map(
    (key, index) => `object[${typeof key === 'string' ? JSON.stringify(key) : `keys[${index}]`}]`,
  );
  const read = compileFunction(`return [${reads.join()}];`, ['object', 'keys']);
  return read.bind(undefined, object, keys) as () => unknown[];
}

function isSettable(object: object, key: PropertyKey): boolean {
  const descriptor = Object.getOwnPropertyDescriptor(object, key)!;
  return descriptor.writable === true || descriptor.set !== undefined;
}

/** The shared objects on which this step may have defined a property. */
const definedOn = new Set<unknown>();

/** Notes the only calls that can add a property which is not enumerable. */
export function watchDefinitions(): void {
  const noting = <Define extends (...args: never[]) => unknown>(original: Define): Define =>
    new Proxy(original, {
      apply(define, owner, args) {
        const target = args[0] as object;
        // A proxy, such as `Date`, may stand for any of them.
        if (isProxy(target)) for (const object of known.keys()) definedOn.add(object);
        else if (known.has(target)) definedOn.add(target);
        return Reflect.apply(define, owner, args) as unknown;
      },
    });
  Object.defineProperty = noting(Object.defineProperty);
  Object.defineProperties = noting(Object.defineProperties);
  Reflect.defineProperty = noting(Reflect.defineProperty);
}

/** V8 lists the enumerable keys many times faster than all keys. */
function listPossibleAdditions(object: object): PropertyKey[] {
  if (!Object.isExtensible(object)) return [];
  return definedOn.has(object)
    ? Reflect.ownKeys(object)
    : [...Object.keys(object), ...Object.getOwnPropertySymbols(object)];
}

class SharedObject {
  private readonly commonKeys: Set<PropertyKey>;
  private readonly watchedKeys: PropertyKey[];
  private readonly read: () => unknown[];
  private commonValues: unknown[];
  /** Node keeps the value behind a setter to itself, as for `http.globalAgent`. */
  private readonly descriptors: PropertyDescriptor[];

  constructor(
    private readonly object: object,
    ignoredKeys: readonly PropertyKey[],
  ) {
    const keys = Reflect.ownKeys(object);
    this.commonKeys = new Set(keys);
    this.watchedKeys = keys.filter((key) => !ignoredKeys.includes(key) && isSettable(object, key));
    this.read = compileReader(object, this.watchedKeys);
    this.commonValues = this.read();
    this.descriptors = this.watchedKeys.map((key) => Object.getOwnPropertyDescriptor(object, key)!);
  }

  apply(changes: Changes): void {
    for (const [key, descriptor] of changes)
      if (descriptor === undefined) Reflect.deleteProperty(this.object, key);
      else put(this.object, key, descriptor);
  }

  /** Undoes the running start's changes, and puts them in place of its earlier `changes`. */
  takeChanges(changes: Changes): void {
    const { object, commonKeys } = this;
    if (changes.size > 0) changes.clear();
    for (const key of listPossibleAdditions(object)) {
      if (commonKeys.has(key)) continue;
      changes.set(key, Object.getOwnPropertyDescriptor(object, key));
      if (!Reflect.deleteProperty(object, key)) commonKeys.add(key);
    }
    this.read().forEach((value, index) => {
      if (Object.is(value, this.commonValues[index])) return;
      const key = this.watchedKeys[index]!;
      const descriptor = Object.getOwnPropertyDescriptor(object, key);
      changes.set(key, descriptor && { ...descriptor, value });
      put(object, key, { ...this.descriptors[index], value: this.commonValues[index] });
    });
  }

  /** Makes the present values those of all starts. */
  adoptChanges(): void {
    for (const key of Reflect.ownKeys(this.object)) this.commonKeys.add(key);
    this.commonValues = this.read();
  }
}

/** A descriptor with a setter may also have the `value` to set. */
function put(object: object, key: PropertyKey, descriptor: PropertyDescriptor): void {
  const { value, ...rest } = descriptor as { value?: unknown };
  const isAccessor = 'get' in descriptor;
  Reflect.defineProperty(object, key, isAccessor ? rest : descriptor);
  if (isAccessor && 'value' in descriptor && !Object.is(Reflect.get(object, key), value))
    Reflect.set(object, key, value);
}

/** A call such as `channel.subscribe(listener)`, with the name of the method that undoes it. */
interface Registration {
  readonly target: Methods;
  readonly args: readonly unknown[];
  readonly addName: string;
  readonly removeName: string;
}

type Methods = Record<string, (this: object, ...args: unknown[]) => unknown>;

const known = new Map<object, SharedObject>();
const ignored = new Map<object, readonly PropertyKey[]>();

const own = perStart(() => ({
  changes: new Map<SharedObject, Changes>(),
  registrations: [] as Registration[],
}));

/** Names the properties of an object that the caller swaps itself. */
export function ignoreKeys(object: object, keys: readonly PropertyKey[]): void {
  ignored.set(object, keys);
}

/** Call it before the running start can change the object. It then costs each of that start's steps. */
export function watchObject(object: object): void {
  if (!known.has(object))
    known.set(
      object,
      outside(() => new SharedObject(object, ignored.get(object) ?? [])),
    );
  const [shared, { changes }] = [known.get(object)!, own()];
  if (!changes.has(shared)) changes.set(shared, new Map());
}

/** Watches the object behind one of Node's global getters only in the starts that read it. */
export function watchOnUse(name: string): void {
  const descriptor: { get?: () => unknown } = Object.getOwnPropertyDescriptor(globalThis, name)!;
  const object = Reflect.get(globalThis, name) as object;
  Object.defineProperty(globalThis, name, {
    get() {
      if (isProgramCalling()) watchObject(object);
      return descriptor.get!.call(globalThis);
    },
  });
}

/** The second method undoes the call of the first that had the same argument, or without one, all calls. */
export function watchRegistrations(prototype: object, addName: string, removeName: string): void {
  const methods = prototype as Methods;
  const [add, remove] = [methods[addName]!, methods[removeName]!];
  methods[addName] = function (...args) {
    const result = add.apply(this, args);
    if (isProgramCalling())
      own().registrations.push({ target: this as Methods, args, addName, removeName });
    return result;
  };
  methods[removeName] = function (...args) {
    const registrations = isProgramCalling() ? own().registrations : [];
    const undone = registrations.filter(
      (each) => each.target === this && (args.length === 0 || each.args[0] === args[0]),
    );
    for (const each of args.length === 0 ? undone : undone.slice(0, 1))
      registrations.splice(registrations.indexOf(each), 1);
    return remove.apply(this, args);
  };
}

let isEntered = false;

const isProgramCalling = (): boolean => isEntered && findRunning() !== undefined;

export function enterShared(): void {
  const { changes, registrations } = own();
  changes.forEach((ownChanges, shared) => shared.apply(ownChanges));
  for (const { target, args, addName } of registrations) target[addName]!(...args);
  isEntered = true;
}

export function leaveShared(): void {
  const { changes, registrations } = own();
  isEntered = false;
  for (const { target, args, removeName } of registrations) target[removeName]!(args[0]);
  changes.forEach((ownChanges, shared) => shared.takeChanges(ownChanges));
  if (definedOn.size > 0) definedOn.clear();
}

/** What a built-in module changes as it first loads holds for all starts, since it never loads again. */
export function forAllStarts<Result>(load: () => Result): Result {
  leaveShared();
  try {
    return outside(load);
  } finally {
    outside(() => known.forEach((shared) => shared.adoptChanges()));
    enterShared();
  }
}
