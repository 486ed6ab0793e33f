/**
 * A lazy record computes a field when a property first reads it. No object can do that and also pass
 * for plain data: `inspect` and descriptors do not call getters, and `structuredClone` fails on a
 * proxy. A record therefore has both forms, and lazy-evaluation.ts checks one with the other.
 */

/** One call of a property. What it has read is never shown again, because it may cache by identity. */
export class Attempt {
  /** True if the property has used a field in a way that getters do not show. */
  mustRepeat = false;

  constructor(readonly form: 'getters' | 'proxies') {}

  show(value: unknown): unknown {
    return value instanceof LazyRecord ? value.shownIn(this) : value;
  }
}

export interface Field<C> {
  readonly key: string;
  /** The value may be a lazy record itself. */
  readonly read: (context: C) => unknown;
  /** An eager field is computed before the property runs. */
  readonly isEager?: () => boolean;
  /** `Object.keys` asks for each descriptor. That of a costly field reads it only if its value is used. */
  readonly isCostly?: boolean;
}

type Key = string | symbol;
type Data = Record<string, unknown>;

const UNREAD = Symbol();

const TRAPS: ProxyHandler<LazyRecord<never>> = {
  get: (record, key) => record.get(key),
  has: (record, key) => record.has(key) || key in Object.prototype,
  ownKeys: (record) => record.keys(),
  getOwnPropertyDescriptor: (record, key) => record.describe(key),
  getPrototypeOf: () => Object.prototype,
  set: (record, key) => !record.has(key) && record.interrupt(),
  deleteProperty: (record, key) => !record.has(key),
  defineProperty: (record) => record.interrupt(),
  preventExtensions: (record) => record.interrupt(),
};

/** Has every trap. */
const INTERRUPTING_TRAPS: ProxyHandler<LazyRecord<never>> = new Proxy(
  {},
  { get: () => (record: LazyRecord<never>) => record.interrupt() },
);

export class LazyRecord<C> {
  private context!: C;
  private readonly indices: ReadonlyMap<Key, number>;
  private readonly getters: readonly PropertyDescriptor[];
  private readonly values: unknown[];
  private unreadCount = 0;
  private attempt!: Attempt;
  private shown: unknown;
  /** Is slow to create, so it is kept for as long as the record is untouched. */
  private withGetters: Data | undefined;
  private isTouched = true;

  constructor(private readonly fields: readonly Field<C>[]) {
    this.indices = new Map(fields.map(({ key }, index) => [key, index]));
    this.getters = fields.map((_, index) => ({
      get: () => this.fieldAt(index),
      enumerable: true,
      configurable: true,
    }));
    this.values = fields.map(() => UNREAD);
  }

  /** Prepares the record for another evaluation. */
  reset(context: C): this {
    const { fields, values } = this;
    this.context = context;
    if (!this.isTouched) return this;
    this.withGetters = undefined;
    this.unreadCount = 0;
    for (let index = 0; index < fields.length; index++) {
      const { read, isEager } = fields[index]!;
      values[index] = isEager?.() === true ? read(context) : UNREAD;
      if (values[index] === UNREAD) this.unreadCount++;
    }
    this.isTouched = this.unreadCount < fields.length;
    return this;
  }

  shownIn(attempt: Attempt): unknown {
    if (attempt !== this.attempt) {
      this.attempt = attempt;
      this.shown = this.makeObject();
    }
    return this.shown;
  }

  get(key: Key): unknown {
    const index = this.indices.get(key);
    return index === undefined ? Reflect.get({}, key) : this.fieldAt(index);
  }

  has(key: Key): boolean {
    return this.indices.has(key);
  }

  /** An object lists its numeric keys first, in ascending order. */
  keys(): string[] {
    return Object.keys(Object.fromEntries(this.indices));
  }

  describe(key: Key): PropertyDescriptor | undefined {
    const index = this.indices.get(key);
    if (index === undefined) return undefined;
    const isWithheld = this.fields[index]!.isCostly === true && this.values[index] === UNREAD;
    const value = isWithheld ? new Proxy<object>(this, INTERRUPTING_TRAPS) : this.reveal(index);
    return { value, writable: true, enumerable: true, configurable: true };
  }

  /** Ends the attempt. The next one gets plain data. */
  interrupt(): never {
    for (const index of this.values.keys()) this.reveal(index);
    throw new Error('The property needs plain data, so it will be evaluated again.');
  }

  /** Node's `inspect` bypasses the traps, but reads the target's tag whatever its options are. */
  get [Symbol.toStringTag](): never {
    return this.interrupt();
  }

  private makeObject(): object {
    if (this.unreadCount === 0) return this.fill({});
    if (this.attempt.form === 'proxies') return new Proxy<object>(this, TRAPS);
    if (this.withGetters === undefined || this.isTouched) this.withGetters = this.fill({});
    return this.withGetters;
  }

  private fill(object: Data): Data {
    const { fields, values, getters } = this;
    for (let index = 0; index < fields.length; index++) {
      const { key } = fields[index]!;
      if (values[index] === UNREAD) Object.defineProperty(object, key, getters[index]!);
      else object[key] = this.attempt.show(values[index]);
    }
    return object;
  }

  /** Each repeat needs a newly read field, so the attempts end even if reading one throws. */
  private reveal(index: number): unknown {
    const isNew = this.values[index] === UNREAD;
    const value = this.fieldAt(index);
    if (isNew) this.attempt.mustRepeat = true;
    return value;
  }

  private fieldAt(index: number): unknown {
    if (this.values[index] === UNREAD) {
      this.isTouched = true;
      this.values[index] = this.fields[index]!.read(this.context);
      if (--this.unreadCount === 0) this.replaceGetters();
    }
    return this.attempt.show(this.values[index]);
  }

  /** A property that caches by value reads its key first. What it then computes must be right at once. */
  private replaceGetters(): void {
    const { withGetters, fields } = this;
    if (withGetters === undefined || !Object.isExtensible(withGetters)) return;
    // Deleting from the end is several times faster than redefining.
    for (let index = fields.length - 1; index >= 0; index--)
      Reflect.deleteProperty(withGetters, fields[index]!.key);
    this.fill(withGetters);
  }
}
