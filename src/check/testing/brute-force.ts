/**
 * The reference implementation of the checker: decides by brute force whether some run of Paxos
 * could have produced a trace. It tries every order that the trace leaves open and every step that
 * it may omit, and applies the rules of spec/synod.md literally, over plain sets. It shares no code
 * with the checker, and handles only short traces with integer ballots.
 */
import type { Trace } from '../../trace/trace.js';
import type {
  AcceptEvent,
  DecidedEvent,
  PromiseEvent,
  ReportedVote,
  RestartEvent,
  TraceEvent,
} from '../../trace/wire/wire.js';

/** Maps a ballot to its value. Rules S6 and S11 allow at most one per ballot. */
type Votes = Readonly<Record<number, string>>;
type Report = readonly [ballot: number, value: string] | null;

interface Acceptor {
  readonly votes: Votes;
  /** The votes that the trace has shown so far, as events or in reports. */
  readonly announcedVotes: Votes;
  /**
   * The votes that the acceptor may mention. If all votes are logged, only a crash can leave a vote
   * unannounced.
   */
  readonly reportableVotes: Votes;
  /** The highest promised ballot, logged or not. */
  readonly promised: number;
  /** The logged promises. An unlogged promise can be repeated for each use, so it is not stored. */
  readonly promises: readonly { readonly ballot: number; readonly report: Report }[];
  readonly isDown: boolean;
}

interface SearchState {
  /** The number of events consumed from each sequence. */
  readonly progress: readonly number[];
  readonly accepts: Votes;
  readonly acceptors: readonly Acceptor[];
}

/** The inputs that are constant during one search. */
interface SearchInput {
  readonly sequences: readonly (readonly TraceEvent[])[];
  readonly ids: readonly string[];
  readonly quorums: { readonly phase1: readonly number[][]; readonly phase2: readonly number[][] };
  readonly hides: (kind: string) => boolean;
  /** All ballots that a run may use. */
  readonly ballots: readonly number[];
  /**
   * Returns the values that may have been proposed in a ballot. If the trace names one, that is the
   * only one.
   */
  readonly valuesIn: (ballot: number) => readonly string[];
  readonly decided: readonly string[];
}

const toJson = (value: unknown): string => JSON.stringify(value);
const toNumber = (ballot: unknown): number => Number(ballot);
const unique = <T>(items: readonly T[]): T[] => [...new Set(items)];

/** The number of steps after which a search gives up, which takes about a second. */
const MAX_STEPS = 60_000;

/**
 * Returns whether some run that satisfies all safety rules could have produced this trace, or
 * undefined if the search exceeds `maxSteps`. `extraBallots` says how many ballots that the trace
 * does not mention a run may use: one, or, once that is known not to suffice, all that fit.
 */
export function hasExplanation(
  trace: Trace,
  extraBallots: 'one' | 'all' = 'one',
  maxSteps = MAX_STEPS,
): boolean | undefined {
  const events = trace.events.map(({ event }) => event);
  if (!oneLeaderPerBallot(events) || decidedIn(events).length > 1) return false;
  const namedValues = events.flatMap(votesNamedBy);
  if (
    namedValues.some((a) => namedValues.some((b) => a.ballot === b.ballot && a.value !== b.value))
  )
    return false;
  let isExhaustive = true;
  for (const ballots of candidateBallotSets(trace, extraBallots)) {
    const answer = search(buildSearchInput(trace, ballots), maxSteps);
    if (answer === true) return true;
    if (answer === undefined) isExhaustive = false;
  }
  return isExhaustive ? false : undefined;
}

/** Checks rule S10. Leaders do not restart in these traces. */
const oneLeaderPerBallot = (events: readonly TraceEvent[]): boolean => {
  const messages = events.filter((event) => event.kind === 'prepare' || event.kind === 'accept');
  return messages.every((a) =>
    messages.every((b) => toNumber(a.ballot) !== toNumber(b.ballot) || a.at === b.at),
  );
};

const decidedIn = (events: readonly TraceEvent[]): string[] =>
  unique(events.filter((event) => event.kind === 'decided').map(({ value }) => toJson(value)));

/**
 * Returns the ballot and value pairs that an event names. Each must have been proposed if the event
 * is valid.
 */
function votesNamedBy(event: TraceEvent): { readonly ballot: number; readonly value: string }[] {
  const {
    ballot,
    value,
    votes = [],
  } = event as { ballot?: number; value?: unknown; votes?: readonly ReportedVote[] };
  return [
    ...(ballot === undefined || value === undefined ? [] : [{ ballot, value }]),
    ...votes,
  ].map((vote) => ({ ballot: toNumber(vote.ballot), value: toJson(vote.value) }));
}

function ballotsIn(event: TraceEvent): number[] {
  const {
    ballot,
    promised = [],
    votes = [],
  } = event as { ballot?: number; promised?: number | []; votes?: readonly ReportedVote[] };
  return [ballot ?? [], promised, votes.map((vote) => vote.ballot)].flat(2).map(toNumber);
}

/**
 * Yields the ballot sets to search: the trace's own and, if a ballot may be entirely unlogged,
 * these plus one or all unmentioned ballots.
 */
function* candidateBallotSets(
  { header, events }: Trace,
  extraBallots: 'one' | 'all',
): Generator<number[]> {
  const traceBallots = unique(events.flatMap(({ event }) => ballotsIn(event))).sort(
    (a, b) => a - b,
  );
  if (extraBallots === 'one') yield traceBallots.length === 0 ? [1] : traceBallots;
  const isVoteLeftOut =
    !header.complete.includes('accepted') ||
    events.some(({ event: { kind } }) => kind === 'crash' || kind === 'restart');
  if (traceBallots.length === 0 || header.complete.includes('accept') || !isVoteLeftOut) return;
  const [lowest, highest] = [traceBallots[0]!, traceBallots.at(-1)!];
  const unmentioned = Array.from(
    { length: highest - lowest + 3 },
    (_, index) => lowest - 1 + index,
  ).filter((ballot) => ballot >= 0 && !traceBallots.includes(ballot));
  if (extraBallots === 'all') yield [...traceBallots, ...unmentioned];
  else for (const ballot of unmentioned) yield [...traceBallots, ballot];
}

function buildSearchInput({ header, events }: Trace, ballots: readonly number[]): SearchInput {
  // Safety rules do not depend on prepares, and nacks and client proposals change no state.
  const relevantEvents = events
    .map(({ event }) => event)
    .filter(({ kind }) => !['prepare', 'nack', 'propose'].includes(kind));
  const ids = header.nodes.filter(({ roles }) => roles.includes('acceptor')).map(({ id }) => id);
  const quorumSizes =
    header.quorums.kind === 'flexible'
      ? header.quorums
      : { phase1: (ids.length >> 1) + 1, phase2: (ids.length >> 1) + 1 };
  const ofSize = (size: number): number[][] =>
    subsets(ids.map((_, index) => index)).filter((set) => set.length === size);
  const nodes = unique(relevantEvents.map(({ at }) => at));
  const values = unique([
    '"x"',
    '"y"',
    ...decidedIn(relevantEvents),
    ...relevantEvents.flatMap(votesNamedBy).map(({ value }) => value),
  ]);
  const namedValues = new Map(
    relevantEvents.flatMap(votesNamedBy).map(({ ballot, value }) => [ballot, [value]]),
  );
  return {
    sequences:
      header.order === 'total'
        ? [relevantEvents]
        : nodes.map((node) =>
            relevantEvents
              .filter(({ at }) => at === node)
              .sort((a, b) => Number(a.i) - Number(b.i)),
          ),
    ids,
    quorums: { phase1: ofSize(quorumSizes.phase1), phase2: ofSize(quorumSizes.phase2) },
    hides: (kind) => !header.complete.includes(kind),
    ballots,
    valuesIn: (ballot) => namedValues.get(ballot) ?? values,
    decided: decidedIn(relevantEvents),
  };
}

const subsets = (items: readonly number[]): number[][] =>
  items.reduce<number[][]>((sets, item) => [...sets, ...sets.map((set) => [...set, item])], [[]]);

/** Searches all runs depth-first, visiting each state once. */
function search(input: SearchInput, maxSteps: number): boolean | undefined {
  const visited = new Set<string>();
  const keyOf = createKeyFunction(input);
  let steps = 0;
  const acceptor: Acceptor = {
    votes: {},
    announcedVotes: {},
    reportableVotes: {},
    promised: -1,
    promises: [],
    isDown: false,
  };
  const stack: SearchState[] = [
    {
      progress: input.sequences.map(() => 0),
      accepts: {},
      acceptors: input.ids.map(() => acceptor),
    },
  ];
  for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
    if (state.progress.every((count, list) => count === input.sequences[list]!.length)) return true;
    for (const successor of [...hiddenSteps(input, state), ...loggedSteps(input, state)]) {
      if (steps++ === maxSteps) return undefined;
      const key = keyOf(successor);
      if (visited.has(key) || !satisfiesAgreement(input, successor)) continue;
      visited.add(key);
      stack.push(successor);
    }
  }
  return false;
}

/**
 * Returns a function that computes a state's key. Most steps change one acceptor, so the others'
 * keys are cached.
 */
function createKeyFunction(input: SearchInput): (state: SearchState) => string {
  const keyCache = new WeakMap<object, string>();
  const cachedKey = <T extends object>(item: T, describe: (item: T) => unknown): string => {
    const key = keyCache.get(item) ?? toJson(describe(item));
    keyCache.set(item, key);
    return key;
  };
  const describeAcceptor = ({
    votes,
    announcedVotes,
    reportableVotes,
    promised,
    isDown,
  }: Acceptor): unknown => [
    votes,
    input.hides('accepted') || [announcedVotes, reportableVotes],
    promised,
    isDown,
  ];
  return ({ progress, accepts, acceptors }) =>
    `${progress.join()} ${cachedKey(accepts, (proposed) => proposed)} ` +
    `${acceptors.map((acceptor) => cachedKey(acceptor, describeAcceptor)).join(' ')}`;
}

/** Checks rule S15, including against values that are decided later in the trace. */
function satisfiesAgreement(input: SearchInput, state: SearchState): boolean {
  const chosen = input.ballots
    .filter((ballot) => isChosen(input, state, state.accepts[ballot], ballot))
    .map((ballot) => state.accepts[ballot]);
  return unique([...chosen, ...input.decided]).length <= 1;
}

const isChosen = (
  { quorums }: SearchInput,
  { acceptors }: SearchState,
  value: string | undefined,
  ballot: number,
): boolean =>
  value !== undefined &&
  quorums.phase2.some((quorum) =>
    quorum.every((acceptorIndex) => acceptors[acceptorIndex]!.votes[ballot] === value),
  );

function* loggedSteps(input: SearchInput, state: SearchState): Generator<SearchState> {
  for (const [list, count] of state.progress.entries()) {
    const event = input.sequences[list]![count];
    if (event === undefined) continue;
    const nextState = {
      ...state,
      progress: state.progress.map((y, index) => (index === list ? count + 1 : y)),
    };
    yield* applyEvent(input, nextState, event);
  }
}

/** Returns the states that can result from the event; none if it always violates a rule. */
function applyEvent(
  input: SearchInput,
  state: SearchState,
  event: TraceEvent,
): Iterable<SearchState> {
  const acceptorIndex = input.ids.indexOf(event.at);
  switch (event.kind) {
    case 'promise':
      return promised(input, state, acceptorIndex, event);
    case 'accept':
      return applyProposal(
        input,
        state,
        { ...event, ballot: toNumber(event.ballot), value: toJson(event.value) },
        event.quorum,
      );
    case 'accepted': {
      const [ballot, value] = [toNumber(event.ballot), toJson(event.value)];
      const { votes, reportableVotes } = state.acceptors[acceptorIndex]!;
      if (
        !input.hides('accepted') &&
        votes[ballot] === value &&
        reportableVotes[ballot] === undefined
      )
        return [];
      const votedStates =
        votes[ballot] === value
          ? [state]
          : applyVote(input, state, acceptorIndex, { ballot, value });
      return votedStates.map((votedState) =>
        announceVotes(votedState, acceptorIndex, [[ballot, value]]),
      );
    }
    case 'decided':
      return hasVoteQuorum(input, state, event) ? [state] : [];
    case 'crash':
      return [
        updateAcceptor(state, acceptorIndex, {
          isDown: true,
          reportableVotes: state.acceptors[acceptorIndex]!.votes,
        }),
      ];
    case 'restart':
      return recoversState(state.acceptors[acceptorIndex]!, event)
        ? [
            announceVotes(
              updateAcceptor(state, acceptorIndex, {
                isDown: false,
                reportableVotes: state.acceptors[acceptorIndex]!.votes,
              }),
              acceptorIndex,
              votesOf(event.votes ?? []),
            ),
          ]
        : [];
    default:
      throw new Error(`${event.kind} is not expected here`);
  }
}

const updateAcceptor = (
  state: SearchState,
  acceptorIndex: number,
  changes: Partial<Acceptor>,
): SearchState => ({
  ...state,
  acceptors: state.acceptors.map((acceptor, index) =>
    index === acceptorIndex ? { ...acceptor, ...changes } : acceptor,
  ),
});

const votesOf = (votes: readonly ReportedVote[]): (readonly [ballot: number, value: string])[] =>
  votes.map(({ ballot, value }) => [toNumber(ballot), toJson(value)]);
const announceVotes = (
  state: SearchState,
  acceptorIndex: number,
  votes: readonly (readonly [ballot: number, value: string])[],
): SearchState => {
  const { announcedVotes, reportableVotes } = state.acceptors[acceptorIndex]!;
  return updateAcceptor(state, acceptorIndex, {
    announcedVotes: { ...announcedVotes, ...Object.fromEntries(votes) },
    reportableVotes: { ...reportableVotes, ...Object.fromEntries(votes) },
  });
};

/**
 * Applies a promise under rule S2: each reported vote was cast, and no vote below the ballot is
 * above the highest reported one.
 */
function promised(
  input: SearchInput,
  state: SearchState,
  acceptorIndex: number,
  event: PromiseEvent,
): SearchState[] {
  const acceptor = state.acceptors[acceptorIndex]!;
  const votes = votesOf(event.votes ?? []);
  if (
    !votes.every(
      ([ballot, value]) =>
        (input.hides('accepted') ? acceptor.votes : acceptor.reportableVotes)[ballot] === value,
    )
  )
    return [];
  const report = votes.reduce<Report>(
    (highest, vote) => (highest === null || vote[0] > highest[0] ? vote : highest),
    null,
  );
  const ballot = toNumber(event.ballot);
  if (!isReportComplete(acceptor, ballot, report)) return [];
  return [
    updateAcceptor(announceVotes(state, acceptorIndex, votes), acceptorIndex, {
      promised: Math.max(acceptor.promised, ballot),
      promises: [...acceptor.promises, { ballot, report }],
    }),
  ];
}

const ballotsOf = (votes: Votes): number[] => Object.keys(votes).map(Number);
const isReportComplete = ({ votes }: Acceptor, ballot: number, report: Report): boolean =>
  ballotsOf(votes).every(
    (castBallot) => castBallot >= ballot || (report !== null && castBallot <= report[0]),
  );

/**
 * Applies a new vote under rules S1, S5 and S6. An unlogged proposal is made at its first vote,
 * because an earlier one would only forbid more.
 */
function applyVote(
  input: SearchInput,
  state: SearchState,
  acceptorIndex: number,
  { ballot, value }: { readonly ballot: number; readonly value: string },
): SearchState[] {
  const acceptor = state.acceptors[acceptorIndex]!;
  if (ballot < acceptor.promised || acceptor.votes[ballot] !== undefined) return [];
  const proposed =
    state.accepts[ballot] === value
      ? [state]
      : input.hides('accept')
        ? [...applyProposal(input, state, { ballot, value })]
        : [];
  return proposed
    .filter(({ acceptors }) => acceptors[acceptorIndex]!.promised <= ballot)
    .map((nextState) =>
      updateAcceptor(nextState, acceptorIndex, { votes: { ...acceptor.votes, [ballot]: value } }),
    );
}

/** Returns the states after any new vote of this acceptor. */
const applyAnyVote = (
  input: SearchInput,
  state: SearchState,
  acceptorIndex: number,
): SearchState[] =>
  input.ballots.flatMap((ballot) =>
    input
      .valuesIn(ballot)
      .flatMap((value) => applyVote(input, state, acceptorIndex, { ballot, value })),
  );

/** Returns true if a restart recovers the acceptor's promise and highest vote (rule S7). */
function recoversState({ votes, promised: highest }: Acceptor, restart: RestartEvent): boolean {
  if (
    restart.promised !== undefined &&
    Math.max(-1, ...[restart.promised].flat().map(toNumber)) < highest
  )
    return false;
  if (restart.votes === undefined) return true;
  const recoveredVotes = votesOf(restart.votes);
  return (
    recoveredVotes.every(([ballot, value]) => votes[ballot] === value) &&
    Math.max(-1, ...recoveredVotes.map(([ballot]) => ballot)) === Math.max(-1, ...ballotsOf(votes))
  );
}

/**
 * Applies a proposal under rules S11 to S13: one value per ballot, which the promises of some
 * quorum allow. Some promises may be unlogged.
 */
function* applyProposal(
  input: SearchInput,
  state: SearchState,
  { ballot, value }: { readonly ballot: number; readonly value: string },
  namedQuorum?: AcceptEvent['quorum'],
): Generator<SearchState> {
  if ((state.accepts[ballot] ?? value) !== value) return;
  const nextState = { ...state, accepts: { ...state.accepts, [ballot]: value } };
  if (ballot === Math.min(...input.ballots)) yield nextState;
  for (const quorum of input.quorums.phase1) {
    if (
      namedQuorum !== undefined &&
      !quorum.every((acceptorIndex) => namedQuorum.includes(input.ids[acceptorIndex]!))
    )
      continue;
    for (const collected of collectPromises(input, nextState, ballot, quorum))
      if (isAllowed(value, collected.reports)) yield collected.state;
  }
}

interface CollectedPromises {
  readonly state: SearchState;
  readonly reports: readonly Report[];
}

/**
 * Returns every way to collect one promise from each acceptor of a quorum. An unlogged promise
 * binds its acceptor from then on.
 */
const collectPromises = (
  input: SearchInput,
  state: SearchState,
  ballot: number,
  quorum: readonly number[],
): CollectedPromises[] =>
  quorum.reduce<CollectedPromises[]>(
    (collected, acceptorIndex) =>
      collected.flatMap((partial) => {
        const acceptor = partial.state.acceptors[acceptorIndex]!;
        const logged = acceptor.promises
          .filter((promise) => promise.ballot === ballot)
          .map(({ report }) => ({ state: partial.state, reports: [...partial.reports, report] }));
        if (!input.hides('promise')) return logged;
        const reports = [
          null,
          ...ballotsOf(acceptor.votes).map(
            (castBallot) => [castBallot, acceptor.votes[castBallot]!] as const,
          ),
        ].filter((report) => isReportComplete(acceptor, ballot, report));
        const boundState = updateAcceptor(partial.state, acceptorIndex, {
          promised: Math.max(acceptor.promised, ballot),
        });
        return [
          ...logged,
          ...reports.map((report) => ({
            state: boundState,
            reports: [...partial.reports, report],
          })),
        ];
      }),
    [{ state, reports: [] }],
  );

/** Returns true if no vote is reported, or the value is that of the highest reported vote. */
function isAllowed(value: string, reports: readonly Report[]): boolean {
  const votes = reports.filter((report) => report !== null);
  const highest = Math.max(...votes.map(([ballot]) => ballot));
  return votes.length === 0 || votes.some((vote) => vote[0] === highest && vote[1] === value);
}

/**
 * Checks a decision under rule S14, with its ballot and quorum if it names them. Votes unlogged
 * because of a crash were never sent and do not count.
 */
function hasVoteQuorum(
  input: SearchInput,
  state: SearchState,
  { value, ballot, quorum }: DecidedEvent,
): boolean {
  const namedVoters = quorum?.map((id) => input.ids.indexOf(id));
  const acceptors = state.acceptors.map((acceptor) =>
    input.hides('accepted') ? acceptor : { ...acceptor, votes: acceptor.announcedVotes },
  );
  const hasVotesIn = (ballotOfVotes: number): boolean =>
    (namedVoters ?? []).every(
      (acceptorIndex) => acceptors[acceptorIndex]!.votes[ballotOfVotes] === toJson(value),
    ) && isChosen(input, { ...state, acceptors }, toJson(value), ballotOfVotes);
  const isQuorum =
    namedVoters === undefined ||
    input.quorums.phase2.some((set) =>
      set.every((acceptorIndex) => namedVoters.includes(acceptorIndex)),
    );
  return (
    isQuorum &&
    input.ballots.some(
      (candidate) =>
        (ballot === undefined || toNumber(ballot) === candidate) && hasVotesIn(candidate),
    )
  );
}

/**
 * Yields the states after one unlogged vote. Unlogged promises are made when they are used, because
 * earlier ones would only forbid more.
 */
function* hiddenSteps(input: SearchInput, state: SearchState): Generator<SearchState> {
  for (const acceptorIndex of input.ids.keys())
    if (
      (input.hides('accepted') || mayCrashBeforeLogging(input, state, acceptorIndex)) &&
      mustVoteNow(input, state, acceptorIndex)
    )
      yield* applyAnyVote(input, state, acceptorIndex);
}

/**
 * Returns true if a vote cast now may stay unannounced because a crash or restart of the acceptor
 * follows.
 */
const mayCrashBeforeLogging = (
  { sequences, ids }: SearchInput,
  { progress, acceptors }: SearchState,
  acceptorIndex: number,
): boolean =>
  !acceptors[acceptorIndex]!.isDown &&
  sequences.some((list, index) =>
    list
      .slice(progress[index])
      .some(
        ({ at, kind }) => at === ids[acceptorIndex] && (kind === 'crash' || kind === 'restart'),
      ),
  );

/**
 * Returns true if an unlogged vote cannot be postponed: the next event is its acceptor's, a
 * decision, or one that may need unlogged promises.
 */
function mustVoteNow(
  input: SearchInput,
  { progress }: SearchState,
  acceptorIndex: number,
): boolean {
  return input.sequences.some((list, index) => {
    const event = list[progress[index]!];
    return (
      event !== undefined &&
      (event.at === input.ids[acceptorIndex] ||
        event.kind === 'decided' ||
        (input.hides('promise') && (event.kind === 'accept' || input.hides('accept'))))
    );
  });
}
