/** Implements a map's `join`: captures that records with the same id share across all log files. */

import type { MapFile } from '../trace/wire/wire.js';
import { SpillingMap } from './storage/spilling-map.js';
import { type CaptureLayers, type Captures, tryFillTemplate } from './syntax/templates.js';

/** Stands for the value of an id that has several different values. */
const AMBIGUOUS = false;

/** The joined captures that records have supplied for one id. */
type JoinedValues = Record<string, string | typeof AMBIGUOUS | undefined>;

/** For some joined captures, the ids of a record. */
type JoinIds = readonly (readonly [name: string, ids: readonly string[]])[];

export class JoinTable {
  private readonly valuesById: SpillingMap<JoinedValues>;
  private readonly templatesByName: readonly [string, readonly string[]][];

  constructor(join: NonNullable<MapFile['join']>, capacity: number) {
    this.valuesById = new SpillingMap(capacity);
    this.templatesByName = Object.entries(join);
  }

  /** Returns the known ids of each joined capture that a record supplies. */
  idsOf(captures: CaptureLayers, isSupplied: (name: string) => boolean): JoinIds {
    return this.templatesByName
      .filter(([name]) => isSupplied(name))
      .map(([name, templates]) => [
        name,
        templates.flatMap((template) => tryFillTemplate(template, captures) ?? []),
      ]);
  }

  /** Stores each joined capture that `captures` has under all of its ids. */
  add(idsByName: JoinIds, captures: Captures): void {
    for (const [name, ids] of idsByName) {
      const value = captures[name];
      if (value === undefined) continue;
      for (const id of ids) {
        const values = this.valuesById.get(id) ?? {};
        if (values[name] === value) continue;
        values[name] = values[name] === undefined ? value : AMBIGUOUS;
        this.valuesById.set(id, values);
      }
    }
  }

  /**
   * Sets each capture in `joined` from the first of its ids that has exactly one value. `joined` is
   * one of the layers of `captures`, so that an id can use a capture that was joined before it.
   */
  lookUp(captures: CaptureLayers, joined: Record<string, string>): void {
    // Consecutive captures usually have the same id.
    let lastId: string | undefined;
    let values: JoinedValues | undefined;
    for (const [name, templates] of this.templatesByName)
      for (const template of templates) {
        const id = tryFillTemplate(template, captures);
        if (id === undefined) continue;
        if (id !== lastId) values = this.valuesById.get((lastId = id));
        const value = values?.[name];
        if (typeof value !== 'string') continue;
        joined[name] = value;
        break;
      }
  }

  remove(): void {
    this.valuesById.remove();
  }
}
