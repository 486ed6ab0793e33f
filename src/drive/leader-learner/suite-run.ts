/** One run of the leader or learner suite: its runners, its searches and its results. */

import { DriverError } from '../adapter/error.js';
import { type RoleStateSpace, RoleFindings, exploreAll } from './explore.js';
import { placementOf } from './leader/state.js';
import type { RoleReport } from './report/report.js';
import { ScenarioRunner } from './scenario/runner.js';
import { inputsOf } from './scenario/scenario.js';
import type { RoleSubject } from './scenario/subject.js';
import type { ScenarioConfig } from './scenario/trace.js';
import type { SituationResult } from './session.js';

export interface RoleOptions {
  /** The number of inputs to explore from each starting state. Each has its own default. */
  readonly length?: number;
  /** The maximum number of states to explore from each starting state. */
  readonly maxStates: number;
  readonly seed: number;
  /** The ids of rules whose violations do not end the test. */
  readonly knownFailures?: readonly string[];
  readonly progress?: (phase: string) => void;
  /** Receives the report so far, between two scenarios, if it has a new violation. */
  readonly onFindings?: (report: RoleReport) => void;
}

type MutableResult = { -readonly [Field in keyof SituationResult]: SituationResult[Field] };

export class SuiteRun {
  readonly findings: RoleFindings;
  readonly situationResults: SituationResult[] = [];
  readonly skippedTestNotes: string[] = [];
  /** The highest slot of any test. Every search of a Multi-Paxos role covers two slots. */
  highestSlot = 2;
  private readonly runnersByPlacement = new Map<string, ScenarioRunner>();
  private latestRunner: ScenarioRunner | undefined;

  constructor(
    readonly subject: RoleSubject,
    readonly options: RoleOptions,
  ) {
    this.findings = new RoleFindings(options.maxStates, options.knownFailures);
  }

  get runners(): ScenarioRunner[] {
    return [...this.runnersByPlacement.values()];
  }

  get isNondeterministic(): boolean {
    return this.runners.some(({ nondeterminism }) => nondeterminism !== undefined);
  }

  /** The number of input sequences that have been run from the start. */
  get sequenceCount(): number {
    return this.runners.reduce((sum, { sequenceCount }) => sum + sequenceCount, 0);
  }

  /** Tests share a runner so that the answers to their common input prefixes are cached. */
  runnerFor(config: Pick<ScenarioConfig, 'node' | 'acceptors'>): ScenarioRunner {
    const key = `${config.node} ${config.acceptors}`;
    if (!this.runnersByPlacement.has(key))
      this.runnersByPlacement.set(key, new ScenarioRunner(this.subject, placementOf(config)));
    const runner = this.runnersByPlacement.get(key)!;
    if (runner !== this.latestRunner) runner.forgetInstance();
    return (this.latestRunner = runner);
  }

  /** Starts the result of a scenario that is no search. The caller updates it. */
  addResult(name: string, acceptors: number): MutableResult {
    const counts = { length: 0, sequences: 0, states: 0 };
    const result = { name, acceptors, reached: false, ...counts, complete: true };
    this.options.progress?.(name);
    this.situationResults.push(result);
    return result;
  }

  /** Explores every continuation of up to `length` inputs, and records the result under `name`. */
  async search<S, M>(
    name: string,
    space: RoleStateSpace<S, M>,
    state: S,
    length: number,
  ): Promise<void> {
    const { findings, options } = this;
    if (this.isNondeterministic) return;
    options.progress?.(name);
    const runner = this.runnerFor(space.config);
    const sequencesBefore = this.sequenceCount;
    // Once an unsafe scenario is known, explore only scenarios that are shorter than it.
    const maxUsefulInputs =
      findings.newUnsafeViolation === undefined
        ? Infinity
        : inputsOf(findings.newUnsafeViolation.scenario).length - 1;
    const remainingInputs = Math.max(
      0,
      Math.min(length, maxUsefulInputs - inputsOf(space.scenarioOf(state)).length),
    );
    const { complete, states } = await exploreAll(
      space,
      runner,
      findings,
      state,
      remainingInputs,
      options.maxStates,
    );
    await this.drainPipeline(runner);
    this.situationResults.push({
      name,
      acceptors: space.config.acceptors,
      reached: true,
      length: remainingInputs,
      sequences: this.sequenceCount - sequencesBefore,
      states,
      complete,
    });
  }

  /** Reruns every case that will be reported, so that the runner can detect nondeterminism. */
  async confirmCases(): Promise<void> {
    const { shortestViolations, unsafeViolation } = this.findings;
    for (const { config, scenario } of new Set([
      ...shortestViolations.values(),
      ...(unsafeViolation ? [unsafeViolation] : []),
    ]))
      await this.runnerFor(config).rerun(inputsOf(scenario));
  }

  /**
   * Reads the answers to pipelined sequences that remain after a search ended early. An error in
   * one of them must not cost the user an unsafe finding.
   */
  private async drainPipeline(runner: ScenarioRunner): Promise<void> {
    try {
      await runner.drainPipeline();
    } catch (error) {
      if (!(error instanceof DriverError) || this.findings.newUnsafeViolation === undefined)
        throw error;
      await this.subject.restartAfterFailure();
    }
  }
}
