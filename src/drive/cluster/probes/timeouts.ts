/** Finds the timers that start campaigns and heartbeats. The other periodic ones are housekeeping. */

import { type TimerKind, findKind } from '../timers/timer-kinds.js';
import { type TimerRole, type TimerRoles, UNWATCHED } from '../timers/timer-roles.js';
import { MAX_TICKS_PER_TIMEOUT } from '../timers/timers.js';
import { type Observations, reportsCampaign } from './observations.js';
import type { WatchedStep } from './watched-run.js';

/** Timeouts are random and back off, so one may take this many times the ticks that were seen. */
const TIMEOUT_MARGIN = 3;

/** The timers that a node has cancelled are still pending, and each takes a step. */
const MAX_STEPS_PER_WAIT = 200;

/** After so many campaigns of a cut-off node, the probe lets longer timers overtake its timeout. */
export const CAMPAIGNS_IN_ORDER = 6;

type StepTest = (step: WatchedStep) => boolean;

/**
 * `work` has the kinds that were part of other steps while these observations were made. If they
 * were cut short, a timer that has not made a node campaign may still be its timeout.
 */
export function findTimeouts(
  seen: Observations,
  work: TimerRoles['kinds'],
  isCutShort: boolean,
): TimerRoles {
  const campaignShapes = findCampaignShapes(seen);
  // Encoded messages may all have one shape. Then only the timer shows that a message is unusual.
  const isOpaque = campaignShapes.length === 0;
  const campaigns: StepTest = isOpaque
    ? sendsOnlyInTrouble(seen)
    : ({ sentShapes }) => sentShapes.some((shape) => campaignShapes.includes(shape));
  const ticksByKind = countTicks(seen, campaigns);
  const { heartbeatKinds, chatterShapes } = sortIdleMessages(seen);
  const unknown = { maxSilentSteps: ticksByKind.size > 0 ? 1 : MAX_TICKS_PER_TIMEOUT };

  function roleOf(kind: TimerKind): TimerRole {
    const ticks = ticksByKind.get(kind);
    const isHeartbeat = heartbeatKinds.has(kind);
    if (ticks !== undefined) return { ...timeoutAfter(ticks), isHeartbeat };
    if (isHeartbeat) return { isHeartbeat, maxSilentSteps: MAX_TICKS_PER_TIMEOUT };
    return { ...unknown, isHousekeeping: seen.periodicKinds.has(kind) };
  }
  const knowsNothing = (isOpaque || isCutShort) && ticksByKind.size === 0;
  const otherKinds = seen.kinds.flatMap((kind) => {
    const { isDeferredWork, polls } = work.find((other) => overlap(kind, other)) ?? {};
    const role = knowsNothing ? UNWATCHED.unknown : roleOf(kind);
    return isDeferredWork ? [] : { ...kind, ...role, ...(polls && { polls }) };
  });
  const kinds = [...work.filter(({ isDeferredWork }) => isDeferredWork), ...otherKinds];
  if (knowsNothing) return { ...UNWATCHED, kinds };
  const timeoutMs = measureShortestTimeout(seen, campaigns);
  return {
    kinds,
    unknown,
    campaignShapes,
    chatterShapes: !isOpaque && campaignsAlone(seen, campaigns) ? chatterShapes : [],
    maxStepsPerWait: MAX_STEPS_PER_WAIT,
    ...(timeoutMs < Infinity && { shortestTimeoutMs: timeoutMs }),
  };
}

const overlap = (a: TimerKind, b: TimerKind): boolean =>
  a.name === b.name && a.minMs <= b.maxMs && b.minMs <= a.maxMs;

function timeoutAfter(ticks: number): TimerRole {
  const ticksPerStep = Math.ceil(ticks / MAX_TICKS_PER_TIMEOUT);
  const maxSilentSteps = TIMEOUT_MARGIN * Math.ceil(ticks / ticksPerStep);
  return { isTimeout: true, isCounted: ticks > 1, ticksPerStep, maxSilentSteps };
}

/** Lists the steps of a new cluster, and those of each node that hears from nobody. */
function listBeginnings({ healthy, cutOff }: Observations): (readonly WatchedStep[])[] {
  const nodes = [...new Set(cutOff.steps.map(({ node }) => node))];
  return [healthy.start, ...nodes.map((node) => cutOff.steps.filter((step) => step.node === node))];
}

/** For each kind that has led to a campaign, returns the most firings that this took. */
function countTicks(seen: Observations, campaigns: StepTest): Map<TimerKind | undefined, number> {
  const ticksByKind = new Map<TimerKind | undefined, number>();
  for (const steps of listBeginnings(seen)) {
    const firings = steps.filter((step) => step.fired !== undefined && campaigns(step));
    for (const step of firings.slice(0, CAMPAIGNS_IN_ORDER)) {
      const chain = seen.chainOf(step, (link) => !campaigns(link));
      for (const kind of new Set(chain.map((link) => seen.kindOf(link))))
        ticksByKind.set(kind, Math.max(chain.length, ticksByKind.get(kind) ?? 0));
    }
    // A host runs the timers that another overtakes, so housekeeping would sooner or later seem to campaign.
    for (const kind of seen.kinds) {
      const first = steps.find((step) => seen.kindOf(step) === kind);
      if (first !== undefined && campaigns(first) && !ticksByKind.has(kind))
        ticksByKind.set(kind, 1);
    }
  }
  return ticksByKind;
}

/** Returns Infinity if no timer has made a cut-off node campaign. */
function measureShortestTimeout(seen: Observations, campaigns: StepTest): number {
  const timeoutsMs = seen.cutOff.steps
    .filter((step) => step.fired !== undefined && campaigns(step))
    .map((step) => seen.chainOf(step, (link) => !campaigns(link)))
    .map((chain) => chain.reduce((sum, { fired }) => sum + fired!.afterMs, 0));
  return Math.min(...timeoutsMs);
}

/** What a timer of an idle cluster sends is a heartbeat if only one node sends it, and otherwise chatter. */
function sortIdleMessages(seen: Observations): {
  heartbeatKinds: Set<TimerKind>;
  chatterShapes: string[];
} {
  const [heartbeatKinds, chatterShapes] = [new Set<TimerKind>(), new Set<string>()];
  for (const kind of seen.kinds) {
    const firings = seen.healthy.idle.filter((step) => seen.kindOf(step) === kind);
    for (const shape of seen.routineShapes) {
      const sends = firings.filter(({ sentShapes }) => sentShapes.includes(shape));
      const senderCount = new Set(sends.map(({ node }) => node)).size;
      if (senderCount === 1) heartbeatKinds.add(kind);
      if (senderCount > 1) chatterShapes.add(shape);
    }
  }
  return { heartbeatKinds, chatterShapes: [...chatterShapes] };
}

/** If a node campaigns again only after replies, as in ballot leader election, its chatter is the start. */
function campaignsAlone({ cutOff: { steps } }: Observations, campaigns: StepTest): boolean {
  const candidates = steps
    .filter(steps.some(reportsCampaign) ? reportsCampaign : campaigns)
    .map(({ node }) => node);
  return new Set(candidates).size < candidates.length;
}

function findCampaignShapes(seen: Observations): string[] {
  const reported = [...seen.healthy.start, ...seen.cutOff.steps].filter(reportsCampaign);
  // With a pre-vote, only a message makes a node report its ballot.
  const campaigns = reported.some(({ sent }) => sent.length > 0) ? reported : listFirstNews(seen);
  return [...new Set(campaigns.flatMap((step) => seen.newsOf(step)))];
}

/**
 * Without such events, a campaign is the first news. But that may only forward a request, so the
 * other news that a timer sends next counts too, and then replaces what went to just one node.
 */
function listFirstNews(seen: Observations): WatchedStep[] {
  const isRare = isRareHousekeeping(seen);
  const newsByBeginning = listBeginnings(seen).map((steps) =>
    steps.filter(
      (step) => step.input !== 'deliver' && seen.newsOf(step).length > 0 && !isRare(step),
    ),
  );
  const first = newsByBeginning.flatMap((steps) => steps[0] ?? []);
  const mayForward = first.filter(
    (step) => step.fired === undefined || hasOneRecipient(seen, step),
  );
  const doubtfulShapes = new Set(mayForward.flatMap((step) => seen.newsOf(step)));
  const isOtherNews: StepTest = (step) =>
    step.fired !== undefined && seen.newsOf(step).some((shape) => !doubtfulShapes.has(shape));
  const next = newsByBeginning.slice(1).flatMap((steps) => steps.find(isOtherNews) ?? []);
  return next.length === 0
    ? first
    : [...first.filter((step) => !hasOneRecipient(seen, step)), ...next];
}

/** A node that calls its peers one by one reaches the others in later steps. */
function hasOneRecipient(seen: Observations, step: WatchedStep): boolean {
  const shapes = seen.newsOf(step);
  const recipients = listBeginnings(seen)
    .flat()
    .filter(({ node }) => node === step.node)
    .flatMap(({ sent, sentShapes }) => sent.filter((_, at) => shapes.includes(sentShapes[at]!)))
    .map(({ to }) => to);
  return new Set(recipients).size === 1;
}

function sendsOnlyInTrouble(seen: Observations): StepTest {
  const idleSends = seen.healthy.idle.filter(({ sent }) => sent.length > 0);
  const routineKinds = new Set(idleSends.map((step) => seen.kindOf(step)));
  const isRare = isRareHousekeeping(seen);
  return (step) =>
    reportsCampaign(step) ||
    (step.sent.length > 0 && !routineKinds.has(seen.kindOf(step)) && !isRare(step));
}

/** Its messages look like news, because it was not due while the cluster was idle. But no input sets it. */
function isRareHousekeeping(seen: Observations): StepTest {
  const timers = seen.healthy.steps.flatMap((step) => (step.fired ? [] : step.timers));
  const kindsSetByInputs = new Set(timers.map((timer) => findKind(seen.kinds, timer)));
  return (step) =>
    (step.fired?.afterMs ?? 0) > seen.idleMs && !kindsSetByInputs.has(seen.kindOf(step));
}
