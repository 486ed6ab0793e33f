/**
 * A deterministic simulator for clusters, in the manner of FoundationDB and TigerBeetle. It only
 * chooses schedule actions, so a failing run is replayed and shrunk like any other schedule.
 *
 * In this folder, swarm.ts draws the settings of a run, environment.ts is its network and clock,
 * clients.ts sends requests and faults.ts injects faults.
 */
import type { ClusterHarness, ClusterRun } from '../cluster/harness.js';
import type { SimulationBounds } from '../cluster/options.js';
import { SIMULATION_KILL_SHARE } from '../cluster/options.js';
import type { Finding } from '../../check/rules/finding.js';
import { driveProfileOf } from '../adapter/profiles.js';
import { Clients } from './clients.js';
import { Environment } from './environment.js';
import { FaultInjector } from './faults.js';
import { RandomChoices } from './random-choices.js';
import { drawSettings } from './swarm.js';

/** A run ends early if its nodes send messages much faster than they can be delivered. */
const MAX_MESSAGES_IN_FLIGHT = 1000;

/** Faults that prevent all progress for this long test little, so the run ends. */
const MAX_STEPS_WITHOUT_PROGRESS = 500;

/** The most requests to a single-decree cluster, which can decide only one of them. */
const MAX_SINGLE_DECREE_REQUESTS = 6;

/** Killing a process is slow, so the first runs share a part of `--max-kills`, a few kills each. */
const KILLS_PER_RUN = 2;

/** One run in this many goes to the checker even if the precheck passes it. The seed says which. */
const AUDIT_INTERVAL = 200;

function killAllowance({ hosts, options }: ClusterHarness, runNumber: number): number {
  if (hosts.caps.crash === true) return Infinity;
  const remainingKills =
    Math.floor(options.kills * SIMULATION_KILL_SHARE) - KILLS_PER_RUN * runNumber;
  return Math.min(KILLS_PER_RUN, remainingKills);
}

/**
 * Performs one simulated run, which depends only on the seed, `runNumber`, the bounds and the nodes.
 * The run stops at a consensus violation, and at its first rule violation if `stopsAt` returns true
 * for it. Throws DriverError.
 */
export async function simulateRun(
  harness: ClusterHarness,
  bounds: SimulationBounds,
  runNumber: number,
  stopsAt: (violation: Finding) => boolean = () => true,
): Promise<ClusterRun> {
  const random = new RandomChoices(harness.options.seed, runNumber);
  const profile = driveProfileOf(harness.hosts.hello);
  const settings = drawSettings(random, profile);
  const cluster = await harness.createCluster(random.pick(bounds.sizes));
  const { recorder } = cluster;
  const { actions = Infinity, crashes = Infinity, values = Infinity } = bounds;
  const { proposals = profile.isSingleDecree ? MAX_SINGLE_DECREE_REQUESTS : Infinity } = bounds;
  const steps = bounds.actions ?? settings.steps;

  const hasFailed = (): boolean =>
    recorder.consensusViolation !== undefined ||
    (recorder.firstViolation !== undefined && stopsAt(recorder.firstViolation));
  const isOver = (): boolean =>
    hasFailed() ||
    environment.stepCount >= steps ||
    environment.stepCount - faults.lastProgressStep > MAX_STEPS_WITHOUT_PROGRESS ||
    cluster.performedActions.length >= actions ||
    cluster.inFlightCount >= MAX_MESSAGES_IN_FLIGHT;
  const maxCrashes = cluster.canCrash ? Math.min(crashes, killAllowance(harness, runNumber)) : 0;
  const mayCrash = (): boolean => cluster.crashCount < maxCrashes;

  const environment: Environment = new Environment(cluster, settings, random, isOver, (step) => {
    faults.observe(step);
    clients.observe(step);
  });
  const clients = new Clients(harness, environment, settings, random, { proposals, values });
  const faults: FaultInjector = new FaultInjector(environment, clients, settings, random, mayCrash);

  while (!isOver()) {
    while (faults.isChangeDue) await faults.makeNextChange();
    if (random.chance(settings.faultRate)) await faults.injectAtRandom();
    if (random.chance(settings.requestRate)) await clients.sendRequest();
    if (await environment.advance()) continue;
    // The cluster is idle, so skip ahead to the next request, delayed message or end of a fault.
    const hasContinued =
      (random.chance(0.5) && (await clients.sendRequest())) ||
      (random.chance(0.5) && environment.endNextDelay()) ||
      (await faults.makeNextChange()) ||
      environment.endNextDelay() ||
      (await clients.sendRequestAnywhere());
    if (!hasContinued) break;
  }
  cluster.listener = undefined;
  const run = await harness.finishRun(
    cluster,
    hasFailed() || !random.chance(settings.livenessRate) ? null : random.pick(cluster.nodes),
    {
      faults: environment.faultCounts,
      virtualMs: environment.nowMs,
    },
  );
  if ((harness.options.seed + runNumber) % AUDIT_INTERVAL === 0) harness.auditPrecheck(run);
  return run;
}
