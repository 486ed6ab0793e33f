/**
 * Delivers rivals' requests to a colocated node at any point of an explored run. The run goes on
 * for some steps, and ends with a probe: inputs whose answers show what the node has kept.
 */

import { range } from '../../../../model/util/lists.js';
import { type ClusterShape, type Step, type TestCase, PROMISE_SLOTS } from '../../table/steps.js';
import { Cluster } from '../leader/cluster.js';
import { awaitedBallot } from '../leader/renamings.js';
import type { Sampler } from '../leader/sampler.js';
import { awaitedProposal, madePossible } from './history.js';
import {
  type Move,
  ANOTHER_REQUEST,
  A_REFUSAL,
  A_TIMEOUT,
  NO_MOVE,
  afterRestart,
  allPromises,
  currentBallot,
  inTurn,
  lateReport,
  nextBallot,
  oldVote,
  requestWithVotes,
  rivalAccept,
  rivalPrepare,
  sharesSlot,
  trimmedPromises,
} from './moves.js';
import { lastTimelyIndex } from './own-acceptor.js';

export interface RivalPlan {
  /** Whether the simplest run meets both rivals, in every slot that is checked and twice in a row. */
  readonly isExhaustive: boolean;
  /** The most cases. */
  readonly cases: number;
}

/** The distances from the node's current ballot to the nearest ballots of the two rivals. */
const DISTANCES = [-2, -1, 1, 2];
/** Each further ballot enlarges the table, so most runs meet one rival below and one above. */
const USUAL_DISTANCES = [-1, 2];

/** A rival's move before step `from` of a run, and a probe that replaces the steps from `to` on. */
interface Interference {
  readonly run: TestCase;
  readonly runIndex: number;
  readonly from: number;
  readonly to: number;
  readonly move: Move;
  readonly probe: Move;
  /** How far the run's last ballot has come at `from` and at `to`. */
  readonly span: string;
}

function phaseAt(run: TestCase, index: number, majority: number): string {
  const opening = run.map(awaitedBallot).indexOf(currentBallot(run));
  const steps = run.slice(opening + 1, index);
  const hasQuorum = (kind: Step['kind']): boolean =>
    steps.filter((step) => step.kind === kind).length + 1 >= majority;
  if (index <= opening) return 'idle';
  if (!steps.some(awaitedProposal)) return hasQuorum('promise') ? 'elected' : 'preparing';
  return hasQuorum('accepted') ? 'decided' : 'proposing';
}

function caseOf({ run, from, to, move, probe }: Interference, shape: ClusterShape): TestCase[] {
  const moveSteps = move.next(run.slice(0, from));
  const steps = moveSteps && [...run.slice(0, from), ...moveSteps, ...run.slice(from, to)];
  const probeSteps = steps && probe.next(steps);
  const testCase = probeSteps && madePossible([...steps, ...probeSteps], shape);
  return testCase ? [testCase] : [];
}

/** Returns the pairs of indices within the run's last ballot, and just before it. */
function spansOf(run: TestCase, majority: number): Pick<Interference, 'from' | 'to' | 'span'>[] {
  const ballot = currentBallot(run);
  const opening = run.map(awaitedBallot).indexOf(ballot);
  const indices = [lastTimelyIndex(run, ballot - 1), ...range(opening + 1, run.length)];
  return indices.flatMap((from, first) =>
    indices.slice(first).map((to) => ({
      from,
      to,
      span: `${phaseAt(run, from, majority)} ${phaseAt(run, to, majority)}`,
    })),
  );
}

/** The first of `runs` should be the simplest, because it gets the most cases. */
export function rivalCases(
  runs: readonly TestCase[],
  shape: ClusterShape,
  { isExhaustive, cases }: RivalPlan,
  sampler: Sampler,
): TestCase[] {
  const { majority, slots: allSlots } = Cluster.initial(shape);
  const slots = allSlots.slice(0, isExhaustive ? PROMISE_SLOTS : 1);
  const acceptsAt = (distance: number): Move[] =>
    slots.map((slot) => rivalAccept(distance, slot, shape));
  const usualMoves = [rivalPrepare(2), ...USUAL_DISTANCES.flatMap(acceptsAt)];
  const allMoves = DISTANCES.flatMap((distance) => [
    rivalPrepare(distance),
    ...acceptsAt(distance),
  ]);
  const pairs = allMoves.flatMap((first) =>
    allMoves.filter((second) => sharesSlot(first, second)).map((second) => inTurn(first, second)),
  );
  const directProbes = [
    rivalPrepare(2),
    ...[-1, 1].flatMap(acceptsAt),
    { ...inTurn(nextBallot(shape), A_TIMEOUT), showsVotes: true as const },
  ];
  const probes = [
    ...directProbes,
    ...directProbes.map(afterRestart),
    inTurn(ANOTHER_REQUEST, inTurn(rivalPrepare(2), A_TIMEOUT)),
    requestWithVotes(shape),
  ];
  const probesWithoutMove = [
    // A timeout need not open a ballot, so these probes go on with the current one.
    ...[NO_MOVE, A_TIMEOUT].map((first) =>
      inTurn(first, inTurn(ANOTHER_REQUEST, allPromises(shape))),
    ),
    ...[-1, 1].map((distance) =>
      inTurn(nextBallot(shape, rivalAccept(distance, slots[0], shape)), A_TIMEOUT),
    ),
    inTurn(rivalPrepare(2), inTurn(A_REFUSAL, rivalAccept(1, slots[0], shape))),
    inTurn(NO_MOVE, requestWithVotes(shape)),
    // A vote in the last slot leaves the longest gap.
    inTurn(nextBallot(shape, rivalAccept(2, shape.slots, shape)), A_TIMEOUT),
    inTurn(nextBallot(shape), oldVote(shape)),
    ...acceptsAt(-1).map((rivalMove) => lateReport(shape, rivalMove)),
    inTurn(trimmedPromises(shape, [3, 2]), A_TIMEOUT),
    inTurn(trimmedPromises(shape, [2, 3]), A_TIMEOUT),
  ];
  const interferences = runs.flatMap((run, runIndex) =>
    spansOf(run, majority).flatMap(({ from, to, span }) => {
      const getsAll = isExhaustive && runIndex === 0;
      const moves = [
        ...(from === to ? [NO_MOVE] : []),
        ...(getsAll ? allMoves : usualMoves),
        ...(getsAll && from === to ? pairs : []),
      ];
      // No ballot lies below those of the start.
      const isUsable = ({ name }: Move, index: number): boolean => index > 0 || !name.includes('-');
      return moves
        .filter((move) => isUsable(move, from))
        .flatMap((move) =>
          [...probes, ...(move === NO_MOVE ? probesWithoutMove : [])]
            .filter((probe) => isUsable(probe, to) && sharesSlot(move, probe))
            .map((probe): Interference => ({ run, runIndex, from, to, move, probe, span })),
        );
    }),
  );
  const isSingle = ({ move }: Interference): boolean => !pairs.includes(move);
  const isSimple = (item: Interference): boolean => item.runIndex === 0 && isSingle(item);
  const exactly = ({ span, move, probe }: Interference): string =>
    `${span} ${move.name} ${probe.name}`;
  return sampler
    .cover(
      interferences,
      cases,
      (item) =>
        isSimple(item) && probesWithoutMove.includes(item.probe)
          ? `${item.to} ${item.probe.name}`
          : [],
      (item) => (isSimple(item) && item.move === NO_MOVE ? exactly(item) : []),
      (item) => (isSimple(item) ? `${item.span} ${item.move.name}` : []),
      (item) => (isSimple(item) && item.from === item.to ? exactly(item) : []),
      (item) => (item.to === 0 && !item.probe.restarts ? exactly(item) : []),
      (item) =>
        item.move === NO_MOVE && item.to === item.run.length && item.probe.showsVotes
          ? `${item.runIndex} ${exactly(item)}`
          : [],
      (item) =>
        isSimple(item) && item.probe.showsVotes && !item.probe.restarts ? exactly(item) : [],
      (item) => (item.move === NO_MOVE ? `${item.runIndex} ${exactly(item)}` : []),
      (item) => (isSingle(item) ? `${item.runIndex} ${item.span} ${item.move.name}` : []),
      exactly,
    )
    .flatMap((interference) => caseOf(interference, shape));
}
