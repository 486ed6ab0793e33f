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

/** The event kinds that the simulators log. */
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

/** The end of a log in a whole-log protocol: the last entry's ballot and position. */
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

/** All events of a simulated run, in real-time order. */
export interface SimulatedRun {
  readonly profile: Profile;
  readonly complete: readonly Kind[];
  readonly events: readonly LogEvent[];
}

/** The part of a run that the checker receives. */
export interface GeneratedLog extends SimulatedRun {
  /** Distinguishes runs when several are checked together. */
  readonly id?: string;
  readonly order: Order;
  /**
   * True if the header has `since: 0` and an `events` count, which declare that no events are missing at the
   * start or end of the log.
   */
  readonly hasEventCount: boolean;
  /**
   * True if the log claims to have been converted by a log map that declares `lossy: true`, meaning
   * that any line may be missing.
   */
  readonly isLossy: boolean;
}

export const uncutLog = (run: SimulatedRun, order: Order): GeneratedLog => ({
  ...run,
  order,
  hasEventCount: true,
  isLossy: false,
});

export const isDecision = ({ kind }: LogEvent): boolean => kind === 'chosen' || kind === 'decided';

/** Returns the ballot that a `restart` recovered: 0 for none, undefined if it is not logged. */
export const recoveredPromise = ({ promised }: LogEvent): number | undefined =>
  typeof promised === 'object' ? 0 : promised;

/**
 * Returns true if a `prepare` or `promise` applies to the slot. Single-decree events have no slot.
 */
export const coversSlot = ({ from = 0 }: LogEvent, slot = 0): boolean => from <= slot;

/**
 * Returns how far the run has progressed at this event: its slot, register ballot or replicated log
 * length. The first such number in a node's log file shows whether the file starts mid-run.
 */
export function positionOf(profile: Profile, event: LogEvent): number | undefined {
  if (profile === 'register') return event.ballot;
  if (event.log !== undefined) return event.log.at(-1)?.[1] ?? 0;
  const reportedSlots = (event.votes ?? []).flatMap(({ slot }) => slot ?? []);
  if (reportedSlots.length > 0) return Math.max(...reportedSlots);
  return event.slot ?? event.upto ?? event.last?.[1];
}
