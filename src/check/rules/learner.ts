/** What learners, leaders and clients believe to be decided, and whether it agrees with what is chosen. */
import {
  agreement,
  countedIsQuorum,
  decisionHasQuorum,
  decisionStable,
  decisionWasPossible,
  validity,
} from '../../../model/rules/cluster-rules.js';
import { distinct } from '../../../model/learner.js';
import { appliedIsDecided } from '../../../model/rules/log-rules.js';
import type { AcceptorSet } from '../../../model/quorum.js';
import { includesQuorum, membersOf, quorumsIn, setOf } from '../../../model/quorum.js';
import { voteHasProposal } from '../../../model/rules/acceptor-rules.js';
import type { Ballot, Value } from '../../../model/words.js';
import type { AppliedEvent, BallotToken } from '../../trace/wire/wire.js';
import type { Bench, Where } from './context.js';
import { acceptLines, exercise, isComplete, proposedIn, checkRule } from './context.js';
import { proposal } from './leader.js';
import { possibleQuorums } from './hidden-votes.js';
import type { Terms } from './terms.js';
import {
  anyDecision,
  anyPhase2Event,
  clientRequest,
  largerCluster,
  leaderMessage,
  proposalFor,
  quorumOfVotes,
  unknownFastBallots,
} from './prerequisites.js';
import type { Prerequisite } from './prerequisites.js';

/** Agreement of all that is chosen and decided; the guard is asked only where there is more than one value. */
export function agree(bench: Bench, where: Where): void {
  const { state } = bench;
  if (state.settled.length === 1) exercise(bench, 'agreement');
  if (state.settled.length < 2) return;
  checkRule(
    bench,
    'agreement',
    agreement,
    {
      chosen: state.chosen,
      decided: state.decided,
    },
    true,
    where.line,
    () => {
      const choosing = state.tallies.filter(({ vote, voters }) =>
        includesQuorum(quorumsIn(state.quorums, vote.ballot).phase2, voters),
      );
      const votes = choosing.flatMap(({ vote, voters }) =>
        membersOf(voters).map((acceptor) => state.lineOf('accepted', acceptor, vote.ballot)),
      );
      return {
        at: where.at,
        got: where.got(),
        expected: 'at most one value chosen or decided',
        because: [...votes, ...state.decidedBy.map(({ node }) => state.lineOf('decided', node))],
        needs: () => [
          largerCluster(bench),
          ...(distinct(state.decided).length < 2 ? unknownFastBallots(bench) : []),
        ],
      };
    },
  );
}

/** After a vote: what it may have made chosen was proposed, and agrees with the rest. `before`: what was chosen until then. */
export function afterVote(bench: Bench, before: readonly Value[], where: Where): void {
  const { state, compiled } = bench;
  for (const value of state.chosen.slice(before.length)) {
    if (compiled.isProposedLater?.(value) !== true)
      proposedSomewhere(bench, value, {
        ...where,
        got: () => `${where.got()}, so that ${compiled.names.value(value)} is chosen`,
      });
  }
  agree(bench, where);
}

/** What an event says that was decided, perhaps in which ballot and by whose votes. */
export interface DecisionEvent {
  readonly value?: unknown;
  readonly ballot?: BallotToken;
  readonly quorum?: readonly string[];
}

/** The same in the words of the model. */
export const decisionIn = (
  { valueOf, rankOf, acceptors }: Terms,
  { value, ballot, quorum }: DecisionEvent,
): {
  readonly value: Value;
  readonly ballot: Ballot | undefined;
  readonly counted: AcceptorSet | undefined;
} => ({
  value: valueOf(value),
  ballot: ballot === undefined ? undefined : rankOf(ballot),
  counted: quorum === undefined ? undefined : setOf(quorum.map((id) => acceptors.indexOf(id))),
});

/** A client got no value: a read before anything was decided, say. Null is one only where somebody speaks of it before. */
export function findsNothing({ state, compiled }: Bench, value: unknown): boolean {
  if (value !== null) return value === undefined;
  const known = compiled.valueOf(null);
  return (
    !state.proposed.includes(known) &&
    !state.settled.includes(known) &&
    !state.accepts.some((made) => made.value === known) &&
    !(compiled.proposed?.(known) ?? []).includes(known)
  );
}

export function onDecided(
  bench: Bench,
  event: DecisionEvent & { readonly at: string; readonly kind: string },
  line: number,
): void {
  const { compiled, state } = bench;
  const { at } = event;
  const { value, ballot, counted } = decisionIn(compiled, event);
  const where: Where = {
    line,
    at,
    got: () =>
      `${event.kind}: ${compiled.names.value(value)}${ballot === undefined ? '' : ` in ballot ${compiled.names.ballot(ballot)}`}`,
  };
  const { tallies, quorums } = state;
  if (isComplete(bench, 'accepted')) {
    checkRule(
      bench,
      'decision-has-quorum',
      decisionHasQuorum,
      {
        tallies,
        quorums,
        value,
        ballot,
        counted,
      },
      true,
      line,
      () => {
        const voters = tallies
          .filter(({ vote }) => vote.value === value)
          .flatMap((tally) =>
            membersOf(tally.voters).map((acceptor) =>
              state.lineOf('accepted', acceptor, tally.vote.ballot),
            ),
          );
        return {
          at,
          got: where.got(),
          expected: 'votes of a quorum in one ballot before it',
          because: voters,
          needs: () => quorumOfVotes(bench, value, ballot, counted),
        };
      },
    );
  } else if (counted !== undefined)
    checkRule(
      bench,
      'decision-has-quorum',
      countedIsQuorum,
      {
        counted,
        quorums,
      },
      true,
      line,
      () => ({ at, got: where.got(), expected: 'a quorum of phase 2' }),
    );
  wasPossible(bench, { value, ballot, counted }, where);
  if (isComplete(bench, 'accept') && ballot !== undefined) {
    checkRule(
      bench,
      'vote-has-proposal',
      voteHasProposal,
      {
        accepts: state.accepts,
        vote: { ballot, value },
        any: compiled.fast?.any,
      },
      true,
      line,
      () => ({
        at,
        got: where.got(),
        expected: 'an accept of this ballot and value before it',
        because: acceptLines(bench, ballot),
        needs: () => proposalFor(bench, { ballot, value }),
      }),
    );
  } else if (
    ballot !== undefined &&
    compiled.isInOrder &&
    !proposedIn(bench, ballot).includes(value)
  ) {
    // Votes in this ballot, of which this speaks, prove a proposal.
    proposal(
      bench,
      { ballot, value },
      {
        ...where,
        got: () =>
          `${where.got()}, so that accept(${compiled.names.ballot(ballot)}, ${compiled.names.value(value)}) was sent`,
      },
    );
  }
  believe(bench, value, where, ballot);
}

/** Where votes may be missing, and proposals are not: those that the decision needs can have been cast. */
function wasPossible(
  bench: Bench,
  { value, ballot, counted }: ReturnType<typeof decisionIn>,
  { at, line, got }: Where,
): void {
  const { state, compiled } = bench;
  if (isComplete(bench, 'accepted') || !isComplete(bench, 'accept') || !compiled.isInOrder) return;
  const proposals = state.accepts.filter(
    (made) => made.value === value && (ballot === undefined || made.ballot === ballot),
  );
  checkRule(
    bench,
    'decision-has-quorum',
    decisionWasPossible,
    {
      value,
      ...possibleQuorums(bench, proposals, counted),
    },
    true,
    line,
    () => {
      const promises = state.acceptors.flatMap(({ history }, acceptor) =>
        history.promises.map((promise) => state.lineOf('promise', acceptor, promise.ballot)),
      );
      return {
        at,
        got: got(),
        expected: 'votes of a quorum that their promises allow',
        because: [
          ...promises,
          ...proposals.map((made) => state.lineOf('accept', made.ballot, made.value)),
        ],
        needs: () =>
          ballot === undefined
            ? [leaderMessage(bench, 'accept')]
            : proposals.length === 0
              ? proposalFor(bench, { ballot, value })
              : anyPhase2Event(bench),
      };
    },
  );
}

/** The state machine of this node goes by this value: what is not chosen must not be applied. */
export function onApplied(bench: Bench, event: AppliedEvent, line: number): void {
  const { compiled, state } = bench;
  const value = compiled.valueOf(event.value);
  const where: Where = { line, at: event.at, got: () => `applied: ${compiled.names.value(value)}` };
  const [votes, beliefs] = [isComplete(bench, 'accepted'), isComplete(bench, 'decided')];
  if (votes || beliefs) {
    const decided = votes ? state.chosen : state.settled;
    checkRule(
      bench,
      'applied-is-decided',
      appliedIsDecided,
      { value, decided },
      true,
      line,
      () => ({
        at: event.at,
        got: where.got(),
        expected: 'only what is chosen',
        needs: () => (votes ? quorumOfVotes(bench, value) : [anyDecision(bench)]),
        because: state.decidedBy.map(({ node }) => state.lineOf('decided', node)),
      }),
    );
  }
  believe(bench, value, where);
}

/** Whoever goes by a value holds it for chosen. */
function believe(bench: Bench, value: number, where: Where, ballot?: Ballot): void {
  const { state } = bench;
  const { at, line } = where;
  proposedSomewhere(bench, value, where, ballot);
  const before = state.decisionOf(at);
  checkRule(
    bench,
    'decision-stable',
    decisionStable,
    { value, before },
    before !== undefined,
    line,
    () => ({
      at,
      got: where.got(),
      expected: 'the value that it decided before',
      because: [state.lineOf('decided', at)],
    }),
  );
  state.decide(at, value, line);
  agree(bench, where);
}

/** All values that acceptors can have got are in proposals of leaders. */
const knowsValues = (bench: Bench): boolean =>
  isComplete(bench, 'accept') && bench.compiled.fast === undefined;

function proposedSomewhere(
  bench: Bench,
  value: number,
  { at, line, got }: Where,
  ballot?: Ballot,
): void {
  if (!isComplete(bench, 'propose') && !knowsValues(bench)) return;
  const proposed = isComplete(bench, 'propose')
    ? putForward(bench, value)
    : bench.state.accepts.map((made) => made.value);
  checkRule(bench, 'validity', validity, { value, proposed }, true, line, () => ({
    at,
    got: got(),
    expected: 'a value that somebody proposed',
    needs: () => [
      isComplete(bench, 'propose') ? clientRequest(bench) : proposalOfValue(bench, value, ballot),
    ],
  }));
}

/** The missing accept is in the decision's ballot, or else in that of a vote for the value. */
const proposalOfValue = (bench: Bench, value: Value, ballot: Ballot | undefined): Prerequisite =>
  leaderMessage(
    bench,
    'accept',
    ballot ?? bench.state.tallies.find(({ vote }) => vote.value === value)?.vote.ballot,
  );

/** What was put forward by now, and this value if nobody has to. */
export const putForward = ({ state, compiled }: Bench, value: number): readonly number[] => [
  ...state.proposed,
  ...(compiled.proposed?.(value) ?? []),
];

/** Values that leaders proposed or acceptors tell of, though nobody put them forward: a correct leader may take them over, and then they can be chosen. */
export function madeUpValues(bench: Bench): number[] {
  const [knowsAll, knowsProposals] = [isComplete(bench, 'propose'), knowsValues(bench)];
  if (!knowsAll && !knowsProposals) return [];
  const { state, compiled } = bench;
  const told = state.acceptors.flatMap(({ history }) => [
    ...history.votes,
    ...history.promises.flatMap(({ vote }) => vote ?? []),
  ]);
  const found = distinct([...state.accepts, ...told].map(({ value }) => value));
  const proposed = knowsAll ? state.proposed : state.accepts.map(({ value }) => value);
  return found.filter(
    (value) =>
      value !== compiled.fast?.any &&
      !proposed.includes(value) &&
      !(compiled.proposed?.(value) ?? []).includes(value) &&
      compiled.isProposedLater?.(value) !== true,
  );
}
