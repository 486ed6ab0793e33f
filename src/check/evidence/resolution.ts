/**
 * Decides whether the events that a suspected violation lacks could lie in a part of the run that
 * the log files do not show. If so, the finding is "unresolved"; otherwise it is a definite
 * violation. Every protocol family describes its missing events as `MissingEvents`, and only this
 * module compares them with the unlogged parts of the run.
 *
 * A description may allow more than a real run could. That can turn a violation into an unresolved
 * finding, but never a correct run into a violation. An excuse grants a pass, however, so the
 * caller must withdraw one that logged lines refute. Tested against a brute-force oracle in
 * properties.slow.test.ts.
 */

import type { TracedEvent } from '../../trace/trace.js';
import { traceProfileOf } from '../../trace/wire/profiles.js';
import type { BallotToken } from '../../trace/wire/wire.js';
import type { BlindSpots } from './blind-spots.js';
import { HIGHEST_INITIAL_NUMBER } from './opening.js';
import { type Gap, indexOf } from './survey.js';
import { lastCoveredSlot } from './tail.js';
import type { BlindSpot } from './types.js';

/** A node that could have logged a missing event. */
export interface CandidateNode {
  readonly node: string;
  /**
   * False if the node's logged events show that the missing event cannot have happened before its
   * log file starts.
   */
  readonly fitsBeforeStart: boolean;
  /**
   * True if the missing event may have happened after the node's log file ends. False if the file
   * continues past the event that needs the missing one, or if the node's promises forbid the
   * missing event by then.
   */
  readonly fitsAfterEnd: boolean;
  /**
   * True if the node does log the required event, but only after the event that needs it. If an
   * earlier, unlogged copy is assumed, the logged event must be a retransmission.
   */
  readonly isLoggedLater?: boolean;
}

/**
 * A set of unlogged events that would explain a finding: events of one kind at sufficiently many of
 * the candidate nodes.
 */
export interface MissingEvents {
  readonly kind: string;
  readonly ballot?: BallotToken | undefined;
  /**
   * The slot of the missing events. For protocols that adopt a leader's whole replicated log, it is
   * the log's length instead.
   */
  readonly slot?: number | undefined;
  readonly candidates: readonly CandidateNode[];
  /** The logged event that the missing ones must follow. */
  readonly after?: TracedEvent | undefined;
  /** The logged event that the missing ones must precede. */
  readonly before: TracedEvent;
  /**
   * Returns true if events at the given nodes would satisfy the rule. `withUnknownMember` adds one
   * cluster member that no log file mentions.
   */
  readonly suffices: (nodes: readonly string[], withUnknownMember: boolean) => boolean;
  /** True if such events only might explain the finding, which is too little to excuse a tail. */
  readonly isApproximate?: boolean | undefined;
}

/** What a trace that starts late may lack and still conform. */
type Excuse = 'request' | 'phase-1' | 'early-slot';

/**
 * Explains why a finding is not a definite violation: which events are missing, and which unlogged
 * parts of the run could contain them.
 */
export interface Resolution {
  readonly needs: readonly string[];
  readonly blindSpots: readonly BlindSpot[];
  readonly excuse?: Excuse;
  /** If open ends alone explain the finding, the last slot that they leave intact (tail.ts). */
  readonly coveredUpto?: number;
  /**
   * True if the finding can be explained only by treating a logged event as a retransmission of an
   * unlogged one.
   */
  readonly assumesRetransmission?: boolean;
}

const PHASE_1_KINDS: ReadonlySet<string> = new Set(['prepare', 'promise']);

/**
 * Returns the most plausible way in which unlogged events could explain the finding, or undefined
 * if the finding is a definite violation.
 */
export function resolveFinding(
  alternatives: readonly MissingEvents[],
  spots: BlindSpots,
): Resolution | undefined {
  if (!spots.mayLackEvents || alternatives[0] === undefined) return undefined;
  const resolve = (view: BlindSpots): Resolution | undefined =>
    resolveFirst(alternatives, (each) => resolveByMidRunStart(each, view)) ??
    resolveFirst(alternatives, (each) => placeInBlindSpots(each, view, false)) ??
    resolveFirst(alternatives, (each) => placeInBlindSpots(each, view, true));
  let resolution = resolve(spots);
  if (spots.start.ofTrace.reason === 'assumed')
    resolution ??= resolveByUnseenCut(alternatives, spots.ifCut);
  if (resolution === undefined)
    spots.testRunStartAssumption(alternatives[0].before.event.at, resolve);
  return resolution;
}

/** Resolves a finding that needs all of these events. It is excused only if all of them are. */
export function resolveAll(
  needs: readonly MissingEvents[],
  spots: BlindSpots,
): Resolution | undefined {
  // No single one of them explains the finding.
  const resolutions = needs.map((each) =>
    resolveFinding([{ ...each, isApproximate: true }], spots),
  );
  if (resolutions.includes(undefined)) return undefined;
  return resolutions.filter((each) => each?.excuse === undefined).at(-1) ?? resolutions.at(-1);
}

const resolveFirst = (
  alternatives: readonly MissingEvents[],
  resolve: (missingEvents: MissingEvents) => Resolution | undefined,
): Resolution | undefined =>
  alternatives.reduce<Resolution | undefined>((found, each) => found ?? resolve(each), undefined);

/** A trace that seems to begin with the run may be cut in its first slot or election. */
function resolveByUnseenCut(
  alternatives: readonly MissingEvents[],
  spots: BlindSpots,
): Resolution | undefined {
  const { start } = spots;
  // Nothing shows that a logged election is the first, and a missing prepare harms nobody.
  const needsPrepare = alternatives.every(({ kind }) => kind === 'prepare');
  if (needsPrepare && spots.since === undefined)
    return resolveFirst(alternatives, (each) => placeInBlindSpots(each, spots, true));
  const seemsCut = spots.since !== undefined || start.lacksElection;
  const freshStarts = [...spots.survey.nodes.values()].filter((node) => node.start.isFresh);
  const precedesElection = ({ ballot }: MissingEvents): boolean =>
    freshStarts.length > 0 &&
    freshStarts.every((node) => isLower(ballot, node.start.firstAcceptorBallot, spots));
  const mayPrecede = (missingEvents: MissingEvents, node: string): boolean => {
    const { kind, ballot, slot = Infinity } = missingEvents;
    if (kind === 'propose')
      return seemsCut || (slot < Infinity && spots.mayHaveBeenInProgress(slot, node, ballot));
    const isNew = spots.isTotalOrder && spots.survey.traceStart.newNodes.has(node);
    if (isNew && start.showsFirstElection) return false;
    if (!PHASE_1_KINDS.has(kind))
      return start.showsFirstElection
        ? precedesElection(missingEvents) ||
            isLower(ballot, spots.startOf(node).firstEvents?.firstBallot, spots)
        : slot <= HIGHEST_INITIAL_NUMBER;
    return (
      !startsInLowerBallot(missingEvents, node, spots) &&
      start.logStarts.some((each) => isAtMost(ballot, each.highestOpeningBallot, spots))
    );
  };
  const resolve = (missingEvents: MissingEvents): Resolution | undefined => {
    const candidates = missingEvents.candidates.filter(({ node }) =>
      mayPrecede(missingEvents, node),
    );
    // `since: 1` vouches for the slots, but not for the elections that lead up to them.
    const mayRepeatPhase1 = spots.since !== undefined && PHASE_1_KINDS.has(missingEvents.kind);
    const allowsResends =
      mayRepeatPhase1 || !start.showsFirstElection || precedesElection(missingEvents);
    return placeInBlindSpots({ ...missingEvents, candidates }, spots, allowsResends);
  };
  return resolveFirst(alternatives, resolve);
}

function resolveByMidRunStart(
  missingEvents: MissingEvents,
  spots: BlindSpots,
): Resolution | undefined {
  const { kind, slot = Infinity, before } = missingEvents;
  const excused = (excuse: Excuse, nodes: readonly string[]): Resolution => ({
    needs: [kind],
    blindSpots: nodes.map((node) => spots.describeOpenStart(node)),
    excuse,
  });
  // The header makes no claim about these slots, so their events may be missing anywhere.
  if (slot < (spots.since ?? 0) && missingEvents.candidates.length > 0)
    return excused('early-slot', [before.event.at]);
  if (kind === 'propose' && spots.excusesRequestsIn(slot))
    return excused('request', [before.event.at]);

  // In a trace without a later slot, clock skew explains an early vote better than a resend does.
  const allowsResends =
    spots.start.ofTrace.kind === 'cut' &&
    (PHASE_1_KINDS.has(kind) ||
      (spots.start.continuesAfter(slot) && !startsBeforePhase2(missingEvents, spots)));
  const nodes = missingEvents.candidates
    .filter(
      (candidate) =>
        spots.startOf(candidate.node).kind === 'cut' &&
        fitsBeforeStart(missingEvents, candidate, spots, allowsResends) &&
        !startsInLowerBallot(missingEvents, candidate.node, spots),
    )
    .map(({ node }) => node);
  const suffice = (some: readonly string[]): boolean =>
    some.length > 0 && missingEvents.suffices(some, false);
  const runningNodes = nodes.filter((node) => wasRunningAtStart(missingEvents, node, spots));
  if (suffice(runningNodes)) return excused('phase-1', runningNodes);
  const earlyNodes = nodes.filter((node) => isEarly(missingEvents, node, spots));
  return suffice(earlyNodes) ? excused('early-slot', earlyNodes) : undefined;
}

/** A message may be a resend of one in a gap that lies at most this many events before it. */
const MAX_RESEND_DISTANCE_EVENTS = 1000;

const isLeaderMessage = (cause: TracedEvent | undefined): cause is TracedEvent =>
  cause?.event.kind === 'prepare' || cause?.event.kind === 'accept';

/** Returns true if the missing events answer a logged message whose first copy may lie in a gap. */
function mayResendAfterGap({ after }: MissingEvents, spots: BlindSpots): boolean {
  if (!isLeaderMessage(after)) return false;
  return spots
    .gapsOf(after.event.at)
    .map((gap) => indexOf(after.event, after.line) - gap.index)
    .some((distance) => distance > 0 && distance <= MAX_RESEND_DISTANCE_EVENTS);
}

/**
 * Returns true if the missing event cannot precede the log files, because its ballot had not come
 * that far: its leader first leads a lower ballot, or phase 1 cannot have ended, because most
 * acceptors first answer a lower ballot. A logged prepare shows neither, because it may be a resend.
 */
function beginsInTrace(missingEvents: MissingEvents, leader: string, spots: BlindSpots): boolean {
  const firstLedBallot = spots.survey.nodes.get(leader)?.start.firstLedBallot;
  if (isLower(firstLedBallot, missingEvents.ballot, spots)) return true;
  // Per-node traces start at different times, so an acceptor's start says nothing about the leader's.
  return spots.isTotalOrder && startsBeforePhase2(missingEvents, spots);
}

function startsBeforePhase2({ kind, ballot }: MissingEvents, spots: BlindSpots): boolean {
  const { header, survey } = spots;
  if (PHASE_1_KINDS.has(kind) || header.quorums.kind !== 'majority') return false;
  const { acceptors } = survey;
  const laggards = acceptors.filter((id) =>
    isLower(survey.nodes.get(id)?.start.firstAcceptorBallot, ballot, spots),
  );
  return laggards.length > acceptors.length / 2;
}

/**
 * With `allowsResends`, a logged event may repeat one that lies before the start or in a gap. That
 * applies to the missing event itself, and to the message that it answers.
 */
function placeInBlindSpots(
  missingEvents: MissingEvents,
  spots: BlindSpots,
  allowsResends: boolean,
): Resolution | undefined {
  const placeable =
    allowsResends && mayResendAfterGap(missingEvents, spots)
      ? { ...missingEvents, after: undefined }
      : missingEvents;
  const placesOfFirstCopy = allowsResends ? ['gap', 'lossy', 'open-start'] : [];
  const blindSpotsOf = (candidate: CandidateNode): BlindSpot[] =>
    findBlindSpots(placeable, candidate, spots, allowsResends).filter(
      ({ kind }) => candidate.isLoggedLater !== true || placesOfFirstCopy.includes(kind),
    );
  const placements = missingEvents.candidates
    .map((candidate) => ({ node: candidate.node, spots: blindSpotsOf(candidate) }))
    .filter((placement) => placement.spots.length > 0);
  const nodes = placements.map(({ node }) => node);
  const blindSpots = distinctBlindSpots(placements.flatMap((placement) => placement.spots));
  const { slot = NaN, isApproximate = false } = missingEvents;
  const endedNodes = blindSpots.flatMap((spot) => (spot.kind === 'open-end' ? spot.node : []));
  const coveredUpto =
    Number.isFinite(slot) && !isApproximate
      ? lastCoveredSlot(slot, endedNodes, (some) => missingEvents.suffices(some, false), spots)
      : undefined;
  const basis = {
    ...(coveredUpto !== undefined && { coveredUpto }),
    needs: [missingEvents.kind],
    ...(allowsResends && { assumesRetransmission: true }),
  };
  if (nodes.length > 0 && missingEvents.suffices(nodes, false)) return { ...basis, blindSpots };
  if (spots.mayHaveUnknownMember && missingEvents.suffices(nodes, true))
    return { ...basis, blindSpots: [...blindSpots, { kind: 'unknown-member' }] };
  return undefined;
}

const distinctBlindSpots = (spots: readonly BlindSpot[]): BlindSpot[] => [
  ...new Map(spots.map((spot) => [JSON.stringify(spot), spot])).values(),
];

function findBlindSpots(
  missingEvents: MissingEvents,
  candidate: CandidateNode,
  spots: BlindSpots,
  allowsResends: boolean,
): BlindSpot[] {
  const { node } = candidate;
  if (spots.isNeverLogged(missingEvents.kind))
    return [{ kind: 'never-logged', eventKind: missingEvents.kind }];
  if (spots.isAbsent(node)) return [{ kind: 'absent-member', node }];
  if (spots.isLossy) return [{ kind: 'lossy' }];
  const gaps = spots.gapsOf(node).filter((gap) => fitsInGap(missingEvents, node, gap, spots));
  const isSameNode = node === missingEvents.before.event.at;
  const fitsAfterEnd = candidate.fitsAfterEnd && !isSameNode && spots.hasOpenEnd(node);
  return [
    ...(fitsBeforeStart(missingEvents, candidate, spots, allowsResends)
      ? [spots.describeOpenStart(node)]
      : []),
    ...spots.describeGaps(node, gaps),
    ...(fitsAfterEnd ? [{ kind: 'open-end' as const, node }] : []),
  ];
}

function fitsBeforeStart(
  missingEvents: MissingEvents,
  candidate: CandidateNode,
  spots: BlindSpots,
  allowsResends: boolean,
): boolean {
  const { kind, after, slot, ballot } = missingEvents;
  const { node, isLoggedLater = false } = candidate;
  const hasSlots = spots.unit === 'slot';
  const { hadNeverVoted = false, opening } = spots.survey.nodes.get(node)?.start ?? {};
  if (!candidate.fitsBeforeStart || spots.startOf(node).kind === 'whole') return false;
  if (kind === 'accepted' && hasSlots && hadNeverVoted && !spots.start.mayFollowTrim) return false;
  const earlyBallot = startsInLowerBallot(missingEvents, node, spots) ? undefined : ballot;
  const isInProgress =
    !hasSlots || slot === undefined || spots.mayHaveBeenInProgress(slot, node, earlyBallot);

  const followsCause = after !== undefined && (spots.isTotalOrder || after.event.at === node);
  if (!followsCause && !isLoggedLater) {
    if (isInProgress || kind === 'propose') return true;
    // Phase 1 covers every later slot, but a node that has gone through it begins no lower ballot.
    return PHASE_1_KINDS.has(kind) && !(opening?.isOver && isLower(opening.ballot, ballot, spots));
  }
  if (!allowsResends) return false;
  if (followsCause && (!isLeaderMessage(after) || startsInLowerBallot(missingEvents, node, spots)))
    return false;
  const sender = followsCause ? after.event.at : node;
  return (
    isEarly(missingEvents, node, spots) ||
    wasRunningAtStart(missingEvents, sender, spots) ||
    (isInProgress && !beginsInTrace(missingEvents, sender, spots))
  );
}

type OptionalBallot = BallotToken | undefined;

/** Like `isLower`, this is false if either ballot is unknown. */
const isAtMost = (a: OptionalBallot, b: OptionalBallot, { survey }: BlindSpots): boolean =>
  a !== undefined && b !== undefined && survey.compareBallots(a, b) <= 0;

const isLower = (a: OptionalBallot, b: OptionalBallot, { survey }: BlindSpots): boolean =>
  a !== undefined && b !== undefined && survey.compareBallots(a, b) < 0;

export function fitsInGap(
  { after, before }: Pick<MissingEvents, 'after' | 'before'>,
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

/**
 * Returns true if the missing event is a promise or vote, and the node's first logged one has a lower
 * ballot. Had the missing event preceded the log file, that first event could only be a
 * retransmission.
 */
function startsInLowerBallot(
  { kind, ballot, slot = 0 }: MissingEvents,
  node: string,
  spots: BlindSpots,
): boolean {
  const { firstAcceptorBallot: startBallot, lastInProgressSlot = 0 } =
    spots.survey.nodes.get(node)?.start ?? {};
  if (kind !== 'promise' && kind !== 'accepted') return false;
  // Each slot may have its own ballots, so the log file's first ballot says nothing about slots
  // that precede the file's start.
  if (traceProfileOf(spots.header).hasSlots && slot < lastInProgressSlot) return false;
  return isLower(startBallot, ballot, spots);
}

/**
 * Returns true if the missing event's slot (or ballot, for a register) is at or before the point
 * where the last of the log files starts.
 */
function isEarly(
  { slot, ballot, before }: MissingEvents,
  node: string,
  spots: BlindSpots,
): boolean {
  // An unknown ballot could justify any proposal, so the first round is no reason to assume one.
  const nodes = ballot === undefined && before.event.kind === 'accept' ? [] : [node];
  if (spots.unit === 'slot') return slot !== undefined && slot <= spots.lastEarlySlotOf(nodes);
  return spots.unit === 'ballot' && isAtMost(ballot, spots.latestBallot, spots);
}

/**
 * Returns true if the missing event belongs to phase 1 of a ballot that the node had already
 * reached when its log file started.
 */
function wasRunningAtStart(
  { kind, ballot, after }: MissingEvents,
  node: string,
  spots: BlindSpots,
): boolean {
  if (!PHASE_1_KINDS.has(kind) || ballot === undefined) return false;
  // Delayed messages of lower ballots may come first, so only the node's own role tells.
  if (
    spots.start.ofTrace.kind === 'cut' &&
    after === undefined &&
    spots.header.complete.includes('prepare')
  )
    return (
      kind === 'promise' ||
      !isLower(spots.survey.nodes.get(node)?.start.firstLedBallot, ballot, spots)
    );
  const start = spots.startOf(node).firstEvents;
  if (start === undefined) return isAtMost(ballot, spots.latestBallot, spots);
  // If a log file mentions no slot, there is no evidence that it starts in mid-run.
  if (spots.unit === 'slot' && spots.start.ofTrace.kind !== 'cut' && start.firstSlot === undefined)
    return false;
  const startBallot = kind === 'promise' ? start.firstAcceptorBallot : start.firstBallot;
  if (startBallot === undefined) return spots.unit === 'slot';
  return !isLower(startBallot, ballot, spots);
}
