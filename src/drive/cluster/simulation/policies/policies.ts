/** The kinds of simulated run. Each draws its settings, and then plays its policy on the network. */
import type { RandomChoices } from '../../../../base/random-choices.js';
import type { DriveProfile } from '../../../adapter/profiles.js';
import type { ClusterHarness, Stall } from '../../harness.js';
import type { SimulationBounds } from '../../options.js';
import { AimedWaves } from './aimed-waves.js';
import type { Clients, ClientSettings } from '../clients.js';
import { SCRIPTED_CLIENTS } from '../clients.js';
import { TimedRun } from './timed.js';
import { drawAimedSettings, drawLeadershipSettings } from './leadership-settings.js';
import { Leaderships } from './leaderships.js';
import type { Network } from '../network.js';
import type { Operator } from '../parts/operator.js';
import { OVERTAKING_CHOICES, overtake } from './overtaking.js';
import { RollingOutages } from './rolling.js';
import type { RunKind } from '../run-id.js';
import { FIRST_VARIED_RUN } from '../run-id.js';
import { Stage } from './stage.js';
import { contestElection, deposeLeader, electLaggard, splitBetweenRivals } from './successions.js';
import { drawSettings } from './swarm.js';
import { Waves } from './waves.js';

interface PlayResult {
  /** The time that has passed, if the policy has a clock of its own. */
  readonly virtualMs?: number;
  /** Set if one of the policy's own liveness phases has failed. */
  readonly stall?: Stall | undefined;
}

export const withoutResult = (play: Promise<void>): Promise<PlayResult> => play.then(() => ({}));

interface RunPlan extends ClientSettings {
  readonly nodeCount: number;
  /** The probability that the run ends with a liveness phase. */
  readonly livenessRate?: number;
  readonly play: (
    network: Network,
    clients: Clients,
    harness: ClusterHarness,
    operator: Operator | undefined,
  ) => Promise<PlayResult>;
}

type Planner = (
  random: RandomChoices,
  profile: DriveProfile,
  bounds: SimulationBounds,
  runNumber: number,
) => RunPlan;

const scripted =
  (
    script: (stage: Stage, runNumber: number) => Promise<void>,
    nodeCount: readonly number[],
  ): Planner =>
  (random, _profile, _bounds, runNumber) => ({
    ...random.pickEach({ ...SCRIPTED_CLIENTS, nodeCount }),
    play: (network, clients, { traits }) =>
      withoutResult(script(new Stage(network, clients, traits), runNumber)),
  });

export const PLANNERS: Readonly<Record<RunKind, Planner>> = {
  timed(random, profile, { actions, sizes }) {
    const drawn = drawSettings(random, profile);
    const settings = { ...drawn, steps: actions ?? drawn.steps, nodeCount: random.pick(sizes) };
    return {
      ...settings,
      play: async (network, clients) => ({
        virtualMs: await new TimedRun(network, clients, settings).run(),
      }),
    };
  },
  leaderships(random, profile) {
    const settings = drawLeadershipSettings(random, profile);
    return {
      ...settings,
      play: (network, clients) =>
        withoutResult(new Leaderships(new Waves(network, settings), clients, settings).run()),
    };
  },
  aimed(random, profile, _bounds, runNumber) {
    const settings = drawAimedSettings(random, profile, runNumber);
    return {
      ...settings,
      play: (network, clients) =>
        withoutResult(new Leaderships(new AimedWaves(network, settings), clients, settings).run()),
    };
  },
  overtaking(random) {
    const settings = random.pickEach(OVERTAKING_CHOICES);
    return {
      ...settings,
      play: (network, clients) => withoutResult(overtake(network, clients, settings)),
    };
  },
  rolling: (random) => ({
    ...random.pickEach({ ...SCRIPTED_CLIENTS, nodeCount: [3, 3, 3, 5] }),
    livenessRate: 1,
    play: async (network, clients, harness, operator) => ({
      stall: await new RollingOutages(harness, network, clients, operator).run(),
    }),
  }),
  deposed: scripted(deposeLeader, [3, 3, 3, 5]),
  laggard: scripted(electLaggard, [3, 5]),
  rivals: scripted(
    async (stage, runNumber) => {
      await splitBetweenRivals(stage);
      if (runNumber >= FIRST_VARIED_RUN && stage.random.chance(0.5)) await contestElection(stage);
    },
    [3, 4, 4, 4, 5],
  ),
};
