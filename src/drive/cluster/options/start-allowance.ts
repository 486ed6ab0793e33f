/**
 * Bounds the work that precedes the simulated runs and that no verdict needs then: the probes that
 * only tune the search, and the first systematic schedules. It counts steps, so that every machine
 * makes the same runs.
 */

import { type ClusterOptions, CLUSTER_DEFAULTS, MIN_RUNS } from './options.js';

/** The share of a default test. `--random-runs` must not change what the probes see, or `--run` would differ. */
const SHARE_OF_TEST = 0.05;
export const USUAL_STEPS_PER_RUN = 400;

/** Starting a program's nodes costs about this much. A calm start is free, since it lengthens all runs alike. */
const STEPS_PER_START = 200;

/** What the probes that only tune the search watch, as a report names it. */
export const PROBE_TOPICS = [
  'timers',
  'elections',
  'the pace of requests',
  'a bare majority',
] as const;
export type ProbeTopic = (typeof PROBE_TOPICS)[number];

interface Run {
  readonly performedActions: { readonly length: number };
}

/** The work comes in *stages*, each of which may take half of the steps that the earlier ones have left. */
export class StartAllowance {
  readonly unfinishedProbes = new Set<ProbeTopic>();
  private stepsBeforeStage: number;
  private runsOfStage: Run[] = [];

  constructor(private readonly options: Pick<ClusterOptions, 'program' | 'isLate'>) {
    const defaultRuns = options.program === undefined ? CLUSTER_DEFAULTS.runs : MIN_RUNS;
    this.stepsBeforeStage = SHARE_OF_TEST * defaultRuns * USUAL_STEPS_PER_RUN;
  }

  /** Takes over what is left after the probes that another suite has made for this one. */
  continueFrom(other: StartAllowance): void {
    this.stepsBeforeStage = other.stepsBeforeStage;
    this.runsOfStage = [...other.runsOfStage];
    for (const topic of other.unfinishedProbes) this.unfinishedProbes.add(topic);
  }

  beginStage(): void {
    this.stepsBeforeStage -= this.stepsOfStage;
    this.runsOfStage = [];
  }

  /** Counts a run's steps towards the stage, including those that it has yet to take. */
  charge(run: Run): void {
    this.runsOfStage.push(run);
  }

  get stepsLeftInStage(): number {
    return this.stepsBeforeStage / 2 - this.stepsOfStage;
  }

  get isStageOver(): boolean {
    return this.stepsLeftInStage <= 0;
  }

  /** Makes a probe's run a stage of its own. Returns the test of whether that run must stop. */
  limitProbe(topic: ProbeTopic, run: Run): () => boolean {
    this.beginStage();
    this.charge(run);
    return () => {
      const { isStageOver } = this;
      if (isStageOver) this.unfinishedProbes.add(topic);
      return isStageOver || this.options.isLate();
    };
  }

  private get stepsOfStage(): number {
    return this.runsOfStage.reduce(
      (sum, { performedActions }) => sum + STEPS_PER_START + performedActions.length,
      0,
    );
  }
}
