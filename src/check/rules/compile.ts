/** A trace in the words of the model: ballots become ranks, values and acceptors become numbers, and names lead back. */
import { lenientFastLeader } from '../../../model/fast.js';
import type { Quorums } from '../../../model/quorum.js';
import { flexible, majorities, setOf, sizeOf } from '../../../model/quorum.js';
import { distinct } from '../../../model/learner.js';
import type { Ballot, Value } from '../../../model/words.js';
import { ballotOrder, rankBallots } from '../../trace/wire/ballots.js';
import { traceError } from '../../trace/parse/errors.js';
import { shorten } from '../../trace/parse/show.js';
import type { Trace } from '../../trace/trace.js';
import { placeIn } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type {
  BallotToken,
  QuorumRule,
  ReportedVote,
  TraceEvent,
  TraceHeader,
} from '../../trace/wire/wire.js';
import type { Terms } from './terms.js';
import { isNone } from './terms.js';

/** Everything a rule needs to know about the whole trace before its first event. */
export interface Compiled extends Terms {
  readonly trace: Trace;
  /** The number of different ballots in the trace. */
  readonly ballots: number;
  /** A token of the ballot with this rank. */
  readonly tokenOf: (ballot: Ballot) => BallotToken | undefined;
}

/** The fields with ballots and values that an event of any kind may have. */
interface Mentions {
  readonly ballot?: BallotToken;
  readonly promised?: BallotToken | [];
  readonly votes?: readonly ReportedVote[];
  readonly decided?: readonly { readonly value: unknown }[];
  readonly value?: unknown;
}

export function ballotsIn(event: TraceEvent): BallotToken[] {
  const { ballot, promised, votes = [] } = event as Mentions;
  const ballots = ballot === undefined ? [] : [ballot];
  if (promised !== undefined && !isNone(promised)) ballots.push(promised);
  for (const vote of votes) ballots.push(vote.ballot);
  return ballots;
}

/** What events speak of. Values, as JSON, are numbered in the order in which they come. */
function mentionedIn(events: Trace['events']): {
  readonly mentioned: BallotToken[];
  readonly values: Map<string, number>;
} {
  const mentioned: BallotToken[] = [];
  const values = new Map<string, number>();
  const number = ({ value }: { readonly value?: unknown }): void => {
    const text = canonicalJson(value);
    if (!values.has(text)) values.set(text, values.size);
  };
  for (const { event } of events) {
    for (const ballot of ballotsIn(event)) mentioned.push(ballot);
    if ('value' in event) number(event);
    (event as Mentions).votes?.forEach(number);
    (event as Mentions).decided?.forEach(number);
  }
  return { mentioned, values };
}

/** The smallest sets that weigh enough: without any one of its members such a set does not. */
function weighted(
  ids: readonly string[],
  weights: Readonly<Record<string, number>>,
  needed: number,
): number[] {
  const weightOf = (set: number): number =>
    ids.reduce((sum, id, a) => sum + ((set >> a) & 1 ? (weights[id] ?? 0) : 0), 0);
  const isEnough = Array.from({ length: 1 << ids.length }, (_, set) => weightOf(set) >= needed);
  const isSmallest = (set: number): boolean =>
    isEnough[set]! && ids.every((_, a) => ((set >> a) & 1) === 0 || !isEnough[set & ~(1 << a)]!);
  return isEnough
    .flatMap((_, set) => (isSmallest(set) ? [set] : []))
    .sort((one, other) => sizeOf(one) - sizeOf(other));
}

/** Where all weights are 0 or 1, it is only asked how many of some acceptors there are. */
function nameOfWeights({
  weights,
  phase1,
  phase2,
}: Extract<QuorumRule, { kind: 'weighted' }>): string {
  if (Object.values(weights).some((weight) => weight > 1)) return 'weights';
  const counted = Object.keys(weights)
    .filter((id) => weights[id] === 1)
    .join(', ');
  return phase1 === phase2
    ? `any ${phase1} of ${counted}`
    : `any ${phase1} of ${counted} for phase 1, any ${phase2} for phase 2`;
}

export function quorumsOf(rule: QuorumRule, ids: readonly string[]): Quorums {
  const n = ids.length;
  switch (rule.kind) {
    case 'majority':
      return majorities(n);
    case 'flexible':
      return flexible(n, rule.phase1, rule.phase2);
    case 'weighted':
      return {
        name: nameOfWeights(rule),
        acceptors: n,
        symmetric: false,
        phase1: weighted(ids, rule.weights, rule.phase1),
        phase2: weighted(ids, rule.weights, rule.phase2),
      };
    case 'sets': {
      const sets = (named: readonly (readonly string[])[]): number[] => [
        ...new Set(named.map((set) => setOf(set.map((id) => ids.indexOf(id))))),
      ];
      return {
        name: 'the sets that are listed',
        acceptors: n,
        symmetric: false,
        phase1: sets(rule.phase1),
        phase2: sets(rule.phase2),
      };
    }
  }
}

/** Returns the quorums of a header, given the ballots in which clients propose. */
export function fastQuorumsOf(
  { quorums, fastQuorums }: TraceHeader,
  acceptors: readonly string[],
  ballots: readonly Ballot[],
): Quorums {
  const others = quorumsOf(quorums, acceptors);
  if (fastQuorums === undefined) return others;
  const { name, phase1, phase2, symmetric } = quorumsOf(fastQuorums, acceptors);
  return {
    ...others,
    name: `${others.name}; where clients propose ${name}`,
    symmetric: symmetric && others.symmetric,
    fast: { ballots, phase1, sets: phase2 },
  };
}

export const acceptorsOf = (header: TraceHeader): string[] =>
  header.nodes.filter((node) => node.roles.includes('acceptor')).map((node) => node.id);

/** What acceptors said in each ballot is held against what they said in all others: time grows with the square of their number, with votes ten times as fast. */
export const MAX_BALLOTS = { all: 100_000, voted: 10_000 } as const;

const IN_LOGS =
  'log all proposals and votes, and say so ("accept" and "accepted" in "complete"): then elections in which nothing was proposed there do not count; or cut the log: spec/evidence.md, "Cutting a long log"';

function refuseMany(trace: Trace, ballots: number, voted: number): void {
  if (ballots <= MAX_BALLOTS.all && voted <= MAX_BALLOTS.voted) return;
  throw traceError('LIMIT', placeIn(trace, trace.headerLine), {
    expected: `at most ${MAX_BALLOTS.all} ballots about one decision, and ${MAX_BALLOTS.voted} with votes`,
    got: voted > MAX_BALLOTS.voted ? `${voted} with votes` : String(ballots),
    hint:
      trace.header.profile === 'multi'
        ? IN_LOGS
        : 'if these are many decisions, log them as such: "profile": "multi", and a "slot" in each event; otherwise leave out elections in which nothing was proposed, all but the first and the last of those that follow each other: nothing depends on them',
  });
}

/** True for a promise whose report was not logged, but inferred from the logged votes. */
export const hasInferredReport = (event: TraceEvent): boolean => 'x-inferred-report' in event;

/** Throws TraceError for more ballots than MAX_BALLOTS has. */
export function compile(trace: Trace): Compiled {
  const { header, events } = trace;
  const acceptors = acceptorsOf(header);
  const order = ballotOrder(header);
  const { mentioned, values } = mentionedIn(events);
  const all = events.map(({ event }) => event);
  const ranks = rankBallots(order, mentioned);
  const voted = new Set(
    all.filter((event) => event.kind === 'accepted').map(({ ballot }) => order.key(ballot)),
  );
  refuseMany(trace, ranks.size, voted.size);
  const tokens = new Map(mentioned.map((token) => [ranks.get(order.key(token))!, token]));
  const byRank = new Map([...ranks].map(([key, rank]) => [rank, key]));
  const shown = [...values.keys()];
  const rankOf = (token: BallotToken): Ballot => ranks.get(order.key(token))!;
  const any = header.fastQuorums === undefined ? undefined : values.size;
  const valueOf = (value: unknown): Value =>
    (value === undefined ? any : values.get(canonicalJson(value)))!;
  const complete = new Set(header.complete);
  const isInOrder = header.linearized !== true;
  const lastStops = new Map(
    events
      .filter(({ event: { kind } }) => kind === 'crash' || kind === 'restart')
      .map(({ line, event }) => [event.at, line]),
  );
  const proposed = new Set(
    all.filter((event) => event.kind === 'propose').map(({ value }) => valueOf(value)),
  );
  return {
    trace,
    header,
    acceptors,
    // A ballot is fast if its leader lets clients propose there.
    quorums: fastQuorumsOf(
      header,
      acceptors,
      distinct(all.flatMap((event) => ('any' in event ? [rankOf(event.ballot)] : []))),
    ),
    ballots: ranks.size,
    values: values.size,
    ...(any !== undefined && { fast: { any, leader: lenientFastLeader } }),
    names: {
      ballot: (rank) => (rank === 0 ? 'none' : (byRank.get(rank) ?? 'a new, higher ballot')),
      value: (value) => (value === any ? 'any' : shorten(shown[value] ?? 'another value')),
      acceptor: (index) => acceptors[index] ?? `acceptor ${index}`,
    },
    rankOf,
    tokenOf: (ballot) => tokens.get(ballot),
    valueOf,
    isComplete: (kind) => complete.has(kind),
    isInOrder,
    stopsAfter: (acceptor, line) =>
      (lastStops.get(acceptors[acceptor]!) ?? 0) > (isInOrder ? line : 0),
    ...(!isInOrder && { isProposedLater: (value: Value) => proposed.has(value) }),
    // Nobody has to ask for what does nothing.
    proposed: (value) =>
      header.noop !== undefined && value === valueOf(header.noop) ? [value] : [],
    needsPhase1: (ballot) => ballot > 1,
    hasInferredReports: all.some(hasInferredReport),
  };
}
