/** In which way a run is wrong, how grave that is, and whether two runs went the same way. */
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

/** The worst first. `consensus`: broken in this very run. `safety`: a rule is broken that may cost agreement. */
export type Failure = 'consensus' | 'safety' | 'stuck' | 'deviation';

/** A wrong run, as short as it got, judged, and run again. */
export interface Shown {
  readonly failure: Failure;
  readonly ran: Ran;
  readonly result: CheckResult;
  /** What the second run of the same schedule did otherwise; null if nothing. */
  readonly differs: string | null;
}

export interface Explored {
  readonly systematic: SystematicResult | null;
  /** Runs of ballots that get half-way. */
  readonly halfWay: number | null;
  /** Random runs. */
  readonly random: number | null;
  readonly values?: OddValues;
}

/** Values other than letters that were asked for, and the one at which a node failed. */
export interface OddValues {
  readonly asked: readonly unknown[];
  readonly failed?: { readonly value: unknown; readonly why: string };
}

export function failureOf({ cluster: { journal }, stuck }: Ran): Failure | null {
  if (journal.split !== undefined) return 'consensus';
  if (journal.broken !== undefined) return 'safety';
  if (stuck !== null) return 'stuck';
  return deviationIn(journal.quick().findings) === undefined ? null : 'deviation';
}

const deviationIn = (findings: readonly Finding[]): Finding | undefined =>
  findings.find(({ severity }) => severity === 'deviation');

/** The line by which a run is wrong in this way; undefined if it is none, but that liveness fails. */
export function wrongLineOf({ cluster: { journal } }: Ran, failure: Failure): Finding | undefined {
  switch (failure) {
    case 'consensus':
      return journal.split;
    case 'safety':
      return journal.broken;
    case 'stuck':
      return undefined;
    case 'deviation':
      return deviationIn(journal.quick().findings);
  }
}

/** Wrong in this way by the same rule. */
export const isWrongAs = (first: Ran, failure: Failure, ran: Ran): boolean =>
  failure === 'consensus' || failure === 'safety'
    ? wrongLineOf(ran, failure)?.rule === wrongLineOf(first, failure)!.rule
    : failureOf(ran) === failure &&
      wrongLineOf(ran, failure)?.rule === wrongLineOf(first, failure)?.rule;

/** Nothing after the step in which the wrong line was logged is needed. */
export function upToFinding(ran: Ran, failure: Failure): Ran {
  const finding = wrongLineOf(ran, failure);
  return finding === undefined
    ? ran
    : { ...ran, actions: ran.cluster.performed.slice(0, ran.cluster.journal.stepOf(finding) + 1) };
}

/** Null if both runs went the same way. */
export function differenceOf(one: Ran, other: Ran): string | null {
  if (other.failed !== null) return `action ${other.failed + 1} could not be done the second time`;
  const [first, second] = [one, other].map(({ cluster }) => cluster.answers.map(canonicalJson)) as [
    string[],
    string[],
  ];
  for (let at = 0; at < Math.max(first.length, second.length); at++) {
    if (first[at] !== second[at])
      return `answer ${at + 1} was ${first[at] ?? 'not given'}, and the second time ${second[at] ?? 'not given'}`;
  }
  return null;
}

/** What a broken rule can cost takes an exploration; so many runs that break the same rule in much the same place are looked at, and in all. */
const MAX_ALIKE = 2;
const MAX_EXPLORATIONS = 20;

/** The first line that breaks each rule that matters. */
function brokenRules(journal: Journal): readonly Finding[] {
  const serious = journal.quick().findings.filter(isSerious);
  return serious.filter(({ rule }, at) => serious.findIndex((other) => other.rule === rule) === at);
}

/** The rules that were broken, and what there was by then to be lost: the same mistake is harmless where all is decided, or only one value was ever proposed. */
export function placeOf(journal: Journal): string {
  const { events } = journal;
  const broken = brokenRules(journal);
  const before = events.slice(0, broken.at(-1)?.line);
  const different = (kind: string, field: 'ballot' | 'value'): number =>
    new Set(
      before.flatMap((event) =>
        event.kind === kind && field in event
          ? [canonicalJson((event as unknown as Readonly<Record<string, unknown>>)[field])]
          : [],
      ),
    ).size;
  return [
    ...broken.map(({ rule }) => rule),
    different('accept', 'value'),
    Math.min(3, different('accepted', 'ballot')),
    before.some(({ kind }) => kind === 'decided' || kind === 'chosen'),
  ].join();
}

/** What can happen after the wrong lines, with everybody correct from there on. Where the first is harmless, one that breaks another rule may not be. */
export const costNow = (journal: Journal, limits: CostLimits): Verdict =>
  journal.judged(limits, brokenRules(journal).length === 1 ? 1 : MAX_CONSEQUENCES).verdict;

/** What broken rules can cost. */
export class Judge {
  private left = MAX_EXPLORATIONS;
  private readonly alike = new Map<string, number>();
  private readonly known = new WeakMap<Ran, Verdict>();

  constructor(private readonly limits: CostLimits) {}

  /** With no explorations left it is not known. */
  costOf(ran: Ran): Verdict {
    const cost = this.known.get(ran) ?? this.explored(ran);
    this.known.set(ran, cost);
    return cost;
  }

  private explored({ cluster: { journal } }: Ran): Verdict {
    const kind = placeOf(journal);
    const before = this.alike.get(kind) ?? 0;
    if (before >= MAX_ALIKE || this.left <= 0) return 'inconclusive';
    this.alike.set(kind, before + 1);
    this.left--;
    return costNow(journal, this.limits);
  }
}
