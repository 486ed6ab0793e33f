/**
 * The cluster suite looks for a schedule by which a cluster goes wrong: those that depart little from order, all of them; then ballots
 * that get half-way, one after the other; then random ones, shrunk; after each a quiet phase. What the nodes say that they did is judged
 * by the trace checker. Effects are those of the nodes; the result is a report.
 *
 * In this folder systematic.ts has the first kind, half-way.ts the second (overtaken.ts, around-ten.ts, contested.ts and odd-values.ts a few more each), and random.ts the third, with phases.ts (what is likely when)
 * and situations.ts (where to begin). failures.ts says in which way a run is wrong, shorten.ts makes it short, report.ts tells of it. drive.ts starts the nodes.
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

/** A node, or its adapter, failed, and this is what had been done to the cluster. */
export class NodeFailure extends DriverError {
  constructor(
    { code, message, command, stderr, hint }: DriverError,
    readonly schedule: Schedule,
  ) {
    super(code, message, { stderr, ...(command !== undefined && { command }) }, hint);
  }
}

/** Runs the suite. Throws NodeFailure if a node, or its adapter, fails; closes nothing. */
export async function clusterSuite(
  hosts: Hosts,
  disks: Disks,
  options: Partial<ClusterOptions> = {},
  progress: (text: string) => void = () => undefined,
): Promise<ClusterReport> {
  const lab = new Lab(hosts, disks, { ...CLUSTER_DEFAULTS, ...options });
  try {
    return await new Suite(lab, progress).run();
  } catch (error) {
    throw error instanceof DriverError ? new NodeFailure(error, lab.latestSchedule) : error;
  }
}

/** Runs one schedule, as it is. Throws DriverError. */
export async function replaySchedule(
  hosts: Hosts,
  disks: Disks,
  schedule: Schedule,
  options: Partial<ClusterOptions> = {},
): Promise<ClusterReport> {
  const lab = new Lab(hosts, disks, {
    ...CLUSTER_DEFAULTS,
    ...options,
    nodes: schedule.nodes,
    seed: schedule.seed,
  });
  const ran = await lab.run(schedule.actions, 'none');
  const failure = failureOf(ran);
  const shown =
    failure === null ? [] : [{ failure, ran, result: judgedAs(lab, failure, ran), differs: null }];
  return composeReport({
    lab,
    explored: { systematic: null, halfWay: null, random: null },
    shown,
    replayed: { schedule, ran },
  });
}

/** So many runs that cost nothing as they are are made short. */
const MAX_SHORTENED = 8;

class Suite {
  private readonly shown: Shown[] = [];
  /** The shortest runs that are wrong and do not end the search. */
  private stuck: Ran | null = null;
  private deviating: Ran | null = null;
  private harmless: Ran | null = null;
  private unclear: Ran | null = null;

  private readonly judge: Judge;
  /** Rules, and places, of which a run was made short. */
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
    // Last, for what the others find is shorter.
    for (const runs of [overtaken, aroundTen, contested, answeredLate])
      await this.lookAtAll(runs(this.lab));
    if (!this.isSettled) {
      const broken = this.unclear ?? this.harmless;
      if (broken !== null) await this.show(broken);
      if (this.stuck !== null) await this.show(this.stuck);
      if (this.shown.length === 0 && this.deviating !== null) await this.show(this.deviating);
    }
    const values = await this.runOddValues();
    return composeReport({
      lab: this.lab,
      explored: { systematic, halfWay, random, values },
      shown: worstFirst(this.shown),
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

  /** After all else: nodes may fail at a value that they were not made for, and nothing can be run then. */
  private async runOddValues(): Promise<OddValues> {
    const asked: unknown[] = [];
    for (const value of oddValuesFor(this.lab)) {
      if (this.isSettled || this.lab.options.isLate()) break;
      try {
        await this.lookAtAll(takenOver(this.lab, value));
        const broken = this.unclear ?? this.harmless;
        if (this.shown.length === 0 && broken !== null) await this.show(broken);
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
    for await (const ran of systematic.runs(this.progress)) {
      await this.look(ran);
      if (this.isSettled) break;
    }
    return systematic.result;
  }

  private async runHalfWay(): Promise<number> {
    let done = 0;
    for await (const ran of ballotsHalfWay(this.lab)) {
      this.progress(`${++done} schedules of ballots that get half-way`);
      await this.look(ran);
      if (this.isSettled) break;
    }
    return done;
  }

  private async runRandom(): Promise<number> {
    const { runs, seed, isLate } = this.lab.options;
    let done = 0;
    for (let round = 0; done < runs && !this.isSettled && !isLate(); round++) {
      const isWrong = async (ran: Ran): Promise<boolean> => {
        if (this.isWrong(ran)) return true;
        await this.lookAtShorter(ran);
        return false;
      };
      const searching = {
        isWrong,
        isOver: () => this.isSettled,
        isStillWrong: (first: Ran, ran: Ran) => isWrongAs(first, failureOf(first)!, ran),
        progress: this.progress,
      };
      const {
        runs: more,
        first,
        wrong,
      } = await runRandom(this.lab, { seed: seed + round, runs: runs - done }, searching);
      done += more;
      if (first !== null) await this.show(first, wrong ?? first);
    }
    return done;
  }

  /** Shows the run if it ends the search, or one like it. */
  private async look(ran: Ran): Promise<void> {
    await (this.isWrong(ran) ? this.show(ran) : this.lookAtShorter(ran));
  }

  /** Where a rule was broken at little cost, the shortest run that breaks it may cost more: less has been decided by then. */
  private async lookAtShorter(ran: Ran): Promise<void> {
    const { broken } = ran.cluster.journal;
    if (failureOf(ran) !== 'safety' || broken === undefined) return;
    const place = placeOf(ran.cluster.journal);
    const aims = new Map([
      [broken.rule, (other: Ran) => isWrongAs(ran, 'safety', other)],
      [
        place,
        ({ cluster: { journal } }: Ran) =>
          journal.broken !== undefined && placeOf(journal) === place,
      ],
    ]);
    for (const [name, isSame] of aims) {
      if (this.isSettled || this.shortened.has(name) || this.shortened.size >= MAX_SHORTENED)
        continue;
      this.shortened.add(name);
      const short = await this.shorter(ran, 'safety', isSame);
      if (this.isUnsafe(short)) await this.show(short);
    }
  }

  /** Notes what is not grave enough to end the search. */
  private isWrong(ran: Ran): boolean {
    const failure = failureOf(ran);
    if (failure === 'consensus') return true;
    if (failure === 'safety') {
      const cost = this.judge.costOf(ran);
      if (cost === 'unsafe') return true;
      if (cost === 'inconclusive') this.unclear = shorterOf(this.unclear, ran);
      else this.harmless = shorterOf(this.harmless, ran);
    }
    if (failure === 'stuck') this.stuck = shorterOf(this.stuck, ran);
    if (failure === 'deviation') this.deviating = shorterOf(this.deviating, ran);
    return false;
  }

  /** `smaller`: the same run, perhaps made smaller already. */
  private async show(ran: Ran, smaller = ran): Promise<void> {
    const { lab } = this;
    const { failure, actions } = await this.short(ran, smaller);
    const goal = goalOf(failure);
    const [first, second] = [await lab.run(actions, goal), await lab.run(actions, goal)];
    const isShown = isWrongAs(ran, failure, first) && first.failed === null;
    const differs = isShown
      ? differenceOf(first, second)
      : 'the schedule was run again, and did not go wrong';
    // What was seen once was seen, be it never again.
    const seen = isShown ? first : ran;
    this.shown.push({ failure, ran: seen, result: judgedAs(lab, failure, seen), differs });
  }

  /** The first broken rule, if it is enough to cost agreement, is told in less than a run to two values. */
  private async short(
    ran: Ran,
    smaller: Ran,
  ): Promise<{ readonly failure: Failure; readonly actions: readonly NodeAction[] }> {
    const failure = failureOf(ran)!;
    const { broken, split } = smaller.cluster.journal;
    if (broken !== undefined && broken !== split) {
      const short = await this.shorter(smaller, 'safety');
      if (this.isUnsafe(await this.lab.run(short.actions, 'rule')))
        return { failure: 'safety', actions: short.actions };
      // To ask at every step takes long, and is seldom needed.
      if (failure === 'safety' && this.isUnsafe(smaller))
        return {
          failure,
          actions: (
            await this.shorter(
              smaller,
              failure,
              (other) => isWrongAs(ran, failure, other) && this.isUnsafe(other),
            )
          ).actions,
        };
    }
    return { failure, actions: (await this.shorter(smaller, failure)).actions };
  }

  private shorter(
    ran: Ran,
    as: Failure,
    isSame = (other: Ran): boolean => isWrongAs(ran, as, other),
  ): Promise<Ran> {
    return shorten(
      this.lab,
      upToFinding(ran, as),
      { goal: goalOf(as), isSame, progress: this.progress },
      this.lab.options.shrinkRuns,
    );
  }

  /** With everybody correct after the first broken rule. */
  private isUnsafe({ cluster: { journal } }: Ran): boolean {
    return journal.broken !== undefined && costNow(journal, this.lab.options) === 'unsafe';
  }
}

/** Where consensus is broken, nothing more can be lost. */
const judgedAs = ({ options }: Lab, failure: Failure, { cluster: { journal } }: Ran): CheckResult =>
  journal.judged(options, failure === 'consensus' ? 0 : undefined);

const goalOf = (failure: Failure): Goal => (failure === 'safety' ? 'rule' : 'consensus');

const worstFirst = (shown: readonly Shown[]): Shown[] =>
  [...shown].sort(
    (one, other) => VERDICTS.indexOf(one.result.verdict) - VERDICTS.indexOf(other.result.verdict),
  );

const shorterOf = (one: Ran | null, other: Ran): Ran =>
  one === null || other.actions.length < one.actions.length ? other : one;
