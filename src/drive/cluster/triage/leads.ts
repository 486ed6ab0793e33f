/**
 * A *lead* is a passing run that needed an exception whose reason only later steps can refute. It is
 * treated like a violation of unknown impact: simplified, so that as little as possible is settled
 * when the exception applies, and then continued in many ways.
 */

import { type ExceptionId, isRefutable } from '../../../../model/rules/exceptions.js';
import { increment } from '../../../base/counts.js';
import { exceptionsIn } from '../../../check/precheck/precheck.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import type { SimulationBounds } from '../options/options.js';
import { workOf } from '../shrink/budget.js';
import { shrinkSchedule } from '../shrink/shrink.js';
import { CONTINUING_STEPS, continuationsOf } from './continuations.js';
import { classifyFailure } from './failures.js';
import { SIMPLIFYING_STEPS } from './violation-judge.js';

const MAX_LEADS_PER_EXCEPTION = 3;

/** After the first lead of an exception, leads may take this share of a search's steps. */
const LEAD_SHARE = 0.2;

export class Leads {
  private readonly followedCounts = new Map<ExceptionId, number>();
  private spentSteps = 0;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly bounds: SimulationBounds,
    private readonly progress: (text: string) => void,
  ) {}

  /** Returns true if the next run that uses this exception would be followed. */
  readonly wants = (id: ExceptionId): boolean => {
    const count = this.followedCounts.get(id) ?? 0;
    if (!isRefutable(id) || count >= MAX_LEADS_PER_EXCEPTION) return false;
    return count === 0 || this.spentSteps < LEAD_SHARE * this.harness.statistics.stepCount;
  };

  /** Returns the first continuation that violates a safety rule, if any. Throws DriverError. */
  async follow(run: ClusterRun): Promise<ClusterRun | undefined> {
    const { harness } = this;
    if (classifyFailure(run) !== null || harness.options.isLate()) return undefined;
    const id = exceptionsIn(run.cluster.recorder.summary()).find(this.wants);
    if (id === undefined) return undefined;
    increment(this.followedCounts, id);
    const stepsBefore = harness.statistics.stepCount;
    const failing = await this.continueUntilViolation(await this.simplify(run, id));
    this.spentSteps += harness.statistics.stepCount - stepsBefore;
    return failing;
  }

  private async simplify(original: ClusterRun, id: ExceptionId): Promise<ClusterRun> {
    const { harness, progress } = this;
    const { performedActions, setup } = original.cluster;
    const actions = performedActions.slice(0, firstStepWith(original, id) + 1);
    const { run, error } = await shrinkSchedule(
      harness,
      await harness.run(actions, 'rule', true, setup),
      {
        stopCondition: 'rule',
        findingOf: () => undefined,
        hasSameFailure: ({ cluster, error: failure }) =>
          failure === undefined && exceptionsIn(cluster.recorder.summary()).includes(id),
        isAtLastAction: true,
      },
      {
        isLate: harness.options.isLate,
        claimRun: (spentWork) => spentWork < SIMPLIFYING_STEPS,
        progress,
      },
    );
    if (error !== undefined) throw error;
    return run;
  }

  private async continueUntilViolation(start: ClusterRun): Promise<ClusterRun | undefined> {
    const { harness, bounds } = this;
    let work = 0;
    const progress = (): void =>
      this.progress(`continuing a run that needed an exception: ${work} steps`);
    for await (const { run } of continuationsOf(harness, bounds, [{ run: start }], progress)) {
      if (run.cluster.recorder.firstViolation !== undefined) return run;
      work += workOf(run, harness.hosts);
      if (work >= CONTINUING_STEPS) break;
    }
    return undefined;
  }
}

function firstStepWith({ cluster }: ClusterRun, id: ExceptionId): number {
  let [low, high] = [0, cluster.performedActions.length - 1];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (exceptionsIn(cluster.recorder.analyze({}, 0, middle)).includes(id)) high = middle;
    else low = middle + 1;
  }
  return low;
}
