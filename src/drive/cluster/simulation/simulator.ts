/**
 * A deterministic simulator for clusters, in the manner of FoundationDB and TigerBeetle. It only
 * chooses schedule actions, so a failing run is replayed and shrunk like any other schedule.
 */
import type { ClusterHarness, ClusterRun, Outage, SearchSetup } from '../harness.js';
import type { SimulationBounds } from '../options.js';
import type { DrivenCluster } from '../cluster.js';
import { KILL_SHARES } from '../options.js';
import type { Finding } from '../../../check/rules/finding.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { RandomChoices } from '../../../base/random-choices.js';
import { drawNodeSetup } from './parts/node-setup.js';
import { NodeTime, drawTimeFaults } from './node-time.js';
import { UNWATCHED } from '../timer-roles.js';
import { Clients } from './clients.js';
import { startFaults } from './parts/parts.js';
import { raceLease } from './parts/lease-takeovers.js';
import { Network } from './network.js';
import { OPERATED_SHARE, Operator } from './parts/operator.js';
import { drawOutage } from './policies/rolling.js';
import { PLANNERS, withoutResult } from './policies/policies.js';
import type { RunKind } from './run-id.js';
import {
  CRASH_FREE_OFFSET,
  FIRST_AIMED_RUN,
  FIRST_EVEN_RUN,
  FIRST_LEADERSHIP_RUN,
  FIRST_VARIED_RUN,
  FIRST_WATCHED_RUN,
  kindOf,
  streamOf,
} from './run-id.js';
import { Stage } from './policies/stage.js';
import { commandLaggard } from './policies/successions.js';

/** A run ends early if its nodes send messages much faster than they can be delivered. */
const MAX_MESSAGES_IN_FLIGHT = 1000;

/**
 * Retries can double a log with each ballot. A run with this many events ends without a liveness
 * phase, long before the recorder would take the events for a faulty adapter's flood.
 */
const MAX_EVENTS = 50_000;

/** The most requests to a single-decree cluster, which can decide only one of them. */
const MAX_SINGLE_DECREE_REQUESTS = 6;

/** Killing a process is slow, so the first runs share a part of `--max-kills`, a few kills each. */
const KILLS_PER_RUN = 2;

/** With commands or catching up, this share of the runs without a liveness phase gets one too. */
const CATCH_UP_RATE = 0.5;

/** Of the remaining runs, this share ends with a minority down. */
const OUTAGE_RATE = 0.4;

/** Of the runs with commands, this share plays a script for them instead of its own policy. */
const SCRIPTED_COMMAND_SHARE = 0.15;

/** Likewise for nodes that may hold a lease. */
const LEASE_RACE_SHARE = 0.2;

/** One run in this many goes to the checker even if the precheck passes it. The seed says which. */
const AUDIT_INTERVAL = 200;

function killAllowance({ hosts, options }: ClusterHarness, runNumber: number): number {
  if (hosts.caps.crash === true) return Infinity;
  // The other runs use up the limit, and a smaller share would change them.
  if (runNumber >= FIRST_AIMED_RUN) return 0;
  const [share, earlierRuns] =
    kindOf(runNumber) === 'leaderships'
      ? [KILL_SHARES.leadershipRuns, runNumber - FIRST_LEADERSHIP_RUN]
      : [KILL_SHARES.timedRuns, runNumber];
  return Math.min(KILLS_PER_RUN, Math.floor(options.kills * share) - KILLS_PER_RUN * earlierRuns);
}

/** The phases of a rolling run need new values, but only a liveness check may exceed the user's bounds. */
function kindWithin({ options }: ClusterHarness, bounds: SimulationBounds, kind: RunKind): RunKind {
  const limitsRequests = bounds.values !== undefined || bounds.proposals !== undefined;
  return kind === 'rolling' && options.quietSteps === 0 && limitsRequests ? 'timed' : kind;
}

function sizeOf({ sizes, evenSize }: SimulationBounds, runNumber: number, drawn: number): number {
  const size = runNumber >= FIRST_EVEN_RUN ? (evenSize ?? drawn) : drawn;
  return sizes.includes(size) || size === evenSize ? size : sizes[0]!;
}

interface RunHooks {
  readonly setup?: Partial<SearchSetup>;
  readonly stopsAt?: (violation: Finding, cluster: DrivenCluster) => boolean;
  readonly onRunStart?: (cluster: DrivenCluster) => void;
  readonly isViolationKnown?: DrivenCluster['isViolationKnown'];
}

/**
 * Performs one simulated run, which depends only on the seed, its number, the bounds and the nodes.
 * The run stops at a consensus violation, and at its first rule violation if `stopsAt` returns true
 * for it. Throws DriverError.
 */
export async function simulateRun(
  harness: ClusterHarness,
  bounds: SimulationBounds,
  fullRunNumber: number,
  { setup, stopsAt = () => true, onRunStart, isViolationKnown }: RunHooks = {},
): Promise<ClusterRun> {
  const { seed } = harness.options;
  const runNumber = fullRunNumber % CRASH_FREE_OFFSET;
  const isCrashFree = fullRunNumber % FIRST_WATCHED_RUN >= CRASH_FREE_OFFSET;
  const random = new RandomChoices(seed, runNumber);
  const profile = driveProfileOf(harness.hosts.hello);
  const { actions = Infinity, crashes = Infinity, values = Infinity } = bounds;
  const { proposals = profile.isSingleDecree ? MAX_SINGLE_DECREE_REQUESTS : Infinity } = bounds;
  const maxCrashes = isCrashFree ? 0 : Math.min(crashes, killAllowance(harness, runNumber));
  const kind = kindWithin(harness, bounds, kindOf(fullRunNumber));
  const plan = PLANNERS[kind](random, profile, bounds, fullRunNumber);
  const operatorRandom = new RandomChoices(seed, streamOf('operator', runNumber));
  const isOperated =
    Boolean(harness.hosts.hello.commands?.length) && operatorRandom.chance(OPERATED_SHARE);
  // Members can only come and go if there is room.
  const nodeCount = isOperated
    ? Math.max(plan.nodeCount, operatorRandom.pick([3, 4, 5]))
    : plan.nodeCount;
  const cluster = await harness.createCluster({
    nodes: sizeOf(bounds, runNumber, nodeCount),
    ...drawNodeSetup(harness, fullRunNumber),
    ...setup,
  });
  cluster.isViolationKnown = isViolationKnown;
  onRunStart?.(cluster);
  let endsAtViolation: boolean | undefined;
  const cannotContinue = (): boolean => {
    const { recorder } = cluster;
    if (recorder.firstViolation !== undefined)
      endsAtViolation ??= stopsAt(recorder.firstViolation, cluster);
    return (
      recorder.events.length >= MAX_EVENTS ||
      recorder.shouldStop(endsAtViolation === true ? 'rule' : 'consensus')
    );
  };
  const mustStop = (): boolean =>
    cannotContinue() ||
    harness.options.isLate() ||
    cluster.performedActions.length >= actions ||
    cluster.inFlightCount >= MAX_MESSAGES_IN_FLIGHT;

  const time = new NodeTime(
    cluster,
    fullRunNumber < FIRST_WATCHED_RUN ? UNWATCHED : harness.traits.timers,
    drawTimeFaults(new RandomChoices(seed, streamOf('time', runNumber))),
  );
  const network = new Network(cluster, random, time, mustStop, maxCrashes);
  const clients = new Clients(harness, network, plan, { proposals, values });
  if (fullRunNumber >= FIRST_VARIED_RUN)
    clients.retryOldRequests(new RandomChoices(seed, streamOf('oldRetries', runNumber)));
  startFaults(network, clients, seed, fullRunNumber);
  const drawScript = (): ((stage: Stage) => Promise<void>) | undefined => {
    if (kind === 'rolling') return undefined;
    if (isOperated && operatorRandom.chance(SCRIPTED_COMMAND_SHARE)) return commandLaggard;
    return clients.mayMeetLease && random.chance(LEASE_RACE_SHARE) ? raceLease : undefined;
  };
  const script = drawScript();
  const operator = isOperated && !script ? new Operator(network, operatorRandom) : undefined;
  if (operator !== undefined) network.afterStep(operator.afterStep);
  const play = script
    ? withoutResult(script(new Stage(network, clients, harness.traits)))
    : plan.play(network, clients, harness, operator);
  const { stall, virtualMs = cluster.nowMs } = await play;
  cluster.endFaults();
  const catchUpRate = harness.traits.catchesUp || isOperated ? CATCH_UP_RATE : 0;
  const drawEnding = (): string | Outage | null => {
    if (cannotContinue()) return null;
    const endingRandom = new RandomChoices(seed, streamOf('catchUp', runNumber));
    if (random.chance(plan.livenessRate ?? 0) || endingRandom.chance(catchUpRate))
      return random.pick(cluster.nodes);
    if (fullRunNumber < FIRST_VARIED_RUN || !endingRandom.chance(OUTAGE_RATE)) return null;
    const { outage, isBinding } = drawOutage(harness, network, endingRandom);
    return isBinding ? outage : null;
  };
  const ending = stall ?? drawEnding();
  const run = await harness.finishRun(cluster, ending, {
    kind,
    faults: network.faultCounts,
    virtualMs,
  });
  if ((seed + runNumber) % AUDIT_INTERVAL === 0) harness.auditPrecheck(run);
  return run;
}
