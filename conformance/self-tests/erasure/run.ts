/** The input of the erasure properties: complete runs, as plain trace lines. */

export const ORDERS = ['total', 'per-node'] as const;
export type Order = (typeof ORDERS)[number];

/** Runs use integer ballots. Other kinds of ballot arise only from re-encoding. */
export interface Vote {
  readonly ballot: number;
  readonly slot?: number;
  readonly value?: unknown;
}

/** An event of any profile. Only the fields that the properties read are listed. */
export interface RunEvent {
  readonly at: string;
  readonly kind: string;
  readonly ballot?: number;
  readonly slot?: number;
  readonly upto?: number;
  readonly from?: number;
  readonly floor?: number;
  readonly value?: unknown;
  readonly to?: string;
  readonly op?: string;
  readonly ops?: readonly string[];
  readonly votes?: readonly Vote[];
  readonly promised?: number | readonly [];
  readonly last?: number | readonly [ballot: number, length: number];
  readonly log?: readonly (readonly [ballot: number, length: number])[];
}

/** A trace header. Writing a trace replaces its `order` and `events`. */
export interface RunHeader {
  readonly profile: string;
  readonly version?: string;
  readonly since?: number;
  readonly stamp?: string;
  readonly activation?: string;
  readonly quorums?: { readonly kind: string };
  readonly nodes: readonly { readonly id: string; readonly roles: readonly string[] }[];
  readonly complete?: readonly string[];
}

/** Everything that the nodes logged from the start of a run, in real-time order. */
export interface Run {
  readonly header: RunHeader;
  readonly events: readonly RunEvent[];
}

export interface RunGenerator {
  readonly name: string;
  /** Returns a run of correct nodes. The same seed gives the same run. */
  healthyRun(seed: number): Run | Promise<Run>;
  /** Returns a run of nodes with a bug, which need not show in every run. */
  faultyRun?(seed: number): Run | Promise<Run>;
}

export interface RunSource extends RunGenerator {
  /** How much slower than usual its cases are to check. The tests check that many times fewer. */
  readonly relativeCost?: number;
  /** The features (features.ts) that must be common in the healthy runs. */
  readonly features: readonly string[];
  /** The least share of healthy traces, cut at their start or end, that must conform. */
  readonly minConformingPercent: Readonly<Record<Order, number>>;
}

/** Parses a totally ordered trace with integer ballots. */
export function parseRun(text: string): Run {
  const [header, ...events] = text
    .trim()
    .split('\n')
    .map((line): unknown => JSON.parse(line));
  return { header: header as RunHeader, events: events as RunEvent[] };
}

/** Returns a copy of a header, event or vote without the named fields. */
export const without = <Line extends object>(line: Line, ...fields: readonly string[]): Line =>
  Object.fromEntries(Object.entries(line).filter(([name]) => !fields.includes(name))) as Line;

export const withSince = ({ header, events }: Run, since: number): Run => ({
  header: { ...header, version: '1.6', since },
  events,
});

/** Returns the highest slot or log entry that an event mentions, or 0. */
export const lastSlotOf = ({ slot, upto, votes = [] }: RunEvent): number =>
  Math.max(slot ?? upto ?? 0, ...votes.map((vote) => vote.slot ?? 0));

export const isDecision = ({ kind }: RunEvent): boolean => kind === 'chosen' || kind === 'decided';
