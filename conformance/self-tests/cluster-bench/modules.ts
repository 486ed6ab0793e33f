/** Times the cluster simulator on node modules, against the baseline simulator or against itself. */

import { count } from '../../../src/base/base.js';
import { type NodeModule, LocalClusterConnection } from '../../../src/drive/adapter/module/node.js';
import { createDisksFor, withDisks } from '../../../src/drive/adapter/module/setup.js';
import type { Disks } from '../../../src/drive/adapter/temp-folder.js';
import { ClusterHarness } from '../../../src/drive/cluster/harness/harness.js';
import {
  CLUSTER_DEFAULTS,
  simulationBoundsFor,
} from '../../../src/drive/cluster/options/options.js';
import { openHosts } from '../../../src/drive/cluster/run/hosts.js';
import { runNumberOf } from '../../../src/drive/cluster/simulation/mix.js';
import { numberRun } from '../../../src/drive/cluster/simulation/run-id.js';
import { simulateRun } from '../../../src/drive/cluster/simulation/simulator.js';
import { classifyFailure } from '../../../src/drive/cluster/triage/failures.js';
import { nodeIds } from '../../../src/schedule/schedule.js';
import { cpuSeconds } from '../../../src/tools/bench/machine.js';
import { median } from '../../../src/tools/bench/statistics.js';
import { BaselineRun } from './baseline.js';
import { type Simulate, medianStepsToDetection } from './detection.js';

interface ComparisonOptions {
  /** Measures the steps to the first failure instead of the speed. */
  readonly detect: boolean;
  /** Limits paxcheck to its timed runs. */
  readonly timed: boolean;
  readonly seedCount: number;
  readonly maxSteps: number;
  readonly roundCount: number;
}

const ROUND_CPU_SECONDS = 2;

/** These rounds do not count. They let the compiler finish, which takes about 8 CPU seconds. */
const WARM_UP_ROUNDS = 4;

const CLUSTER_SIZES = [3, 5];

/** The actions in which a node handles an input. Only these count as steps. */
const STEP_ACTIONS = new Set(['deliver', 'fire', 'propose', 'restart']);

async function ownSimulation(
  module: NodeModule,
  disks: Disks,
  isTimed: boolean,
): Promise<Simulate> {
  const nodes = nodeIds(Math.max(...CLUSTER_SIZES));
  const hosts = await openHosts(nodes, () => new LocalClusterConnection(module, 'the module'));
  const bounds = simulationBoundsFor({}, CLUSTER_SIZES);
  const harnesses: ClusterHarness[] = [];
  return async (seed, index) => {
    const harness = (harnesses[seed] ??= new ClusterHarness(hosts, disks, {
      ...CLUSTER_DEFAULTS,
      seed,
    }));
    const run = await simulateRun(
      harness,
      bounds,
      isTimed ? numberRun({ index }) : runNumberOf(index),
    );
    const failure = classifyFailure(run);
    let steps = run.cluster.nodes.length;
    for (const action of run.cluster.performedActions) if (STEP_ACTIONS.has(action.do)) steps++;
    return { steps, hasFailed: failure === 'safety' || failure === 'consensus' };
  };
}

/** Runs one search for one round. */
async function stepsPerSecond(simulate: Simulate, seed: number): Promise<number> {
  const start = cpuSeconds();
  let steps = 0;
  for (let runNumber = 0; cpuSeconds() < start + ROUND_CPU_SECONDS; runNumber++)
    steps += (await simulate(seed, runNumber)).steps;
  return steps / (cpuSeconds() - start);
}

/** The simulators take turns. */
async function compareSpeed(
  own: Simulate,
  baseline: Simulate,
  roundCount: number,
): Promise<[number, number]> {
  const [ownRates, baselineRates]: [number[], number[]] = [[], []];
  for (let round = 1; round <= WARM_UP_ROUNDS + roundCount; round++) {
    ownRates.push(await stepsPerSecond(own, round));
    baselineRates.push(await stepsPerSecond(baseline, round));
  }
  return [median(ownRates.slice(WARM_UP_ROUNDS)), median(baselineRates.slice(WARM_UP_ROUNDS))];
}

/** Returns what it costs a node to report all its events instead of only its outcomes, as text. */
export async function compareWithOutcomes(
  module: NodeModule,
  outcomesModule: NodeModule,
  { timed, roundCount }: ComparisonOptions,
): Promise<string> {
  const [disks, outcomesDisks] = [createDisksFor(module), createDisksFor(outcomesModule)];
  const [eventsRate, outcomesRate] = await withDisks(disks, () =>
    withDisks(outcomesDisks, async () =>
      compareSpeed(
        await ownSimulation(module, disks, timed),
        await ownSimulation(outcomesModule, outcomesDisks, timed),
        roundCount,
      ),
    ),
  );
  return (
    `five events ${count(Math.round(eventsRate))}, outcomes ${count(Math.round(outcomesRate))}, ` +
    `ratio of CPU times ${(outcomesRate / eventsRate).toFixed(2)}`
  );
}

/** Returns both simulators' figures and their ratio, as text. */
export async function compareWithBaseline(
  module: NodeModule,
  { detect, timed, seedCount, maxSteps, roundCount }: ComparisonOptions,
): Promise<string> {
  const disks = createDisksFor(module);
  const baseline: Simulate = (seed, runNumber) =>
    Promise.resolve(new BaselineRun(module, seed, runNumber).perform());
  const [ownFigure, baselineFigure] = await withDisks<[number, number]>(disks, async () => {
    const own = await ownSimulation(module, disks, timed);
    return detect
      ? [
          await medianStepsToDetection(own, seedCount, maxSteps),
          await medianStepsToDetection(baseline, seedCount, maxSteps),
        ]
      : compareSpeed(own, baseline, roundCount);
  });
  const format = (figure: number): string =>
    figure === Infinity ? `over ${count(maxSteps)}` : count(Math.round(figure));
  const ratio =
    ownFigure + baselineFigure < Infinity
      ? `, ratio ${(ownFigure / baselineFigure).toFixed(2)}`
      : '';
  return `paxcheck ${format(ownFigure)}, baseline ${format(baselineFigure)}${ratio}`;
}
