/**
 * The cluster around a subject, simulated by the model: correct acceptors, and correct leaders of other ballots. It can
 * do whatever Paxos.tla allows and nothing else, so that what it tells the subject is what a correct cluster can tell.
 */
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import { referenceAcceptor } from '../../../model/acceptor.js';
import type { Action, Cluster, Synod, Transition } from '../../../model/synod.js';
import type { Ballot, Reply, Value, Vote } from '../../../model/words.js';
import type { Leader } from '../../../model/leader.js';
import { acceptGuard, quorumOfPhase1, referenceLeader } from '../../../model/leader.js';
import { fastAcceptor, fastPaxos } from '../../../model/fast.js';
import { chosenValues } from '../../../model/learner.js';
import { log, trimmingAcceptor } from '../../../model/log.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { membersOf } from '../../../model/quorum.js';
import { historyIn, slotOf, slotsOf, votesIn } from '../../../model/slots.js';
import { highestVote, votedFor } from '../../../model/history.js';
import { initialCluster, isEnabled, saidIn, synod, take } from '../../../model/synod.js';
import type { Ballots } from './ballots.js';
import { noneFast, withFastBallot } from './fast.js';
import { textOf } from './story.js';
import { ANY, CLIENTS_ASK, VALUES_IN_SLOT } from './values.js';

/** Something that happened in the cluster without the subject. */
export interface World {
  readonly protocol: Synod;
  readonly cluster: Cluster;
  /** What other leaders proposed, in the order in which they did. */
  readonly rivals: readonly Vote[];
}

/** A world with the steps that led to it from another. */
export interface Moved {
  readonly world: World;
  readonly steps: readonly Transition[];
}

/** Of a register: whatever it finds, its client writes what it likes. */
const writer: Leader = { ...referenceLeader, mayAccept: acceptGuard(quorumOfPhase1, () => true) };

export interface Kind {
  /** Acceptors promise a ballot as often as they are asked (H3): it matters only where it has two leaders. */
  readonly again?: boolean;
  readonly isRegister?: boolean;
  /** Clients may propose in some ballots. */
  readonly isFast?: boolean;
  /** Of a log: rivals propose in so many. Acceptors trim those of which they know that they are decided. */
  readonly slots?: number | undefined;
}

export function newWorld(
  acceptors: number,
  { again = false, isRegister = false, isFast = false, slots }: Kind = {},
): World {
  const machine = again ? mutantNamed('H3')!.machine!(0, acceptors) : referenceAcceptor;
  if (isFast)
    return worldOf(
      fastPaxos(acceptors, 0, ANY, {
        fast: noneFast(acceptors),
        machines: all(acceptors, { ...fastAcceptor(ANY), prepare: machine.prepare }),
      }),
    );
  if (slots !== undefined)
    return worldOf(
      log(acceptors, 0, slots, VALUES_IN_SLOT, {
        machines: all(acceptors, trimmingAcceptor({ slots, values: slots * VALUES_IN_SLOT })),
      }),
    );
  const parts: Partial<Synod> = {
    machines: all(acceptors, machine),
    ...(isRegister && { leader: writer }),
  };
  return worldOf(synod(acceptors, 0, VALUES_IN_SLOT, parts));
}

const all = (acceptors: number, machine: AcceptorMachine): AcceptorMachine[] =>
  Array.from({ length: acceptors }, () => machine);

const worldOf = (protocol: Synod): World => ({
  protocol,
  cluster: initialCluster(protocol),
  rivals: [],
});

/** The ballots that rivals opened: in a log they propose in each slot. */
export const rivalBallots = ({ rivals }: World): Ballot[] => [
  ...new Set(rivals.map(({ ballot }) => ballot)),
];

/** One slot of a log, which is one decision. */
export function worldIn({ protocol, cluster, rivals }: World, slot: number): World {
  const acceptors = cluster.acceptors.map(({ state, history }) => {
    const own = historyIn(protocol, history, slot);
    return {
      state: { promised: (state as AcceptorState).promised, vote: highestVote(own) },
      history: own,
    };
  });
  return {
    protocol,
    rivals: votesIn(protocol, rivals, slot),
    cluster: { ...cluster, accepts: votesIn(protocol, cluster.accepts, slot), acceptors },
  };
}

export const stay = (world: World): Moved => ({ world, steps: [] });

export const promisedBy = (world: World, acceptor: number): Ballot =>
  (world.cluster.acceptors[acceptor]!.state as AcceptorState).promised;

/** Nobody has spoken to the acceptor: but for its name it is like others of this kind. */
export const isUntouched = (world: World, acceptor: number): boolean =>
  promisedBy(world, acceptor) === 0;

/** Takes the action. */
export function act({ world, steps }: Moved, action: Action): Moved {
  const transition = take(world.protocol, world.cluster, action);
  return { world: { ...world, cluster: transition.next }, steps: [...steps, transition] };
}

/** What the acceptor answers to a message of the subject; nothing to a proposal in a slot that it has trimmed. */
export function handle(
  moved: Moved,
  acceptor: number,
  message:
    | { readonly kind: 'prepare'; readonly ballot: Ballot }
    | { readonly kind: 'accept'; readonly ballot: Ballot; readonly value: Value },
): { readonly moved: Moved; readonly replies: readonly Reply[] } {
  const action: Action =
    message.kind === 'prepare'
      ? { kind: 'promise', acceptor, ballot: message.ballot }
      : { kind: 'vote', acceptor, ballot: message.ballot, value: message.value };
  const after = act(moved, action);
  const { replies } = after.steps.at(-1)!;
  const isTrimmed =
    moved.world.protocol.slots !== undefined &&
    message.kind === 'accept' &&
    promisedBy(moved.world, acceptor) <= message.ballot &&
    replies[0]?.kind === 'nack';
  return { moved: after, replies: isTrimmed ? [] : replies };
}

/** Which rival comes next, and what its clients want. */
export interface Rival {
  readonly leader: string;
  readonly value: Value;
  /** It opens no ballot below this rank. */
  readonly from: Ballot;
  /** It lets clients propose, if it is free to. */
  readonly letsClients?: boolean;
}

/** A rival opens its next ballot with these acceptors, and proposes: its own value, or the one that it must take; nothing where too few tell it what was voted for. */
export function openRival(
  moved: Moved,
  ballots: Ballots,
  { leader, value, from, letsClients = false }: Rival,
  quorum: readonly number[],
): Moved | null {
  const { world } = moved;
  let ballot = Math.max(from, ...quorum.map((acceptor) => promisedBy(world, acceptor) + 1));
  while (ballots.ownerOf(ballot) !== leader || world.cluster.prepares.includes(ballot)) ballot++;
  const opened = quorum.reduce(
    (at, acceptor) => act(at, { kind: 'promise', acceptor, ballot }),
    act(moved, { kind: 'prepare', ballot }),
  );
  if (
    letsClients &&
    isEnabled(withFastBallot(world.protocol, ballot), opened.world.cluster, {
      kind: 'accept',
      ballot,
      value: ANY,
    })
  ) {
    const after = letClients(opened, ballot);
    return {
      ...after,
      world: {
        ...after.world,
        rivals: [...world.rivals, ...CLIENTS_ASK.map((wanted) => ({ ballot, value: wanted }))],
      },
    };
  }
  const proposals = slotsOf(world.protocol).flatMap(
    (slot) => proposalFor(opened.world, { ballot, value: slot * VALUES_IN_SLOT + value }) ?? [],
  );
  if (proposals.length === 0) return null;
  const after = proposals.reduce(
    (at, proposal) => act(at, { kind: 'accept', ...proposal }),
    opened,
  );
  return { ...after, world: { ...after.world, rivals: [...world.rivals, ...proposals] } };
}

/** The leader of the ballot lets clients propose. */
export const letClients = ({ world, steps }: Moved, ballot: Ballot): Moved =>
  act(
    { world: { ...world, protocol: withFastBallot(world.protocol, ballot) }, steps },
    { kind: 'accept', ballot, value: ANY },
  );

/** What its leader may propose in the slot: this value, if it is free to. */
function proposalFor(
  { protocol, cluster, rivals }: World,
  { ballot, value }: Vote,
): Vote | undefined {
  const others = [...cluster.accepts, ...rivals].filter(
    (other) => slotOf(protocol, other.value) === slotOf(protocol, value),
  );
  return [value, ...others.map((other) => other.value)]
    .map((candidate) => ({ ballot, value: candidate }))
    .find((proposal) => isEnabled(protocol, cluster, { kind: 'accept', ...proposal }));
}

/** The acceptor votes for what a rival or its clients proposed; null if it will not, or has done so. */
export function voteFor(moved: Moved, acceptor: number, { ballot, value }: Vote): Moved | null {
  const { cluster } = moved.world;
  const { history } = cluster.acceptors[acceptor]!;
  if (promisedBy(moved.world, acceptor) > ballot || votedFor(history, ballot, value)) return null;
  const after = act(moved, { kind: 'vote', acceptor, ballot, value });
  return after.steps.at(-1)!.replies.some(({ kind }) => kind === 'accepted') ? after : null;
}

/** The acceptor learns what is chosen in the first slots, up to one where nothing is, and trims them; null if it has done so. */
export function trim(moved: Moved, acceptor: number): Moved | null {
  const { protocol, cluster } = moved.world;
  const chosen = chosenValues(saidIn(protocol, cluster));
  const open =
    slotsOf(protocol).find((slot) => !chosen.some((value) => slotOf(protocol, value) === slot)) ??
    Infinity;
  const after = chosen
    .filter((value) => slotOf(protocol, value) < open)
    .reduce((at, value) => act(at, { kind: 'learn', acceptor, value }), moved);
  return textOf(after.world.cluster.acceptors[acceptor]!) === textOf(cluster.acceptors[acceptor]!)
    ? null
    : after;
}

/** The smallest quorums of promises that are different but for names: of acceptors that nobody has touched the first come first. */
export function quorumsToTry(world: World, first: readonly number[] = []): number[][] {
  const sets = world.protocol.quorums.phase1.map(membersOf);
  return sets.filter((set) => {
    const untouched = membersOf((1 << world.protocol.machines.length) - 1).filter(
      (acceptor) => isUntouched(world, acceptor) && !first.includes(acceptor),
    );
    const chosen = untouched.filter((acceptor) => set.includes(acceptor));
    return chosen.every((acceptor, index) => untouched[index] === acceptor);
  });
}
