/** The storage of the slot state cache, which consecutive runs may share. */

import { ListIds } from './list-ids.js';

/**
 * Holds the canonical states seen so far. Consecutive single-decree runs of the same cluster can
 * share one store.
 */
export class SlotStateStore<State> {
  readonly statesById: (State | undefined)[] = [];
  readonly statesByKey = new Map<string, State>();
  readonly listIds = new ListIds();
  itemCount = 0;
  /** The cache that currently uses this store. */
  owningCache: object | undefined;
  /**
   * True if other runs cannot reuse the cached transitions. That is the case once this run has
   * changed which event kinds count as completely logged.
   */
  isRunSpecific = false;

  get isFull(): boolean {
    return this.statesByKey.size > MAX_SHARED_STATES || this.itemCount > MAX_STORED_ITEMS;
  }
}

const MAX_SHARED_STATES = 100_000;
/**
 * The maximum total number of list items in all cached slot states. That is about 100 MB if no two
 * states share a list.
 */
export const MAX_STORED_ITEMS = 12_000_000;
