/**
 * The invariants of registers on packed states. What was proposed says which value was made from which; masks of votes say the rest.
 * Each that holds does so with fewer votes too, and with more that is settled: a sweep asks once for many states.
 */
import {
  appliedIn,
  ballotsBetween,
  clearedAgain,
  lostUpdate,
} from '../../../model/properties/register.js';
import { distinct } from '../../../model/learner.js';
import type { Ballot, Vote } from '../../../model/words.js';
import { NO_BALLOT } from '../../../model/words.js';
import { once } from '../../base/once.js';
import type { Space } from '../space/space.js';
import type { MarksCheck } from './masks.js';
import { chosenIn, inQuorum } from './masks.js';

const votesIn = ({ inputs }: Space, mask: number): Vote[] =>
  inputs.proposals.filter((_, bit) => (mask >>> bit) & 1);
const ballotsIn = (votes: readonly Vote[]): Ballot[] => distinct(votes.map(({ ballot }) => ballot));

/** The function, asked only once for each pair of masks. */
function oncePerPair<T>(
  compute: (one: number, other: number) => T,
): (one: number, other: number) => T {
  const given = once((one: number) => once((other: number) => compute(one, other)));
  return (one, other) => given(one)(other);
}

/** Nothing that was chosen is lost by what came `later`, given what was proposed and what was chosen. */
function keeps(
  space: Space,
  later: (proposed: readonly Vote[], chosen: readonly Vote[]) => readonly Vote[],
): MarksCheck {
  const chosen = chosenIn(space);
  const isKept = oncePerPair((proposals, votes) => {
    const [proposed, decided] = [votesIn(space, proposals), votesIn(space, votes)];
    return lostUpdate(proposed, ballotsIn(decided), ballotsIn(later(proposed, decided))) === null;
  });
  return (sent, marks) => {
    const votes = chosen(marks.votes);
    return votes === 0 || isKept(sent >>> space.inputs.ballots, votes);
  };
}

export const OF_REGISTERS: Readonly<Record<string, (space: Space) => MarksCheck>> = {
  MadeFromProposal: (space) => {
    const isMade = oncePerPair((proposals) => {
      const proposed = votesIn(space, proposals);
      return proposed.every(
        ({ value: origin }) =>
          origin === NO_BALLOT || proposed.some(({ ballot }) => ballot === origin),
      );
    });
    return (sent) => isMade(sent >>> space.inputs.ballots, 0);
  },
  SafeOrigin: (space) => {
    const { protocol, tables, inputs } = space;
    const passed = inQuorum(protocol.quorums.phase1, tables.length);
    const masks = new Int32Array(tables.length);
    const needed = oncePerPair((proposals) => {
      const between = votesIn(space, proposals).flatMap(ballotsBetween);
      return inputs.proposals.reduce(
        (mask, { ballot }, bit) => (between.includes(ballot) ? mask | (1 << bit) : mask),
        0,
      );
    });
    return (sent, marks) => {
      const need = needed(sent >>> inputs.ballots, 0);
      if (need === 0) return true;
      // What an acceptor settled without a vote for it, it settled by going past the ballot.
      for (let a = 0; a < masks.length; a++) masks[a] = marks.settled[a]! & ~marks.votes[a]!;
      return (need & ~passed(masks)) === 0;
    };
  },
  ChosenIsKept: (space) => keeps(space, (proposed) => proposed),
  ReadIsChosen: () => () => true,
  AppliedOnce: (space) => {
    if (space.protocol.leader.appliesAgain !== true) return () => true;
    const chosen = chosenIn(space);
    const isOnce = oncePerPair((proposals, votes) =>
      ballotsIn(votesIn(space, votes)).every(
        (ballot) => appliedIn(space.protocol, votesIn(space, proposals), ballot).length <= 1,
      ),
    );
    return (sent, marks) => isOnce(sent >>> space.inputs.ballots, chosen(marks.votes));
  },
  NoLostUpdate: (space) => keeps(space, (_proposed, chosen) => chosen),
  SetIsKept: (space) => {
    const chosen = chosenIn(space);
    const isKept = oncePerPair((votes) => clearedAgain(votesIn(space, votes)) === null);
    return (_sent, marks) => isKept(chosen(marks.votes), 0);
  },
};
