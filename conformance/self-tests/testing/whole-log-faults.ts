/**
 * Plants faults of membership changes, snapshots, reads and replies in a conforming, totally
 * ordered `whole-log` trace.
 */

export interface LogEvent {
  readonly at: string;
  readonly kind: string;
  readonly ballot?: unknown;
  readonly upto?: number;
  readonly last?: unknown;
  readonly slot?: number;
  readonly op?: string;
  readonly value?: string;
  readonly installed?: boolean;
  readonly members?: readonly string[];
  readonly outgoing?: readonly string[];
  readonly from?: number;
  readonly pending?: boolean;
}

/** The trace keeps its first `kept` events and ends with `ending`, whose last event is at fault. */
interface Planting {
  readonly kept: number;
  readonly ending: readonly LogEvent[];
}

interface Fault {
  readonly rule: string;
  /** Yields every way to plant the fault. */
  readonly plant: (events: readonly LogEvent[]) => Iterable<Planting>;
}

/** The nodes that vote in no trace's first configuration. */
const FIRST_LEARNERS = ['n4', 'n5'];
const ALL_NODES = ['n1', 'n2', 'n3', ...FIRST_LEARNERS];

/** Yields each `accept` by which an elected leader appends entries. Nobody has voted for them yet. */
function* appends(
  events: readonly LogEvent[],
): Iterable<LogEvent & { readonly upto: number; readonly index: number }> {
  const ledBallots = new Set<string>();
  for (const [index, event] of events.entries()) {
    if (event.kind !== 'accept') continue;
    const ballot = JSON.stringify(event.ballot);
    if (ledBallots.has(ballot)) yield { ...event, upto: event.upto!, index };
    ledBallots.add(ballot);
  }
}

/** A fault in which a leader treats the entry that it has just appended as chosen. */
const prematureUse = (rule: string, use: (at: string, position: number) => LogEvent): Fault => ({
  rule,
  *plant(events) {
    for (const { at, upto, index } of appends(events))
      yield { kept: index + 1, ending: [use(at, upto)] };
  },
});

/** Yields each change that a leader announces as it appends the entry, with the leader's ballot. */
function* announcedChanges(
  events: readonly LogEvent[],
): Iterable<{ at: string; ballot: unknown; from: number; index: number }> {
  for (const { at, ballot, upto, index } of appends(events)) {
    const offset = events
      .slice(index, index + 3)
      .findIndex((event) => event.pending === true && event.from === upto);
    if (offset >= 0) yield { at, ballot, from: upto, index: index + offset };
  }
}

export const FAULTS = {
  'a leader counts the votes of learners': {
    rule: 'chosen-has-votes',
    *plant(events) {
      const firstChange = events.findIndex(({ pending }) => pending === true);
      for (const { at, ballot, upto, index } of appends(events.slice(0, firstChange))) {
        const votes = [at, ...FIRST_LEARNERS].map((voter) => ({
          at: voter,
          kind: 'accepted',
          ballot,
          upto,
        }));
        yield { kept: index + 1, ending: [...votes, { at, kind: 'chosen', ballot, upto }] };
      }
    },
  },
  'a leader activates a change before it is chosen': {
    rule: 'activation-is-due',
    *plant(events) {
      for (const { at, from, index } of announcedChanges(events)) {
        const { members = ALL_NODES } = events[index]!;
        yield { kept: index + 1, ending: [{ at, kind: 'configure', members, from }] };
      }
    },
  },
  'a leader appends a change while another is in progress': {
    rule: 'one-change-at-a-time',
    *plant(events) {
      for (const { at, ballot, from, index } of announcedChanges(events))
        yield {
          kept: index + 1,
          ending: [
            { at, kind: 'accept', ballot, upto: from + 1 },
            { at, kind: 'configure', pending: true, from: from + 1 },
          ],
        };
    },
  },
  'a change replaces all voters without a joint configuration': {
    rule: 'configurations-intersect',
    *plant(events) {
      const index = events.findIndex(({ members, from = 0 }) => members !== undefined && from > 0);
      const change = { ...events[index]!, members: FIRST_LEARNERS, outgoing: [] };
      yield { kept: index, ending: [change] };
    },
  },
  'a leader appends an entry after a stop-sign': {
    rule: 'stop-sign-is-last',
    *plant(events) {
      for (const { at, ballot, from, index } of announcedChanges(events))
        yield { kept: index + 1, ending: [{ at, kind: 'accept', ballot, upto: from + 1 }] };
    },
  },
  'a snapshot covers an entry that is not chosen': prematureUse(
    'snapshot-is-chosen',
    (at, upto) => ({ at, kind: 'snapshot', upto }),
  ),
  'a node trims an entry that is not chosen': prematureUse('trim-is-chosen', (at, upto) => ({
    at,
    kind: 'trim',
    upto,
  })),
  'an installed snapshot has another state than its source': {
    rule: 'snapshots-agree',
    *plant(events) {
      const coveredLengths = new Set<number | undefined>();
      for (const [index, event] of events.entries()) {
        if (event.kind !== 'snapshot') continue;
        if (event.installed === true && coveredLengths.has(event.upto))
          yield { kept: index, ending: [{ ...event, value: 'another state' }] };
        coveredLengths.add(event.upto);
      }
    },
  },
  'a late snapshot drops acknowledged entries': {
    rule: 'snapshot-keeps-log',
    *plant(events) {
      const decidedLengths = new Map<string, number>();
      for (const [index, { at, kind, upto = 0, last }] of events.entries()) {
        if (kind === 'decided') decidedLengths.set(at, upto);
        const decided = decidedLengths.get(at) ?? Infinity;
        // Only the votes of followers have `last`.
        if (kind === 'accepted' && last !== undefined && upto > decided)
          yield {
            kept: index + 1,
            ending: [{ at, kind: 'snapshot', installed: true, upto: decided, last: decided }],
          };
      }
    },
  },
  'a read misses a write that was acknowledged before it began': {
    rule: 'read-is-fresh',
    *plant(events) {
      let acknowledged = 0;
      const acknowledgedAtStart = new Map<string | undefined, number>();
      for (const [index, event] of events.entries()) {
        if (event.kind === 'returned') acknowledged = Math.max(acknowledged, event.slot!);
        if (event.kind !== 'read') continue;
        const required = acknowledgedAtStart.get(event.op);
        if (required === undefined) acknowledgedAtStart.set(event.op, acknowledged);
        else if (required > 1) yield { kept: index, ending: [{ ...event, upto: required - 1 }] };
      }
    },
  },
  'a leader replies before the write is chosen': {
    rule: 'reply-is-chosen',
    *plant(events) {
      for (const [index, { at, kind, op, slot }] of events.entries())
        if (kind === 'propose' && op !== undefined && slot !== undefined)
          yield { kept: index + 1, ending: [{ at, kind: 'returned', op, slot }] };
    },
  },
} as const satisfies Record<string, Fault>;
