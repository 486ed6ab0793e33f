/**
 * The cluster suite: searches for a schedule that makes a cluster fail. It runs delay-bounded
 * schedules exhaustively, then scripted schedules, then random ones. The trace checker checks the
 * events that nodes report, and systematic and random runs end with a liveness phase.
 *
 * In this folder, systematic.ts has the delay-bounded search, and partial-ballots.ts and its
 * neighbours have the scripts. random.ts runs random schedules, using phases.ts for action weights
 * and state-archive.ts for start states. failures.ts classifies failing runs, shorten.ts shrinks
 * them and report.ts builds the report. drive.ts starts the nodes.
 */
import { VERDICTS } from '../../../model/rules/rules.js';
import type { CheckResult } from '../../check/types/result.js';
import type { Disks } from '../adapter/temp-folder.js';
import { DriverError } from '../adapter/error.js';
import type { Hosts } from '../cluster/hosts.js';
import type { Goal } from '../cluster/journal.js';
import type { Ran } from '../cluster/lab.js';
import { Lab } from '../cluster/lab.js';
import type { ClusterOptions } from '../cluster/options.js';
import { CLUSTER_DEFAULTS } from '../cluster/options.js';
import { aroundTen } from './around-ten.js';
import { answeredLate, contested } from './contested.js';
import { ballotsHalfWay } from './half-way.js';
import { halves } from './halves.js';
import { majoritiesInTurn } from './majorities.js';
import { oddValuesFor, takenOver } from './odd-values.js';
import { overtaken } from './overtaken.js';
import type { Searching } from './random.js';
import { runRandom } from './random.js';
import type { ClusterReport } from './report.js';
import { composeReport } from './report.js';
import type { NodeAction, Schedule } from '../cluster/schedule.js';
import { shorten } from './shorten.js';
import type { SystematicResult } from './systematic.js';
import { Systematic } from './systematic.js';
import type { Failure, OddValues, Shown } from './failures.js';
import {
  Judge,
  costNow,
  differenceOf,
  isWrongAs,
  placeOf,
  upToFinding,
  failureOf,
} from './failures.js';

/** A failure of a node or its adapter, with the schedule that led to it. */
export class NodeFailure extends DriverError {
  constructor(
    { code, message, command, stderr, hint }: DriverError,
    readonly schedule: Schedule,
  ) {
    super(code, message, { stderr, ...(command !== undefined && { command }) }, hint);
  }
}

/** Runs the suite. Throws NodeFailure if a node or its adapter fails. Does not close the hosts. */
export async function clusterSuite(
  hosts: Hosts,
  disks: Disks,
  options: Partial<ClusterOptions> = {},
  progress: (text: string) => void = () => undefined,
): Promise<ClusterReport> {
  const harness = new Lab(hosts, disks, { ...CLUSTER_DEFAULTS, ...options });
  try {
    return await new ClusterSuite(harness, progress).run();
  } catch (error) {
    throw error instanceof DriverError ? new NodeFailure(error, harness.latestSchedule) : error;
  }
}

/** Replays one schedule without shrinking it. Throws DriverError. */
export async function replaySchedule(
  hosts: Hosts,
  disks: Disks,
  schedule: Schedule,
  options: Partial<ClusterOptions> = {},
): Promise<ClusterReport> {
  const harness = new Lab(hosts, disks, {
    ...CLUSTER_DEFAULTS,
    ...options,
    nodes: schedule.nodes,
    seed: schedule.seed,
  });
  const run = await harness.run(schedule.actions, 'none');
  const failure = failureOf(run);
  const failures: Shown[] =
    failure === null
      ? []
      : [{ failure, ran: run, result: analyzeRun(harness, failure, run), differs: null }];
  return composeReport({
    lab: harness,
    explored: { systematic: null, halfWay: null, random: null },
    shown: failures,
    replayed: { schedule, ran: run },
  });
}

/**
 * The maximum number of runs without a safety impact that are shrunk in case a shorter one has an
 * impact.
 */
const MAX_SPECULATIVE_SHRINKS = 8;

class ClusterSuite {
  private readonly shown: Shown[] = [];
  /** The shortest run of each kind of failure that does not end the search. */
  private stuck: Ran | null = null;
  private deviating: Ran | null = null;
  private harmless: Ran | null = null;
  private unclear: Ran | null = null;

  private readonly judge: Judge;
  /** The rules and violation signatures for which a run has been shrunk. */
  private readonly shortened = new Set<string>();

  constructor(
    private readonly lab: Lab,
    private readonly progress: (text: string) => void,
  ) {
    this.judge = new Judge(lab.options);
  }

  async run(): Promise<ClusterReport> {
    for (const runs of [halves, majoritiesInTurn]) await this.lookAtAll(runs(this.lab));
    const systematic = this.isSettled ? null : await this.runSystematic();
    const halfWay = this.isSettled ? null : await this.runHalfWay();
    const random = this.isSettled ? null : await this.runRandom();
    // These scripts come last because the other searches find shorter schedules.
    for (const runs of [overtaken, aroundTen, contested, answeredLate])
      await this.lookAtAll(runs(this.lab));
    if (!this.isSettled) {
      const violatingRun = this.unclear ?? this.harmless;
      if (violatingRun !== null) await this.show(violatingRun);
      if (this.stuck !== null) await this.show(this.stuck);
      if (this.shown.length === 0 && this.deviating !== null) await this.show(this.deviating);
    }
    const values = await this.runOddValues();
    return composeReport({
      lab: this.lab,
      explored: { systematic, halfWay, random, values },
      shown: sortBySeverity(this.shown),
    });
  }

  private get isSettled(): boolean {
    return this.shown.some(({ result }) => result.verdict === 'unsafe');
  }

  private async lookAtAll(runs: AsyncGenerator<Ran>): Promise<void> {
    while (!this.isSettled) {
      const next = await runs.next();
      if (next.done === true) return;
      await this.look(next.value);
    }
  }

  /**
   * Tests the edge-case values. This runs last, because a node may fail on such a value and nothing
   * can run after that.
   */
  private async runOddValues(): Promise<OddValues> {
    const asked: unknown[] = [];
    for (const value of oddValuesFor(this.lab)) {
      if (this.isSettled || this.lab.options.isLate()) break;
      try {
        await this.lookAtAll(takenOver(this.lab, value));
        const violatingRun = this.unclear ?? this.harmless;
        if (this.shown.length === 0 && violatingRun !== null) await this.show(violatingRun);
      } catch (error) {
        if (!(error instanceof DriverError)) throw error;
        return { asked, failed: { value, why: error.message.split('\n')[0]! } };
      }
      asked.push(value);
    }
    return { asked };
  }

  private async runSystematic(): Promise<SystematicResult> {
    const systematic = new Systematic(this.lab);
    for await (const run of systematic.runs(this.progress)) {
      await this.look(run);
      if (this.isSettled) break;
    }
    return systematic.result;
  }

  private async runHalfWay(): Promise<number> {
    let runCount = 0;
    for await (const run of ballotsHalfWay(this.lab)) {
      this.progress(`${++runCount} schedules of ballots that get half-way`);
      await this.look(run);
      if (this.isSettled) break;
    }
    return runCount;
  }

  private async runRandom(): Promise<number> {
    const { runs, seed, isLate } = this.lab.options;
    let runCount = 0;
    for (let round = 0; runCount < runs && !this.isSettled && !isLate(); round++) {
      const isWrong = async (run: Ran): Promise<boolean> => {
        if (this.isWrong(run)) return true;
        await this.lookAtShorter(run);
        return false;
      };
      const callbacks: Searching = {
        isWrong,
        isOver: () => this.isSettled,
        isStillWrong: (first: Ran, run: Ran) => isWrongAs(first, failureOf(first)!, run),
        progress: this.progress,
      };
      const {
        runs: batchRuns,
        first,
        wrong,
      } = await runRandom(this.lab, { seed: seed + round, runs: runs - runCount }, callbacks);
      runCount += batchRuns;
      if (first !== null) await this.show(first, wrong ?? first);
    }
    return runCount;
  }

  /** Reports the run if it is unsafe; otherwise checks whether a shrunk version is. */
  private async look(run: Ran): Promise<void> {
    await (this.isWrong(run) ? this.show(run) : this.lookAtShorter(run));
  }

  /**
   * Shrinks a run whose violation has no known impact. The shorter run may be unsafe, because less
   * has been decided by then.
   */
  private async lookAtShorter(run: Ran): Promise<void> {
    const { broken } = run.cluster.journal;
    if (failureOf(run) !== 'safety' || broken === undefined) return;
    const signature = placeOf(run.cluster.journal);
    const shrinkTargets = new Map([
      [broken.rule, (candidate: Ran) => isWrongAs(run, 'safety', candidate)],
      [
        signature,
        ({ cluster: { journal } }: Ran) =>
          journal.broken !== undefined && placeOf(journal) === signature,
      ],
    ]);
    for (const [name, isSame] of shrinkTargets) {
      if (
        this.isSettled ||
        this.shortened.has(name) ||
        this.shortened.size >= MAX_SPECULATIVE_SHRINKS
      )
        continue;
      this.shortened.add(name);
      const shrunkRun = await this.shorter(run, 'safety', isSame);
      if (this.isUnsafe(shrunkRun)) await this.show(shrunkRun);
    }
  }

  /** Returns true if the run is unsafe. Otherwise remembers it if it has a lesser failure. */
  private isWrong(run: Ran): boolean {
    const failure = failureOf(run);
    if (failure === 'consensus') return true;
    if (failure === 'safety') {
      const impact = this.judge.costOf(run);
      if (impact === 'unsafe') return true;
      if (impact === 'inconclusive') this.unclear = shorterOf(this.unclear, run);
      else this.harmless = shorterOf(this.harmless, run);
    }
    if (failure === 'stuck') this.stuck = shorterOf(this.stuck, run);
    if (failure === 'deviation') this.deviating = shorterOf(this.deviating, run);
    return false;
  }

  /**
   * Shrinks a failing run, reruns it twice and adds it to the report. `preShrunkRun` is a version
   * that fast-check has already shrunk.
   */
  private async show(run: Ran, preShrunkRun = run): Promise<void> {
    const { lab } = this;
    const { failure, actions } = await this.short(run, preShrunkRun);
    const stopCondition = stopConditionFor(failure);
    const [firstRerun, secondRerun] = [
      await lab.run(actions, stopCondition),
      await lab.run(actions, stopCondition),
    ];
    const isReproduced = isWrongAs(run, failure, firstRerun) && firstRerun.failed === null;
    const differs = isReproduced
      ? differenceOf(firstRerun, secondRerun)
      : 'the schedule was run again, and did not go wrong';
    // If the failure does not recur, report the original run.
    const reportedRun = isReproduced ? firstRerun : run;
    this.shown.push({
      failure,
      ran: reportedRun,
      result: analyzeRun(lab, failure, reportedRun),
      differs,
    });
  }

  /**
   * Shrinks a failing run. If its first rule violation alone is unsafe, prefers that, since it is
   * shorter than a run to two decided values.
   */
  private async short(
    run: Ran,
    preShrunkRun: Ran,
  ): Promise<{ readonly failure: Failure; readonly actions: readonly NodeAction[] }> {
    const failure = failureOf(run)!;
    const { broken, split } = preShrunkRun.cluster.journal;
    if (broken !== undefined && broken !== split) {
      const shrunkRun = await this.shorter(preShrunkRun, 'safety');
      if (this.isUnsafe(await this.lab.run(shrunkRun.actions, 'rule')))
        return { failure: 'safety', actions: shrunkRun.actions };
      // Searching for the impact at every shrink step is slow, so do it only if plain shrinking
      // lost the impact.
      if (failure === 'safety' && this.isUnsafe(preShrunkRun))
        return {
          failure,
          actions: (
            await this.shorter(
              preShrunkRun,
              failure,
              (candidate) => isWrongAs(run, failure, candidate) && this.isUnsafe(candidate),
            )
          ).actions,
        };
    }
    return { failure, actions: (await this.shorter(preShrunkRun, failure)).actions };
  }

  private shorter(
    run: Ran,
    failureKind: Failure,
    isSame = (candidate: Ran): boolean => isWrongAs(run, failureKind, candidate),
  ): Promise<Ran> {
    return shorten(
      this.lab,
      upToFinding(run, failureKind),
      { goal: stopConditionFor(failureKind), isSame, progress: this.progress },
      this.lab.options.shrinkRuns,
    );
  }

  /**
   * Returns true if the run's violation can break agreement even if all nodes behave correctly
   * afterwards.
   */
  private isUnsafe({ cluster: { journal } }: Ran): boolean {
    return journal.broken !== undefined && costNow(journal, this.lab.options) === 'unsafe';
  }
}

/** Checks the run for the report. A consensus violation needs no impact search. */
const analyzeRun = (
  { options }: Lab,
  failure: Failure,
  { cluster: { journal } }: Ran,
): CheckResult => journal.judged(options, failure === 'consensus' ? 0 : undefined);

const stopConditionFor = (failure: Failure): Goal => (failure === 'safety' ? 'rule' : 'consensus');

const sortBySeverity = (failures: readonly Shown[]): Shown[] =>
  [...failures].sort(
    (a, b) => VERDICTS.indexOf(a.result.verdict) - VERDICTS.indexOf(b.result.verdict),
  );

const shorterOf = (current: Ran | null, candidate: Ran): Ran =>
  current === null || candidate.actions.length < current.actions.length ? candidate : current;
