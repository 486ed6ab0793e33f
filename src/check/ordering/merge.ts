/**
 * The loop that merges per-node traces into one order, for every profile.
 *
 * An event is ready once the messages that it uses have been merged. A sent message stays sent, so
 * taking a ready event never blocks another node, and the merge needs no backtracking. Each node's
 * events keep their order. A profile's policy decides everything else.
 */

import type { NodeCursor } from '../../trace/node-cursor.js';
import type { TraceEvent } from '../../trace/wire/wire.js';

/** Returns the next event of a node that has one. */
export const eventOf = ({ head }: NodeCursor): TraceEvent => head!.event;

/** Sorts in place and stably. For a few nodes at every event, it is faster than `Array.sort`. */
export function sortCursors<Cursor>(
  cursors: Cursor[],
  goesBefore: (cursor: Cursor, otherCursor: Cursor) => boolean,
): Cursor[] {
  for (let end = 1; end < cursors.length; end++) {
    const cursor = cursors[end]!;
    let position = end;
    for (; position > 0 && goesBefore(cursor, cursors[position - 1]!); position--)
      cursors[position] = cursors[position - 1]!;
    cursors[position] = cursor;
  }
  return cursors;
}

/** The lists that a policy receives hold the nodes that have a next event. It may reorder them. */
export interface MergePolicy<Cursor = NodeCursor> {
  /** Returns the nodes to try, the preferred one first. */
  prioritize(cursors: Cursor[]): readonly Cursor[];
  isReady(cursor: Cursor): boolean;
  /**
   * Chooses the node whose next event is merged although no event is ready. It may instead relax
   * `isReady` and return undefined.
   */
  chooseWhenBlocked(cursors: Cursor[]): Cursor | undefined;
}

/**
 * Yields the events in merged order. The caller applies each event to the state that the policy
 * reads before it asks for the next one.
 *
 * If the cursors do not hold all events, `fill` reads more (see `RunReader.fill`). The merge yields
 * each promise that `fill` returns, for the caller to await, so an event costs no promise.
 */
export function* mergeNodes<
  Cursor extends { readonly size: number; take(): unknown },
  Loading = never,
>(
  cursors: readonly Cursor[],
  policy: MergePolicy<Cursor>,
  fill?: (isBlocked: boolean) => Loading | undefined,
): Generator<ReturnType<Cursor['take']> | Loading> {
  const activeCursors = (): Cursor[] => cursors.filter(({ size }) => size > 0);
  const isReady = (cursor: Cursor): boolean => policy.isReady(cursor);
  let isBlocked = false;
  for (;;) {
    for (let loading = fill?.(isBlocked); loading !== undefined; loading = fill?.(isBlocked))
      yield loading;
    let cursor = policy.prioritize(activeCursors()).find(isReady);
    if (cursor === undefined) {
      // A ready event may still be unread.
      if (fill !== undefined && !isBlocked) {
        isBlocked = true;
        continue;
      }
      const blockedCursors = activeCursors();
      if (blockedCursors.length === 0) return;
      cursor = policy.chooseWhenBlocked(blockedCursors);
    }
    isBlocked = false;
    if (cursor !== undefined) yield cursor.take() as ReturnType<Cursor['take']>;
  }
}
