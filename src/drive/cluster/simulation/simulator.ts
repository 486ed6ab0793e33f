/**
 * A deterministic simulator for clusters, in the manner of FoundationDB and TigerBeetle. It only
 * chooses schedule actions, so a failing run is replayed and shrunk like any other schedule.
 *
 * In a *timed run*, environment.ts is the network and the clock, faults.ts
 * injects faults and swarm.ts draws the settings. leaderships.ts describes a *run of short
 * leaderships*, and overtaking.ts a scripted one. In all, clients.ts sends the requests.
 */
import type { ClusterHarness, ClusterRun } from '../harness.js';
import type { SimulationBounds } from '../options.js';
import type { DrivenCluster } from '../cluster.js';
import { KILL_SHARES } from '../options.js';
import type { Finding } from '../../../check/rules/finding.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { AimedWaveNetwork } from './aimed-waves.js';
import { Clients } from './clients.js';
import { Environment } from './environment.js';
import { FaultInjector } from './faults.js';
import { RandomChoices } from '../../../base/random-choices.js';
import { drawAimedSettings, drawLeadershipSettings } from './leadership-settings.js';
import { Leaderships } from './leaderships.js';
import { OVERTAKING_CHOICES, Overtaking } from './overtaking.js';
import { RoundNetwork } from './rounds.js';
import { FIRST_AIMED_RUN, FIRST_EVEN_RUN, FIRST_LEADERSHIP_RUN, kindOf } from './run-numbers.js';
import type { NodeStep, Stepper } from './stepper.js';
import { NO_FAULTS, WaveNetwork } from './waves.js';
import { drawSettings } from './swarm.js';

/** A run ends early if its nodes send messages much faster than they can be delivered. */
const MAX_MESSAGES_IN_FLIGHT = 1000;

/**
 * Retries can double a log with each ballot. A run with this many events ends without a liveness
 * phase, long before the recorder would take the events for a faulty adapter's flood.
 */
const MAX_EVENTS = 50_000;

/** Faults that prevent all progress for this long test little, so the run ends. */
const MAX_STEPS_WITHOUT_PROGRESS = 500;

/** A run of short leaderships reaches this many steps only if its nodes are very talkative. */
const MAX_LEADERSHIP_RUN_STEPS = 1500;

/** The most requests to a single-decree cluster, which can decide only one of them. */
const MAX_SINGLE_DECREE_REQUESTS = 6;

/** Killing a process is slow, so the first runs share a part of `--max-kills`, a few kills each. */
const KILLS_PER_RUN = 2;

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

/** What all kinds of run are given. */
interface RunContext {
  readonly harness: ClusterHarness;
  readonly bounds: SimulationBounds;
  readonly runNumber: number;
  readonly random: RandomChoices;
  readonly requestLimits: { readonly proposals: number; readonly values: number };
  readonly mustStop: (cluster: DrivenCluster) => boolean;
  readonly mayCrash: (cluster: DrivenCluster) => boolean;
}

interface PerformedRun {
  readonly stepper: Stepper;
  readonly virtualMs: number;
  readonly livenessRate: number;
}

const PERFORMERS = {
  timed: performTimedRun,
  leaderships: performLeadershipRun,
  aimed: performLeadershipRun,
  overtaking: performOvertakingRun,
};

/**
 * Performs one simulated run, which depends only on the seed, `runNumber`, the bounds and the nodes.
 * The run stops at a consensus violation, and at its first rule violation if `stopsAt` returns true
 * for it. Throws DriverError.
 */
export async function simulateRun(
  harness: ClusterHarness,
  bounds: SimulationBounds,
  runNumber: number,
  stopsAt: (violation: Finding, cluster: DrivenCluster) => boolean = () => true,
): Promise<ClusterRun> {
  const random = new RandomChoices(harness.options.seed, runNumber);
  const profile = driveProfileOf(harness.hosts.hello);
  const { actions = Infinity, crashes = Infinity, values = Infinity } = bounds;
  const { proposals = profile.isSingleDecree ? MAX_SINGLE_DECREE_REQUESTS : Infinity } = bounds;
  const maxCrashes = Math.min(crashes, killAllowance(harness, runNumber));
  let endsAtViolation: boolean | undefined;
  const cannotContinue = (cluster: DrivenCluster): boolean => {
    const { recorder } = cluster;
    if (recorder.firstViolation !== undefined)
      endsAtViolation ??= stopsAt(recorder.firstViolation, cluster);
    return (
      recorder.events.length >= MAX_EVENTS ||
      recorder.shouldStop(endsAtViolation === true ? 'rule' : 'consensus')
    );
  };

  const performRun = PERFORMERS[kindOf(runNumber)];
  const { stepper, virtualMs, livenessRate } = await performRun({
    harness,
    bounds,
    runNumber,
    random,
    requestLimits: { proposals, values },
    mustStop: (cluster) =>
      cannotContinue(cluster) ||
      harness.options.isLate() ||
      cluster.performedActions.length >= actions ||
      cluster.inFlightCount >= MAX_MESSAGES_IN_FLIGHT,
    mayCrash: (cluster) => cluster.canCrash && cluster.crashCount < maxCrashes,
  });
  const { cluster, faultCounts } = stepper;
  cluster.listener = undefined;
  const run = await harness.finishRun(
    cluster,
    cannotContinue(cluster) || !random.chance(livenessRate) ? null : random.pick(cluster.nodes),
    { faults: faultCounts, virtualMs },
  );
  if ((harness.options.seed + runNumber) % AUDIT_INTERVAL === 0) harness.auditPrecheck(run);
  return run;
}

function createCluster(
  { harness, bounds, runNumber }: RunContext,
  drawnSize: number,
): Promise<DrivenCluster> {
  const { sizes, evenSize } = bounds;
  const size = runNumber >= FIRST_EVEN_RUN ? (evenSize ?? drawnSize) : drawnSize;
  return harness.createCluster(sizes.includes(size) || size === evenSize ? size : sizes[0]);
}

async function performTimedRun(context: RunContext): Promise<PerformedRun> {
  const { harness, bounds, random, requestLimits, mustStop, mayCrash } = context;
  const settings = drawSettings(random, driveProfileOf(harness.hosts.hello));
  const cluster = await createCluster(context, random.pick(bounds.sizes));
  const steps = bounds.actions ?? settings.steps;
  const isOver = (): boolean =>
    mustStop(cluster) ||
    environment.stepCount >= steps ||
    environment.stepCount - faults.lastProgressStep > MAX_STEPS_WITHOUT_PROGRESS;
  const environment: Environment = new Environment(cluster, settings, random, isOver, (step) => {
    faults.observe(step);
    clients.observe(step);
  });
  const clients = new Clients(harness, environment, settings, random, requestLimits);
  const faults: FaultInjector = new FaultInjector(environment, clients, settings, random, () =>
    mayCrash(cluster),
  );

  while (!isOver()) {
    while (faults.isChangeDue) await faults.makeNextChange();
    if (random.chance(settings.faultRate)) await faults.injectAtRandom();
    if (random.chance(settings.requestRate)) await clients.sendRequest();
    // Awaiting a plain value in every step would slow the run noticeably.
    const hasAdvanced = environment.advance();
    if (hasAdvanced === true || (await hasAdvanced)) continue;
    // The cluster is idle, so skip ahead to the next request, delayed message or end of a fault.
    const hasContinued =
      (random.chance(0.5) && (await clients.sendRequest())) ||
      (random.chance(0.5) && environment.endNextDelay()) ||
      (await faults.makeNextChange()) ||
      environment.endNextDelay() ||
      (await clients.sendRequestAnywhere());
    if (!hasContinued) break;
  }
  return {
    stepper: environment,
    virtualMs: environment.nowMs,
    livenessRate: settings.livenessRate,
  };
}

async function performLeadershipRun(context: RunContext): Promise<PerformedRun> {
  const { harness, random, requestLimits, mustStop, mayCrash } = context;
  const isAimed = kindOf(context.runNumber) === 'aimed';
  const draw = isAimed ? drawAimedSettings : drawLeadershipSettings;
  const settings = draw(random, driveProfileOf(harness.hosts.hello));
  const { nodeCount, livenessRate } = settings;
  const cluster = await createCluster(context, nodeCount);
  const isOver = (): boolean => mustStop(cluster) || network.stepCount >= MAX_LEADERSHIP_RUN_STEPS;
  const observe = (step: NodeStep): void => {
    leaderships.observe(step);
    clients.observe(step);
  };
  const network: WaveNetwork = isAimed
    ? new AimedWaveNetwork(cluster, settings, random, isOver, observe, () => mayCrash(cluster))
    : new WaveNetwork(cluster, settings, random, isOver, observe);
  const clients = new Clients(harness, network, settings, random, requestLimits);
  const leaderships = new Leaderships(network, clients, settings, random, () => mayCrash(cluster));
  await leaderships.run();
  return { stepper: network, virtualMs: cluster.nowMs, livenessRate };
}

async function performOvertakingRun(context: RunContext): Promise<PerformedRun> {
  const { harness, random, requestLimits, mustStop, mayCrash } = context;
  const settings = random.pickEach(OVERTAKING_CHOICES);
  const cluster = await createCluster(context, settings.nodeCount);
  const isOver = (): boolean => mustStop(cluster) || network.stepCount >= MAX_LEADERSHIP_RUN_STEPS;
  const network: RoundNetwork = new RoundNetwork(cluster, NO_FAULTS, random, isOver, (step) => {
    network.noteStep(step);
    clients.observe(step);
  });
  network.waitsForAll = random.chance(settings.waitsForAllRate);
  const clients = new Clients(harness, network, settings, random, requestLimits);
  await new Overtaking(network, clients, settings, random, () => mayCrash(cluster)).run();
  return { stepper: network, virtualMs: cluster.nowMs, livenessRate: 0 };
}
