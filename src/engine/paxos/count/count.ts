/**
 * Explores a state space by counting its states with dynamic programming, instead of visiting them.
 *
 * Two facts are verified on the tables at hand. ballot-order.ts checks that an acceptor could have
 * received all its inputs in ballot order. proposal-oracle.ts checks that further promises never
 * disable a proposal. Then a state is reachable if and only if its promises allow each of its
 * proposals, because its messages can be replayed in ballot order. So states are counted ballot by
 * ballot (ballot-counter.ts), with acceptors grouped into a few classes (multiset-counts.ts), and
 * up to acceptor symmetry by Burnside's lemma (cycles.ts). The cost grows with the number of leader
 * message sets times the number of class multisets, not with the number of states.
 *
 * Safety follows for all states at once from two conditions: every proposal is safe when it is
 * made, and whatever is settled stays settled. If any check fails, counting gives up and the space
 * is swept or searched. count.slow.test.ts requires the same results from all three strategies.
 */

import { FreshBallotDecides } from '../../../../model/properties/possibility.js';
import type { Property } from '../../../../model/properties/properties.js';
import { disjointQuorums } from '../../../../model/quorum.js';
import type { Progress } from '../../search-limits.js';
import { MAX_DEGREE } from '../bfs/partition.js';
import {
  type StrategyOutcome,
  type SearchFinding,
  type SearchGoal,
  sumArrays,
} from '../bfs/search.js';
import {
  type StateCheck,
  ALWAYS_HOLDS,
  createStateCheck,
  isInCombinedCheck,
} from '../invariants/invariants.js';
import { type StateSpace, canonicalKeyOf } from '../space/space.js';
import { type ClaimWork, type CountTotals, BallotCounter } from './ballot-counter.js';
import { type BallotOrder, buildBallotOrder } from './ballot-order.js';
import { type CycleType, cycleTypes } from './cycles.js';
import { ProposalOracle, UncountableError } from './proposal-oracle.js';

/**
 * Counts the states of the space, yielding periodically. Returns null if they cannot be counted
 * within `maxBytes`, or if a property might be violated.
 */
export function* countStates(
  space: StateSpace,
  goal: SearchGoal,
  maxBytes: number,
): Generator<Progress, StrategyOutcome | null> {
  const partialCount = yield* countShare(space, goal, maxBytes, () => true);
  return partialCount === null ? null : combinePartialCounts(space, [partialCount]);
}

export interface PartialCount {
  /**
   * The state and step counts for each cycle type of the acceptor permutations, as needed for
   * Burnside's lemma.
   */
  readonly totals: readonly CountTotals[];
  readonly bytes: number;
  readonly findings: readonly SearchFinding[];
}

/**
 * Counts one thread's share of the states. Works like `countStates`, but skips the parts of the
 * work for which `claimWork` returns false.
 */
export function* countShare(
  space: StateSpace,
  { properties }: SearchGoal,
  maxBytes: number,
  claimWork: ClaimWork,
): Generator<Progress, PartialCount | null> {
  try {
    const checks = properties
      .filter((property) => property.kind === 'state' && !isInCombinedCheck(space, property))
      .map((property) => freshBallotCheck(space, property));
    const ballotOrder = findBallotOrder(space);
    if (ballotOrder === null || disjointQuorums(space.protocol.quorums) !== null) return null;
    const proposalOracles = Array.from(
      { length: space.inputs.ballots },
      (_, index) => new ProposalOracle(space, index + 1),
    );
    const findings = properties
      .filter(({ kind }) => kind === 'possibility')
      .map((property) => findWitness(space, proposalOracles, property));
    return yield* countByCycleType(
      space,
      {
        ballotOrder,
        proposalOracles,
        checks: checks.filter((check) => check !== ALWAYS_HOLDS),
        maxBytes,
        claimWork,
      },
      findings,
    );
  } catch (error) {
    if (error instanceof UncountableError) return null;
    throw error;
  }
}

/**
 * Analyses how the acceptor's state evolves when it receives messages in ballot order. Returns null
 * if the acceptors differ from each other, if they do more than answer messages, or if a leader may
 * propose twice in a ballot.
 */
function findBallotOrder({
  protocol,
  inputs,
  tables,
  leader,
  addsOneMessagePerStep,
  appliedReductions,
  start,
}: StateSpace): BallotOrder | null {
  const [table] = tables;
  const isSupported =
    addsOneMessagePerStep &&
    appliedReductions === null &&
    inputs.slots === 1 &&
    inputs.anyProposalBits === 0 &&
    inputs.learnInputMask === 0 &&
    protocol.quorums.symmetric &&
    protocol.quorums.inForce === undefined;
  if (
    !isSupported ||
    start.sentMessages !== 0 ||
    table!.votes[start.rows[0]!] !== 0 ||
    tables.some((otherTable) => otherTable !== table) ||
    start.rows.some((row) => row !== start.rows[0])
  )
    return null;
  const proposesOnce = leader.ballots.every((_, index) => {
    const prepare = 1 << index;
    const proposalBits = Array.from(
      { length: inputs.values },
      (_, value) => 1 << (inputs.ballots + index * inputs.values + value),
    );
    return (
      leader.candidateValuesIn(index + 1, 0) === 0 &&
      proposalBits.every((bit) => leader.candidateValuesIn(index + 1, prepare | bit) === 0)
    );
  });
  return proposesOnce ? buildBallotOrder(table!, inputs, leader, start.rows[0]!) : null;
}

/**
 * Returns the property's check, to be run on states in which the highest ballot has not started.
 * Throws UncountableError unless the property is FreshBallotDecides or always holds.
 */
function freshBallotCheck(space: StateSpace, property: Property): StateCheck {
  const check = createStateCheck(space, property);
  if (check !== ALWAYS_HOLDS && property !== FreshBallotDecides) throw new UncountableError();
  return check;
}

/**
 * Finds a witness for a reachability property by delivering every message to every acceptor, ballot
 * by ballot.
 */
function findWitness(
  space: StateSpace,
  proposalOracles: readonly ProposalOracle[],
  property: Property,
): SearchFinding {
  const { inputs, tables, start } = space;
  const check = createStateCheck(space, property);
  const rows = start.rows.slice();
  let [sentMessages, length] = [0, 0];
  const send = (bit: number): boolean => {
    sentMessages |= 1 << bit;
    length++;
    for (const [acceptor, row] of rows.entries()) {
      if (((tables[acceptor]!.stateChangingInputs[row]! >>> bit) & 1) === 0) continue;
      rows[acceptor] = tables[acceptor]!.transitionTargets[row * inputs.actions.length + bit]!;
      length++;
    }
    return check(sentMessages, rows);
  };
  for (const [index, { promiseClassByRow, classCount }] of proposalOracles.entries()) {
    if (send(index)) break;
    const promiseCounts = new Int32Array(classCount);
    for (const row of rows) promiseCounts[promiseClassByRow[row]!]!++;
    const values = proposalOracles[index]!.allowedValues(promiseCounts);
    if (
      values !== 0 &&
      send(inputs.ballots + index * inputs.values + (31 - Math.clz32(values & -values)))
    )
      break;
  }
  if (!check(sentMessages, rows)) throw new UncountableError();
  return { property: property.name, length, key: canonicalKeyOf(space, { sentMessages, rows })! };
}

interface CountPlan {
  readonly ballotOrder: BallotOrder;
  readonly proposalOracles: readonly ProposalOracle[];
  readonly checks: readonly StateCheck[];
  readonly maxBytes: number;
  readonly claimWork: ClaimWork;
}

const cycleTypesOf = ({ tables, canonicalizer }: StateSpace) =>
  cycleTypes(tables.length).slice(0, canonicalizer.appliedSymmetries.acceptors ? undefined : 1);
const totalPermutations = (types: readonly CycleType[]): bigint =>
  types.reduce((sum, { permutationCount }) => sum + permutationCount, 0n);

function* countByCycleType(
  space: StateSpace,
  { ballotOrder, proposalOracles, checks, maxBytes, claimWork }: CountPlan,
  findings: readonly SearchFinding[],
): Generator<Progress, PartialCount> {
  const types = cycleTypesOf(space);
  const permutationTotal = totalPermutations(types);
  const totalsByType: CountTotals[] = [];
  let [peakBytes, weightedStates] = [0, 0n];
  for (const [index, { cycleLengths, permutationCount }] of types.entries()) {
    const counter = new BallotCounter(
      space,
      ballotOrder,
      proposalOracles,
      index === 0 ? checks : [],
      cycleLengths,
      claimWork,
    );
    const totals = counter.totals();
    for (let iteration = totals.next(); ; iteration = totals.next()) {
      if (iteration.done) {
        totalsByType.push(iteration.value);
        break;
      }
      const { done, bytes } = iteration.value;
      peakBytes = Math.max(peakBytes, bytes);
      if (peakBytes > maxBytes) throw new UncountableError();
      yield {
        states: Number(
          (weightedStates + permutationCount * BigInt(counter.statesSoFar)) / permutationTotal,
        ),
        bytes,
        done: (index + done) / types.length,
      };
    }
    weightedStates += permutationCount * BigInt(counter.statesSoFar);
  }
  return { totals: totalsByType, bytes: peakBytes, findings };
}

/**
 * Combines the threads' partial counts, which must cover the whole state space without overlap.
 * Returns null if a count is too large to be exact.
 */
export function combinePartialCounts(
  space: StateSpace,
  partialCounts: readonly PartialCount[],
): StrategyOutcome | null {
  const types = cycleTypesOf(space);
  const permutationTotal = totalPermutations(types);
  const totalsByType = types.map((_, type): CountTotals => {
    const sumOf = (name: keyof CountTotals): Float64Array =>
      sumArrays(partialCounts.map(({ totals }) => totals[type]![name]));
    return { states: sumOf('states'), counts: sumOf('counts'), degrees: sumOf('degrees') };
  });
  if (
    totalsByType.some(
      ({ states, counts }) =>
        Math.max(
          states.reduce((sum, count) => sum + count),
          ...counts,
        ) > Number.MAX_SAFE_INTEGER,
    )
  )
    return null;
  const burnsideMean = (select: (totals: CountTotals) => Float64Array): Float64Array =>
    select(totalsByType[0]!).map((_, bucket) => {
      const sum = totalsByType.reduce(
        (total, typeTotals, index) =>
          total + types[index]!.permutationCount * BigInt(select(typeTotals)[bucket]!),
        0n,
      );
      if (sum % permutationTotal !== 0n)
        throw new Error('The state count after symmetry reduction is inconsistent.');
      return Number(sum / permutationTotal);
    });
  return toOutcome(
    {
      states: burnsideMean(({ states }) => states),
      counts: burnsideMean(({ counts }) => counts),
      degrees: burnsideMean(({ degrees }) => degrees),
    },
    partialCounts.reduce((sum, { bytes }) => sum + bytes, 0),
    partialCounts[0]!.findings,
  );
}

function toOutcome(
  { states, counts, degrees }: CountTotals,
  bytes: number,
  findings: readonly SearchFinding[],
): StrategyOutcome {
  const levels = [...states].filter((count) => count > 0);
  const cappedDegrees = new Float64Array(MAX_DEGREE + 1);
  degrees.forEach((count, degree) => (cappedDegrees[Math.min(degree, MAX_DEGREE)]! += count));
  return {
    result: {
      distinct: levels.reduce((sum, count) => sum + count, 0),
      levels,
      findings,
      complete: true,
      limit: null,
      exploredLength: levels.length - 1,
      frontier: 0,
      bytes,
    },
    tallies: [{ counts, degrees: cappedDegrees }],
    filterInLevel: () => [],
  };
}
