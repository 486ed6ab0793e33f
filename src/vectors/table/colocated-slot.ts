/**
 * Derives what a colocated node may send in one slot (spec/vectors.md, "Colocated nodes"). Such a
 * node promises and votes for itself without a message. A test cannot see those replies, so it
 * forbids the pairs of outputs that are possible only if one of them was wrong.
 *
 * For example, the node is a3 of three acceptors, and `$1` is its first ballot, which is above 2:
 *
 *   1. A rival proposes y in ballot 2, and the node votes for it:     accepted(2y)
 *   2. The node prepares $1, and a1 promises, reporting no vote:      a1$1=
 *   3. The node proposes x:                                           accept($1x)
 *
 * a1 alone is no quorum, so the node counted its own promise. That promise had to report 2y, and
 * the node had to propose y. If a2 had also promised without a vote, x would be allowed. So
 * `conflictsOfOffer` puts this in the `notAfter` of accept($1x):
 *
 *   { rule: 'accept-takes-highest-vote', names: ['accepted(2y)'], unless: [['a1$1=', 'a2$1=']] }
 *
 * If the vote comes last instead, it breaks the node's promise for $1, so accepted(2y) gets the
 * opposite entry under `promise-kept`. traces/vectors/colocated/node-3.json has both entries, with
 * further exceptions from other cases. traces/vectors/README.md explains the names.
 */

import { allows } from '../../../model/guard.js';
import { EMPTY_HISTORY } from '../../../model/history.js';
import { adoptsHighest } from '../../../model/leader.js';
import {
  type SubstituteContext,
  keepsChosenVote,
  passesOnProposal,
} from '../../../model/rules/substitute-reports.js';
import type { Ballot } from '../../../model/types.js';
import { range } from '../../../model/util/lists.js';
import { hidesVote } from './acceptor-role.js';
import { type KnownVote, knownVoteName } from './decisions.js';
import type { Prohibition } from './format.js';
import { voteFact } from './leader-role.js';
import { COLOCATED_BALLOTS as notation, RELATIVE_BALLOTS, slotSuffix } from './notation.js';
import { type OutputConditions, toModelVote, valueIndex } from './role.js';
import {
  type Input,
  type Output,
  type PromiseOutput,
  type Slot,
  type SlotVote,
  LEADER_COUNT,
  OWN_ACCEPTOR,
  isOwnBallot,
} from './steps.js';

/** Holds if all the names in one of its lists have been seen. */
export type AnyOf = readonly (readonly string[])[];

/** A proposal that the node may send. */
export interface Proposal {
  readonly vote: SlotVote;
  /** The ways to justify the proposal without the node's own promise. */
  readonly byOthers: AnyOf;
}

/** A value that the node may find to be chosen, and the sets of votes that show it. */
export interface Choice {
  readonly output: Extract<Output, { value: string }>;
  readonly proofs: readonly (readonly KnownVote[])[];
}

/** What can happen in one slot of one case. */
interface SlotEvents {
  readonly slot: Slot;
  /** The rivals' proposals that the node is asked to vote for. */
  readonly offers: readonly SlotVote[];
  /** The rivals' proposals that the node hears of in any way. */
  readonly rivalProposals: readonly SlotVote[];
  readonly proposals: readonly Proposal[];
  readonly choices: readonly Choice[];
  /** The promises that the node may send to rivals, projected onto the slot. */
  readonly promises: readonly PromiseOutput[];
}

export const ADOPTION_RULE = 'accept-takes-highest-vote';

const acceptName = (vote: SlotVote): string => notation.outputName({ kind: 'accept', vote });
const acceptedName = (vote: SlotVote): string => notation.outputName({ kind: 'accepted', vote });
const votedFact = (ballot: Ballot, slot: Slot): string =>
  `voted(${notation.ballotName(ballot)}${slotSuffix(slot)})`;
export const voteNameOf = (known: KnownVote): string => knownVoteName(RELATIVE_BALLOTS, known);

/** Returns the name that is seen once the node has sent this proposal, or has heard of it. */
const knowledgeOf = (vote: SlotVote): string =>
  isOwnBallot(vote.ballot) ? acceptName(vote) : voteFact(vote);

export const ownVote = (vote: SlotVote): Input & KnownVote => ({
  kind: 'accepted',
  acceptor: OWN_ACCEPTOR,
  vote,
});

/** Returns true for the node's vote for its own proposal, which no message shows. */
const isImplicit = ({ acceptor, vote }: KnownVote): boolean =>
  acceptor === OWN_ACCEPTOR && isOwnBallot(vote.ballot);

/** Names the visible votes of a quorum. The node's implicit vote is assumed. */
const namesOfProof = (proof: readonly KnownVote[]): string[] =>
  proof.filter((known) => !isImplicit(known)).map(voteNameOf);

export const ownBallotsBelow = (ballot: Ballot): Ballot[] =>
  range(1, ballot - 1).filter(isOwnBallot);

/** Returns true if the promise denies a vote in `voted`, by reporting a lower one or none. */
function hidesBallot({ ballot, votes: [report], decided }: PromiseOutput, voted: Ballot): boolean {
  const promise = { kind: 'promise' as const, ballot, vote: report ? toModelVote(report) : null };
  return decided === undefined && hidesVote(promise, { ballot: voted, value: 0 });
}

/** Returns true if a quorum whose promises report these votes allows the proposal. */
const isAdopted = ({ ballot, value }: SlotVote, ...votes: SlotVote[]): boolean =>
  adoptsHighest(
    votes.map((vote) => ({ kind: 'promise', ballot, vote: toModelVote(vote) })),
    valueIndex(value),
    ballot,
  );

/**
 * Builds the context in which the model judges a report by a node that knows `proposal`. The history
 * is empty because `hidesBallot` compares the report with the node's votes separately.
 */
const reportContext = (
  ballot: Ballot,
  report: SlotVote,
  proposal: SlotVote,
): SubstituteContext => ({
  history: EMPTY_HISTORY,
  promise: { kind: 'promise', ballot, vote: toModelVote(report) },
  proposals: [toModelVote(proposal)],
  chosenIn: Infinity,
  // The model infers what a node may know from the ballots that it has led. Infinity turns that
  // test off, because the vectors require the very messages from which the node learned it.
  ledBallot: Infinity,
  hasDecided: false,
});

/** Returns true if a node that knows of this choice may send the report in spite of later votes. */
const mayKeepReport = (ballot: Ballot, report: SlotVote, choice: SlotVote): boolean =>
  allows(keepsChosenVote, {
    ...reportContext(ballot, report, report),
    // Every later vote is for the chosen value.
    history: { ...EMPTY_HISTORY, votes: [toModelVote({ ...choice, ballot: ballot - 1 })] },
    chosenIn: choice.ballot,
  });

/** Two outputs that contradict each other. The later one violates its rule. */
interface Conflict {
  readonly sides: readonly { readonly name: string; readonly rule: string }[];
  /** The events that make the two outputs compatible. */
  readonly unless: AnyOf;
}

const conflict = (
  vote: string,
  promise: string,
  reportRule: string,
  unless: AnyOf = [],
): Conflict => ({
  sides: [
    { name: vote, rule: 'promise-kept' },
    { name: promise, rule: reportRule },
  ],
  unless,
});

const reportRuleOf = ({ slot, votes }: PromiseOutput): string =>
  slot !== undefined && votes.length === 0
    ? 'promise-covers-slots'
    : 'promise-reports-highest-vote';

const knownProposals = ({ rivalProposals, proposals }: SlotEvents): SlotVote[] => [
  ...rivalProposals,
  ...proposals.map(({ vote }) => vote),
];

/**
 * A vote for a rival conflicts with the node's proposal of another value in a higher ballot. It is
 * allowed if that proposal needs no promise from the node, or if the node knows a proposal of the
 * new value above the vote.
 */
function conflictsOfOffer(offer: SlotVote, events: SlotEvents): Conflict[] {
  return events.proposals
    .filter(({ vote }) => offer.ballot < vote.ballot && !isAdopted(vote, offer))
    .map(({ vote, byOthers }) => {
      const overriding = knownProposals(events).filter(
        (other) =>
          ![offer.ballot, vote.ballot].includes(other.ballot) && isAdopted(vote, offer, other),
      );
      return conflict(acceptedName(offer), acceptName(vote), ADOPTION_RULE, [
        ...byOthers,
        ...overriding.map((other) => [knowledgeOf(other)]),
      ]);
    });
}

/**
 * A decision that counts the node's implicit vote conflicts with a promise that denies this vote,
 * and with a higher proposal of another value. It is allowed if there is a quorum without the vote.
 */
function conflictsOfChoice({ output, proofs }: Choice, events: SlotEvents): Conflict[] {
  const conflictWith = (name: string, rule: string, hiddenBallots: Ballot[]): Conflict[] => {
    if (hiddenBallots.length === 0) return [];
    const isHidden = (known: KnownVote): boolean =>
      isImplicit(known) && hiddenBallots.includes(known.vote.ballot);
    const unless = proofs.filter((proof) => !proof.some(isHidden)).map(namesOfProof);
    return [conflict(notation.outputName(output), name, rule, unless)];
  };
  return [
    ...events.promises.flatMap((promise) =>
      conflictWith(
        notation.outputName(promise),
        reportRuleOf(promise),
        ownBallotsBelow(promise.ballot).filter((ballot) => hidesBallot(promise, ballot)),
      ),
    ),
    ...events.proposals.flatMap(({ vote }) =>
      conflictWith(
        acceptName(vote),
        ADOPTION_RULE,
        ownBallotsBelow(vote.ballot).filter((ballot) => !isAdopted(vote, { ...output, ballot })),
      ),
    ),
  ];
}

/** Returns what each output requires (`needs`) and what it must not follow (`notAfter`). */
export function slotConditions(events: SlotEvents): OutputConditions[] {
  const { slot, offers, proposals, choices, promises } = events;
  const conflicts = [
    ...offers.flatMap((offer) => conflictsOfOffer(offer, events)),
    ...choices.flatMap((choice) => conflictsOfChoice(choice, events)),
  ];
  const prohibitionsOf = (output: Output): Prohibition[] => {
    const name = notation.outputName(output);
    return conflicts.flatMap(({ sides, unless }) => {
      const index = sides.findIndex((side) => side.name === name);
      return index < 0 ? [] : { rule: sides[index]!.rule, names: [sides[1 - index]!.name], unless };
    });
  };

  const voteConditions = (vote: SlotVote): OutputConditions => ({
    output: { kind: 'accepted', vote },
    facts: [voteNameOf(ownVote(vote)), votedFact(vote.ballot, slot)],
    needs: [{ rule: 'vote-has-proposal', anyOf: [[notation.inputName({ kind: 'accept', vote })]] }],
    notAfter: [
      {
        rule: 'promise-kept',
        names: promises
          .filter((promise) => hidesBallot(promise, vote.ballot))
          .map((promise) => notation.outputName(promise)),
      },
      ...prohibitionsOf({ kind: 'accepted', vote }),
    ],
  });

  function promiseConditions(promise: PromiseOutput): OutputConditions {
    const choice = choices.find(({ output }) => output.value === promise.decided?.[0]?.value);
    // A promise that reports a decided value is judged as that decision.
    if (choice !== undefined)
      return {
        output: promise,
        facts: [notation.outputName(choice.output)],
        needs: [{ rule: 'decision-has-quorum', anyOf: choice.proofs.map(namesOfProof) }],
        notAfter: prohibitionsOf(choice.output),
      };
    const hiddenBallots = range(1, promise.ballot).filter((voted) => hidesBallot(promise, voted));
    const proofsOfReport = promise.votes.flatMap((report) =>
      choices
        .flatMap(({ proofs }) => proofs)
        .filter(([known]) => mayKeepReport(promise.ballot, report, known!.vote)),
    );
    return {
      output: promise,
      // Reporting its own proposal shows that the node voted for it. Reporting a rival's does not,
      // because a node may pass on a proposal that it has merely heard of.
      facts: promise.votes
        .filter(({ ballot }) => isOwnBallot(ballot))
        .map(({ ballot }) => votedFact(ballot, slot)),
      needs: promise.votes.map((report) => ({
        rule: 'promise-reports-highest-vote',
        anyOf: knownProposals(events)
          .filter((known) => allows(passesOnProposal, reportContext(promise.ballot, report, known)))
          .map((known) => [knowledgeOf(known)]),
      })),
      notAfter: [
        {
          rule: reportRuleOf(promise),
          names: hiddenBallots.map((ballot) => votedFact(ballot, slot)),
          unless: proofsOfReport.map(namesOfProof),
        },
        ...prohibitionsOf(promise),
      ],
    };
  }

  // leader-role.ts derives what these outputs need, so only their conflicts are added here.
  const leaderOutputs = [
    ...proposals.map(({ vote }): Output => ({ kind: 'accept', vote })),
    ...choices.map(({ output }) => output),
  ];
  return [
    ...offers.map(voteConditions),
    ...promises.map(promiseConditions),
    ...leaderOutputs
      .map((output) => ({ output, facts: [], needs: [], notAfter: prohibitionsOf(output) }))
      .filter(({ notAfter }) => notAfter.length > 0),
  ];
}

/** Lists the possible answers to a rival's prepare: no vote, one vote, or a decided value. */
export function promisesFor(
  ballot: Ballot,
  slot: Slot,
  reports: readonly SlotVote[],
  choices: readonly Choice[],
): PromiseOutput[] {
  const inSlot = slot === undefined ? {} : { slot };
  const promise = { kind: 'promise' as const, ballot, ...inSlot, votes: [] };
  // When a rival's prepare arrives, the node has promises at most for its next ballot above the
  // rivals', so it cannot yet report a proposal from a later one.
  const rivalBallots = reports.map((vote) => vote.ballot).filter((other) => !isOwnBallot(other));
  const isInTime = (vote: SlotVote): boolean =>
    vote.ballot < Math.max(ballot, ...rivalBallots) + LEADER_COUNT ||
    choices.some(({ output }) => output.value === vote.value);
  return [
    promise,
    ...reports.filter(isInTime).map((vote) => ({ ...promise, votes: [vote] })),
    ...choices.map(({ output: { value } }) => ({ ...promise, decided: [{ ...inSlot, value }] })),
  ];
}
