/**
 * Draws the settings of one simulated run. Each run uses only some kinds of fault, because one kind
 * often masks the bugs that another would expose (Groce et al., Swarm Testing, 2012).
 *
 * Rates and durations count steps, and latencies are relative to the nodes' own timers, so the
 * settings suit any choice of timeouts.
 */
import type { DriveProfile } from '../adapter/profiles.js';
import type { RandomChoices } from './random-choices.js';

export const FAULT_KINDS = [
  'isolate',
  'mute',
  'deafen',
  'split',
  'cut-links',
  'pause',
  'crash',
  'reboot',
  'timeout',
  'stale-messages',
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

/** The values from which a run draws each setting. A repeated value is more likely. */
export const LONG_RUN_CHOICES = {
  /** The number of steps before the liveness phase. */
  steps: [300, 600, 1000],
  /** The mean message delay, as a fraction of the nodes' typical timer duration. */
  latency: [0.02, 0.1, 0.4],
  /** The factor by which the delays of two links may differ. */
  linkSpread: [1, 1, 10],
  /** The probabilities that a message is lost, duplicated or delayed for `delaySteps`. */
  lossRate: [0, 0.03, 0.2],
  duplicateRate: [0, 0.05, 0.25],
  delayRate: [0, 0.05, 0.2],
  delaySteps: [20, 100],
  /** The probability that a message to an unreachable node arrives later instead of being lost. */
  holdRate: [0, 0.5, 1],
  /** The probability of a client request in each step. */
  requestRate: [0.03, 0.08, 0.2],
  /** The probability that a request goes to a node that recently acted as a leader. */
  leaderAffinity: [0, 0.5, 0.9],
  /** The probability of a fault at a random node in each step. */
  faultRate: [0.005, 0.02, 0.05],
  /** The probability of a fault at a node that has just done something unusual. */
  aimRate: [0, 0.3, 0.8],
  /** The mean number of steps between the unusual step and that fault. */
  aimDelaySteps: [0, 0, 4],
  /** The mean duration of a partition, pause or crash. */
  faultSteps: [15, 50, 150],
  /** The probability that another node times out as soon as a node becomes unreachable. */
  takeoverRate: [0, 0.5, 1],
};

/** A single-decree cluster has one decision to make, so its runs are short and dense in faults. */
const SHORT_RUN_CHOICES: typeof LONG_RUN_CHOICES = {
  ...LONG_RUN_CHOICES,
  steps: [40, 80, 120],
  delayRate: [0, 0.15, 0.35],
  delaySteps: [8, 25],
  requestRate: [0.05, 0.1, 0.3],
  leaderAffinity: [0, 0, 0.3],
  faultRate: [0, 0.03, 0.1],
  faultSteps: [5, 15, 30],
};

export type RunSettings = Readonly<Record<keyof typeof LONG_RUN_CHOICES, number>> & {
  readonly faultKinds: readonly FaultKind[];
};

export function drawSettings(random: RandomChoices, profile: DriveProfile): RunSettings {
  const choices = profile.isSingleDecree ? SHORT_RUN_CHOICES : LONG_RUN_CHOICES;
  const numbers = Object.fromEntries(
    Object.entries(choices).map(([name, values]) => [name, random.pick(values)]),
  ) as Record<keyof typeof choices, number>;
  const certainKind = random.pick(FAULT_KINDS);
  return {
    ...numbers,
    faultKinds: FAULT_KINDS.filter((kind) => kind === certainKind || random.chance(0.35)),
  };
}
