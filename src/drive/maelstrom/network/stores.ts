/**
 * The stores behind the key-value services. They differ only in the state that a request may see.
 * Keys are the results of `valueIdentity`.
 */

import { type RandomNumbers, randomBelow } from '../../../base/random.js';

export interface StoredValue {
  /** The JSON as it was written. */
  readonly text: string;
  readonly identity: string;
}

export interface Outcome {
  /** The members of the reply's body, as JSON text without braces. */
  readonly reply: string;
  readonly written?: StoredValue;
}

/** A request as a pure function of its key's value, which is undefined for a missing key. */
export type Operation = (current: StoredValue | undefined) => Outcome;

export interface Store {
  /** Performs the operation and returns its reply. */
  perform(client: string, key: string, operation: Operation): string;
}

/**
 * A sequentially consistent store. An operation runs on a random recent state that is no older than
 * the last state its client saw. If it would change that state, it runs on the newest state
 * instead. With a `stateCount` of 1, the store is linearizable.
 */
export class SequentialStore implements Store {
  private readonly newestValues = new Map<string, StoredValue>();
  private newestVersion = 0;
  /** The changes that led to the newest state, oldest first, from which old states are derived. */
  private readonly recentChanges: { key: string; previous: StoredValue | undefined }[] = [];
  private readonly versionSeenBy = new Map<string, number>();

  constructor(
    private readonly stateCount: number,
    private readonly nextRandom: RandomNumbers,
  ) {}

  perform(client: string, key: string, operation: Operation): string {
    const maxAge = Math.min(
      this.recentChanges.length,
      this.newestVersion - (this.versionSeenBy.get(client) ?? 0),
    );
    const age = randomBelow(this.nextRandom, maxAge + 1);
    const oldValue = this.valueAt(key, age);
    const { reply, written } = operation(oldValue);
    if (written !== undefined && written.identity !== oldValue?.identity)
      return this.performOnNewest(client, key, operation);
    this.versionSeenBy.set(client, this.newestVersion - age);
    return reply;
  }

  /** Returns the key's value as it was `age` changes ago. */
  private valueAt(key: string, age: number): StoredValue | undefined {
    const nextChange = this.recentChanges
      .slice(this.recentChanges.length - age)
      .find((change) => change.key === key);
    return nextChange === undefined ? this.newestValues.get(key) : nextChange.previous;
  }

  private performOnNewest(client: string, key: string, operation: Operation): string {
    const previous = this.newestValues.get(key);
    const { reply, written } = operation(previous);
    if (written !== undefined) {
      this.newestValues.set(key, written);
      this.newestVersion++;
      this.recentChanges.push({ key, previous });
      if (this.recentChanges.length >= this.stateCount) this.recentChanges.shift();
    }
    this.versionSeenBy.set(client, this.newestVersion);
    return reply;
  }
}

interface Replica {
  /** A Lamport clock. */
  clock: number;
  readonly entries: Map<string, { readonly timestamp: number; readonly value: StoredValue }>;
}

/**
 * An eventually consistent store. Each operation runs on one random replica. Before it, one random
 * replica gossips the key to another, and the higher timestamp wins.
 */
export class LastWriteWinsStore implements Store {
  private readonly replicas: readonly Replica[];

  constructor(
    replicaCount: number,
    private readonly nextRandom: RandomNumbers,
  ) {
    this.replicas = Array.from({ length: replicaCount }, () => ({ clock: 0, entries: new Map() }));
  }

  perform(_client: string, key: string, operation: Operation): string {
    this.gossip(key, this.randomReplica(), this.randomReplica());
    const replica = this.randomReplica();
    const { reply, written } = operation(replica.entries.get(key)?.value);
    if (written !== undefined)
      replica.entries.set(key, { timestamp: replica.clock++, value: written });
    return reply;
  }

  private gossip(key: string, source: Replica, target: Replica): void {
    target.clock = Math.max(target.clock, source.clock);
    const entry = source.entries.get(key);
    if (entry !== undefined && entry.timestamp >= (target.entries.get(key)?.timestamp ?? 0))
      target.entries.set(key, entry);
  }

  private randomReplica(): Replica {
    return this.replicas[randomBelow(this.nextRandom, this.replicas.length)]!;
  }
}
