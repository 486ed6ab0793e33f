/** Classifies failing runs, estimates their safety impact and compares two runs of one schedule. */
import type { Verdict } from '../../../model/rules/rules.js';
import type { CostLimits } from '../../check/diagnosis/cost.js';
import type { CheckResult } from '../../check/types/result.js';
import { MAX_CONSEQUENCES } from '../../check/types/result.js';
import type { Finding } from '../../check/rules/finding.js';
import { isSerious } from '../../check/rules/finding.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { Journal } from '../cluster/journal.js';
import type { Ran } from '../cluster/lab.js';
import type { SystematicResult } from './systematic.js';

/**
 * The kinds of failure, most severe first. `consensus`: the run itself violates consensus.
 * `safety`: it violates a rule that agreement may depend on.
 */
export type Failure = 'consensus' | 'safety' | 'stuck' | 'deviation';

/** A failing run after it has been shrunk, checked and rerun. */
export interface Shown {
  readonly failure: Failure;
  readonly ran: Ran;
  readonly result: CheckResult;
  /** How a second run of the same schedule differed, or null if it did not. */
  readonly differs: string | null;
}

export interface Explored {
  readonly systematic: SystematicResult | null;
  /** The number of runs with partial ballots, or null if that stage was skipped. */
  readonly halfWay: number | null;
  /** The number of random runs, or null if that stage was skipped. */
  readonly random: number | null;
  readonly values?: OddValues;
}

/** The edge-case values that were tested, and the one on which a node failed, if any. */
export interface OddValues {
  readonly asked: readonly unknown[];
  readonly failed?: { readonly value: unknown; readonly why: string };
}

export function failureOf({ cluster: { journal }, stuck }: Ran): Failure | null {
  if (journal.split !== undefined) return 'consensus';
  if (journal.broken !== undefined) return 'safety';
  if (stuck !== null) return 'stuck';
  return findDeviation(journal.quick().findings) === undefined ? null : 'deviation';
}

const findDeviation = (findings: readonly Finding[]): Finding | undefined =>
  findings.find(({ severity }) => severity === 'deviation');

/**
 * Returns the finding that gives the run this kind of failure; undefined for a liveness failure.
 */
export function wrongLineOf({ cluster: { journal } }: Ran, failure: Failure): Finding | undefined {
  switch (failure) {
    case 'consensus':
      return journal.split;
    case 'safety':
      return journal.broken;
    case 'stuck':
      return undefined;
    case 'deviation':
      return findDeviation(journal.quick().findings);
  }
}

/** Returns true if `run` has the same kind of failure as `originalRun`, with the same rule. */
export const isWrongAs = (originalRun: Ran, failure: Failure, run: Ran): boolean =>
  failure === 'consensus' || failure === 'safety'
    ? wrongLineOf(run, failure)?.rule === wrongLineOf(originalRun, failure)!.rule
    : failureOf(run) === failure &&
      wrongLineOf(run, failure)?.rule === wrongLineOf(originalRun, failure)?.rule;

/** Truncates the run's actions after the step that logged the failing event. */
export function upToFinding(run: Ran, failure: Failure): Ran {
  const finding = wrongLineOf(run, failure);
  return finding === undefined
    ? run
    : { ...run, actions: run.cluster.performed.slice(0, run.cluster.journal.stepOf(finding) + 1) };
}

/**
 * Describes the first difference between two runs of one schedule, or returns null if there is
 * none.
 */
export function differenceOf(firstRun: Ran, secondRun: Ran): string | null {
  if (secondRun.failed !== null)
    return `action ${secondRun.failed + 1} could not be done the second time`;
  const [firstAnswers, secondAnswers] = [firstRun, secondRun].map(({ cluster }) =>
    cluster.answers.map(canonicalJson),
  ) as [string[], string[]];
  for (let index = 0; index < Math.max(firstAnswers.length, secondAnswers.length); index++) {
    if (firstAnswers[index] !== secondAnswers[index])
      return `answer ${index + 1} was ${firstAnswers[index] ?? 'not given'}, and the second time ${secondAnswers[index] ?? 'not given'}`;
  }
  return null;
}

/** Impact searches are expensive, so they are limited per violation signature and in total. */
const MAX_SEARCHES_PER_SIGNATURE = 2;
const MAX_IMPACT_SEARCHES = 20;

/** Returns the first finding for each violated safety or consensus rule. */
function firstFindingPerRule(recorder: Journal): readonly Finding[] {
  const seriousFindings = recorder.quick().findings.filter(isSerious);
  return seriousFindings.filter(
    ({ rule }, index) => seriousFindings.findIndex((other) => other.rule === rule) === index,
  );
}

/**
 * Returns a signature of the violated rules and of what was at stake by then. The same bug is
 * harmless if a value is already decided or only one was ever proposed.
 */
export function placeOf(recorder: Journal): string {
  const { events } = recorder;
  const violations = firstFindingPerRule(recorder);
  const eventsBefore = events.slice(0, violations.at(-1)?.line);
  const countDistinct = (kind: string, field: 'ballot' | 'value'): number =>
    new Set(
      eventsBefore.flatMap((event) =>
        event.kind === kind && field in event
          ? [canonicalJson((event as unknown as Readonly<Record<string, unknown>>)[field])]
          : [],
      ),
    ).size;
  return [
    ...violations.map(({ rule }) => rule),
    countDistinct('accept', 'value'),
    Math.min(3, countDistinct('accepted', 'ballot')),
    eventsBefore.some(({ kind }) => kind === 'decided' || kind === 'chosen'),
  ].join();
}

/**
 * Searches for the safety impact, assuming that all nodes behave correctly from here on. If several
 * rules are violated, more than the first is examined, since the first may be harmless.
 */
export const costNow = (recorder: Journal, limits: CostLimits): Verdict =>
  recorder.judged(limits, firstFindingPerRule(recorder).length === 1 ? 1 : MAX_CONSEQUENCES)
    .verdict;

/** Searches for the safety impact of failing runs within a budget, and caches the results. */
export class Judge {
  private left = MAX_IMPACT_SEARCHES;
  private readonly alike = new Map<string, number>();
  private readonly known = new WeakMap<Ran, Verdict>();

  constructor(private readonly limits: CostLimits) {}

  /** Returns the verdict on the run's impact; `inconclusive` if the budget is exhausted. */
  costOf(run: Ran): Verdict {
    const verdict = this.known.get(run) ?? this.explored(run);
    this.known.set(run, verdict);
    return verdict;
  }

  private explored({ cluster: { journal } }: Ran): Verdict {
    const signature = placeOf(journal);
    const searchCount = this.alike.get(signature) ?? 0;
    if (searchCount >= MAX_SEARCHES_PER_SIGNATURE || this.left <= 0) return 'inconclusive';
    this.alike.set(signature, searchCount + 1);
    this.left--;
    return costNow(journal, this.limits);
  }
}
