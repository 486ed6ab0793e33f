/**
 * Derives variants of a corpus entry: as one slot of a replicated log, with one event kind omitted,
 * and without an order between nodes. Each function states why the original expectation still
 * holds.
 */

import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';

type Events = readonly TraceEvent[];

/**
 * Returns a variant of the entry with different events. `mapIndex` maps the index of the violating
 * event to its new position.
 */
export function withLines(
  entry: CorpusEntry,
  form: string,
  description: string,
  header: Partial<TraceHeader>,
  lines: Events,
  mapIndex: (index: number) => number,
): CorpusEntry {
  const [originalHeader] = entry.lines;
  const id = `${entry.id}-${form}`;
  const about = `${entry.about} (${description})`;
  // A violation in the trace header is always on line 1, so its line number needs no remapping.
  const line =
    entry.firstViolation === undefined || entry.firstViolation.line === 1
      ? entry.firstViolation?.line
      : mapIndex(entry.firstViolation.line - 2) + 2;
  return {
    ...entry,
    id,
    about,
    lines: [{ ...originalHeader, ...header, id, title: about, events: lines.length }, ...lines],
    ...(entry.firstViolation !== undefined && {
      firstViolation: { ...entry.firstViolation, line: line! },
    }),
  };
}

/**
 * Valid events that fill slot 0 of a Multi-Paxos trace. The single-decree example goes into slot 1,
 * which these events do not affect.
 */
const OTHER_SLOT: Events = [
  { at: 'p1', kind: 'prepare', ballot: 1, slot: 0 },
  { at: 'a3', kind: 'promise', ballot: 1, slot: 0, votes: [] },
];

/**
 * Converts a single-decree example trace into slot 1 of a Multi-Paxos trace. Slots are independent,
 * so the expected result is unchanged.
 */
export function multiForm(entry: CorpusEntry): CorpusEntry {
  const lines = entry.lines.slice(1) as Events;
  const moveEventToSlot = (event: TraceEvent): TraceEvent => {
    if (event.kind === 'crash') return event;
    if (event.kind === 'restart')
      return {
        ...event,
        ...(event.votes && { votes: event.votes.map((vote) => ({ ...vote, slot: 1 })) }),
      };
    return { ...event, slot: 1 } as TraceEvent;
  };
  return withLines(
    entry,
    'multi',
    'in slot 1 of a replicated log',
    { profile: 'multi' },
    [...OTHER_SLOT, ...lines.map(moveEventToSlot)],
    (index) => index + OTHER_SLOT.length,
  );
}

/**
 * For each rule, the event kind to remove when deriving an incomplete trace from the rule's
 * example. By default `prepare` events are removed, but the rules listed here need their `prepare`
 * events.
 */
const OMITTED_KIND_BY_RULE: Readonly<Record<string, TraceEvent['kind']>> = {
  'promise-has-prepare': 'accepted',
  'ballot-opened': 'accepted',
  'ballot-owned': 'promise',
  'shared-ballot': 'accepted',
  'quorums-intersect': 'promise',
};

/**
 * Returns a variant of the entry that omits all events of one kind. The expected result is
 * unchanged, because it does not depend on those events and omitting events creates no violation.
 */
export function partialForm(
  entry: CorpusEntry,
  { rule, name = rule }: { readonly rule: string; readonly name?: string },
): CorpusEntry {
  const omittedKind = OMITTED_KIND_BY_RULE[name] ?? OMITTED_KIND_BY_RULE[rule] ?? 'prepare';
  const lines = entry.lines.slice(1) as Events;
  const complete = entry.lines[0].complete.filter((kind) => kind !== omittedKind);
  const remainingEvents = lines.filter(({ kind }) => kind !== omittedKind);
  return withLines(
    entry,
    'partial',
    `${omittedKind} not logged`,
    { complete },
    remainingEvents,
    (index) => remainingEvents.indexOf(lines[index]!),
  );
}

/**
 * The rules whose violation is reported on the same trace line however the nodes' events are
 * interleaved. Each of these violations involves only one node, or depends on an event that is
 * missing from the whole trace.
 */
const ORDER_INDEPENDENT_RULES: ReadonlySet<string> = new Set([
  'promise-kept',
  'promise-reports-highest-vote',
  'promise-monotone',
  'vote-monotone',
  'one-vote-per-ballot',
  'restart-remembers',
  'decision-stable',
  'one-value-per-ballot',
  'vote-has-proposal',
  'promise-has-prepare',
  'validity',
  'quorums-intersect',
]);

/**
 * Returns the variant of the entry whose events are ordered only per node, or nothing if another
 * interleaving of the nodes could change the result.
 */
export const perNodeForms = (entry: CorpusEntry): CorpusEntry[] =>
  entry.firstViolation === undefined || ORDER_INDEPENDENT_RULES.has(entry.firstViolation.rule)
    ? [inNodeOrder(entry)]
    : [];

/** Gives each event its index `i` among the events of its node. */
export const withNodeIndices = (events: Events): TraceEvent[] =>
  events.map((event, index) => ({
    ...event,
    i: events.slice(0, index).filter(({ at }) => at === event.at).length,
  }));

/**
 * Returns the trace with its events grouped by node and no order between nodes. The caller must
 * ensure that the expected result holds in every interleaving.
 */
export function inNodeOrder(entry: CorpusEntry): CorpusEntry {
  const lines = entry.lines.slice(1) as Events;
  const nodes = [...new Set(lines.map(({ at }) => at))];
  const eventsGroupedByNode = nodes.flatMap((node) => lines.filter(({ at }) => at === node));
  return withLines(
    entry,
    'per-node',
    'as per-node traces without a common clock',
    { order: 'per-node' },
    withNodeIndices(eventsGroupedByNode),
    (index) => eventsGroupedByNode.indexOf(lines[index]!),
  );
}
