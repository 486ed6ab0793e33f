/** Removes from a run what the trace format lets a user omit. */

import { randomBelow, randomNumbers } from '../../../src/base/random.js';
import { profileOf } from './profiles.js';
import { type Run, type RunEvent, type RunHeader, isDecision, lastSlotOf, without } from './run.js';

/** A seeded choice of about `percent` of the lines. */
export interface Subset {
  readonly percent: number;
  readonly seed: number;
}

/** `line` is an index into the events of the complete run, so erasures combine in any order. */
export type Erasure =
  /** Removes the lines before `line`, or from `line` on, of one node or else of all nodes. */
  | { readonly type: 'prefix' | 'suffix'; readonly line: number; readonly node?: string }
  | { readonly type: 'node'; readonly node: string }
  /** Removes lines of one kind, and takes that kind out of the header's `complete`. */
  | { readonly type: 'kind'; readonly kind: string; readonly subset: Subset }
  /** Omits a field from the lines of one kind, or else wherever it is optional. */
  | {
      readonly type: 'field';
      readonly field: string;
      readonly kind?: string;
      readonly subset: Subset;
    }
  /** Removes one line. `lost` leaves a marker, and `lossy` declares that any line may be missing. */
  | { readonly type: 'lost' | 'lossy'; readonly line: number };

const includes = ({ percent, seed }: Subset, line: number): boolean =>
  percent === 100 || randomBelow(randomNumbers(seed, line), 100) < percent;

export function removesLine(erasure: Erasure, { at, kind }: RunEvent, line: number): boolean {
  switch (erasure.type) {
    case 'prefix':
      return line < erasure.line && (erasure.node ?? at) === at;
    case 'suffix':
      return line >= erasure.line && (erasure.node ?? at) === at;
    case 'node':
      return at === erasure.node;
    case 'kind':
      return kind === erasure.kind && includes(erasure.subset, line);
    case 'lossy':
      return line === erasure.line;
    case 'lost':
    case 'field':
      return false;
  }
}

function omitField(header: RunHeader, event: RunEvent, field: string): RunEvent {
  const { optionalFields, decides } = profileOf(header);
  if (optionalFields[event.kind]?.includes(field) !== true) return event;
  const { votes, log } = event;
  if (field === 'votes.value')
    return { ...event, ...(votes && { votes: votes.map((vote) => without(vote, 'value')) }) };
  if (field === 'log.earlier') return { ...event, ...(log && { log: log.slice(-1) }) };
  const rest = without(event, field);
  const namesNoDecision = isDecision(event) && !('value' in rest) && !('ballot' in rest);
  return namesNoDecision && decides !== 'prefixes' ? event : rest;
}

function editLine(header: RunHeader, erasure: Erasure, event: RunEvent, line: number): RunEvent {
  if (erasure.type === 'lost' && erasure.line === line) return { at: event.at, kind: 'lost' };
  return erasure.type === 'field' &&
    (erasure.kind ?? event.kind) === event.kind &&
    includes(erasure.subset, line)
    ? omitField(header, event, erasure.field)
    : event;
}

/** The header field with which `paxcheck map` records that its map has `lossy: true`. */
const LOSSY_PROVENANCE = {
  'x-log': {
    map: 'simulator',
    files: ['simulator.log'],
    hasInferredMembers: false,
    isLossy: true,
    limits: [],
    neverLogged: [],
    unreadable: [],
  },
};

export function erase({ header, events }: Run, erasures: readonly Erasure[]): Run {
  const complete = header.complete?.filter(
    (kind) => !erasures.some((erasure) => erasure.type === 'kind' && erasure.kind === kind),
  );
  return {
    header: {
      ...header,
      ...(complete && { complete }),
      ...(erasures.some(({ type }) => type === 'lossy') && LOSSY_PROVENANCE),
    },
    events: events.flatMap((event, line) =>
      erasures.some((erasure) => removesLine(erasure, event, line))
        ? []
        : erasures.reduce((edited, erasure) => editLine(header, erasure, edited, line), event),
    ),
  };
}

/** Returns the first slot above all that the events before the cuts mention. */
export function firstWholeSlot({ events }: Run, erasures: readonly Erasure[]): number {
  const earlierEvents = events.filter((event, line) =>
    erasures.some((erasure) => erasure.type === 'prefix' && removesLine(erasure, event, line)),
  );
  return Math.max(0, ...earlierEvents.map(lastSlotOf)) + 1;
}

/**
 * Returns true if a log file lost its first lines while the run was still in its first slot (or
 * first register ballot or log entry). No trace can show such a cut, nor any late start of a
 * single-decree run. A node that lost all its lines looks like one that never ran.
 */
export function hasInvisibleCut({ header, events }: Run, erasures: readonly Erasure[]): boolean {
  const { decides } = profileOf(header);
  const progressOf = ({ slot, upto, ballot }: RunEvent): number =>
    (decides === 'ballots' ? ballot : (slot ?? upto)) ?? 0;
  const first = Math.min(
    ...events
      .filter(isDecision)
      .map(progressOf)
      .filter((progress) => progress > 0),
  );
  return erasures.some((erasure) => {
    if (erasure.type !== 'prefix') return false;
    const removed = events.filter((event, line) => removesLine(erasure, event, line));
    const remaining = events.filter((event, line) => !removesLine(erasure, event, line));
    // A slot that the remaining lines propose again looks unused.
    const looksUnused = ({ slot }: RunEvent): boolean =>
      decides === 'slots' &&
      erasure.node === undefined &&
      remaining.find((event) => event.slot === slot)?.kind === 'accept';
    const isPastFirst = removed.some(
      (event) => isDecision(event) && progressOf(event) > first && !looksUnused(event),
    );
    // A later slot may be decided before the first one, which is then still in progress.
    const isFirstSlotOpen =
      decides === 'slots' &&
      !events.slice(0, erasure.line).some((event) => isDecision(event) && event.slot === first);
    const isNodeSilenced = events.every(
      (event, line) => event.at !== erasure.node || removesLine(erasure, event, line),
    );
    const isHidden = isFirstSlotOpen || (erasure.node !== undefined && isNodeSilenced);
    return removed.length > 0 && (decides === 'once' || !isPastFirst || isHidden);
  });
}
