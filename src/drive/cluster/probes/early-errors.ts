/**
 * An uncaught error in a run with early faults is excused if a node also dies when it cannot join.
 * That probe can take more steps than all others together, so it waits until its answer is needed.
 */

import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { addUncaught } from '../progress/statistics.js';
import { findFatalError } from './start-probe.js';

export class EarlyErrors {
  private answer: 'excused' | 'counted' | 'out of time' | undefined;

  /** `onFailure` gets a run of the probe that a node's failure has ended. */
  constructor(
    private readonly harness: ClusterHarness,
    private readonly onFailure: (run: ClusterRun) => Promise<void>,
  ) {}

  /** True if the time limit has ended the probe, so that these errors cannot be judged. */
  get wasCutShort(): boolean {
    return this.answer === 'out of time';
  }

  /** Adds those that the harness holds to its statistics, unless they are excused. Throws DriverError. */
  async judge(): Promise<void> {
    const errors = this.harness.takeEarlyErrors();
    if (errors.length > 0) await this.probe();
    if (this.answer === 'counted')
      for (const error of errors) addUncaught(this.harness.statistics, error);
  }

  /** Learns the trait `fatalError`, once. Throws DriverError. */
  async probe(): Promise<void> {
    const { harness } = this;
    const { joining } = harness.traits;
    if (joining === undefined || this.answer !== undefined) return;
    const outcome = await harness.attempt(() => findFatalError(harness));
    if (typeof outcome === 'string') {
      this.answer = 'excused';
      harness.traits = { ...harness.traits, joining: { ...joining, fatalError: outcome } };
      return;
    }
    this.answer = harness.options.isLate() ? 'out of time' : 'counted';
    if (outcome !== undefined) await this.onFailure(outcome);
  }
}
