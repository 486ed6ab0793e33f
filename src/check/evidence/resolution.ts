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
 *
 * The examples are the first events of totally ordered traces of three nodes, in the notation of
 * trace-generator/notation.ts: `n1 accept 3 x slot=2` proposes x in ballot 3.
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
  if (lacksOnlyPrepare(alternatives, spots))
    return resolveFirst(alternatives, (each) => placeInBlindSpots(each, spots, true));
  return resolveFirst(alternatives, (each) => {
    const candidates = each.candidates.filter(({ node }) => mayPrecedeUnseenCut(each, node, spots));
    return placeInBlindSpots({ ...each, candidates }, spots, mayResendAfterUnseenCut(each, spots));
  });
}

/**
 * Nothing shows that a logged election is the first, and a missing prepare harms nobody. If slot 1
 * is decided in ballot 1, a later `n2 promise 2 1:x, n3 promise 2` may answer a prepare that
 * precedes the trace.
 */
const lacksOnlyPrepare = (alternatives: readonly MissingEvents[], spots: BlindSpots): boolean =>
  alternatives.every(({ kind }) => kind === 'prepare') && spots.since === undefined;

function mayPrecedeUnseenCut(missing: MissingEvents, node: string, spots: BlindSpots): boolean {
  if (missing.kind === 'propose') return mayBeWaitingRequest(missing, node, spots);
  if (startsUpInTrace(node, spots)) return false;
  if (PHASE_1_KINDS.has(missing.kind)) return mayBeInOpeningElection(missing, node, spots);
  return spots.start.showsFirstElection
    ? isInEarlierBallot(missing, node, spots)
    : isInFirstSlot(missing);
}

/**
 * Clients may be ahead of the nodes. In `n1 prepare 1, ..., n1 accept 1 x slot=1`, the request for
 * x may precede the election. Beyond the opening's slots, that needs another sign of a cut.
 */
function mayBeWaitingRequest(
  { ballot, slot = Infinity }: MissingEvents,
  node: string,
  spots: BlindSpots,
): boolean {
  const seemsCut = spots.since !== undefined || spots.start.lacksElection;
  return seemsCut || (slot < Infinity && spots.mayHaveBeenInProgress(slot, node, ballot));
}

/**
 * In `n2 restart, n1 prepare 1`, n2 starts without state before the first election: it has no past.
 */
const startsUpInTrace = (node: string, { isTotalOrder, survey, start }: BlindSpots): boolean =>
  isTotalOrder && survey.traceStart.newNodes.has(node) && start.showsFirstElection;

/**
 * The cut may lie within the election of a ballot that the opening reaches. If prepares are not
 * logged, `n1 promise 1, n1 accept 1 x, n2 promise 2, n2 accept 2 y` may lack n3's promise of
 * ballot 2.
 */
const mayBeInOpeningElection = (missing: MissingEvents, node: string, spots: BlindSpots): boolean =>
  !startsInLowerBallot(missing, node, spots) &&
  spots.start.logStarts.some((each) => isAtMost(missing.ballot, each.highestOpeningBallot, spots));

/**
 * A proposal or vote precedes a logged first election only in a lower ballot. In `n1 prepare 3,
 * n1 promise 3, n2 promise 3, n3 promise 3 2:x`, the vote that n3 reports may precede the trace.
 */
const isInEarlierBallot = (missing: MissingEvents, node: string, spots: BlindSpots): boolean =>
  precedesElection(missing, spots) ||
  isLower(missing.ballot, spots.startOf(node).firstEvents?.firstBallot, spots);

/** Returns true if some nodes begin without a vote, and all of them in a higher ballot. */
function precedesElection({ ballot }: MissingEvents, spots: BlindSpots): boolean {
  const freshNodes = [...spots.survey.nodes.values()].filter(({ start }) => start.isFresh);
  return (
    freshNodes.length > 0 &&
    freshNodes.every(({ start }) => isLower(ballot, start.firstAcceptorBallot, spots))
  );
}

/**
 * Without a first election, the cut may lie within the first slot. If phase 1 is not logged,
 * `n1 accept 1 x slot=1, n1 decided x slot=1` may lack its votes, but the same in slot 2 may not.
 */
const isInFirstSlot = ({ slot = Infinity }: MissingEvents): boolean =>
  slot <= HIGHEST_INITIAL_NUMBER;

/**
 * What follows a logged first election is a first copy. In `n3 prepare 1, n1 prepare 2,
 * n1 promise 2, n1 accept 2 x, n2 promise 2`, the promise of n2 is therefore too late, and no
 * resend.
 */
function mayResendAfterUnseenCut(missing: MissingEvents, spots: BlindSpots): boolean {
  // `since: 1` vouches for the slots, but not for the elections that lead up to them.
  const mayRepeatPhase1 = spots.since !== undefined && PHASE_1_KINDS.has(missing.kind);
  return mayRepeatPhase1 || !spots.start.showsFirstElection || precedesElection(missing, spots);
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

/** Returns true if the missing event may precede the candidate's first logged event. */
function fitsBeforeStart(
  missing: MissingEvents,
  candidate: CandidateNode,
  spots: BlindSpots,
  allowsResends: boolean,
): boolean {
  const { kind, after } = missing;
  const { node, isLoggedLater = false } = candidate;
  if (!candidate.fitsBeforeStart || spots.startOf(node).kind === 'whole') return false;
  if (isDeniedVote(missing, node, spots)) return false;
  const isInProgress = wasInProgress(missing, node, spots);

  // If its cause or a later copy is logged, it precedes the start only if that event is a resend.
  const followsCause = after !== undefined && (spots.isTotalOrder || after.event.at === node);
  if (!followsCause && !isLoggedLater)
    return isInProgress || kind === 'propose' || mayBeInEarlierElection(missing, node, spots);
  if (!allowsResends) return false;
  if (followsCause && !mayAnswerFirstCopy(missing, node, spots)) return false;
  const sender = followsCause ? after.event.at : node;
  return (
    isEarly(missing, node, spots) ||
    wasRunningAtStart(missing, sender, spots) ||
    (isInProgress && !beginsInTrace(missing, sender, spots))
  );
}

/**
 * An empty first promise denies every earlier vote of its node, unless it may follow a trim. In
 * `n1 accepted 1 x slot=68, n1 prepare 3, n2 promise 3, n1 decided x slot=68`, the missing vote may
 * be that of n3, but not that of n2.
 */
const isDeniedVote = ({ kind }: MissingEvents, node: string, spots: BlindSpots): boolean =>
  kind === 'accepted' &&
  spots.unit === 'slot' &&
  spots.survey.nodes.get(node)?.start.hadNeverVoted === true &&
  !spots.start.mayFollowTrim;

/**
 * Returns false if the missing event's slot must have begun after the start. A trace that begins
 * `n1 decided x slot=68` may lack the votes in slot 68, but not those in slot 90, many rounds
 * later.
 */
function wasInProgress(missing: MissingEvents, node: string, spots: BlindSpots): boolean {
  const { slot, ballot } = missing;
  const earlyBallot = startsInLowerBallot(missing, node, spots) ? undefined : ballot;
  return (
    spots.unit !== 'slot' ||
    slot === undefined ||
    spots.mayHaveBeenInProgress(slot, node, earlyBallot)
  );
}

/**
 * Phase 1 covers every later slot, but a node that has gone through it begins no lower ballot. If
 * n1 leads ballot 3 from slot 69 on, `n1 accept 3 x slot=90` may rest on a prepare that precedes
 * the trace, but `n1 accept 4 x slot=90` may not.
 */
function mayBeInEarlierElection(
  { kind, ballot }: MissingEvents,
  node: string,
  spots: BlindSpots,
): boolean {
  const opening = spots.survey.nodes.get(node)?.start.opening;
  return PHASE_1_KINDS.has(kind) && !(opening?.isOver && isLower(opening.ballot, ballot, spots));
}

/**
 * A leader resends its messages. In `n1 accept 3 x slot=68, n1 decided x slot=68`, n2 may have
 * voted for an earlier copy of the proposal, unless its first reply is in a lower ballot.
 */
const mayAnswerFirstCopy = (missing: MissingEvents, node: string, spots: BlindSpots): boolean =>
  isLeaderMessage(missing.after) && !startsInLowerBallot(missing, node, spots);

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
