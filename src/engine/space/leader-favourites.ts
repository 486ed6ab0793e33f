/**
 * A leader may tell acceptors apart where its quorums do not, as one does that trusts the acceptor on its own machine. The engine exchanges
 * acceptors wherever quorums are symmetric; so a leader that nobody knows is asked each question of an exploration in every order of them.
 */
import { allows } from '../../../model/guard.js';
import { registerLeader } from '../../../model/register.js';
import { inSlot } from '../../../model/slots.js';
import type { Synod } from '../../../model/synod.js';
import type { Doubted, Question } from './leader-table.js';
import { SEEN_TO, renameHeard } from './leader-names.js';
import { renamingsOf } from './symmetry.js';

/** Conjuncts that were asked once and for all: `leader-favourites.test.ts` does it. */
const ALIKE = new Set(
  [...SEEN_TO, registerLeader].flatMap(({ mayAccept }) => Object.values(mayAccept)),
);

class HasFavourites extends Error {}

/** Explores; once more without exchanging acceptors, if the leader turns out to tell them apart. */
export function mindingFavourites<T>(protocol: Synod, explore: (protocol: Synod) => T): T {
  const { leader, quorums } = protocol;
  if (
    !quorums.symmetric ||
    Object.values(leader.mayAccept).every((conjunct) => ALIKE.has(conjunct))
  )
    return explore(protocol);
  try {
    return explore(doubted(protocol));
  } catch (error) {
    if (!(error instanceof HasFavourites)) throw error;
    return explore({ ...protocol, quorums: { ...quorums, symmetric: false } });
  }
}

/** Its exploration throws if an answer of the leader depends on who said what. */
export function doubted(protocol: Synod): Doubted {
  // A state may stand for those with other names of values. Those of a register are ballots.
  const renamings = renamingsOf(protocol).slice(0, protocol.profile === 'register' ? 1 : undefined);
  const asked = new Set<string>();
  const beforeAsking = (question: Question): void => {
    for (const to of renamings) {
      const heard =
        to === renamings[0]
          ? question.heard
          : question.heard.map((promises) => renameHeard(promises, to));
      const proposed = question.proposed
        .map((value) => to[value]!)
        .sort((one, other) => one - other);
      const texts = heard.map((promises) => JSON.stringify(promises));
      const key = JSON.stringify([question.ballot, question.opened, proposed, [...texts].sort()]);
      if (asked.has(key)) continue;
      asked.add(key);
      expectOneAnswer(protocol, {
        ...question,
        proposed,
        heard: texts.map((text) => heard[texts.indexOf(text)]!),
      });
    }
  };
  return { ...protocol, beforeAsking };
}

function expectOneAnswer(
  protocol: Synod,
  { ballot, opened, proposed, quorums, heard: given }: Question,
): void {
  const values = Array.from({ length: protocol.values }, (_, value) => value);
  const answerTo = (heard: Question['heard']): string =>
    values
      .map((value) =>
        allows(
          protocol.leader.mayAccept,
          inSlot(protocol, { ballot, value, opened, proposed, quorums, heard }),
        ),
      )
      .join();
  const answer = answerTo(given);
  for (const heard of orders(given)) if (answerTo(heard) !== answer) throw new HasFavourites();
}

/** Each once, though some things are there several times. */
function* orders<T>(things: readonly T[], before: readonly T[] = []): Generator<readonly T[]> {
  if (things.length === 0) yield before;
  for (let at = 0; at < things.length; at++)
    if (things.indexOf(things[at]!) === at)
      yield* orders(
        things.filter((_, other) => other !== at),
        [...before, things[at]!],
      );
}
