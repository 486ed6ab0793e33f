/**
 * Rewrites a sample of the safety cases for leaders with the pace of production code. The other
 * cases suit a leader that acts on every timeout, and that keeps a request until it is elected.
 */

import {
  type CaseGroup,
  type ClusterShape,
  type Input,
  type Step,
  type TestCase,
  type Wait,
  LEADER_COUNT,
} from '../../table/steps.js';
import { ballotOf } from './matching.js';
import { awaitedBallot } from './renamings.js';
import { Sampler } from './sampler.js';
import { FIRST_REQUEST, timeoutWait, withTimeoutsOnly } from './waits.js';

export const PACE_GROUP = 'pace';

/** The most cases for leaders that count ticks, and for those that also drop requests. */
export type PaceCounts = readonly [slow: number, dropping: number];

const awaitsProposal = (step: Step): boolean =>
  step.kind === 'wait' && step.until[0]?.kind === 'accept';

/**
 * Lets the client repeat its request after each promise, up to the ballot's first proposal. A leader
 * that takes requests only while it leads thus shows at which promise it believes that it has won.
 */
export function withLateRequests(steps: TestCase): TestCase {
  let request: Input = { kind: 'propose', value: FIRST_REQUEST };
  let hasProposed = false;
  return steps.flatMap((step, index): Step[] => {
    if (step.kind === 'propose') request = step;
    if (step.kind === 'restart' || awaitedBallot(step) > 0) hasProposed = false;
    hasProposed ||= awaitsProposal(step);
    const needsRequest =
      step.kind === 'promise' && !hasProposed && steps[index + 1]?.kind !== 'propose';
    return needsRequest ? [step, request] : [step];
  });
}

/** A leader that stays elected sits out most waits of the sample, so they last half as long. */
const halved = (wait: Wait): Wait => ({ ...wait, label: `${wait.label}/2`, times: wait.times / 2 });

/** A request may end the term of a leader that proposes on its timer. */
const withTimedProposals = (steps: TestCase): TestCase =>
  steps.map((step) => (awaitsProposal(step) ? halved(withTimeoutsOnly(step) as Wait) : step));

/** The usual wait for a ballot soon adds refusals, so a slow leader would never retry on its timer. */
const withTimedRetries = (steps: TestCase): TestCase =>
  steps.map((step) =>
    awaitedBallot(step) > LEADER_COUNT ? halved(timeoutWait(awaitedBallot(step))) : step,
  );

/** A Multi-Paxos leader that still leads fills a slot with each request, so it gets fewer. */
const TICKS_PER_REQUEST = 10;

/**
 * Turns the inputs after a final restart or timeout into a wait for a new ballot, which repeats them
 * between the ticks. No wait could tell when the leader resumes or reuses its old ballot instead.
 */
function withRepeatedEnding(steps: TestCase, { slots }: ClusterShape): TestCase {
  const kinds = steps.map(({ kind }) => kind);
  const lastWait = kinds.lastIndexOf('wait');
  const hasRestart = kinds.includes('restart', lastWait);
  const start = hasRestart ? kinds.lastIndexOf('restart') + 1 : kinds.indexOf('timeout', lastWait);
  const ending = start < 0 ? [] : (steps.slice(start) as Input[]);
  const hasRival = ending.some(({ kind }) => kind === 'prepare' || kind === 'accept');
  if (ending.length === 0 || hasRival) return steps;
  const probes = ending.filter(({ kind }) => kind !== 'timeout');
  const fillsSlots = slots !== undefined && !hasRestart && kinds.includes('propose', start);
  const nextBallot = Math.max(...steps.map(awaitedBallot)) + LEADER_COUNT;
  const wait = timeoutWait(nextBallot, probes, fillsSlots ? TICKS_PER_REQUEST : 1);
  return [...steps.slice(0, start), halved(wait)];
}

/** Names each step but the requests by its kind. A reply also shows what it adds to its quorum. */
function outlineOf(steps: TestCase): string[] {
  let ballot = 0;
  const senders = { promise: new Set<number>(), accepted: new Set<number>() };
  return steps.flatMap((step) => {
    if (awaitedBallot(step) > 0) {
      ballot = awaitedBallot(step);
      for (const acceptors of Object.values(senders)) acceptors.clear();
    }
    if (step.kind === 'propose') return [];
    if (step.kind === 'wait') return `?${step.until[0]!.kind} ${awaitedBallot(step)}`;
    if (step.kind !== 'promise' && step.kind !== 'accepted') return step.kind;
    if (ballotOf(step) !== ballot) return `stale ${step.kind}`;
    const isRepeat = senders[step.kind].has(step.acceptor);
    const { size } = senders[step.kind].add(step.acceptor);
    const hasReport = step.kind === 'promise' && step.votes.length > 0;
    return `${step.kind} ${size} ${isRepeat} ${hasReport}`;
  });
}

interface Candidate {
  readonly group: string;
  readonly outline: readonly string[];
  readonly steps: TestCase;
}

/** Returns the criterion that covers each sequence of `length` steps. */
const sequences =
  (length: number) =>
  ({ outline }: Candidate): string[] =>
    outline.map((_, index) => outline.slice(index, index + length).join());

/** A vote of an earlier ballot after a proposal, and a rival's request just before one. */
const RARE_OUTLINES = [
  /\?accept 0,(accepted [^,]*,)*stale accepted/,
  /promise [^,]*,(prepare|accept),\?accept/,
];
const COPIES_PER_OUTLINE = 12;

/** Returns copies that wait by timeouts alone, of two kinds of case that a sample easily misses. */
export function timedGroup(groups: readonly CaseGroup[]): CaseGroup {
  const originals = groups
    .filter(({ isProgress }) => !isProgress)
    .flatMap(({ cases }) => cases)
    .sort((a, b) => a.length - b.length);
  const copiesOf = (outline: RegExp): TestCase[] =>
    originals
      .filter((steps) => outline.test(outlineOf(steps).join()))
      .slice(0, COPIES_PER_OUTLINE)
      .map((steps) => withTimedRetries(withTimedProposals(steps)));
  return {
    id: `${PACE_GROUP}-timed`,
    about: 'The node may open a ballot for each request, and propose only on its timer.',
    cases: RARE_OUTLINES.flatMap(copiesOf),
  };
}

export function paceGroup(
  groups: readonly CaseGroup[],
  [slowCount, droppingCount]: PaceCounts,
  shape: ClusterShape,
): CaseGroup {
  const { acceptors, ownBallots = Infinity } = shape;
  const sampler = new Sampler(acceptors);
  const originals = groups
    .filter(({ id, isProgress }) => !isProgress && !id.startsWith(PACE_GROUP))
    .flatMap(({ id, cases }) =>
      cases.map((steps): Candidate => ({ group: id, outline: outlineOf(steps), steps })),
    );
  const sample = (count: number, rewrite: (steps: TestCase) => TestCase): TestCase[] => {
    const candidates = originals.flatMap((original) => {
      const steps = withRepeatedEnding(withTimedRetries(rewrite(original.steps)), shape);
      const isNew = steps.some((step, index) => step !== original.steps[index]);
      const fits = steps.every((step) => awaitedBallot(step) <= ownBallots * LEADER_COUNT);
      return isNew && fits ? { ...original, steps } : [];
    });
    return sampler
      .cover(candidates, count, ({ group }) => group, ...[2, 3, 4].map(sequences))
      .map(({ steps }) => steps);
  };
  return {
    id: PACE_GROUP,
    about: 'The leader may need many timeouts to act, and may take requests only while it leads.',
    cases: [...sample(slowCount, withTimedProposals), ...sample(droppingCount, withLateRequests)],
  };
}
