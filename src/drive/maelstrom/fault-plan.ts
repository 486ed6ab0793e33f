/** The seeded order of a run's faults, and the time that each may take. */

import { RandomChoices } from '../../base/random-choices.js';
import type { MaelstromFaultKind } from './types.js';

/** The time that a fault and the recovery from it take if an election takes about 3 seconds. */
const NEEDED_MS: Readonly<Record<MaelstromFaultKind, number>> = {
  isolate: 6000,
  mute: 6000,
  deafen: 6000,
  split: 6000,
  'cut-links': 5000,
  pause: 6000,
  loss: 2500,
  delay: 2500,
  'stale-messages': 7000,
  'leader-churn': 11_000,
  duplicate: 2500,
  crash: 6000,
};

/**
 * With two clusters, slow nodes do not have time for every kind in both, so each cluster is sure to
 * get only these. The larger one gets both variants of `split`, which needs a minority of two nodes.
 */
const REQUIRED_KINDS: Readonly<Record<'small' | 'large', readonly MaelstromFaultKind[]>> = {
  small: ['isolate', 'deafen', 'loss', 'stale-messages', 'leader-churn', 'crash'],
  large: ['split', 'split', 'mute', 'pause', 'cut-links', 'delay', 'stale-messages', 'duplicate'],
};

/** Returns a time limit, in seconds, within which slow nodes can meet each of these faults. */
export const secondsForFaults = (kinds: readonly MaelstromFaultKind[]): number =>
  Math.ceil(kinds.reduce((sum, kind) => sum + NEEDED_MS[kind], 0) / 1000);

const MIN_FAULT_MS = 2000;
/** Streams below this one are free for other uses of the seed. */
const FIRST_PLAN_STREAM = 2 ** 32;

export interface PlannedFault {
  readonly kind: MaelstromFaultKind;
  /** How often the kind has occurred before. Each kind takes its variants in turn. */
  readonly occurrence: number;
  /** The fault's own choices, which therefore do not depend on the timing of earlier faults. */
  readonly random: RandomChoices;
  readonly maxDurationMs: number;
}

/** The faults for one cluster size: first those that it must get, then all kinds, over and over. */
export class FaultPlan {
  private readonly random: RandomChoices;
  private readonly requiredKinds: MaelstromFaultKind[];
  private furtherKinds: MaelstromFaultKind[];
  private readonly occurrences = new Map<MaelstromFaultKind, number>();
  private isTooShort: boolean | undefined;

  constructor(
    private readonly kinds: readonly MaelstromFaultKind[],
    seed: number,
    cluster: 'only' | 'small' | 'large',
  ) {
    this.random = new RandomChoices(seed, FIRST_PLAN_STREAM + Number(cluster === 'large'));
    const required =
      cluster === 'only' ? kinds : REQUIRED_KINDS[cluster].filter((kind) => kinds.includes(kind));
    // With slow nodes, the longest fault would take the time of the others, so it gets what is left.
    this.requiredKinds = this.random
      .shuffled(required)
      .sort((a, b) => Number(a === 'leader-churn') - Number(b === 'leader-churn'));
    this.furtherKinds = this.random.shuffled(kinds.filter((kind) => !required.includes(kind)));
  }

  /** The required faults that have not begun. */
  get remainingKinds(): readonly MaelstromFaultKind[] {
    return this.requiredKinds;
  }

  /** Makes up for the required faults for which an earlier cluster had no time. */
  takeOver(earlierPlan: FaultPlan): void {
    this.requiredKinds.push(...earlierPlan.requiredKinds);
  }

  /** Returns the next fault, or undefined if none fits into the remaining time. */
  next(remainingMs: number): PlannedFault | undefined {
    const isRequired = this.requiredKinds.length > 0;
    if (remainingMs < (isRequired ? MIN_FAULT_MS / 4 : MIN_FAULT_MS)) return undefined;
    if (this.furtherKinds.length === 0) this.furtherKinds = this.random.shuffled(this.kinds);
    const kind = this.requiredKinds.shift() ?? this.furtherKinds.shift();
    if (kind === undefined) return undefined;
    const occurrence = this.occurrences.get(kind) ?? 0;
    this.occurrences.set(kind, occurrence + 1);
    const reservedMs = this.requiredKinds.reduce((sum, later) => sum + NEEDED_MS[later], 0);
    const shareMs = (remainingMs * NEEDED_MS[kind]) / (NEEDED_MS[kind] + reservedMs);
    // A run that is far too short for all kinds is better spent on a few complete faults.
    this.isTooShort ??= shareMs < NEEDED_MS[kind] / 2;
    const wantedMs = this.isTooShort ? NEEDED_MS[kind] : shareMs;
    return {
      kind,
      occurrence,
      random: new RandomChoices(this.random.below(2 ** 32), 0),
      maxDurationMs: Math.min(remainingMs, Math.max(remainingMs - reservedMs, wantedMs)),
    };
  }
}
