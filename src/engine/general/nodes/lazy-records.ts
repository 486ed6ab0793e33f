/**
 * A lazy record computes a field when a property first reads it. No object can do that and also pass
 * for plain data: `inspect` and descriptors do not call getters, and `structuredClone` fails on a
 * proxy. A record therefore has both forms, and lazy-evaluation.ts checks one with the other.
 */

/** One call of a property. What it has read is never shown again, because it may cache by identity. */
export class Attempt {
  /** True if the property has used a proxy for more than getting fields. */
  isRefused = false;

  constructor(readonly form: 'getters' | 'proxies') {}

  show(value: unknown): unknown {
    return value instanceof Lazy ? value.shownIn(this) : value;
  }
}

/** Is the target of its own proxy. */
export abstract class Lazy {
  protected attempt!: Attempt;
  private shown: unknown;

  shownIn(attempt: Attempt): unknown {
    if (attempt !== this.attempt) {
      this.attempt = attempt;
      this.shown = this.makeObject();
    }
    return this.shown;
  }

  /** Counts everything as read, so that the next attempt gets plain data. */
  refuse(): object {
    // Attempts would never end for a proxy that the property has kept, or for a field that throws.
    if (!this.isPlain) {
      this.readAll();
      this.attempt.isRefused = true;
    }
    return this.makeObject();
  }

  /** Node's `inspect` bypasses the traps, but reads the target's tag whatever its options are. */
  get [Symbol.toStringTag](): never {
    return interrupt(this);
  }

  protected abstract readonly isPlain: boolean;
  abstract get(key: string | symbol): unknown;
  abstract has(key: string | symbol): boolean;
  protected abstract readAll(): void;
  protected abstract makeObject(): object;
}

function interrupt(target: Lazy): never {
  target.refuse();
  throw new Error('The property needs plain data, so it will be evaluated again.');
}

export const TRAPS: ProxyHandler<Lazy> = {
  get: (target, key) => target.get(key),
  has: (target, key) => target.has(key),
  getPrototypeOf: () => Object.prototype,
  ownKeys: (target) => Reflect.ownKeys(target.refuse()),
  getOwnPropertyDescriptor: (target, key) =>
    Reflect.getOwnPropertyDescriptor({ ...target.refuse() }, key),
  set: interrupt,
  deleteProperty: interrupt,
  defineProperty: interrupt,
  preventExtensions: interrupt,
};

export interface Field<C> {
  readonly key: string;
  /** The value of an eager field may be lazy itself. */
  readonly read: (context: C) => unknown;
  /** An eager field is computed before the property runs. */
  readonly isEager?: () => boolean;
}

const UNREAD = Symbol();

export class LazyRecord<C> extends Lazy {
  private readonly indices: ReadonlyMap<string | symbol, number>;
  private readonly getters: readonly PropertyDescriptor[];
  private readonly values: unknown[];
  private context!: C;
  private unreadCount = 0;
  /** Is slow to create, so it is kept for as long as it has told the properties nothing. */
  private withGetters: Record<string, unknown> | undefined;

  constructor(private readonly fields: readonly Field<C>[]) {
    super();
    this.indices = new Map(fields.map(({ key }, index) => [key, index]));
    this.getters = fields.map((_, index) => ({
      get: () => this.fieldAt(index),
      enumerable: true,
      configurable: true,
    }));
    this.values = fields.map(() => UNREAD);
  }

  protected get isPlain(): boolean {
    return this.unreadCount === 0;
  }

  private get isUntouched(): boolean {
    return this.unreadCount === this.fields.length;
  }

  /** Prepares the record for another evaluation. */
  reset(context: C): this {
    const { fields, values } = this;
    this.context = context;
    if (this.isUntouched) return this;
    this.withGetters = undefined;
    this.unreadCount = 0;
    for (let index = 0; index < fields.length; index++) {
      const { read, isEager } = fields[index]!;
      values[index] = isEager?.() === true ? read(context) : UNREAD;
      if (values[index] === UNREAD) this.unreadCount++;
    }
    return this;
  }

  get(key: string | symbol): unknown {
    const index = this.indices.get(key);
    return index === undefined ? Reflect.get({}, key) : this.fieldAt(index);
  }

  has(key: string | symbol): boolean {
    return this.indices.has(key) || key in Object.prototype;
  }

  protected readAll(): void {
    for (const index of this.values.keys()) this.fieldAt(index);
  }

  protected makeObject(): object {
    if (this.isPlain) return this.fill({});
    if (this.attempt.form === 'proxies') return new Proxy(this, TRAPS);
    if (this.withGetters === undefined || !this.isUntouched) this.withGetters = this.fill({});
    return this.withGetters;
  }

  private fill(object: Record<string, unknown>): Record<string, unknown> {
    const { fields, values, getters } = this;
    for (let index = 0; index < fields.length; index++) {
      const { key } = fields[index]!;
      if (values[index] === UNREAD) Object.defineProperty(object, key, getters[index]!);
      else object[key] = this.attempt.show(values[index]);
    }
    return object;
  }

  private fieldAt(index: number): unknown {
    if (this.values[index] === UNREAD) {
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
