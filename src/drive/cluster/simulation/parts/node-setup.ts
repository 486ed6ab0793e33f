/** Draws the seed and the settings of a simulated run's nodes. */
import { RandomChoices } from '../../../../base/random-choices.js';
import type { RunSetup } from '../../../../report/schedule/schedule.js';
import type { ClusterHarness } from '../../harness.js';
import { CRASH_FREE_OFFSET, FIRST_VARIED_RUN, streamOf } from '../run-id.js';

/** The defaults matter most, and with many settings a draw would hardly ever give all of them. */
const DEFAULT_SETTINGS_SHARE = 0.25;

const SEED_COUNT = 2 ** 31;

export function drawNodeSetup(
  { options, hosts }: ClusterHarness,
  fullRunNumber: number,
): Partial<RunSetup> {
  if (fullRunNumber < FIRST_VARIED_RUN) return {};
  const random = new RandomChoices(
    options.seed,
    streamOf('nodeSetup', fullRunNumber % CRASH_FREE_OFFSET),
  );
  const seed = random.below(SEED_COUNT);
  return hosts.caps.settings !== true || random.chance(DEFAULT_SETTINGS_SHARE)
    ? { seed }
    : { seed, settings: { seed: random.below(SEED_COUNT) } };
}
