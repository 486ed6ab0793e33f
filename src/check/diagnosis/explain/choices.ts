/** In which ways a need can be met: by steps that are there, or by more that are assumed. */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { membersOf, setOf, sizeOf } from '../../../../model/quorum.js';
import type { Ballot, Value } from '../../../../model/words.js';
import type { Room } from './ballots.js';
import { unseenFor } from './ballots.js';
import type { LoggedPromise } from './facts.js';
import type { Blame } from './partial-order.js';
import type { Founding, Need, Steps } from './steps.js';
import { blame } from './steps.js';

/** Meets the need, as this decision; or says why that cannot be. */
export type Choice = (decision: number) => Blame | null;

/** For those who ask less, to find out which rule it is that nothing keeps. */
export interface Leniency {
  /** Proposals need no promises. */
  readonly unfounded?: boolean;
  /** Any promises allow any value. */
  readonly anyValue?: boolean;
}

export interface Options extends Leniency {
  /** For ballots that the log does not mention, and that may have been. */
  readonly room: Room;
}

/** All choices, the likeliest first; what excludes others is added to `excluded`. */
export function* choicesFor(
  steps: Steps,
  need: Need,
  options: Options,
  excluded: Set<number>,
): Generator<Choice> {
  switch (need.kind) {
    case 'cast':
      yield (decision) =>
        steps.cast(need.acceptor, need.vote, steps.lines[need.vote.spoken]!, decision);
      yield (decision) => steps.castBefore(need.acceptor, need.vote, need.stop, decision);
      break;
    case 'decide':
      yield* decisionChoices(steps, need, options, excluded);
      break;
    case 'found':
      if (options.unfounded === true) yield () => null;
      else
        for (const isNew of [false, true])
          for (const highest of reportable(steps, need, options, excluded))
            yield* foundingChoices(steps, need, highest, isNew, options, excluded);
      break;
  }
}

/** Tries it, and takes it back: null if it can be. */
function attempt(steps: Steps, act: () => Blame | null): Blame | null {
  const mark = steps.mark();
  const failure = act();
  steps.undo(mark);
  return failure;
}

/** The number of a decision that is only tried. */
const TRIAL = Infinity;

/** Remembers who else is to blame. */
function note(excluded: Set<number>, reasons: Blame): void {
  for (const reason of reasons) if (reason !== TRIAL) excluded.add(reason);
}

/** The ballots that can be for this value, whether a vote in them is known or not. */
function ballotsFor(
  { values, facts }: Steps,
  value: Value,
  { room }: Options,
  excluded: Set<number>,
): Ballot[] {
  const ballots = [...values].flatMap(([ballot, known]) => {
    // Which others may have been depends on those that are assumed.
    if (known.value !== value || !Number.isInteger(ballot)) note(excluded, blame(known.decision));
    return known.value === value ? [ballot] : [];
  });
  const { ballots: mentioned } = facts.compiled;
  const others = facts.hides.proposals
    ? [
        ...Array.from({ length: mentioned }, (_, index) => index + 1).filter(
          (ballot) => !values.has(ballot),
        ),
        ...unseenFor(value, room, values),
      ]
    : [];
  return [...ballots.sort((one, other) => other - one), ...others];
}

/** One ballot in which a quorum can have voted for the value: one in which another decision was made, the highest of others. */
function* decisionChoices(
  steps: Steps,
  need: Extract<Need, { kind: 'decide' }>,
  options: Options,
  excluded: Set<number>,
): Generator<Choice> {
  const { at, value, named, counted } = need;
  const { quorums } = steps.facts.compiled;
  const known = steps.chosen.filter((vote) => vote.value === value).map(({ ballot }) => ballot);
  const all =
    named === undefined
      ? new Set([...known, ...ballotsFor(steps, value, options, excluded)])
      : [named];
  for (const ballot of all) {
    const vote = { ballot, value };
    const whyNot = steps.facts.acceptors.map((_, acceptor) =>
      attempt(steps, () => voteBefore(steps, acceptor, vote, at, TRIAL)),
    );
    const able = setOf(whyNot.flatMap((reasons, acceptor) => (reasons === null ? [acceptor] : [])));
    for (const reasons of whyNot) if (reasons !== null) note(excluded, reasons);
    const missing = (set: AcceptorSet): number =>
      membersOf(set).filter((acceptor) => !steps.votes[acceptor]!.has(ballot)).length;
    const sets = (counted === undefined ? quorums.phase2 : [counted])
      .filter((set) => (set & able) === set)
      .sort((one, other) => missing(one) - missing(other));
    for (const set of sets) {
      yield (decision) => {
        for (const acceptor of membersOf(set)) {
          const failure = voteBefore(steps, acceptor, vote, at, decision);
          if (failure !== null) return failure;
        }
        // It follows from what those do not ask who ask less.
        return options.unfounded === true || options.anyValue === true
          ? null
          : steps.choose(vote, decision);
      };
    }
  }
}

/** Where all votes are in the log, the learner counts those that it speaks of. */
function voteBefore(
  steps: Steps,
  acceptor: number,
  vote: { readonly ballot: Ballot; readonly value: Value },
  at: number,
  decision: number,
): Blame | null {
  const line = steps.lines[at]!;
  if (!steps.facts.hides.votes) {
    const known = steps.facts.acceptors[acceptor]!.votes.get(vote.ballot);
    return known?.value === vote.value
      ? steps.order.require(steps.lines[known.spoken]!, line, decision)
      : new Set();
  }
  return (
    steps.assume(acceptor, vote, decision) ??
    steps.order.require(steps.votes[acceptor]!.get(vote.ballot)!.step, line, decision)
  );
}

/** At which ballots the highest vote can have been reported; 0 if none was. Those with votes first: they ask for nothing new. */
function reportable(
  steps: Steps,
  need: Founding,
  options: Options,
  excluded: Set<number>,
): Ballot[] {
  if (options.anyValue === true) return [Infinity];
  const ballots = ballotsFor(steps, need.value, options, excluded);
  const likely = new Set(
    ballots.filter(
      (ballot) => ballot < need.ballot && steps.votes.some((votes) => votes.has(ballot)),
    ),
  );
  return [
    ...likely,
    0,
    ...ballots.filter(
      (ballot) =>
        !likely.has(ballot) &&
        (ballot !== need.ballot || steps.proposals.get(ballot) !== need.step),
    ),
  ];
}

/** How an acceptor of the quorum was heard: by a promise in the log, or by one that is not. */
interface Voice {
  readonly acceptor: number;
  readonly logged: LoggedPromise | null;
}

const ballotOf = ({ vote }: LoggedPromise): Ballot => vote?.ballot ?? 0;

/** `isNew`: the highest report is of a vote that is not known. */
function* foundingChoices(
  steps: Steps,
  need: Founding,
  highest: Ballot,
  isNew: boolean,
  options: Options,
  excluded: Set<number>,
): Generator<Choice> {
  const needsReport = highest > 0 && highest !== Infinity;
  if (isNew && !needsReport) return;
  const voices = voicesFor(steps, need, highest, excluded);
  const able = setOf(voices.flatMap((own, acceptor) => (own.length > 0 ? [acceptor] : [])));
  const reporters = needsReport ? reportersFor(steps, need, highest, isNew, excluded) : [];
  if (needsReport && reporters.length === 0) return;
  const { phase1, symmetric } = steps.facts.compiled.quorums;
  const hidden = setOf(
    voices.flatMap((own, acceptor) => (own[0]?.logged === null ? [acceptor] : [])),
  );
  const quorums = phase1
    .filter((set) => (set & able) === set)
    .map((set) => ({ set, cost: sizeOf(set & hidden) }))
    .sort((one, other) => one.cost - other.cost);
  for (const { set } of quorums) {
    for (const reporter of needsReport ? reporters : [null]) {
      const others = membersOf(set).filter((acceptor) => acceptor !== reporter?.acceptor);
      // An acceptor beyond the quorum can take the place of another, where they are all alike.
      if (symmetric && reporter !== null && others.length === sizeOf(set)) continue;
      for (const heard of together(others.map((acceptor) => voices[acceptor]!)))
        yield (decision) => hear(steps, need, highest, heard, reporter, decision);
    }
  }
}

function hear(
  steps: Steps,
  need: Founding,
  highest: Ballot,
  heard: readonly Voice[],
  reporter: Voice | null,
  decision: number,
): Blame | null {
  const report = { ballot: highest, value: need.value };
  for (const voice of [...(reporter === null ? [] : [reporter]), ...heard]) {
    const failure = listen(steps, need, highest, voice, decision);
    if (failure !== null) return failure;
  }
  if (reporter?.logged !== null) return null;
  return (
    steps.assume(reporter.acceptor, report, decision) ??
    steps.order.require(steps.votes[reporter.acceptor]!.get(highest)!.step, need.step, decision)
  );
}

const listen = (
  steps: Steps,
  need: Founding,
  highest: Ballot,
  { acceptor, logged }: Voice,
  decision: number,
): Blame | null =>
  logged === null
    ? steps.promise(acceptor, need, highest, decision)
    : steps.order.require(steps.lines[logged.at]!, need.step, decision);

/** For each acceptor how it can have reported nothing above this ballot. A promise in the log that is certainly before binds nobody any more. */
function voicesFor(
  steps: Steps,
  need: Founding,
  highest: Ballot,
  excluded: Set<number>,
): Voice[][] {
  return steps.facts.acceptors.map(({ promises }, acceptor) => {
    if (((need.used >> acceptor) & 1) === 0) return [];
    const logged = promises.find(
      (promise) => promise.ballot === need.ballot && ballotOf(promise) <= highest,
    );
    const isBefore =
      logged !== undefined &&
      attempt(steps, () => steps.order.require(need.step, steps.lines[logged.at]!, 0))?.size === 0;
    const voices = [
      ...(logged === undefined ? [] : [logged]),
      ...(isBefore || !steps.facts.hides.promises ? [] : [null]),
    ].map((promise): Voice => ({ acceptor, logged: promise }));
    return possible(steps, need, highest, voices, excluded);
  });
}

/** Who can have reported a vote at this ballot, and how. */
function reportersFor(
  steps: Steps,
  need: Founding,
  highest: Ballot,
  isNew: boolean,
  excluded: Set<number>,
): Voice[] {
  return steps.facts.acceptors.flatMap(({ promises }, acceptor) => {
    if (((need.used >> acceptor) & 1) === 0) return [];
    const isKnown = steps.votes[acceptor]!.has(highest);
    const logged = isNew
      ? undefined
      : promises.find((promise) => promise.ballot === need.ballot && ballotOf(promise) === highest);
    const hidden = steps.facts.hides.promises && isKnown !== isNew;
    return possible(
      steps,
      need,
      highest,
      [...(logged === undefined ? [] : [logged]), ...(hidden ? [null] : [])].map(
        (promise): Voice => ({ acceptor, logged: promise }),
      ),
      excluded,
      true,
    );
  });
}

/** Those that are possible by themselves. */
function possible(
  steps: Steps,
  need: Founding,
  highest: Ballot,
  voices: readonly Voice[],
  excluded: Set<number>,
  reports = false,
): Voice[] {
  return voices.filter((voice) => {
    const failure = attempt(steps, () =>
      reports
        ? hear(steps, need, highest, [], voice, TRIAL)
        : listen(steps, need, highest, voice, TRIAL),
    );
    if (failure !== null) note(excluded, failure);
    return failure === null;
  });
}

/** One of each list, in all ways. */
const together = (lists: readonly (readonly Voice[])[]): Voice[][] =>
  lists.reduce<Voice[][]>(
    (ways, list) => ways.flatMap((way) => list.map((voice) => [...way, voice])),
    [[]],
  );
