/**
 * Compares the cluster simulator with a peer simulator on the same node modules. See
 * docs/internals/performance.md.
 */
import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { count } from '../../base/base.js';
import { ClusterHarness } from '../../drive/cluster/harness.js';
import { openHosts } from '../../drive/cluster/hosts.js';
import { CLUSTER_DEFAULTS, simulationBoundsFor } from '../../drive/cluster/options.js';
import { nodeIds } from '../../drive/cluster/schedule.js';
import type { NodeModule } from '../../drive/adapter/module/node.js';
import { LocalClusterConnection } from '../../drive/adapter/module/node.js';
import { createDisksFor, withDisks } from '../../drive/adapter/module/setup.js';
import { classifyFailure } from '../../drive/cluster/search/failures.js';
import { runNumberOf } from '../../drive/cluster/simulation/run-numbers.js';
import { simulateRun } from '../../drive/cluster/simulation/simulator.js';
import type { Disks } from '../../drive/adapter/temp-folder.js';
import type { Simulate } from './detection.js';
import { medianStepsToDetection } from './detection.js';
import { cpuSeconds } from './machine.js';
import { log, print } from './script.js';
import { median } from './statistics.js';

const USAGE =
  'usage: npm run bench:cluster -- [--detect] [--timed] [--seeds 20] [--max-steps 1000000] [--rounds 5] ' +
  'PEER [NAME=VALUE ...] MODULE ...';

interface Peer {
  readonly DEFAULTS: object;
  readonly run: (
    module: NodeModule,
    seed: number,
    options: object,
  ) => { readonly steps: number; readonly wrong?: string };
}

const CLUSTER_SIZES = [3, 5];

/** A peer has one seed for each run, so each search gets its own range of seeds. */
const PEER_SEEDS_PER_SEARCH = 1_000_000;

/** The actions in which a node handles an input. Only these count as steps. */
const STEP_ACTIONS = new Set(['deliver', 'fire', 'propose', 'restart']);

const peerSimulation =
  (peer: Peer, module: NodeModule): Simulate =>
  (seed, runNumber) => {
    const { steps, wrong } = peer.run(
      module,
      seed * PEER_SEEDS_PER_SEARCH + runNumber,
      peer.DEFAULTS,
    );
    return Promise.resolve({ steps, hasFailed: wrong !== undefined });
  };

async function ownSimulation(module: NodeModule, disks: Disks): Promise<Simulate> {
  const nodes = nodeIds(Math.max(...CLUSTER_SIZES));
  const hosts = await openHosts(nodes, () => new LocalClusterConnection(module, 'the module'));
  const bounds = simulationBoundsFor({}, CLUSTER_SIZES);
  const harnesses: ClusterHarness[] = [];
  return async (seed, index) => {
    const harness = (harnesses[seed] ??= new ClusterHarness(hosts, disks, {
      ...CLUSTER_DEFAULTS,
      seed,
    }));
    const run = await simulateRun(harness, bounds, options.timed ? index : runNumberOf(index));
    const failure = classifyFailure(run);
    let steps = run.cluster.nodes.length;
    for (const action of run.cluster.performedActions) if (STEP_ACTIONS.has(action.do)) steps++;
    return { steps, hasFailed: failure === 'safety' || failure === 'consensus' };
  };
}

/** Runs one search for a second of CPU time. */
async function stepsPerSecond(simulate: Simulate, seed: number): Promise<number> {
  const start = cpuSeconds();
  let steps = 0;
  for (let runNumber = 0; cpuSeconds() < start + 1; runNumber++)
    steps += (await simulate(seed, runNumber)).steps;
  return steps / (cpuSeconds() - start);
}

/** The simulators take turns. Two more rounds at the start let the compiler finish. */
async function compareSpeed(
  own: Simulate,
  peer: Simulate,
  roundCount: number,
): Promise<[number, number]> {
  const [ownRates, peerRates]: [number[], number[]] = [[], []];
  for (let round = 1; round <= roundCount + 2; round++) {
    ownRates.push(await stepsPerSecond(own, round));
    peerRates.push(await stepsPerSecond(peer, round));
  }
  return [median(ownRates.slice(2)), median(peerRates.slice(2))];
}

/** Modules read their settings when they are loaded, so `instance` makes each import a new one. */
async function importWith(
  path: string,
  settings: readonly string[],
  instance: number,
): Promise<NodeModule> {
  const variables = settings.map((setting) => setting.split(/=(.*)/) as [string, string]);
  for (const [name, value] of variables) process.env[name] = value;
  const module = (await import(`${pathToFileURL(path).href}?${instance}`)) as NodeModule;
  for (const [name] of variables) Reflect.deleteProperty(process.env, name);
  return module;
}

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    detect: { type: 'boolean', default: false },
    timed: { type: 'boolean', default: false },
    seeds: { type: 'string', default: '20' },
    'max-steps': { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '5' },
  },
});
const [peerPath, ...subjectWords] = positionals;
const numbers = [options.seeds, options['max-steps'], options.rounds].map(Number);
if (
  peerPath === undefined ||
  subjectWords.length === 0 ||
  !numbers.every((n) => Number.isInteger(n) && n > 0)
) {
  log(USAGE);
  process.exit(2);
}
const [seedCount, maxSteps, roundCount] = numbers as [number, number, number];
const peer = (await import(pathToFileURL(peerPath).href)) as Peer;
const format = (figure: number): string =>
  figure === Infinity ? `over ${count(maxSteps)}` : count(Math.round(figure));

print(
  options.detect ? `median steps to detection over ${seedCount} seeds` : 'steps per CPU second',
);
const settings: string[] = [];
for (const [index, word] of subjectWords.entries()) {
  if (/^\w+=/.test(word)) {
    settings.push(word);
    continue;
  }
  const module = await importWith(word, settings, index);
  const disks = createDisksFor(module);
  const [ownFigure, peerFigure] = await withDisks(disks, async (): Promise<[number, number]> => {
    const [own, other] = [await ownSimulation(module, disks), peerSimulation(peer, module)];
    return options.detect
      ? [
          await medianStepsToDetection(own, seedCount, maxSteps),
          await medianStepsToDetection(other, seedCount, maxSteps),
        ]
      : compareSpeed(own, other, roundCount);
  });
  const ratio =
    ownFigure + peerFigure < Infinity ? `, ratio ${(ownFigure / peerFigure).toFixed(2)}` : '';
  print(
    `${[...settings.splice(0), basename(word)].join(' ')}: ` +
      `paxcheck ${format(ownFigure)}, peer ${format(peerFigure)}${ratio}`,
  );
}
