/**
 * The reference implementation of the checker: decides by brute force whether some run of Paxos
 * could have produced a trace. It tries every order that the trace leaves open and every step that
 * it may omit, and applies the rules of spec/synod.md literally, over plain sets. It shares no code
 * with the checker, and handles only short traces with integer ballots.
 */

import type { Trace } from '../../trace/trace.js';
import { votesWithBallot } from '../../trace/wire/promise-votes.js';
import type {
  AcceptEvent,
  DecidedEvent,
  PromiseEvent,
  ReportedVote,
  RestartEvent,
  TraceEvent,
} from '../../trace/wire/wire.js';

/**
 * Maps a ballot to its value. The rules in spec/synod.md (S6 and S11) allow at most one value per
 * ballot.
 */
type Votes = Readonly<Record<number, string>>;
type Report = readonly [ballot: number, value: string] | null;

interface Acceptor {
  readonly votes: Votes;
  /**
   * The acceptor's votes that the trace has shown so far, either as vote events or as votes that
   * the acceptor reported.
   */
  readonly announcedVotes: Votes;
  /**
   * The votes that the acceptor may report in a promise or repeat. If all votes are logged, these
   * are its logged votes plus any vote that a crash kept from being logged.
   */
  readonly reportableVotes: Votes;
  /** The highest promised ballot, logged or not. */
  readonly promised: number;
  /**
   * The acceptor's logged promises. Unlogged promises are not stored, because the search can invent
   * one again wherever it is needed.
   */
  readonly promises: readonly { readonly ballot: number; readonly report: Report }[];
  readonly isDown: boolean;
}

interface SearchState {
  /**
   * The number of events consumed so far from each ordered event sequence: the whole trace, or one
   * sequence per node.
   */
  readonly progress: readonly number[];
  readonly accepts: Votes;
  readonly acceptors: readonly Acceptor[];
}

/** The inputs that are constant during one search. */
interface SearchInput {
  readonly sequences: readonly (readonly TraceEvent[])[];
  readonly acceptorIds: readonly string[];
  readonly quorums: { readonly phase1: readonly number[][]; readonly phase2: readonly number[][] };
  readonly isKindUnlogged: (kind: string) => boolean;
  /** All ballots that a run may use. */
  readonly ballots: readonly number[];
  /**
   * Returns the values that may have been proposed in a ballot. If the trace names a value for the
   * ballot, only that value is returned.
   */
  readonly candidateValuesOf: (ballot: number) => readonly string[];
  readonly decidedValues: readonly string[];
}

const toJson = (value: unknown): string => JSON.stringify(value);
const toNumber = (ballot: unknown): number => Number(ballot);
const unique = <T>(items: readonly T[]): T[] => [...new Set(items)];

/**
 * The number of steps after which the brute-force search gives up. That many steps take about a
 * second.
 */
const MAX_STEPS = 60_000;

/**
 * Returns whether some run that satisfies all safety rules could have produced this trace, or
 * undefined if the search exceeds `maxSteps`. `extraBallots` says how many ballots the run may use
 * that the trace does not mention: at most `one`, or `all` that are possible. Pass `all` only after
 * `one` has found no run.
 */
export function hasExplanation(
  trace: Trace,
  extraBallots: 'one' | 'all' = 'one',
  maxSteps = MAX_STEPS,
): boolean | undefined {
  const events = trace.events.map(({ event }) => event);
  if (!oneLeaderPerBallot(events) || decidedValuesOf(events).length > 1) return false;
  const namedValues = events.flatMap(votesNamedBy);
  if (
    namedValues.some((a) => namedValues.some((b) => a.ballot === b.ballot && a.value !== b.value))
  )
    return false;
  let isExhaustive = true;
  for (const ballots of candidateBallotSets(trace, extraBallots)) {
    const isExplained = search(buildSearchInput(trace, ballots), maxSteps);
    if (isExplained === true) return true;
    if (isExplained === undefined) isExhaustive = false;
  }
  return isExhaustive ? false : undefined;
}

/**
 * Returns true if each ballot has at most one leader (rule S10 in spec/synod.md). Leaders do not
 * restart in these traces.
 */
const oneLeaderPerBallot = (events: readonly TraceEvent[]): boolean => {
  const messages = events.filter((event) => event.kind === 'prepare' || event.kind === 'accept');
  return messages.every((a) =>
    messages.every((b) => toNumber(a.ballot) !== toNumber(b.ballot) || a.at === b.at),
  );
};

const decidedValuesOf = (events: readonly TraceEvent[]): string[] =>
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
    promised: promisedBallot = [],
    votes = [],
  } = event as { ballot?: number; promised?: number | []; votes?: readonly ReportedVote[] };
  return [ballot ?? [], promisedBallot, votes.map((vote) => vote.ballot)].flat(2).map(toNumber);
}

/**
 * Yields the sets of ballots with which to search for a run. If a whole ballot may be unlogged, the
 * trace's ballots are extended by one or by all of the ballots that it does not mention.
 */
function* candidateBallotSets(
  { header, events }: Trace,
  extraBallots: 'one' | 'all',
): Generator<number[]> {
  const traceBallots = unique(events.flatMap(({ event }) => ballotsIn(event))).sort(
    (a, b) => a - b,
  );
  if (extraBallots === 'one') yield traceBallots.length === 0 ? [1] : traceBallots;
  const mayHaveUnloggedReply =
    !header.complete.includes('promise') ||
    !header.complete.includes('accepted') ||
    events.some(({ event: { kind } }) => kind === 'crash' || kind === 'restart');
  if (traceBallots.length === 0 || header.complete.includes('accept') || !mayHaveUnloggedReply)
    return;
  const [lowestBallot, highestBallot] = [traceBallots[0]!, traceBallots.at(-1)!];
  const unmentionedBallots = Array.from(
    { length: highestBallot - lowestBallot + 3 },
    (_, index) => lowestBallot - 1 + index,
  ).filter((ballot) => ballot >= 0 && !traceBallots.includes(ballot));
  if (extraBallots === 'all') yield [...traceBallots, ...unmentionedBallots];
  else for (const ballot of unmentionedBallots) yield [...traceBallots, ballot];
}

function buildSearchInput({ header, events }: Trace, ballots: readonly number[]): SearchInput {
  // Safety rules do not depend on prepares, and nacks and client events change no state.
  const relevantEvents = events
    .map(({ event }) => event)
    .filter(({ kind }) => !['prepare', 'nack', 'propose', 'failed'].includes(kind));
  const acceptorIds = header.nodes
    .filter(({ roles }) => roles.includes('acceptor'))
    .map(({ id }) => id);
  const quorumSizes =
    header.quorums.kind === 'flexible'
      ? header.quorums
      : { phase1: (acceptorIds.length >> 1) + 1, phase2: (acceptorIds.length >> 1) + 1 };
  const quorumsOfSize = (size: number): number[][] =>
    subsets(acceptorIds.map((_, index) => index)).filter((set) => set.length === size);
  const nodes = unique(relevantEvents.map(({ at }) => at));
  const values = unique([
    '"x"',
    '"y"',
    ...decidedValuesOf(relevantEvents),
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
    acceptorIds,
    quorums: {
      phase1: quorumsOfSize(quorumSizes.phase1),
      phase2: quorumsOfSize(quorumSizes.phase2),
    },
    isKindUnlogged: (kind) => !header.complete.includes(kind),
    ballots,
    candidateValuesOf: (ballot) => namedValues.get(ballot) ?? values,
    decidedValues: decidedValuesOf(relevantEvents),
  };
}

const subsets = (items: readonly number[]): number[][] =>
  items.reduce<number[][]>((sets, item) => [...sets, ...sets.map((set) => [...set, item])], [[]]);

/** Searches all runs depth-first, visiting each state once. */
function search(input: SearchInput, maxSteps: number): boolean | undefined {
  const visitedKeys = new Set<string>();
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
      acceptors: input.acceptorIds.map(() => acceptor),
    },
  ];
  for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
    if (
      state.progress.every(
        (count, sequenceIndex) => count === input.sequences[sequenceIndex]!.length,
      )
    )
      return true;
    for (const successor of [...hiddenSteps(input, state), ...loggedSteps(input, state)]) {
      if (steps++ === maxSteps) return undefined;
      const key = keyOf(successor);
      if (visitedKeys.has(key) || !satisfiesAgreement(input, successor)) continue;
      visitedKeys.add(key);
      stack.push(successor);
    }
  }
  return false;
}

/**
 * Returns a function that computes a search state's key. Most steps change only one acceptor, so
 * each acceptor's key is cached.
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
    promised: promisedBallot,
    isDown,
  }: Acceptor): unknown => [
    votes,
    input.isKindUnlogged('accepted') || [announcedVotes, reportableVotes],
    promisedBallot,
    isDown,
  ];
  return ({ progress, accepts, acceptors }) =>
    `${progress.join()} ${cachedKey(accepts, (proposals) => proposals)} ` +
    acceptors.map((acceptor) => cachedKey(acceptor, describeAcceptor)).join(' ');
}

/**
 * Returns true if at most one value is chosen or decided (rule S15 in spec/synod.md). Decisions
 * later in the trace are included.
 */
function satisfiesAgreement(input: SearchInput, state: SearchState): boolean {
  const chosenValues = input.ballots
    .filter((ballot) => isChosen(input, state, state.accepts[ballot], ballot))
    .map((ballot) => state.accepts[ballot]);
  return unique([...chosenValues, ...input.decidedValues]).length <= 1;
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
  for (const [sequenceIndex, count] of state.progress.entries()) {
    const event = input.sequences[sequenceIndex]![count];
    if (event === undefined) continue;
    const nextState = {
      ...state,
      progress: state.progress.map((consumedCount, index) =>
        index === sequenceIndex ? count + 1 : consumedCount,
      ),
    };
    yield* applyEvent(input, nextState, event);
  }
}

/**
 * Returns the search states that can result from a logged event. The result is empty if the event
 * violates a rule.
 */
function applyEvent(
  input: SearchInput,
  state: SearchState,
  event: TraceEvent,
): Iterable<SearchState> {
  const acceptorIndex = input.acceptorIds.indexOf(event.at);
  switch (event.kind) {
    case 'promise':
      return applyPromise(input, state, acceptorIndex, event);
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
        !input.isKindUnlogged('accepted') &&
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
 * Applies a logged promise, if its report is truthful (rule S2 in spec/synod.md): each reported
 * vote was cast, and the acceptor has no higher vote below the promised ballot. A chosen value may
 * be reported under the promised ballot or a higher one.
 */
function applyPromise(
  input: SearchInput,
  state: SearchState,
  acceptorIndex: number,
  event: PromiseEvent,
): SearchState[] {
  const acceptor = state.acceptors[acceptorIndex]!;
  const ballot = toNumber(event.ballot);
  const reports = votesOf(votesWithBallot(event.votes));
  const isKnownUncast = (votedBallot: number, value: string): boolean =>
    input.isKindUnlogged('accepted')
      ? !input.isKindUnlogged('accept') && votedBallot > ballot && !hasEventsIn(input, votedBallot)
      : acceptor.reportableVotes[votedBallot] !== value;
  const chosenReport = reports.find(
    ([reportedBallot, value]) =>
      reportedBallot >= ballot &&
      isKnownUncast(reportedBallot, value) &&
      hasVoteQuorum(input, state, {
        at: event.at,
        kind: 'decided',
        value: JSON.parse(value) as unknown,
      }),
  );
  const votes = reports.filter((vote) => vote !== chosenReport);
  if (
    !votes.every(
      ([ballot, value]) =>
        (input.isKindUnlogged('accepted') ? acceptor.votes : acceptor.reportableVotes)[ballot] ===
        value,
    )
  )
    return [];
  const report = votes.reduce<Report>(
    (highestVote, vote) => (highestVote === null || vote[0] > highestVote[0] ? vote : highestVote),
    chosenReport === undefined ? null : [ballot, chosenReport[1]],
  );
  if (!isReportComplete(acceptor, ballot, report)) return [];
  return [
    updateAcceptor(announceVotes(state, acceptorIndex, votes), acceptorIndex, {
      promised: Math.max(acceptor.promised, ballot),
      promises: [...acceptor.promises, { ballot, report }],
    }),
  ];
}

const hasEventsIn = ({ sequences }: SearchInput, ballot: number): boolean =>
  sequences.flat().some((event) => 'ballot' in event && toNumber(event.ballot) === ballot);

const ballotsOf = (votes: Votes): number[] => Object.keys(votes).map(Number);
const isReportComplete = ({ votes }: Acceptor, ballot: number, report: Report): boolean =>
  ballotsOf(votes).every(
    (castBallot) => castBallot >= ballot || (report !== null && castBallot <= report[0]),
  );

/**
 * Applies a new vote, if the voting rules allow it (S1, S5 and S6 in spec/synod.md). An unlogged
 * proposal is assumed to happen just before its first vote, because placing it earlier would allow
 * no additional runs.
 */
function applyVote(
  input: SearchInput,
  state: SearchState,
  acceptorIndex: number,
  { ballot, value }: { readonly ballot: number; readonly value: string },
): SearchState[] {
  const acceptor = state.acceptors[acceptorIndex]!;
  if (ballot < acceptor.promised || acceptor.votes[ballot] !== undefined) return [];
  const proposedStates =
    state.accepts[ballot] === value
      ? [state]
      : input.isKindUnlogged('accept')
        ? [...applyProposal(input, state, { ballot, value })]
        : [];
  return proposedStates
    .filter(({ acceptors }) => acceptors[acceptorIndex]!.promised <= ballot)
    .map((nextState) =>
      updateAcceptor(nextState, acceptorIndex, { votes: { ...acceptor.votes, [ballot]: value } }),
    );
}

/** Returns the search states that result from each new vote that this acceptor could cast. */
const applyAnyVote = (
  input: SearchInput,
  state: SearchState,
  acceptorIndex: number,
): SearchState[] =>
  input.ballots.flatMap((ballot) =>
    input
      .candidateValuesOf(ballot)
      .flatMap((value) => applyVote(input, state, acceptorIndex, { ballot, value })),
  );

/**
 * Returns true if a restart recovers the acceptor's promise and highest vote (rule S7 in
 * spec/synod.md).
 */
function recoversState(
  { votes, promised: highestPromise }: Acceptor,
  restart: RestartEvent,
): boolean {
  if (
    restart.promised !== undefined &&
    Math.max(-1, ...[restart.promised].flat().map(toNumber)) < highestPromise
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
 * Applies a proposal, if it is the ballot's only value and the promises of some quorum allow that
 * value (rules S11 to S13 in spec/synod.md). Some of those promises may be unlogged.
 */
function* applyProposal(
  input: SearchInput,
  state: SearchState,
  { ballot, value }: { readonly ballot: number; readonly value: string },
  namedQuorum?: AcceptEvent['quorum'],
): Generator<SearchState> {
  if ((state.accepts[ballot] ?? value) !== value) return;
  const nextState = { ...state, accepts: { ...state.accepts, [ballot]: value } };
  const mayEndPhase1Early = state.acceptors.some(
    ({ promises }, acceptorIndex) =>
      (namedQuorum?.includes(input.acceptorIds[acceptorIndex]!) ?? true) &&
      promises.some(
        ({ ballot: promisedBallot, report }) =>
          promisedBallot === ballot && report?.[1] === value && report[0] >= ballot - 1,
      ),
  );
  if (ballot === Math.min(...input.ballots) || mayEndPhase1Early) yield nextState;
  for (const quorum of input.quorums.phase1) {
    if (
      namedQuorum !== undefined &&
      !quorum.every((acceptorIndex) => namedQuorum.includes(input.acceptorIds[acceptorIndex]!))
    )
      continue;
    for (const { state: promisedState, reports } of collectPromises(
      input,
      nextState,
      ballot,
      quorum,
    ))
      if (isAllowed(value, reports)) yield promisedState;
      else
        for (const earlier of input.ballots)
          if (earlier < ballot && reports.every((report) => report === null || report[0] < earlier))
            yield* rememberProposal(input, promisedState, { ballot: earlier, value });
  }
}

/** Returns the states in which a leader can remember this proposal (rule S13 in spec/synod.md). */
function rememberProposal(
  input: SearchInput,
  state: SearchState,
  proposal: { readonly ballot: number; readonly value: string },
): Iterable<SearchState> {
  if (state.accepts[proposal.ballot] === proposal.value) return [state];
  return input.isKindUnlogged('accept') ? applyProposal(input, state, proposal) : [];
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
    (collectedPromises, acceptorIndex) =>
      collectedPromises.flatMap((partialQuorum) => {
        const acceptor = partialQuorum.state.acceptors[acceptorIndex]!;
        const loggedPromises = acceptor.promises
          .filter((promise) => promise.ballot === ballot)
          .map(({ report }) => ({
            state: partialQuorum.state,
            reports: [...partialQuorum.reports, report],
          }));
        if (!input.isKindUnlogged('promise')) return loggedPromises;
        const reports = [
          null,
          ...ballotsOf(acceptor.votes).map(
            (castBallot) => [castBallot, acceptor.votes[castBallot]!] as const,
          ),
        ].filter((report) => isReportComplete(acceptor, ballot, report));
        const boundState = updateAcceptor(partialQuorum.state, acceptorIndex, {
          promised: Math.max(acceptor.promised, ballot),
        });
        return [
          ...loggedPromises,
          ...reports.map((report) => ({
            state: boundState,
            reports: [...partialQuorum.reports, report],
          })),
        ];
      }),
    [{ state, reports: [] }],
  );

/** Returns true if no vote is reported, or the value is that of the highest reported vote. */
function isAllowed(value: string, reports: readonly Report[]): boolean {
  const votes = reports.filter((report) => report !== null);
  const highestBallot = Math.max(...votes.map(([ballot]) => ballot));
  return votes.length === 0 || votes.some((vote) => vote[0] === highestBallot && vote[1] === value);
}

/**
 * Returns true if a quorum voted for the decided value (rule S14 in spec/synod.md), in the ballot
 * and quorum that the decision names, if any. A vote that a crash kept from being logged was never
 * sent, so it does not count toward the quorum.
 */
function hasVoteQuorum(
  input: SearchInput,
  state: SearchState,
  { value, ballot, quorum }: DecidedEvent,
): boolean {
  const namedVoters = quorum?.map((id) => input.acceptorIds.indexOf(id));
  const acceptors = state.acceptors.map((acceptor) =>
    input.isKindUnlogged('accepted') ? acceptor : { ...acceptor, votes: acceptor.announcedVotes },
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
 * Yields the search states that result from one unlogged vote. Unlogged promises are not generated
 * here but when a proposal uses them, because placing them earlier would allow no additional runs.
 */
function* hiddenSteps(input: SearchInput, state: SearchState): Generator<SearchState> {
  for (const acceptorIndex of input.acceptorIds.keys())
    if (
      (input.isKindUnlogged('accepted') || mayCrashBeforeLogging(input, state, acceptorIndex)) &&
      mustVoteNow(input, state, acceptorIndex)
    )
      yield* applyAnyVote(input, state, acceptorIndex);
}

/**
 * Returns true if a vote cast now may never be logged, because the acceptor crashes or restarts
 * later in the trace.
 */
const mayCrashBeforeLogging = (
  { sequences, acceptorIds }: SearchInput,
  { progress, acceptors }: SearchState,
  acceptorIndex: number,
): boolean =>
  !acceptors[acceptorIndex]!.isDown &&
  sequences.some((list, index) =>
    list
      .slice(progress[index])
      .some(
        ({ at, kind }) =>
          at === acceptorIds[acceptorIndex] && (kind === 'crash' || kind === 'restart'),
      ),
  );

/**
 * Returns true if an acceptor's unlogged vote must be tried before the next logged event, instead
 * of being postponed. That is the case if the event belongs to the same acceptor, is a decision,
 * may report a chosen value, or may depend on unlogged promises.
 */
function mustVoteNow(
  input: SearchInput,
  { progress }: SearchState,
  acceptorIndex: number,
): boolean {
  return input.sequences.some((sequence, index) => {
    const event = sequence[progress[index]!];
    return (
      event !== undefined &&
      (event.at === input.acceptorIds[acceptorIndex] ||
        event.kind === 'decided' ||
        mayReportChosenValue(event) ||
        (input.isKindUnlogged('promise') &&
          (event.kind === 'accept' || input.isKindUnlogged('accept'))))
    );
  });
}

const mayReportChosenValue = (event: TraceEvent): boolean =>
  event.kind === 'promise' &&
  votesNamedBy(event).some(({ ballot }) => ballot > toNumber(event.ballot));
