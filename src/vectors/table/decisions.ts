/** Derives the conditions on the decisions of leaders and learners from the model's guards. */

import { allows } from '../../../model/guard.js';
import { type Quorums, membersOf, setOf } from '../../../model/quorum.js';
import { decisionHasQuorum, decisionStable } from '../../../model/rules/cluster-rules.js';
import { type Notation, acceptorName } from './notation.js';
import { type OutputConditions, distinctBy, toModelVote, valueIndex } from './role.js';
import type { Input, Output, SlotVote } from './steps.js';

/** A vote that an input announces or reports. */
export interface KnownVote {
  readonly acceptor: number;
  readonly vote: SlotVote;
}

export function knownVotesOf(input: Input): KnownVote[] {
  if (input.kind === 'accepted') return [input];
  if (input.kind !== 'promise') return [];
  return input.votes.map((vote) => ({ acceptor: input.acceptor, vote }));
}

/** Returns the name of the input that announces the vote. A report of the vote implies that name. */
export const knownVoteName = (notation: Notation, { acceptor, vote }: KnownVote): string =>
  `${acceptorName(acceptor)}:V${notation.voteName(vote)}`;

/** Returns the smallest sets of known votes that show that `value` is chosen in the slot. */
export function proofsOfChoice(
  knownVotes: readonly KnownVote[],
  quorums: Quorums,
  { slot, value }: Pick<SlotVote, 'slot' | 'value'>,
): KnownVote[][] {
  const votesInSlot = knownVotes.filter(({ vote }) => vote.slot === slot);
  const ballots = new Set(votesInSlot.map(({ vote }) => vote.ballot));
  return [...ballots].flatMap((ballot) =>
    quorums.phase2.flatMap((quorum) => {
      const votes = membersOf(quorum).flatMap(
        (member) =>
          votesInSlot.find(({ acceptor, vote }) => acceptor === member && vote.ballot === ballot) ??
          [],
      );
      if (votes.length === 0) return [];
      // A correct cluster proposes one value in a ballot, so all these votes are equal.
      const tally = {
        vote: toModelVote(votes[0]!.vote),
        voters: setOf(votes.map(({ acceptor }) => acceptor)),
      };
      const decision = { tallies: [tally], quorums, value: valueIndex(value) };
      return allows(decisionHasQuorum, decision) ? [votes] : [];
    }),
  );
}

export function decisionConditions(
  kind: 'chosen' | 'decided',
  notation: Notation,
  knownVotes: readonly KnownVote[],
  quorums: Quorums,
): OutputConditions[] {
  const decisions = distinctBy(
    knownVotes.map(({ vote: { slot, value } }): Extract<Output, { value: string }> => ({
      kind,
      ...(slot !== undefined && { slot }),
      value,
    })),
    (decision) => notation.outputName(decision),
  );
  return decisions.map((decision) => {
    const conflictingDecisions = decisions.filter(
      ({ slot, value }) =>
        slot === decision.slot &&
        !allows(decisionStable, { value: valueIndex(decision.value), before: valueIndex(value) }),
    );
    const anyOf = proofsOfChoice(knownVotes, quorums, decision).map((votes) =>
      votes.map((vote) => knownVoteName(notation, vote)),
    );
    return {
      output: decision,
      facts: [],
      needs: [{ rule: 'decision-has-quorum', anyOf }],
      notAfter: [
        {
          rule: 'decision-stable',
          names: conflictingDecisions.map((other) => notation.outputName(other)),
        },
      ],
    };
  });
}
