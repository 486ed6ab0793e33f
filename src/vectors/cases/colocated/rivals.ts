/**
 * Delivers rivals' requests to a colocated node at any point of an explored run. The run goes on
 * for some steps, and ends with a probe: inputs whose answers show what the node has kept.
 */
import type { Ballot } from '../../../../model/types.js';
import { range } from '../../../../model/util/lists.js';
import type { ClusterShape, Step, TestCase } from '../../table/steps.js';
import { LEADER_COUNT, PROMISE_SLOTS, RESTART, TIMEOUT } from '../../table/steps.js';
import type { Slot } from '../leader/cluster.js';
import { Cluster, slotVote } from '../leader/cluster.js';
import { awaitedBallot } from '../leader/renamings.js';
import { RIVAL_VALUES, SECOND_REQUEST, accepted } from '../leader/run.js';
import type { Sampler } from '../leader/sampler.js';
import { FIRST_BALLOT_WAIT, nextBallotWait, proposalWait } from '../leader/waits.js';
import { awaitedProposal, clusterOf, madePossible, proposalsIn } from './history.js';
import { colocatedWait, lastTimelyIndex, otherAcceptors } from './own-acceptor.js';

export interface RivalPlan {
  /** Whether the simplest run meets both rivals, in every slot that is checked and twice in a row. */
  readonly isExhaustive: boolean;
  /** The most cases. */
  readonly cases: number;
}

/** Returns the steps to append to a case. */
type Continuation = (steps: TestCase) => readonly Step[] | undefined;

interface Move {
  readonly name: string;
  /** The slot of a rival's proposal. */
  readonly slot?: Slot;
  /** Whether the node's answer depends on its earlier votes, and not only on its promise. */
  readonly showsVotes?: true;
  readonly restarts?: true;
  readonly next: Continuation;
}

/** The distances from the node's current ballot to the nearest ballots of the two rivals. */
const DISTANCES = [-2, -1, 1, 2];
/** Each further ballot enlarges the table, so most runs meet one rival below and one above. */
const USUAL_DISTANCES = [-1, 2];

const currentBallot = (steps: TestCase): Ballot => Math.max(0, ...steps.map(awaitedBallot));

const rivalPrepare = (distance: number): Move => ({
  name: `prepare${distance}`,
  showsVotes: true,
  next(steps) {
    const ballot = currentBallot(steps) + distance;
    return ballot > 0 ? [{ kind: 'prepare', ballot }] : undefined;
  },
});

/** The rival proposes a value that is new to the slot if it can, so that a lost vote shows. */
const rivalAccept = (distance: number, slot: Slot, shape: ClusterShape): Move => ({
  name: `accept${distance}@${slot}`,
  slot,
  next(steps) {
    const ballot = currentBallot(steps) + distance;
    const usedValues = proposalsIn(steps)
      .filter((proposal) => proposal.slot === slot)
      .map(({ value }) => value);
    return [...RIVAL_VALUES.filter((value) => !usedValues.includes(value)), ...usedValues]
      .map((value): Step[] => [{ kind: 'accept', vote: slotVote(slot, ballot, value) }])
      .find((accept) => ballot > 0 && madePossible([...steps, ...accept], shape));
  },
});

const request: Step = { kind: 'propose', value: SECOND_REQUEST };

/** The acceptors with the fewest votes promise, so that the node depends on its own report. */
const nextBallot = (shape: ClusterShape): Move => ({
  name: 'ballot',
  showsVotes: true,
  next(steps) {
    const ballot = currentBallot(steps);
    const cluster = clusterOf(steps, shape);
    const hasProposed = steps.some((step) => awaitedProposal(step)?.ballot === ballot);
    const wait =
      ballot === 0
        ? FIRST_BALLOT_WAIT
        : nextBallotWait(ballot, hasProposed ? 'accept' : 'prepare', cluster.majority);
    const promises = otherAcceptors(shape.acceptors)
      .sort((a, b) => cluster.votes[a]!.length - cluster.votes[b]!.length)
      .slice(0, cluster.majority - 1)
      .map((acceptor) => cluster.promise(acceptor, ballot + LEADER_COUNT));
    return [request, colocatedWait(wait), ...promises, TIMEOUT];
  },
});

const afterRestart = (move: Move): Move => ({
  ...move,
  name: `restart ${move.name}`,
  restarts: true,
  next(steps) {
    const probe = move.next(steps);
    return probe && [RESTART, ...probe];
  },
});

const inTurn = (first: Move, second: Move): Move => ({
  name: `${first.name} ${second.name}`,
  slot: first.slot ?? second.slot,
  next(steps) {
    const firstSteps = first.next(steps);
    const secondSteps = firstSteps && second.next([...steps, ...firstSteps]);
    return secondSteps && [...firstSteps, ...secondSteps];
  },
});

/** Proposals in different slots do not affect each other. */
const sharesSlot = (first: Move, second: Move): boolean =>
  first.slot === undefined || second.slot === undefined || first.slot === second.slot;

const ANOTHER_REQUEST: Move = { name: 'request', next: () => [request] };
const A_TIMEOUT: Move = { name: 'timeout', next: () => [TIMEOUT] };

/** The others vote for the node's second request, which shows whether it counts its own vote. */
const requestWithVotes = (shape: ClusterShape): Move => ({
  name: 'votes',
  next(steps) {
    const ballot = currentBallot(steps);
    const slot = proposalsIn(steps)
      .filter((vote) => vote.ballot === ballot)
      .at(-1)?.slot;
    if (slot === undefined || slot === shape.slots) return undefined;
    const proposal = slotVote(slot + 1, ballot, SECOND_REQUEST);
    const voters = otherAcceptors(shape.acceptors).slice(0, Cluster.initial(shape).majority - 1);
    return [request, proposalWait(proposal), ...voters.map((voter) => accepted(voter, proposal))];
  },
});

/** All others promise the current ballot, again or late, and a third client makes a request. */
const allPromises = (shape: ClusterShape): Move => ({
  name: 'promises',
  next(steps) {
    const [ballot, cluster] = [currentBallot(steps), clusterOf(steps, shape)];
    if (ballot === 0) return undefined;
    return [
      ...otherAcceptors(shape.acceptors)
        .reverse()
        .map((acceptor) => cluster.promise(acceptor, ballot)),
      { kind: 'propose', value: RIVAL_VALUES[1]! },
    ];
  },
});

const NO_MOVE: Move = { name: '', next: () => [] };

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
  const directProbes = [rivalPrepare(2), ...[-1, 1].flatMap(acceptsAt), nextBallot(shape)];
  const probes = [
    ...directProbes,
    ...directProbes.map(afterRestart),
    inTurn(ANOTHER_REQUEST, inTurn(rivalPrepare(2), A_TIMEOUT)),
    requestWithVotes(shape),
  ];
  // A timeout need not open a ballot, so these probes go on with the current one.
  const probesWithoutMove = [NO_MOVE, A_TIMEOUT].map((first) =>
    inTurn(first, inTurn(ANOTHER_REQUEST, allPromises(shape))),
  );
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
