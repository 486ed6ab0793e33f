/**
 * Simulates the cluster around a leader or learner with the model's correct acceptors and rival
 * leaders. It takes only steps that Paxos.tla allows, so every input that it produces could come
 * from a correct cluster.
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

/** The state of the simulated cluster. */
export interface World {
  readonly protocol: Synod;
  readonly cluster: Cluster;
  /** The proposals of rival leaders, in the order in which they were made. */
  readonly rivals: readonly Vote[];
}

/** A new environment, with the model transitions that led to it. */
export interface Moved {
  readonly world: World;
  readonly steps: readonly Transition[];
}

/** A rival leader of a register, which may write any value regardless of the reported votes. */
const registerRival: Leader = {
  ...referenceLeader,
  mayAccept: acceptGuard(quorumOfPhase1, () => true),
};

export interface Kind {
  /**
   * True if acceptors promise the same ballot again (variant H3). This matters only if a ballot has
   * two leaders.
   */
  readonly again?: boolean;
  readonly isRegister?: boolean;
  /** True for Fast Paxos, where clients may propose directly in some ballots. */
  readonly isFast?: boolean;
  /**
   * For Multi-Paxos: the number of slots in which rivals propose. Acceptors can trim slots that
   * they know are decided.
   */
  readonly slots?: number | undefined;
}

export function newWorld(
  acceptors: number,
  { again = false, isRegister = false, isFast = false, slots }: Kind = {},
): World {
  const machine = again ? mutantNamed('H3')!.machine!(0, acceptors) : referenceAcceptor;
  if (isFast)
    return initialEnvironment(
      fastPaxos(acceptors, 0, ANY, {
        fast: noneFast(acceptors),
        machines: repeatMachine(acceptors, { ...fastAcceptor(ANY), prepare: machine.prepare }),
      }),
    );
  if (slots !== undefined)
    return initialEnvironment(
      log(acceptors, 0, slots, VALUES_IN_SLOT, {
        machines: repeatMachine(
          acceptors,
          trimmingAcceptor({ slots, values: slots * VALUES_IN_SLOT }),
        ),
      }),
    );
  const overrides: Partial<Synod> = {
    machines: repeatMachine(acceptors, machine),
    ...(isRegister && { leader: registerRival }),
  };
  return initialEnvironment(synod(acceptors, 0, VALUES_IN_SLOT, overrides));
}

const repeatMachine = (acceptors: number, machine: AcceptorMachine): AcceptorMachine[] =>
  Array.from({ length: acceptors }, () => machine);

const initialEnvironment = (protocol: Synod): World => ({
  protocol,
  cluster: initialCluster(protocol),
  rivals: [],
});

/** Returns the distinct ballots of rivals. In Multi-Paxos, each has one proposal per slot. */
export const rivalBallots = ({ rivals }: World): Ballot[] => [
  ...new Set(rivals.map(({ ballot }) => ballot)),
];

/** Projects a Multi-Paxos environment onto one slot. */
export function worldIn({ protocol, cluster, rivals }: World, slot: number): World {
  const acceptors = cluster.acceptors.map(({ state, history }) => {
    const slotHistory = historyIn(protocol, history, slot);
    return {
      state: { promised: (state as AcceptorState).promised, vote: highestVote(slotHistory) },
      history: slotHistory,
    };
  });
  return {
    protocol,
    rivals: votesIn(protocol, rivals, slot),
    cluster: { ...cluster, accepts: votesIn(protocol, cluster.accepts, slot), acceptors },
  };
}

export const stay = (environment: World): Moved => ({ world: environment, steps: [] });

export const promisedBy = (environment: World, acceptor: number): Ballot =>
  (environment.cluster.acceptors[acceptor]!.state as AcceptorState).promised;

/** Returns true if the acceptor has received nothing yet. All such acceptors are symmetric. */
export const isUntouched = (environment: World, acceptor: number): boolean =>
  promisedBy(environment, acceptor) === 0;

/** Applies a model action and appends its transition. */
export function act({ world, steps }: Moved, action: Action): Moved {
  const transition = take(world.protocol, world.cluster, action);
  return { world: { ...world, cluster: transition.next }, steps: [...steps, transition] };
}

/**
 * Delivers a message from the leader under test and returns the acceptor's replies. An accept for a
 * trimmed slot gets no reply.
 */
export function handle(
  update: Moved,
  acceptor: number,
  message:
    | { readonly kind: 'prepare'; readonly ballot: Ballot }
    | { readonly kind: 'accept'; readonly ballot: Ballot; readonly value: Value },
): { readonly moved: Moved; readonly replies: readonly Reply[] } {
  const action: Action =
    message.kind === 'prepare'
      ? { kind: 'promise', acceptor, ballot: message.ballot }
      : { kind: 'vote', acceptor, ballot: message.ballot, value: message.value };
  const nextUpdate = act(update, action);
  const { replies } = nextUpdate.steps.at(-1)!;
  const isTrimmed =
    update.world.protocol.slots !== undefined &&
    message.kind === 'accept' &&
    promisedBy(update.world, acceptor) <= message.ballot &&
    replies[0]?.kind === 'nack';
  return { moved: nextUpdate, replies: isTrimmed ? [] : replies };
}

/** The next rival leader and the value that its client requests. */
export interface Rival {
  readonly leader: string;
  readonly value: Value;
  /** The lowest ballot rank that the rival may open. */
  readonly from: Ballot;
  /** True if the rival opens a fast ballot when the reported votes allow it. */
  readonly letsClients?: boolean;
}

/**
 * Runs phase 1 of a rival's next ballot with this quorum, then proposes its own value or the one
 * that it must adopt. Returns null if it cannot propose in any slot.
 */
export function openRival(
  update: Moved,
  ballots: Ballots,
  { leader, value, from, letsClients = false }: Rival,
  quorum: readonly number[],
): Moved | null {
  const { world } = update;
  let ballot = Math.max(from, ...quorum.map((acceptor) => promisedBy(world, acceptor) + 1));
  while (ballots.ownerOf(ballot) !== leader || world.cluster.prepares.includes(ballot)) ballot++;
  const afterPhase1 = quorum.reduce(
    (updateSoFar, acceptor) => act(updateSoFar, { kind: 'promise', acceptor, ballot }),
    act(update, { kind: 'prepare', ballot }),
  );
  if (
    letsClients &&
    isEnabled(withFastBallot(world.protocol, ballot), afterPhase1.world.cluster, {
      kind: 'accept',
      ballot,
      value: ANY,
    })
  ) {
    const nextUpdate = letClients(afterPhase1, ballot);
    return {
      ...nextUpdate,
      world: {
        ...nextUpdate.world,
        rivals: [
          ...world.rivals,
          ...CLIENTS_ASK.map((clientValue) => ({ ballot, value: clientValue })),
        ],
      },
    };
  }
  const proposals = slotsOf(world.protocol).flatMap(
    (slot) =>
      proposalFor(afterPhase1.world, { ballot, value: slot * VALUES_IN_SLOT + value }) ?? [],
  );
  if (proposals.length === 0) return null;
  const nextUpdate = proposals.reduce(
    (updateSoFar, proposal) => act(updateSoFar, { kind: 'accept', ...proposal }),
    afterPhase1,
  );
  return { ...nextUpdate, world: { ...nextUpdate.world, rivals: [...world.rivals, ...proposals] } };
}

/** Makes the ballot fast and sends its "any" proposal. */
export const letClients = ({ world, steps }: Moved, ballot: Ballot): Moved =>
  act(
    { world: { ...world, protocol: withFastBallot(world.protocol, ballot) }, steps },
    { kind: 'accept', ballot, value: ANY },
  );

/**
 * Returns the proposal that the ballot's leader may make in the value's slot, preferring the given
 * value.
 */
function proposalFor(
  { protocol, cluster, rivals }: World,
  { ballot, value }: Vote,
): Vote | undefined {
  const proposalsInSlot = [...cluster.accepts, ...rivals].filter(
    (other) => slotOf(protocol, other.value) === slotOf(protocol, value),
  );
  return [value, ...proposalsInSlot.map((other) => other.value)]
    .map((candidate) => ({ ballot, value: candidate }))
    .find((proposal) => isEnabled(protocol, cluster, { kind: 'accept', ...proposal }));
}

/**
 * Makes the acceptor vote for a rival's or client's proposal. Returns null if it refuses or has
 * already voted for it.
 */
export function voteFor(update: Moved, acceptor: number, { ballot, value }: Vote): Moved | null {
  const { cluster } = update.world;
  const { history } = cluster.acceptors[acceptor]!;
  if (promisedBy(update.world, acceptor) > ballot || votedFor(history, ballot, value)) return null;
  const nextUpdate = act(update, { kind: 'vote', acceptor, ballot, value });
  return nextUpdate.steps.at(-1)!.replies.some(({ kind }) => kind === 'accepted')
    ? nextUpdate
    : null;
}

/**
 * Makes the acceptor learn and trim all leading slots with a chosen value. Returns null if that
 * changes nothing.
 */
export function trim(update: Moved, acceptor: number): Moved | null {
  const { protocol, cluster } = update.world;
  const chosen = chosenValues(saidIn(protocol, cluster));
  const firstUndecidedSlot =
    slotsOf(protocol).find((slot) => !chosen.some((value) => slotOf(protocol, value) === slot)) ??
    Infinity;
  const nextUpdate = chosen
    .filter((value) => slotOf(protocol, value) < firstUndecidedSlot)
    .reduce((updateSoFar, value) => act(updateSoFar, { kind: 'learn', acceptor, value }), update);
  return textOf(nextUpdate.world.cluster.acceptors[acceptor]!) ===
    textOf(cluster.acceptors[acceptor]!)
    ? null
    : nextUpdate;
}

/**
 * Returns the minimal phase 1 quorums up to symmetry: untouched acceptors, other than the
 * `distinguished` ones, are used in index order.
 */
export function quorumsToTry(
  environment: World,
  distinguished: readonly number[] = [],
): number[][] {
  const quorums = environment.protocol.quorums.phase1.map(membersOf);
  return quorums.filter((quorum) => {
    const untouched = membersOf((1 << environment.protocol.machines.length) - 1).filter(
      (acceptor) => isUntouched(environment, acceptor) && !distinguished.includes(acceptor),
    );
    const untouchedMembers = untouched.filter((acceptor) => quorum.includes(acceptor));
    return untouchedMembers.every((acceptor, index) => untouched[index] === acceptor);
  });
}
