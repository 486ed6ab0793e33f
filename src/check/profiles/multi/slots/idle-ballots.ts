/**
 * Ballots of a decision that are over, as far as is known: what was said of them is put aside, and taken back when an event names
 * one of them again. So what an event costs does not grow with the elections before it.
 *
 * Nothing is lost by that. Of ballots that an event does not name, the judges ask two things of each acceptor: the highest
 * that it promised, and whether a promise above some ballot b reports no vote in b or above. A promise is put aside only if another
 * one stays that is of a higher ballot and reports no higher vote: it gives the same answer to the second question
 * wherever the first one would, and the highest promise always stays. Votes and proposals always stay.
 */
import type { Ballot, PromiseMessage } from '../../../../../model/words.js';
import type { Owner } from '../../../rules/node-facts.js';
import type { CheckState } from '../../../rules/state.js';

/** All that was said of one ballot before anything was proposed in it. */
export interface Facts {
  readonly ballot: Ballot;
  readonly isOpened: boolean;
  readonly owner: Owner | undefined;
  /** Of each acceptor. */
  readonly promises: readonly (readonly PromiseMessage[])[];
}

/** What was put aside. A treap: a search tree by ballot, a heap by a hash of it. It is never changed, so that slots share most of theirs. */
export interface Aside {
  readonly facts: Facts;
  readonly low: Aside | null;
  readonly high: Aside | null;
}

/** Takes what is idle out of this state, if it has more than `most` ballots at hand. */
export function takeIdle(state: CheckState, most: number): readonly Facts[] {
  if (
    state.prepares.length <= most &&
    state.owners.length <= most &&
    state.acceptors.every(({ history }) => history.promises.length <= most)
  )
    return [];
  const idle = idleIn(state, most >> 1);
  const facts = idle.map((ballot) => factsOf(state, ballot));
  if (idle.length > 0) drop(state, new Set(idle));
  return facts;
}

/** The ballots that the state has something at hand of. */
export const atHand = ({ prepares, owners, acceptors }: CheckState): ReadonlySet<Ballot> =>
  new Set([
    ...prepares,
    ...owners.map(({ ballot }) => ballot),
    ...acceptors.flatMap(({ history }) => history.promises.map(({ ballot }) => ballot)),
  ]);

/** Changes the state, which has nothing of this ballot: it knows again what was said. */
export function takeBack(
  state: CheckState,
  { ballot, isOpened, owner, promises: said }: Facts,
): void {
  if (isOpened) state.prepares = [...state.prepares, ballot];
  if (owner !== undefined) state.owners = [...state.owners, owner];
  for (const [acceptor, promises] of said.entries()) {
    const record = state.acceptors[acceptor]!;
    const { history } = record;
    // They are sorted by ballot.
    if (promises.length > 0)
      record.history = {
        ...history,
        promises: [
          ...history.promises.filter((other) => other.ballot < ballot),
          ...promises,
          ...history.promises.filter((other) => other.ballot > ballot),
        ],
      };
  }
}

/** The same with other numbers for ballots. */
export const renamedFacts = (
  { ballot, isOpened, owner, promises }: Facts,
  to: (ballot: Ballot) => Ballot,
): Facts => ({
  ballot: to(ballot),
  isOpened,
  owner: owner && { ...owner, ballot: to(owner.ballot) },
  promises: promises.map((own) =>
    own.map((promise) => ({
      ...promise,
      ballot: to(promise.ballot),
      vote: promise.vote && { ...promise.vote, ballot: to(promise.vote.ballot) },
    })),
  ),
});

/** The ballots that are named in what was said of this one. */
export const ballotsOfFacts = ({ ballot, promises }: Facts): Ballot[] => [
  ballot,
  ...promises.flatMap((own) => own.flatMap(({ vote }) => (vote === null ? [] : [vote.ballot]))),
];

/** All ballots but the last few, and those of promises that no other one stands for. */
function idleIn({ prepares, owners, acceptors }: CheckState, kept: number): Ballot[] {
  const known = new Set([...prepares, ...owners.map(({ ballot }) => ballot)]);
  const needed = new Set<Ballot>();
  for (const {
    history: { promises },
  } of acceptors) {
    let lowest = Infinity;
    for (let at = promises.length - 1; at >= 0; at--) {
      const { ballot, vote } = promises[at]!;
      known.add(ballot);
      const reported = vote?.ballot ?? 0;
      if (reported < lowest) needed.add(ballot);
      lowest = Math.min(lowest, reported);
    }
  }
  const ascending = [...known].sort((one, other) => one - other);
  return ascending
    .slice(0, Math.max(0, ascending.length - kept))
    .filter((ballot) => !needed.has(ballot));
}

const factsOf = ({ prepares, owners, acceptors }: CheckState, ballot: Ballot): Facts => ({
  ballot,
  isOpened: prepares.includes(ballot),
  owner: owners.find((owner) => owner.ballot === ballot),
  promises: acceptors.map(({ history }) =>
    history.promises.filter((promise) => promise.ballot === ballot),
  ),
});

function drop(state: CheckState, idle: ReadonlySet<Ballot>): void {
  state.prepares = state.prepares.filter((ballot) => !idle.has(ballot));
  state.owners = state.owners.filter(({ ballot }) => !idle.has(ballot));
  for (const record of state.acceptors)
    record.history = {
      ...record.history,
      promises: record.history.promises.filter(({ ballot }) => !idle.has(ballot)),
    };
}

export function factsAside(aside: Aside | null, ballot: Ballot): Facts | undefined {
  let node = aside;
  while (node !== null && node.facts.ballot !== ballot)
    node = ballot < node.facts.ballot ? node.low : node.high;
  return node?.facts;
}

/** Spreads ballots that follow each other. */
const weightOf = ({ facts: { ballot } }: Aside): number =>
  Math.imul(
    Math.imul((ballot % 2 ** 32) ^ Math.floor(ballot / 2 ** 32), 0x9e3779b1) ^ 0x5bd1e995,
    0x85ebca6b,
  ) >>> 0;

/** With these facts, in the place of others about the same ballot. */
export function withFacts(node: Aside | null, facts: Facts): Aside {
  if (node === null) return { facts, low: null, high: null };
  if (facts.ballot === node.facts.ballot) return { ...node, facts };
  if (facts.ballot < node.facts.ballot) {
    const low = withFacts(node.low, facts);
    return weightOf(low) > weightOf(node)
      ? { ...low, high: { ...node, low: low.high } }
      : { ...node, low };
  }
  const high = withFacts(node.high, facts);
  return weightOf(high) > weightOf(node)
    ? { ...high, low: { ...node, high: high.low } }
    : { ...node, high };
}
