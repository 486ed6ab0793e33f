/**
 * Decides whether the nodes' violations of safety rules are unsafe. The verdict depends on this, so
 * every bound here counts work, and the user's limits on shrinking do not apply.
 */

import type { ImpactSearchLimits } from '../../../check/diagnosis/impact-search.js';
import type { Finding } from '../../../check/rules/finding.js';
import type { ClusterHarness } from '../harness/harness.js';
import type { SimulationBounds } from '../options/options.js';
import type { ShrinkTarget } from '../shrink/shrink.js';
import { continuationsOf } from './continuations.js';
import {
  type Failure,
  type GroupOf,
  type JudgedFailure,
  firstFindingPerRule,
  isUnsafe,
  judgeFailure,
  quickLimits,
  showingProgress,
  shrinkFailure,
  violationSignature,
  violationTarget,
  withinGroup,
} from './failures.js';

/** The simulated runs and the other runs each have this many violations of a rule examined. */
const MAX_SAMPLES_PER_RULE = 8;
/** The steps for simplifying one sample. */
export const SIMPLIFYING_STEPS = 10_000;

/** Two runs that end at a violation which is not known to be unsafe. */
interface Sample {
  readonly original: Failure;
  readonly simplified: JudgedFailure;
}

export class ViolationJudge {
  private readonly signaturesByGroup = new Map<string, Set<string>>();
  private readonly samples: Sample[] = [];
  private spentSteps = 0;
  /** The violation that `examine` is working on, in the shortest run so far. */
  private current: Failure | undefined;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly bounds: SimulationBounds,
    private readonly progress: (text: string) => void,
    private readonly groupOf: GroupOf,
  ) {}

  /** The violations whose safety impact is still unknown. */
  get pendingViolations(): JudgedFailure[] {
    return this.samples.map(({ simplified }) => simplified);
  }

  /** Judges the violation whose examination is being interrupted, if there is one. */
  judgeCurrent(): JudgedFailure | undefined {
    const judged = this.current && judgeFailure(this.current, quickLimits(this.harness.options));
    return judged === undefined || isUnsafe(judged) ? judged : { ...judged, isUnfinished: true };
  }

  /** Takes a quick look at a run during the search. Returns an unsafe run, if it finds one. */
  async examine(failure: Failure): Promise<JudgedFailure | undefined> {
    const violations = firstFindingPerRule(failure.run).filter((violation) =>
      this.claimSample(failure, violation),
    );
    if (violations.length === 0) return undefined;
    this.current = failure;
    const stepsBefore = this.harness.statistics.stepCount;
    const judged = judgeFailure(failure, quickLimits(this.limits));
    let unsafe = isUnsafe(judged) ? judged : undefined;
    for (const violation of violations) unsafe ??= await this.examineSimplified(failure, violation);
    this.spentSteps += this.harness.statistics.stepCount - stepsBefore;
    this.current = undefined;
    return unsafe;
  }

  /** Yields the most severe violation since the last call, for each group that is still open. */
  async *conclude(isOpen: (group: string) => boolean): AsyncGenerator<JudgedFailure> {
    const samples = [...this.samples].sort(
      (a, b) => a.simplified.run.actions.length - b.simplified.run.actions.length,
    );
    const groups = samples.map(({ simplified }) => this.groupOf(simplified));
    for (const group of new Set(groups))
      if (isOpen(group))
        yield await this.findWorst(samples.filter((_, index) => groups[index] === group));
    this.samples.length = 0;
  }

  /**
   * The violations are harmless only if both the real nodes and the model checker have continued
   * each without a safety failure.
   */
  private async findWorst(samples: readonly Sample[]): Promise<JudgedFailure> {
    const { options } = this.harness;
    const unsafe = await this.searchOnwards(
      samples.flatMap(({ original, simplified }) => [simplified, original]),
    );
    if (unsafe !== undefined) return unsafe;
    let undetermined: JudgedFailure | undefined;
    let shortest: JudgedFailure | undefined;
    // Most original runs have too many ballots for a complete search of the model.
    for (const { simplified } of samples) {
      const judged = judgeFailure(simplified, this.limits);
      if (judged.result.verdict === 'unsafe') return judged;
      if (judged.result.verdict !== 'deviates') undetermined ??= judged;
      shortest ??= judged;
      if (options.isLate()) return undetermined ?? { ...shortest, isUnfinished: true };
    }
    return undetermined ?? shortest!;
  }

  /**
   * A frequent violation must not starve the search. After the first of its rule, one is examined
   * only if its circumstances are new, and most steps so far went into the search.
   */
  private claimSample(failure: Failure, violation: Finding): boolean {
    const { run, simulatedRun } = failure;
    const group = `${this.groupOf(failure)} ${violation.rule} ${simulatedRun === undefined}`;
    const signatures = this.signaturesByGroup.get(group) ?? new Set<string>();
    const { size } = signatures;
    const isOverBudget =
      this.spentSteps > SIMPLIFYING_STEPS + this.harness.statistics.stepCount / 4;
    if (size >= MAX_SAMPLES_PER_RULE || (size > 0 && isOverBudget)) return false;
    this.signaturesByGroup.set(group, signatures.add(violationSignature(run, violation)));
    return signatures.size > size;
  }

  /** A shorter run may be unsafe, because fewer values are decided when its violation occurs. */
  private async examineSimplified(
    failure: Failure,
    violation: Finding,
  ): Promise<JudgedFailure | undefined> {
    const anyGroup = violationTarget(failure.run, violation.rule);
    // A later violation may be another bug, which shows once the first violation is removed.
    const isFirst = violation.rule === failure.run.cluster.recorder.firstViolation?.rule;
    const sameRule = isFirst ? withinGroup(anyGroup, failure, this.groupOf) : anyGroup;
    const signature = violationSignature(failure.run, violation);
    const sameSignature: ShrinkTarget = {
      ...sameRule,
      hasSameFailure: (run) =>
        sameRule.hasSameFailure(run) &&
        violationSignature(run, sameRule.findingOf(run)!) === signature,
    };
    const original = await this.simplify(failure, sameRule, 0);
    let simplified: JudgedFailure | undefined;
    // The signature counts the proposed values, so keeping it would keep a simulated run long.
    const targets = failure.simulatedRun === undefined ? [sameSignature, sameRule] : [sameRule];
    for (const target of targets) {
      const shorter = await this.simplify(simplified ?? original, target, SIMPLIFYING_STEPS);
      simplified = judgeFailure(shorter, quickLimits(this.limits));
      if (isUnsafe(simplified)) return simplified;
    }
    this.samples.push({ original, simplified: simplified! });
    return undefined;
  }

  /** With no steps, only cuts the run off at its violation. Throws DriverError. */
  private async simplify(failure: Failure, target: ShrinkTarget, steps: number): Promise<Failure> {
    const { harness, progress } = this;
    const lastStep = harness.statistics.stepCount + steps;
    const { shrunk, error } = await shrinkFailure(
      harness,
      failure,
      target,
      {
        isLate: harness.options.isLate,
        claimRun: () => harness.statistics.stepCount < lastStep,
        progress,
      },
      (shorter) => void (this.current = shorter),
    );
    if (error !== undefined) throw error;
    return shrunk;
  }

  private get limits(): ImpactSearchLimits {
    return showingProgress(this.harness.options, this.progress);
  }

  /** Continues the runs in turn, until a run violates consensus. */
  private async searchOnwards(failures: readonly Failure[]): Promise<JudgedFailure | undefined> {
    const { harness, bounds, progress } = this;
    const continuations = continuationsOf(harness, bounds, failures, progress);
    for await (const { run, simulatedRun, foundAfter } of continuations)
      if (run.cluster.recorder.consensusViolation !== undefined)
        return judgeFailure(
          { failureKind: 'consensus', run, simulatedRun, foundAfter },
          harness.options,
        );
    return undefined;
  }
}
