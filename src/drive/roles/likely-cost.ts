/** Where a broken rule may cost agreement: a guess that is quick, so that the explorer is asked first where it will find something. */
import type { AcceptorState } from '../../../model/acceptor.js';
import type { Ballot, Value, Vote } from '../../../model/words.js';
import { noneOtherChoosableAt } from '../../../model/properties/invariants.js';
import { membersOf } from '../../../model/quorum.js';
import { saidIn } from '../../../model/synod.js';
import type { Story } from '../scenario/story.js';
import type { Cast } from '../scenario/trace.js';
import type { World } from '../scenario/world.js';
import { worldIn } from '../scenario/world.js';

/** What is known just after an announcement: the cluster, with the subject's proposals, and what the subject takes for chosen. */
export interface Moment {
  readonly world: World;
  readonly decided: readonly Value[];
}

/** The cluster, and what the subject has said to be chosen or decided; of a log in this slot. */
export function momentIn({ values }: Cast, world: World, story: Story, slot?: number): Moment {
  const told = story.flatMap((part) =>
    part.kind === 'input'
      ? part.outcome.out.flatMap((message) =>
          message.kind === 'chosen' || message.kind === 'decided' ? [message] : [],
        )
      : [],
  );
  if (slot === undefined) return { world, decided: told.map(({ value }) => values.indexOf(value)) };
  return {
    world: worldIn(world, slot - 1),
    decided: told
      .filter((message) => (message.slot ?? 1) === slot)
      .map(({ value }) => values.indexOf(value)),
  };
}

/** `likely`: another value is proposed that can be chosen, too. `open`: nobody has proposed one yet. */
export type Prospect = 'likely' | 'open' | 'unlikely';

export function prospectOf({ world: { protocol, cluster }, decided }: Moment): Prospect {
  const said = saidIn(protocol, cluster);
  const rivalled = (ballot: Ballot, value: Value): boolean =>
    cluster.accepts.some(
      (other) =>
        other.value !== value &&
        other.ballot <= ballot &&
        (other.ballot === ballot || !noneOtherChoosableAt(said, other.ballot, value)),
    );
  if (cluster.accepts.some(({ ballot, value }) => rivalled(ballot, value))) return 'likely';
  if (decided.some((value) => rivalled(Infinity, value) || isOpen({ protocol, cluster }, value)))
    return 'likely';
  return cluster.accepts.every(({ ballot, value }) =>
    decisiveBelow(ballot, cluster).every((lower) => noneOtherChoosableAt(said, lower, value)),
  )
    ? 'unlikely'
    : 'open';
}

/** What is safe in these is safe in all ballots below, of which there may be billions: of those without a proposal the fewest acceptors have promised not to vote in the highest. */
function decisiveBelow(ballot: Ballot, { accepts }: World['cluster']): Ballot[] {
  const proposed = accepts.map((proposal) => proposal.ballot);
  let free = ballot - 1;
  while (proposed.includes(free)) free--;
  return [...proposed.filter((other) => other < ballot), ...(free > 0 ? [free] : [])];
}

/** The leader of a new ballot may hear of no vote for the value, or of one for another that is as high, be it cast by then only. */
const isOpen = (
  { protocol, cluster }: Pick<World, 'protocol' | 'cluster'>,
  value: Value,
): boolean =>
  protocol.quorums.phase1.some((quorum) => {
    const states = membersOf(quorum).map(
      (acceptor) => cluster.acceptors[acceptor]!.state as AcceptorState,
    );
    const votes = states.flatMap(({ vote }) => vote ?? []);
    const possible = states.flatMap(({ promised }) =>
      cluster.accepts.filter(({ ballot }) => ballot >= promised),
    );
    const highest = (list: readonly Vote[]): Ballot =>
      Math.max(...list.map(({ ballot }) => ballot));
    const own = highest(votes.filter((vote) => vote.value === value));
    return (
      own === -Infinity ||
      highest([...votes, ...possible].filter((vote) => vote.value !== value)) >= own
    );
  });

/** Equal for moments after which the same can happen, but for the names of acceptors. */
export const momentText = ({ world: { cluster }, decided }: Moment): string =>
  JSON.stringify([
    cluster.prepares,
    cluster.accepts,
    cluster.acceptors.map((acceptor) => JSON.stringify(acceptor)).sort(),
    decided,
  ]);
