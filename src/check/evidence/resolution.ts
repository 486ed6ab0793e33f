/**
 * Decides whether blind spots can hold the events that a finding misses. If they can, the finding
 * is unresolved; otherwise it is a definite violation. Every profile describes its missing events
 * as `MissingEvents`, and this is the only place that compares them with the blind spots.
 *
 * A description may allow more than a real run could. That can turn a violation into an unresolved
 * finding, but never a correct run into a violation. Tested against a brute-force oracle in
 * properties.slow.test.ts.
 */
import type { TracedEvent } from '../../trace/trace.js';
import { traceProfileOf } from '../../trace/wire/profiles.js';
import type { BallotToken } from '../../trace/wire/wire.js';
import type { BlindSpots } from './blind-spots.js';
import type { Gap } from './survey.js';
import { indexOf } from './survey.js';
import type { BlindSpot } from './types.js';

/** A node that could have logged a missing event. */
export interface CandidateNode {
  readonly node: string;
  /** False if the node's logged events rule out that the missing event preceded them. */
  readonly fitsBeforeStart: boolean;
  /** False if the node's last line follows the dependent event, or its promises forbid the event there. */
  readonly fitsAfterEnd: boolean;
  /**
   * True if the node logs the same event later, so that an earlier one would make the logged one a
   * repeat.
   */
  readonly isLoggedLater?: boolean;
}

/** One way to remove a finding: events of one kind, logged by enough of the candidates. */
export interface MissingEvents {
  readonly kind: string;
  readonly ballot?: BallotToken | undefined;
  /** The slot, or the log length in the whole-log profile. */
  readonly slot?: number | undefined;
  readonly candidates: readonly CandidateNode[];
  /** The logged event that the missing ones must follow. */
  readonly after?: TracedEvent | undefined;
  /** The logged event that the missing ones must precede. */
  readonly before: TracedEvent;
  /** Whether events at these nodes suffice, in a cluster with or without one unknown member. */
  readonly suffices: (nodes: readonly string[], withUnknownMember: boolean) => boolean;
}

/** An open start excuses phase 1 of ballots that were already running, and the earliest slots. */
type Excuse = 'phase-1' | 'early-slot';

/** Why a finding is unresolved. */
export interface Resolution {
  readonly needs: readonly string[];
  readonly blindSpots: readonly BlindSpot[];
  readonly excuse?: Excuse;
  /**
   * True if the resolution treats a logged event as a repeat of a missing one. Such a finding is
   * never excused.
   */
  readonly assumesRepeat?: boolean;
}

const PHASE_1_KINDS: ReadonlySet<string> = new Set(['prepare', 'promise']);

/** Returns the most benign resolution, or undefined if the finding is definite. */
export function resolveFinding(
  alternatives: readonly MissingEvents[],
  spots: BlindSpots,
): Resolution | undefined {
  if (!spots.mayExist) return undefined;
  for (const strategy of [excuse, withFirstOccurrences, withRepeats]) {
    for (const missing of alternatives) {
      const resolution = strategy(missing, spots);
      if (resolution !== undefined) return resolution;
    }
  }
  return undefined;
}

function excuse(missing: MissingEvents, spots: BlindSpots): Resolution | undefined {
  const openStartCandidates = missing.candidates.filter(
    (candidate) =>
      candidate.isLoggedLater !== true &&
      fitsBeforeStart(missing, candidate, spots) &&
      !startsBelowPromise(missing, candidate.node, spots),
  );
  const excuseBy = (
    reason: Excuse,
    candidates: readonly CandidateNode[],
  ): Resolution | undefined => {
    const nodes = candidates.map(({ node }) => node);
    if (nodes.length === 0 || !missing.suffices(nodes, false)) return undefined;
    const blindSpots = nodes.map((node) => spots.describeOpenStart(node));
    return { needs: [missing.kind], blindSpots, excuse: reason };
  };
  const runningCandidates = openStartCandidates.filter(({ node }) =>
    wasRunningAtStart(missing, node, spots),
  );
  return (
    excuseBy('phase-1', runningCandidates) ??
    excuseBy('early-slot', isEarly(missing, spots) ? openStartCandidates : [])
  );
}

function withFirstOccurrences(missing: MissingEvents, spots: BlindSpots): Resolution | undefined {
  return placeInBlindSpots(missing, spots, (candidate) =>
    candidate.isLoggedLater === true ? [] : spotsFor(missing, candidate, spots),
  );
}

/**
 * Resolves a finding by treating logged events as repeats. Leaders resend messages, so the first
 * copy may lie just before the log file or in a gap.
 */
function withRepeats(missing: MissingEvents, spots: BlindSpots): Resolution | undefined {
  const resolution = placeInBlindSpots(missing, spots, (candidate) =>
    spotsFor(missing, candidate, spots).filter(
      ({ kind }) =>
        candidate.isLoggedLater !== true ||
        kind === 'gap' ||
        kind === 'lossy' ||
        (kind === 'open-start' &&
          !spots.isTotalOrder &&
          (isEarly(missing, spots) || wasRunningAtStart(missing, candidate.node, spots))),
    ),
  );
  return resolution && { ...resolution, assumesRepeat: true };
}

function placeInBlindSpots(
  missing: MissingEvents,
  spots: BlindSpots,
  spotsOf: (candidate: CandidateNode) => readonly BlindSpot[],
): Resolution | undefined {
  const placements = missing.candidates
    .map((candidate) => ({ node: candidate.node, spots: spotsOf(candidate) }))
    .filter((placement) => placement.spots.length > 0);
  const nodes = placements.map(({ node }) => node);
  const blindSpots = distinct(placements.flatMap((placement) => placement.spots));
  const needs = [missing.kind];
  if (nodes.length > 0 && missing.suffices(nodes, false)) return { needs, blindSpots };
  if (spots.mayHaveUnknownMember && missing.suffices(nodes, true))
    return { needs, blindSpots: [...blindSpots, { kind: 'unknown-member' }] };
  return undefined;
}

const distinct = (spots: readonly BlindSpot[]): BlindSpot[] => [
  ...new Map(spots.map((spot) => [JSON.stringify(spot), spot])).values(),
];

function spotsFor(
  missing: MissingEvents,
  candidate: CandidateNode,
  spots: BlindSpots,
): BlindSpot[] {
  const { node } = candidate;
  if (spots.isNeverLogged(missing.kind)) return [{ kind: 'never-logged', eventKind: missing.kind }];
  if (spots.isAbsent(node)) return [{ kind: 'absent-member', node }];
  if (spots.isLossy) return [{ kind: 'lossy' }];
  const gaps = spots.gapsOf(node).filter((gap) => fitsInGap(missing, node, gap, spots));
  const isSameNode = node === missing.before.event.at;
  const fitsAfterEnd = candidate.fitsAfterEnd && !isSameNode && spots.hasOpenEnd(node);
  return [
    ...(fitsBeforeStart(missing, candidate, spots) ? [spots.describeOpenStart(node)] : []),
    ...spots.describeGaps(node, gaps),
    ...(fitsAfterEnd ? [{ kind: 'open-end' as const, node }] : []),
  ];
}

function fitsBeforeStart(
  { after }: MissingEvents,
  candidate: CandidateNode,
  spots: BlindSpots,
): boolean {
  const { node } = candidate;
  const startsBeforeCause = after !== undefined && (spots.isTotalOrder || after.event.at === node);
  return candidate.fitsBeforeStart && !startsBeforeCause && spots.openStartOf(node) !== undefined;
}

function fitsInGap(
  { after, before }: MissingEvents,
  node: string,
  gap: Gap,
  spots: BlindSpots,
): boolean {
  if (spots.isTotalOrder)
    return gap.previousLine < before.line && gap.nextLine > (after?.line ?? 0);
  const isTooLate = before.event.at === node && gap.index > indexOf(before.event, before.line);
  const isTooEarly = after?.event.at === node && gap.index < indexOf(after.event, after.line);
  return !isTooLate && !isTooEarly;
}

/** True if the node's log starts in a lower ballot. After the promise, its first vote could only be a repeat. */
function startsBelowPromise(
  { kind, ballot, slot = 0 }: MissingEvents,
  node: string,
  spots: BlindSpots,
): boolean {
  const { firstAcceptorBallot: startBallot, beginning = 0 } =
    spots.survey.nodes.get(node)?.start ?? {};
  if (kind !== 'promise' || ballot === undefined || startBallot === undefined) return false;
  // Each slot may have its own ballots, and the log says nothing about the slots before it.
  if (traceProfileOf(spots.header).hasSlots && slot < beginning) return false;
  return spots.survey.compareBallots(startBallot, ballot) < 0;
}

/** True if the event concerns a slot or register ballot up to the latest log's beginning. */
function isEarly({ slot, ballot }: MissingEvents, spots: BlindSpots): boolean {
  if (spots.unit === 'slot') return slot !== undefined && slot <= spots.latestSlot;
  if (spots.unit === 'none' || ballot === undefined) return false;
  const { latestBallot } = spots;
  return latestBallot !== undefined && spots.survey.compareBallots(ballot, latestBallot) <= 0;
}

/** True if the event belongs to phase 1 of a ballot that the node had reached when its log started. */
function wasRunningAtStart(
  { kind, ballot }: MissingEvents,
  node: string,
  spots: BlindSpots,
): boolean {
  if (!PHASE_1_KINDS.has(kind)) return false;
  const start = spots.openStartOf(node)!;
  // A log that names no slot gives no sign of starting in mid-run.
  if (ballot === undefined || (spots.unit === 'slot' && start.beginning === undefined))
    return false;
  const startBallot = kind === 'promise' ? start.firstAcceptorBallot : start.firstBallot;
  if (startBallot === undefined) return spots.unit === 'slot';
  return spots.survey.compareBallots(ballot, startBallot) <= 0;
}
