/**
 * Stands for a local state, to tell which of its fields a property reads. It does not pass for plain
 * data, so the property's answer must be known from the local state itself.
 */
import type { Fields } from '../fields/place.js';
import { Lazy, TRAPS } from './lazy-records.js';

/** Without a key, the property has used the local state as a whole. */
type OnRead = (key?: string) => void;

/** A copy of a local state with one extra getter, which reveals a clone. A proxy sees every other use. */
interface MarkedCopy {
  readonly copy: Fields;
  user: WatchedLocal;
}

/** A copy is slow to create, so it is kept until its getter is called. */
const markedCopies = new WeakMap<Fields, MarkedCopy>();

export class WatchedLocal extends Lazy {
  protected isPlain = false;

  constructor(
    private readonly local: Fields,
    private readonly onRead: OnRead,
  ) {
    super();
  }

  get(key: string | symbol): unknown {
    if (typeof key === 'symbol' || key in Object.prototype) return Reflect.get(this.refuse(), key);
    this.onRead(key);
    return this.local[key];
  }

  has(key: string | symbol): boolean {
    return key in this.refuse();
  }

  protected readAll(): void {
    this.isPlain = true;
    this.onRead();
  }

  protected makeObject(): object {
    if (this.isPlain) return this.local;
    if (this.attempt.form === 'proxies') return new Proxy(this, TRAPS);
    const marked = markedCopies.get(this.local) ?? this.markCopy();
    marked.user = this;
    return marked.copy;
  }

  private markCopy(): MarkedCopy {
    const { local } = this;
    const get = (): void => {
      markedCopies.delete(local);
      marked.user.readAll();
    };
    const marked: MarkedCopy = {
      copy: Object.defineProperty({ ...local }, '\0', { get, enumerable: true }),
      user: this,
    };
    markedCopies.set(local, marked);
    return marked;
  }
}
