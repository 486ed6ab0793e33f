/**
 * Sorts timers into *kinds*, so that what one timer was seen to do can be expected of the next. An
 * id may be new each time, or serve several purposes, so the delay counts too.
 */

import { type PendingTimer, NUMBER_MARK, timerNameOf } from './timers.js';

export interface TimerKind {
  /** The ids without their numbers. Empty if they have nothing in common. */
  readonly name: string;
  readonly minMs: number;
  readonly maxMs: number;
}

/** A random timeout usually varies by less than this factor. */
const MAX_SPREAD = 2;

const nameOf = ({ timer }: PendingTimer): string => timerNameOf(timer);

/** An id that recurs and has no number says what its timer is for, whatever the delay. */
const isDescriptive = (name: string): boolean => name !== '' && !name.includes(NUMBER_MARK);

/** The factor by which a delay lies outside those of a kind. */
const distance = ({ minMs, maxMs }: TimerKind, afterMs: number): number =>
  afterMs < minMs ? minMs / afterMs : afterMs > maxMs ? afterMs / maxMs : 1;

/** Stands in for the kind until the kinds are known. */
export function roughKindOf(timer: PendingTimer): string {
  const name = nameOf(timer);
  return isDescriptive(name) ? name : `${name} ${Math.round(Math.log2(timer.afterMs))}`;
}

/** Runs and nodes repeat each other's random ids, so only a repetition at one node in one run counts. */
function listRecurringNames(timers: readonly PendingTimer[]): string[] {
  const seen = new Set<string>();
  return timers
    .filter((timer) => seen.size === seen.add(`${timer.node} ${nameOf(timer)}`).size)
    .map(nameOf);
}

export function listKinds(timersByRun: readonly (readonly PendingTimer[])[]): TimerKind[] {
  const recurringNames = new Set(timersByRun.flatMap(listRecurringNames));
  const kinds: { name: string; minMs: number; maxMs: number }[] = [];
  for (const timer of timersByRun.flat().sort((a, b) => a.afterMs - b.afterMs)) {
    const { afterMs } = timer;
    const name = recurringNames.has(nameOf(timer)) ? nameOf(timer) : '';
    const kind = kinds.find(
      (known) =>
        known.name === name && (isDescriptive(name) || distance(known, afterMs) < MAX_SPREAD),
    );
    if (kind === undefined) kinds.push({ name, minMs: afterMs, maxMs: afterMs });
    else kind.maxMs = afterMs;
  }
  return kinds;
}

export function findKind<Kind extends TimerKind>(
  kinds: readonly Kind[],
  timer: PendingTimer,
): Kind | undefined {
  for (const kind of kinds) if (kind.name === timer.timer) return kind;
  const ownName = nameOf(timer);
  const name = kinds.some((kind) => kind.name === ownName) ? ownName : '';
  return kinds
    .filter((kind) => kind.name === name && distance(kind, timer.afterMs) < MAX_SPREAD)
    .sort((a, b) => distance(a, timer.afterMs) - distance(b, timer.afterMs))[0];
}
