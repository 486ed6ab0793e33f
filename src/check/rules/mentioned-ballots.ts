/** The ballots that a state speaks of. */
import type { Ballot } from '../../../model/words.js';
import type { CheckState } from './state.js';

interface Named {
  readonly ballot: Ballot;
}

/** Those that `renamed` of the state renames. */
export function mentionedIn({
  acceptors,
  prepares,
  owners,
  begunAgain,
  accepts,
  late,
  tallies,
  foundations,
}: CheckState): readonly Ballot[] {
  const said = acceptors.flatMap(({ history: { promises, votes, nacks }, state, swallowed }) => [
    ...nacks,
    state.promised,
    swallowed.upTo,
    ...[state, ...promises].map(({ vote }) => vote?.ballot ?? 0),
    ...[...promises, ...votes, ...swallowed.votes].map((item: Named) => item.ballot),
  ]);
  const founded = [...late, ...tallies, ...foundations].map(({ vote }) => vote.ballot);
  return [
    ...said,
    ...prepares,
    ...begunAgain,
    ...[...owners, ...accepts].map((item: Named) => item.ballot),
    ...founded,
    ...foundations.flatMap(({ ways }) => ways.map(({ highest }) => highest)),
  ];
}
