/**
 * Checks state invariants using the acceptors' transition tables. Each acceptor contributes bit
 * masks that were precomputed with the model's predicates. The masks are combined with AND within a
 * quorum and with OR across quorums. invariants.slow.test.ts compares every check, state by state,
 * with its definition in model/properties/invariants.ts.
 */

import { referenceLearner } from '../../../../model/learner.js';
import { modelProfileOf } from '../../../../model/profiles.js';
import { propertiesOf } from '../../../../model/properties/invariants.js';
import { FreshBallotDecides } from '../../../../model/properties/possibility.js';
import type { Property } from '../../../../model/properties/properties.js';
import { disjointQuorums } from '../../../../model/quorum.js';
import { registerLearner } from '../../../../model/register.js';
import { slotsOf } from '../../../../model/slots.js';
import type { Cluster, Synod } from '../../../../model/synod.js';
import { memoizeByKey } from '../../../base/memoize.js';
import { deliverableInputs, hasOneValuePerBallot, slotMask } from '../space/inputs.js';
import { type StateSpace, decodeCluster } from '../space/space.js';
import { createFreshBallotCheck, isHighestBallotUnused } from './fresh-ballot.js';
import {
  type AcceptorMasks,
  type MaskCheck,
  castVotesReader,
  bitsInAnyAcceptor,
  memoizeByMask,
  createVotesToValues,
} from './masks.js';
import {
  chosenProposalsReader,
  chosenValuesReader,
  createQuorumCombiner,
  settledProposalsReader,
} from './quorum-readers.js';
import { REGISTER_MASK_CHECKS } from './register.js';

/** Returns whether a property holds in the given state. */
export type StateCheck = (sentMessages: number, rows: Int32Array) => boolean;

/** The check of a property that holds in every state. */
export const ALWAYS_HOLDS: StateCheck = () => true;

/** The invariants that `createCombinedCheck` covers. */
const COMBINED_INVARIANTS = new Set([
  'OneValuePerBallot',
  'VoteHasProposal',
  'VotesSafe',
  'SafeAt',
  'Validity',
  'Agreement',
]);

export const isInCombinedCheck = (space: StateSpace, property: Property): boolean =>
  COMBINED_INVARIANTS.has(property.name) &&
  !modelProfileOf(space.protocol).hasDerivedValues &&
  !modelProfileOf(space.protocol).hasFastBallots &&
  canCheckByMasks(space, property);

/** A protocol that restricts the use of this file's checks. */
export interface FlaggedProtocol extends Synod {
  /** Whether its leader or acceptors come from a user (see custom-cluster.ts). */
  readonly hasCustomRoles?: boolean;
  /** Whether every property is evaluated as model/ defines it, instead of on bit masks. */
  readonly usesDefinitions?: boolean;
}

const allowsMasks = ({ usesDefinitions }: FlaggedProtocol): boolean => usesDefinitions !== true;

/** Returns whether the protocol has the slots and quorums that its profile's checks expect. */
const matchesProfile = (protocol: Synod): boolean =>
  (protocol.slots === undefined || modelProfileOf(protocol).hasSlots) &&
  (protocol.quorums.fast === undefined || modelProfileOf(protocol).hasFastBallots) &&
  !protocol.quorums.phase2.includes(0);

/**
 * The fast check of FreshBallotDecides caches results as if the slots were independent, but a custom
 * leader or acceptor may make a proposal or vote depend on those in other slots.
 */
const mayCoupleSlots = ({ slots, hasCustomRoles }: FlaggedProtocol): boolean =>
  slots !== undefined && hasCustomRoles === true;

/**
 * Returns whether the property can be checked on the precomputed bit masks alone, without decoding
 * the cluster state. The checks in this file are listed by name, but apply only to the protocol's
 * own property objects.
 */
const canCheckByMasks = ({ protocol, tables, leader }: StateSpace, property: Property): boolean =>
  allowsMasks(protocol) &&
  propertiesOf(protocol).includes(property) &&
  matchesProfile(protocol) &&
  !(property === FreshBallotDecides && mayCoupleSlots(protocol)) &&
  !tables.some(({ hasOutOfBoundsVotes }) => hasOutOfBoundsVotes) &&
  (protocol.quorums.inForce === undefined ||
    leader.quorumsInForce !== null ||
    QUORUM_FREE_INVARIANTS.has(property.name)) &&
  (protocol.learner ===
    (modelProfileOf(protocol).hasDerivedValues ? registerLearner : referenceLearner) ||
    !LEARNER_INVARIANTS.has(property.name));

export const createAcceptorMasks = ({ tables }: StateSpace): AcceptorMasks => ({
  votes: new Int32Array(tables.length),
  settled: new Int32Array(tables.length),
});

/**
 * Fills `masks` with two bit masks per acceptor: the proposals that it voted for, and those that it
 * voted for or can no longer vote for. `entries` identifies each acceptor's local state (see
 * blocks.ts).
 */
export function loadAcceptorMasks(
  { blocks }: StateSpace,
  entries: Int32Array,
  masks: AcceptorMasks,
): AcceptorMasks {
  for (let acceptor = 0; acceptor < entries.length; acceptor++) {
    masks.votes[acceptor] = blocks.votes[entries[acceptor]!]!;
    masks.settled[acceptor] = blocks.settledProposals[entries[acceptor]!]!;
  }
  return masks;
}

/**
 * Returns a check that passes only if all COMBINED_INVARIANTS hold, in one pass over the acceptors
 * instead of six. If the check fails, the caller must check the invariants individually. Validity
 * is implied, because a chosen value has votes and every vote is for a proposal.
 *
 * With fixed quorums the check is monotone, so one call can cover many states. It still passes with
 * fewer votes, or with more settled proposals (those that an acceptor voted for or can no longer
 * vote for).
 */
export function createCombinedCheck(space: StateSpace): MaskCheck {
  const votedByQuorum = createQuorumCombiner(space, 'phase2');
  const settledByQuorum = createQuorumCombiner(space, 'phase1');
  const [requiredSettled, valuesOfVotes] = [
    createRequiredSettled(space),
    createVotesToValues(space),
  ];
  const { ballots } = space.inputs;
  const hasConflict = createConflictCheck(space);
  const hasMixedBallot = memoizeByMask(space.inputs.proposals.length, (mask) =>
    hasOneValuePerBallot(mask, space.inputs) ? 0 : 1,
  );
  return (sentMessages, { votes, settled }) => {
    const proposalMask = sentMessages >>> ballots;
    const castVotes = bitsInAnyAcceptor(votes);
    if ((castVotes & ~proposalMask) !== 0) return false;
    const requiredMask = requiredSettled(proposalMask);
    if (requiredMask !== 0 && (requiredMask & ~settledByQuorum(settled, votes, proposalMask)) !== 0)
      return false;
    return (
      castVotes === 0 ||
      (hasMixedBallot(castVotes) === 0 &&
        !hasConflict(valuesOfVotes(votedByQuorum(votes, votes, proposalMask))))
    );
  };
}

/** Creates the check for a state invariant or a reachability property. */
export function createStateCheck(space: StateSpace, property: Property): StateCheck {
  const createFastCheck =
    property.kind !== 'step' && Object.hasOwn(FAST_CHECKS, property.name)
      ? FAST_CHECKS[property.name]
      : null;
  const { protocol } = space;
  if (createFastCheck && canCheckByMasks(space, property)) return createFastCheck(space);
  if (property.kind === 'step') throw new Error(`${property.name} is checked with the steps`);
  const check = findMaskCheck(space, property);
  if (check !== null) return toStateCheck(space, check);
  return (sentMessages, rows) => property.holds(protocol, decodeCached(space, sentMessages, rows));
}

/**
 * Caches the most recently decoded cluster state. All property checks of one state run
 * consecutively, so they can share it.
 */
const lastDecodedBySpace = new WeakMap<
  StateSpace,
  { readonly sent: number; readonly rows: Int32Array; readonly cluster: Cluster }
>();

function decodeCached(space: StateSpace, sentMessages: number, rows: Int32Array): Cluster {
  const cachedDecoding = lastDecodedBySpace.get(space);
  if (
    cachedDecoding?.sent === sentMessages &&
    cachedDecoding.rows.every((row, acceptor) => row === rows[acceptor])
  )
    return cachedDecoding.cluster;
  const cluster = decodeCluster(space, sentMessages, rows);
  lastDecodedBySpace.set(space, { sent: sentMessages, rows: rows.slice(), cluster });
  return cluster;
}

/**
 * The invariants that do not depend on which quorums are in force. If membership changes, every
 * other invariant needs the quorums of each slot.
 */
const QUORUM_FREE_INVARIANTS = new Set([
  'TypeOK',
  'QuorumsIntersect',
  'OneValuePerBallot',
  'VoteHasProposal',
]);

const LEARNER_INVARIANTS = new Set([
  'DecidedIsChosen',
  'Validity',
  'Agreement',
  'ReadIsChosen',
  'AppliedOnce',
  'NoLostUpdate',
]);

/**
 * Returns a function that maps a mask of proposals (b, v) to the mask of all (c, v) with c < b. For
 * the proposals to be safe, each member of some quorum must have voted for v in ballot c or be
 * unable to vote in c.
 */
const createRequiredSettled = ({ inputs }: StateSpace): ((votes: number) => number) =>
  memoizeByMask(inputs.proposals.length, (votes) =>
    inputs.proposals.reduce(
      (requiredSettled, lowerProposal, bit) =>
        inputs.proposals.some(
          (vote, voteBit) =>
            (votes >> voteBit) & 1 &&
            lowerProposal.ballot < vote.ballot &&
            lowerProposal.value === vote.value,
        )
          ? requiredSettled | (1 << bit)
          : requiredSettled,
      0,
    ),
  );

const hasMultipleBits = (mask: number): boolean => (mask & (mask - 1)) !== 0;

/** Returns a predicate that tells whether a mask of values has two values of the same slot. */
function createConflictCheck({ inputs }: StateSpace): (values: number) => boolean {
  if (inputs.slots === 1) return hasMultipleBits;
  const hasConflict = memoizeByMask(inputs.values, (values) =>
    slotsOf(inputs).some((slot) => hasMultipleBits(values & slotMask(inputs, slot))) ? 1 : 0,
  );
  return (values) => hasConflict(values) !== 0;
}

const FAST_CHECKS: Readonly<Record<string, (space: StateSpace) => StateCheck>> = {
  TypeOK: ({ tables }) => {
    const typeOkByAcceptor = tables.map(memoizeByKey((table) => table.typeOkByRow()));
    return typeOkByAcceptor.some((rows) => rows.includes(0))
      ? (_sentMessages, rows) =>
          rows.every((row, acceptor) => typeOkByAcceptor[acceptor]![row] === 1)
      : ALWAYS_HOLDS;
  },
  QuorumsIntersect: ({ protocol }) =>
    disjointQuorums(protocol.quorums) === null ? ALWAYS_HOLDS : () => false,
  VotesSafe: (space) => {
    const [votes, settledOf, requiredSettled] = [
      castVotesReader(space),
      settledProposalsReader(space),
      createRequiredSettled(space),
    ];
    return (sentMessages, rows) => {
      const requiredMask = requiredSettled(votes(rows));
      return requiredMask === 0 || (requiredMask & ~settledOf(rows, sentMessages)) === 0;
    };
  },
  SafeAt: (space) => {
    const [settledOf, requiredSettled] = [
      settledProposalsReader(space),
      createRequiredSettled(space),
    ];
    const { ballots } = space.inputs;
    return (sentMessages, rows) => {
      const requiredMask = requiredSettled(sentMessages >>> ballots);
      return requiredMask === 0 || (requiredMask & ~settledOf(rows, sentMessages)) === 0;
    };
  },
  DecidedIsChosen: () => ALWAYS_HOLDS,
  Validity: (space) => {
    const [chosenOf, valuesOfVotes] = [chosenProposalsReader(space), createVotesToValues(space)];
    const { ballots } = space.inputs;
    return (sentMessages, rows) =>
      (valuesOfVotes(chosenOf(rows, sentMessages)) &
        ~valuesOfVotes(deliverableInputs(space.inputs, sentMessages) >>> ballots)) ===
      0;
  },
  Agreement: (space) => {
    const [chosenOf, hasConflict] = [chosenValuesReader(space), createConflictCheck(space)];
    return (sentMessages, rows) => !hasConflict(chosenOf(rows, sentMessages));
  },
  CanChoose: (space) => {
    const chosenOf = chosenValuesReader(space);
    const slots = slotsOf(space.inputs).map((slot) => slotMask(space.inputs, slot));
    return (sentMessages, rows) => {
      const chosenMask = chosenOf(rows, sentMessages);
      return slots.every((mask) => (chosenMask & mask) !== 0);
    };
  },
  FreshBallotDecides: createFreshBallotCheck,
};

/**
 * The remaining invariant checks on bit masks, which `createCombinedCheck` does not always cover.
 * Each check is monotone: it still passes with fewer votes, or with more settled proposals (those
 * that an acceptor voted for or can no longer vote for).
 */
const MASK_CHECKS: Readonly<Record<string, (space: StateSpace) => MaskCheck>> = {
  OneValuePerBallot:
    ({ inputs }) =>
    (_sentMessages, { votes }) =>
      hasOneValuePerBallot(bitsInAnyAcceptor(votes), inputs),
  VoteHasProposal:
    ({ inputs }) =>
    (sentMessages, { votes }) =>
      (bitsInAnyAcceptor(votes) & ~(sentMessages >>> inputs.ballots)) === 0,
  ...REGISTER_MASK_CHECKS,
};

const findMaskCheck = (space: StateSpace, property: Property): MaskCheck | null =>
  Object.hasOwn(MASK_CHECKS, property.name) && canCheckByMasks(space, property)
    ? MASK_CHECKS[property.name]!(space)
    : null;

function toStateCheck(space: StateSpace, check: MaskCheck): StateCheck {
  const masks = createAcceptorMasks(space);
  return (sentMessages, rows) => {
    for (let acceptor = 0; acceptor < rows.length; acceptor++) {
      masks.votes[acceptor] = space.tables[acceptor]!.votes[rows[acceptor]!]!;
      masks.settled[acceptor] = space.tables[acceptor]!.settled[rows[acceptor]!]!;
    }
    return check(sentMessages, masks);
  };
}

/**
 * Returns two checks for the property. `check` evaluates it in one state. `canSkip` evaluates a
 * group of states at once, and returns true only if none of them needs reporting. The caller
 * describes the group by its sent messages, an upper bound on its votes, and a lower bound on the
 * proposals that each acceptor voted for or can no longer vote for.
 */
export function monitorChecksOf(
  space: StateSpace,
  property: Property,
): { readonly check: StateCheck; readonly canSkip: MaskCheck } {
  const maskCheck = findMaskCheck(space, property);
  if (maskCheck !== null) return { check: toStateCheck(space, maskCheck), canSkip: maskCheck };
  return {
    check: createStateCheck(space, property),
    canSkip: (sentMessages) =>
      property === FreshBallotDecides && !isHighestBallotUnused(space.inputs, sentMessages),
  };
}
