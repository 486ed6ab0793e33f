/**
 * The cases in which promises report 10 and 100 slots. A table must list every slot for every case
 * of its file, so these cases have their own file, with one ballot, one quorum and three values.
 */

import { range } from '../../../../model/util/lists.js';
import { type CaseGroup, type ClusterShape, type TestCase, NOOP } from '../../table/steps.js';
import { type Cluster, slotVote } from './cluster.js';
import {
  type Run,
  RIVAL_VALUES,
  initialRun,
  lastReportedSlot,
  withNextBallot,
  withPromise,
  withProposal,
  withRequest,
  withSteps,
  withVote,
} from './run.js';
import { Sampler } from './sampler.js';
import { decidingAll } from './terms.js';
import { FIRST_REQUEST, anyProposalWait } from './waits.js';

const GAPS = [3, 11, 12, 64];
/** The slots above the longest log leave room for a no-op and two requests. */
export const LONG_LOG_SHAPE: ClusterShape = {
  acceptors: 3,
  slots: 100 + GAPS.length + 3,
  ownBallots: 1,
};

const RIVAL_VALUE = RIVAL_VALUES[0]!;
const QUORUM = [0, 1];
/** A leader that keeps its open slots in a ring or a bit set confuses slots at such distances. */
const RING_SIZES = [8, 10, 16, 32, 64];

/** Lets the voters vote in ballot 1. Varied values show a vote that is moved to another slot. */
const withLog = (cluster: Cluster, slots: readonly number[], voters: readonly number[]): Cluster =>
  slots.reduce(
    (last, slot) => last.withVotes(slotVote(slot, 1, valueIn(slot, 1)), voters),
    cluster,
  );

const valueIn = (slot: number, ballot: 1 | 2): string =>
  (slot % 3 === 2) === (ballot === 1) ? NOOP : RIVAL_VALUE;

const denseLog = (cluster: Cluster, length: number): Cluster =>
  withLog(cluster, range(1, length), [0]);

/** One acceptor reports `length` slots with gaps. The other has a higher vote in some of them. */
function contestedLog(cluster: Cluster, length: number): Cluster {
  const slots = range(1, length + GAPS.length)
    .filter((slot) => !GAPS.includes(slot))
    .slice(0, length);
  return slots
    .filter((slot) => slot % 7 === 1)
    .reduce(
      (last, slot) => last.withVotes(slotVote(slot, 2, valueIn(slot, 2)), [1]),
      withLog(cluster, slots, [0]),
    );
}

/** The two acceptors have trimmed their logs to either side of slot 10. */
const trimmedLog = (cluster: Cluster, ballot: number): Cluster =>
  QUORUM.reduce(
    (last, acceptor) => last.withTrim({ acceptor, ballot, floor: 9 + acceptor }),
    withLog(withLog(cluster, range(1, 8), [0]), range(1, 10), [1, 2]),
  );

/** Gives the leader another request, and time to propose it, with or without a no-op before it. */
function withNextFreeSlot(start: Run): TestCase {
  const run = withRequest(start, FIRST_REQUEST);
  const slots = [1, 2].map((distance) => lastReportedSlot(run) + distance);
  const proposals = slots.map((slot) => slotVote(slot, run.ballot, FIRST_REQUEST));
  return withSteps(run, anyProposalWait(run.ballot, proposals, `@${slots.join()}`)).steps;
}

/** One acceptor votes in slot 1 and the other in higher slots, so nothing is chosen. */
const withScatteredVotes = (start: Run): TestCase =>
  [0, ...RING_SIZES].reduce((run, distance) => {
    const proposal = slotVote(1 + distance, run.ballot, valueIn(1 + distance, 1));
    return withVote(withProposal(run, proposal), distance === 0 ? 0 : 1, proposal);
  }, start).steps;

export function longLogGroups(shape: ClusterShape): CaseGroup[] {
  const opened = withNextBallot(initialRun(shape));
  const empty = opened.cluster;
  const elected = (cluster: Cluster, quorum = QUORUM): Run =>
    quorum.reduce(withPromise, { ...opened, cluster });
  const logsOf = (length: number): Cluster[] => [
    denseLog(empty, length),
    contestedLog(empty, length),
    withLog(empty, [length - 1, length], [0]),
  ];
  const shortLogs = [...logsOf(10), trimmedLog(empty, opened.ballot)];
  const inEitherOrder = (cluster: Cluster): TestCase[] =>
    [QUORUM, [...QUORUM].reverse()].flatMap((quorum) => {
      const run = elected(cluster, quorum);
      return [run.steps, withNextFreeSlot(run)];
    });
  const sampler = new Sampler(shape.acceptors);
  return [
    {
      id: 'prepares',
      about: 'The leader must prepare a ballot.',
      isProgress: true,
      cases: [opened.steps],
    },
    {
      id: 'ten-slots',
      about: 'Promises report about ten slots, which are then decided one after the other.',
      cases: shortLogs.flatMap((cluster) => [
        ...inEitherOrder(cluster),
        decidingAll(elected(cluster), sampler).steps,
      ]),
    },
    {
      id: 'hundred-slots',
      about: 'Promises report about a hundred slots.',
      cases: [
        ...logsOf(100).flatMap(inEitherOrder),
        withScatteredVotes(elected(denseLog(empty, 100))),
      ],
    },
  ];
}
