/**
 * Draws the settings of one simulated run. Each run uses only some kinds of fault, because one kind
 * often masks the bugs that another would expose (Groce et al., Swarm Testing, 2012).
 *
 * Rates and durations count steps, and latencies are relative to the nodes' own timers, so the
 * settings suit any choice of timeouts.
 */

import type { RandomChoices } from '../../../../base/random-choices.js';
import type { DriveProfile } from '../../../adapter/profiles.js';

/** The kinds of fault, each with the probability that a run uses it. */
const FAULT_SHARES = {
  isolate: 0.5,
  mute: 0.3,
  deafen: 0.15,
  split: 0.5,
  'cut-links': 0.15,
  pause: 0.2,
  crash: 0.25,
  reboot: 0.35,
  timeout: 0.3,
  'stale-messages': 0.25,
};

export type FaultKind = keyof typeof FAULT_SHARES;

const FAULT_KINDS = Object.keys(FAULT_SHARES) as FaultKind[];

/** The values from which a run draws each setting. A repeated value is more likely. */
const LONG_RUN_CHOICES = {
  /** The number of steps before the liveness phase. */
  steps: [300, 300, 600, 600, 1500],
  /** The probability that the run ends with a liveness phase. */
  livenessRate: [0.5],
  /** The mean message delay, as a fraction of the nodes' typical timer duration. */
  latency: [0.005, 0.01, 0.02, 0.02, 0.05, 0.1, 0.3],
  /** The factor by which the delays of two links may differ. */
  linkSpread: [1, 1, 10],
  /** The probabilities that a message is lost, duplicated or delayed for `delaySteps`. */
  lossRate: [0, 0.03, 0.2],
  duplicateRate: [0, 0, 0.05, 0.25],
  delayRate: [0, 0.03, 0.1],
  delaySteps: [20, 100],
  /** The probability that a message to an unreachable node arrives later instead of being lost. */
  holdRate: [0, 0, 0.3, 1],
  /** The probability of a client request in each step. */
  requestRate: [0.02, 0.05, 0.1],
  /** The probability that a request goes to the current or the previous leader. */
  leaderAffinity: [0, 0, 0.5, 0.9],
  /** The probability of a request right after an unusual step. */
  aimedRequestRate: [0, 0.3, 0.8],
  /** The probability of a request to a node that has just become unreachable. */
  strandRate: [0, 0.5, 1],
  /** For a register: the share of reads, the clients of each node and their timeout. */
  readShare: [0.3, 0.35, 0.55],
  clientsPerNode: [1, 1, 2, 4],
  patienceSteps: [30, 150],
  /** The probability of a fault in each step, and the probability that it strikes the leader. */
  faultRate: [0.005, 0.015, 0.04],
  faultAffinity: [0.3, 0.8],
  /** The probabilities of a fault at the leader, or at another node, after its unusual step. */
  leaderAimRate: [0, 0.2, 0.5, 0.9],
  followerAimRate: [0, 0, 0.05, 0.3],
  /** The mean number of steps between the unusual step and that fault. */
  aimDelaySteps: [0, 0, 4],
  /** The mean duration of a partition, pause or crash. */
  faultSteps: [20, 60, 150],
  /** The probability that a partition ends soon after a node completes a request. */
  healRate: [0, 0.1, 0.4],
  /** The probability that another node times out as soon as a node becomes unreachable. */
  takeoverRate: [0, 0.5, 1],
};

/** A single-decree cluster has one decision to make, so its runs are short and dense in faults. */
const SHORT_RUN_CHOICES: typeof LONG_RUN_CHOICES = {
  ...LONG_RUN_CHOICES,
  livenessRate: [1],
  latency: [0.02, 0.1, 0.4],
  steps: [40, 80, 120],
  delayRate: [0, 0.15, 0.35],
  delaySteps: [8, 25],
  requestRate: [0.05, 0.1, 0.3],
  leaderAffinity: [0, 0, 0.3],
  faultRate: [0, 0.03, 0.1],
  faultSteps: [5, 15, 30],
};

/** A register's history is checked at the end of a run, at a cost that grows faster than its length. */
const REGISTER_RUN_CHOICES: typeof LONG_RUN_CHOICES = {
  ...LONG_RUN_CHOICES,
  steps: [200, 300, 400, 700],
  livenessRate: [0.3],
};

export type RunSettings = Readonly<Record<keyof typeof LONG_RUN_CHOICES, number>> & {
  readonly faultKinds: readonly FaultKind[];
};

export function drawSettings(random: RandomChoices, profile: DriveProfile): RunSettings {
  const choices = profile.isSingleDecree
    ? SHORT_RUN_CHOICES
    : profile.hasMutableValue
      ? REGISTER_RUN_CHOICES
      : LONG_RUN_CHOICES;
  const numbers = random.pickEach(choices);
  const faultKinds = FAULT_KINDS.filter((kind) => random.chance(FAULT_SHARES[kind]));
  return { ...numbers, faultKinds: faultKinds.length > 0 ? faultKinds : FAULT_KINDS };
}

/** Gives a protocol that takes `slowness` times the usual steps as many requests and faults as others. */
export const slowedDown = (settings: RunSettings, slowness: number): RunSettings => ({
  ...settings,
  steps: settings.steps * slowness,
  delaySteps: settings.delaySteps * slowness,
  faultSteps: settings.faultSteps * slowness,
  requestRate: settings.requestRate / slowness,
  faultRate: settings.faultRate / slowness,
  lossRate: settings.lossRate / slowness,
  delayRate: settings.delayRate / slowness,
});
