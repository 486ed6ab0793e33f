/** The logs that the property tests generate: a small subset of the trace format, with numbers for ballots. */

export const PROFILES = ['synod', 'multi', 'fast', 'register', 'whole-log'] as const;
export type Profile = (typeof PROFILES)[number];

export const ORDERS = ['total', 'per-node'] as const;
export type Order = (typeof ORDERS)[number];

/** Every node is an acceptor, a leader and a learner. */
export const NODES = ['n1', 'n2', 'n3'] as const;
export type NodeId = (typeof NODES)[number];

export const MAJORITY = 2;

export const BALLOTS = [1, 2, 3] as const;

/** The kinds of event that the simulators log. */
export const KINDS = [
  'prepare',
  'promise',
  'accept',
  'accepted',
  'chosen',
  'decided',
  'crash',
  'restart',
] as const;
export type Kind = (typeof KINDS)[number];

export interface Vote {
  readonly ballot: number;
  readonly slot?: number;
  readonly value?: string;
}

/** The ballot of an entry in a whole log, and the entry's position. */
export type LogEnd = readonly [ballot: number, length: number];

export interface LogEvent {
  readonly at: NodeId;
  readonly kind: Kind | 'lost';
  readonly ballot?: number;
  readonly slot?: number;
  readonly from?: number;
  readonly value?: string;
  readonly any?: true;
  readonly votes?: readonly Vote[];
  readonly promised?: number | readonly [];
  readonly count?: number;
  readonly to?: NodeId;
  readonly upto?: number;
  readonly last?: LogEnd;
  readonly log?: readonly LogEnd[];
}

/** Everything that happened, in real order. */
export interface Run {
  readonly profile: Profile;
  readonly complete: readonly Kind[];
  readonly events: readonly LogEvent[];
}

/** What the checker is given of a run. */
export interface Log extends Run {
  /** Tells runs apart when several are checked together. */
  readonly id?: string;
  readonly order: Order;
  /** Whether the header has `events`, which closes both ends of the log. */
  readonly hasEventCount: boolean;
  /** Whether the log claims to come from a map that declares `lossy: true`. */
  readonly isLossy: boolean;
}

export const uncutLog = (run: Run, order: Order): Log => ({
  ...run,
  order,
  hasEventCount: true,
  isLossy: false,
});

export const isDecision = ({ kind }: LogEvent): boolean => kind === 'chosen' || kind === 'decided';

/** The ballot that a `restart` recovered: 0 for none, undefined if it is not logged. */
export const recoveredPromise = ({ promised }: LogEvent): number | undefined =>
  typeof promised === 'object' ? 0 : promised;

/** Whether a `prepare` or `promise` applies to the slot. Single-decree events have no slot. */
export const coversSlot = ({ from = 0 }: LogEvent, slot = 0): boolean => from <= slot;

/**
 * The slot, register ballot or log length that an event is about. The first such position in a
 * node's log tells whether the log has an open start.
 */
export function positionOf(profile: Profile, event: LogEvent): number | undefined {
  if (profile === 'register') return event.ballot;
  if (event.log !== undefined) return event.log.at(-1)?.[1] ?? 0;
  const reported = (event.votes ?? []).flatMap(({ slot }) => slot ?? []);
  if (reported.length > 0) return Math.max(...reported);
  return event.slot ?? event.upto ?? event.last?.[1];
}
