/** Selects the behaviours to compare. Routes are likeliest to differ on the rare ones. */

import type { PromiseEvent, TraceEvent } from '../../../../src/trace/wire/wire.js';

/** Returns at most `count` evenly spaced items. */
export const sampleOf = <T>(items: readonly T[], count: number): T[] =>
  items.filter((_, index) => count >= items.length || (index * count) % items.length < count);

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/**
 * Returns true if the node proposes after only one promise for the slot, or proposes a value that
 * no promise reports although some report a vote. A textbook leader does neither.
 */
export const hasUnusualProposal = (events: readonly TraceEvent[], node: string): boolean =>
  events.some((event, index) => {
    if (event.kind !== 'accept' || event.at !== node) return false;
    const promises = events
      .slice(0, index)
      .filter((earlier): earlier is PromiseEvent => earlier.kind === 'promise')
      .filter(({ at }) => event.quorum?.includes(at) ?? true)
      .filter(({ ballot }) => isSame(ballot, event.ballot))
      .filter(({ floor = 0 }) => Number(floor) <= Number(event.slot ?? 1));
    const reports = promises
      .flatMap(({ votes = [] }) => votes)
      .filter(({ slot }) => slot === event.slot);
    const isUnreported = !reports.some(({ value }) => isSame(value, event.value));
    return promises.length < 2 || (reports.length > 0 && isUnreported);
  });
