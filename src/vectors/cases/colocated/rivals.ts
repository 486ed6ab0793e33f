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
import { FIRST_BALLOT_WAIT, nextBallotWait, proposalWait, refusal } from '../leader/waits.js';
import { awaitedProposal, clusterOf, madePossible, proposalsIn, votesOfOthers } from './history.js';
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

/** Returns the others, those with the fewest votes and then the fewest replies first. */
function quietestFirst(steps: TestCase, shape: ClusterShape): number[] {
  const { votes } = clusterOf(steps, shape);
  const replyCount = (acceptor: number): number =>
    steps.filter((step) => 'acceptor' in step && step.acceptor === acceptor).length;
  return otherAcceptors(shape.acceptors).sort(
    (a, b) => votes[a]!.length - votes[b]!.length || replyCount(a) - replyCount(b),
  );
}

/**
 * The quietest acceptors promise the next ballot, so that the node depends on its own report. The
 * first of them may have voted for a rival's proposal, which the node has not received.
 */
const nextBallot = (shape: ClusterShape, rivalMove = NO_MOVE): Move => ({
  name: `ballot ${rivalMove.name}`,
  showsVotes: true,
  next(steps) {
    const ballot = currentBallot(steps);
    const hasProposed = steps.some((step) => awaitedProposal(step)?.ballot === ballot);
    const { majority } = Cluster.initial(shape);
    const wait =
      ballot === 0
        ? FIRST_BALLOT_WAIT
        : nextBallotWait(ballot, hasProposed ? 'accept' : 'prepare', majority);
    const promisers = quietestFirst(steps, shape).slice(0, majority - 1);
    const rivalVote = rivalMove.next(steps)?.find((step) => step.kind === 'accept')?.vote;
    const heard = clusterOf(steps, shape);
    const cluster = rivalVote ? heard.withVotes(rivalVote, promisers.slice(0, 1)) : heard;
    // An acceptor's earlier promises and votes must not have passed the rival's ballot.
    const isTooLate = (step: Step): boolean =>
      'acceptor' in step && step.acceptor === promisers[0] && rivalVote!.ballot < ballot;
    if (rivalVote && steps.some(isTooLate)) return undefined;
    const promises = promisers.map((acceptor) => cluster.promise(acceptor, ballot + LEADER_COUNT));
    return [request, colocatedWait(wait), ...promises];
  },
});

/** The node proposes again, and one vote for its previous proposal would complete a quorum. */
const oldVote = (shape: ClusterShape): Move => ({
  name: 'old vote',
  next(steps) {
    const ballot = currentBallot(steps);
    const earlier = proposalsIn(steps).find((vote) => vote.ballot === ballot - LEADER_COUNT);
    if (earlier === undefined) return undefined;
    const proposal = { ...earlier, ballot };
    const others = otherAcceptors(shape.acceptors);
    const heardVoter = votesOfOthers(steps)[0]?.acceptor;
    const hasPromised = (acceptor: number): boolean =>
      steps.some(
        (step) => step.kind === 'promise' && step.ballot === ballot && step.acceptor === acceptor,
      );
    const oldVoter = heardVoter ?? others.find((acceptor) => !hasPromised(acceptor))!;
    const voters = others
      .filter((acceptor) => acceptor !== oldVoter)
      .slice(0, Cluster.initial(shape).majority - 2);
    return [
      proposalWait(proposal),
      ...voters.map((voter) => accepted(voter, proposal)),
      ...(heardVoter === undefined ? [accepted(oldVoter, earlier)] : []),
    ];
  },
});

/** A surplus promise reports a rival's vote after the node has proposed, and then the votes arrive. */
const lateReport = (shape: ClusterShape, rivalMove: Move): Move => ({
  name: `late report ${rivalMove.name}`,
  next(steps) {
    const proposal = awaitedProposal(steps.at(-1) ?? TIMEOUT);
    const rivalVote = rivalMove.next(steps)?.find((step) => step.kind === 'accept')?.vote;
    if (proposal === undefined || rivalVote === undefined) return undefined;
    const [reporter, ...voters] = quietestFirst(steps, shape);
    const cluster = clusterOf(steps, shape).withVotes(rivalVote, [reporter!]);
    return [
      cluster.promise(reporter!, proposal.ballot),
      ...voters.slice(0, cluster.majority - 1).map((voter) => accepted(voter, proposal)),
      request,
    ];
  },
});

/** The first promises come from acceptors that have trimmed their logs up to these floors. */
const trimmedPromises = (shape: ClusterShape, floors: readonly number[]): Move => ({
  name: `floors ${floors.join()}`,
  next(steps) {
    const ballot = currentBallot(steps);
    if (shape.slots === undefined || awaitedBallot(steps.at(-1) ?? TIMEOUT) === 0) return undefined;
    return otherAcceptors(shape.acceptors)
      .slice(0, Cluster.initial(shape).majority - 1)
      .map((acceptor, index) => ({
        kind: 'promise',
        acceptor,
        ballot,
        votes: [],
        floor: floors[index]!,
      }));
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
/** The refusal names a ballot that can be below the node's own promise. */
const A_REFUSAL: Move = {
  name: 'refusal',
  next: (steps) =>
    currentBallot(steps) > 0 ? [refusal(0, currentBallot(steps), 'prepare')] : undefined,
};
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
