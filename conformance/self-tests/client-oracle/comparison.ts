/** Compares the checker's verdict on a scenario's trace with the oracle's. */

import { type CheckResult, check, checkAll, readTraces } from '../../../src/index.js';
import type { Event } from './events.js';
import { generateRun } from './generator.js';
import { historyOf } from './history.js';
import { LENIENT_LIMITS, STRICT_LIMITS } from './limits.js';
import { type Rule, combinations, isLinearizable, RULES } from './oracle.js';
import type { Scenario } from './scenario.js';
import { type ViewedRun, citedEvent, viewOf } from './views.js';

export interface Comparison {
  readonly outcome:
    | 'both accept'
    | 'both reject'
    /** The run is correct, but the checker finds too little evidence for a pass. */
    | 'undecided'
    /** The run is faulty, but its trace may be that of a correct one. */
    | 'hidden by the view'
    /** The pass says that it did not judge the faulty lines. */
    | 'unjudged'
    | 'known limit'
    | 'false alarm'
    | 'false pass';
  /** The rules that alone keep the oracle from accepting the trace. */
  readonly violated: readonly Rule[];
  /** The limit's name, or the checker's verdict and finding. */
  readonly detail: string;
  readonly text: string;
}

/** The kinds of event whose withdrawal can change the oracle's answer. */
const CLAIM_KINDS = ['propose', 'returned', 'failed', 'read', 'applied', 'executed', 'skipped'];

async function checkText(text: string): Promise<CheckResult> {
  const traces = [];
  for await (const trace of readTraces(text, 'run.ndjson')) traces.push(trace);
  // The rules for clients need no impact search.
  const options = { explorations: { left: 0 } };
  if (traces[0]!.header.order === 'total') return check(traces[0]!, options);
  return (await checkAll(traces, options))[0]!;
}

function subsetsOfSize<Item>(items: readonly Item[], size: number): Item[][] {
  if (size >= items.length) return [[...items]];
  if (size === 0) return [[]];
  const [first, ...others] = items;
  const withFirst = subsetsOfSize(others, size - 1).map((subset) => [first!, ...subset]);
  return [...withFirst, ...subsetsOfSize(others, size)];
}

/**
 * Each set of lines that the result can mean by its unjudged lines, as it gives only the first line
 * and the size of each group.
 */
function unjudgedLines(viewed: ViewedRun, result: CheckResult): Event[][] {
  const { knowledge, lines } = viewed;
  const groups = (result.evidence?.passedOver ?? [])
    .filter(({ eventKind }) => CLAIM_KINDS.includes(eventKind))
    .map(({ eventKind, reason, line, count }): Event[][] => {
      const first = citedEvent(viewed, result, line);
      const others = (knowledge.isPerNode ? lines : lines.slice(lines.indexOf(first))).filter(
        (event) =>
          event !== first &&
          event.kind === eventKind &&
          (reason !== 'no-slot' || event.slot === undefined) &&
          (eventKind !== 'read' || event.upto !== undefined),
      );
      return subsetsOfSize(others, count - 1).map((subset) => [first, ...subset]);
    });
  return [...combinations(groups)].map((picked) => picked.flat());
}

/** A pass reports the boundary that it inferred for a cut trace, which may lie above the true one. */
function fromReportedBoundary(viewed: ViewedRun, { evidence }: CheckResult): ViewedRun {
  const start = evidence?.assumptions.find((assumption) => assumption.kind === 'excused-start');
  const since = Number(start?.since ?? 0);
  const { cutBelowSlot = Infinity } = viewed.knowledge;
  return since > cutBelowSlot ? { ...viewed, knowledge: { cutBelowSlot: since } } : viewed;
}

/** In a cut trace, `applied` may not show a repetition, and the pass says that it needs `executed`. */
function untestedRules({ knowledge }: ViewedRun, { notTested, lacking }: CheckResult): string[] {
  const lacksExecutions =
    knowledge.cutBelowSlot !== undefined && lacking.some(({ rule }) => rule === 'executed-once');
  return [...notTested, ...(lacksExecutions ? ['executed-once'] : [])];
}

/** Whether the oracle accepts the trace without `claims` and what the result says it left out. */
function isLinearizableAsJudged(
  viewed: ViewedRun,
  result: CheckResult,
  claims: readonly Event[],
): boolean {
  return unjudgedLines(viewed, result).some((unjudged) => {
    const withdrawn = new Set([...unjudged, ...claims]);
    return isLinearizable(
      historyOf(viewed.run, { ...viewed.knowledge, withdrawn }),
      untestedRules(viewed, result),
    );
  });
}

function describe({ verdict, first, evidence }: CheckResult): string {
  const rule = first?.rule ?? evidence?.gaps[0]?.kind;
  return rule === undefined ? verdict : `${verdict}, ${rule}`;
}

/** A cut or per-node trace may leave a finding unresolved, but a whole one must not. */
function isBlamed(result: CheckResult, { view }: Scenario): boolean {
  if (result.verdict !== 'inconclusive') return result.verdict !== 'conforms';
  return result.findings.length > 0 || (view === 'whole' && result.tested);
}

export async function compare(scenario: Scenario): Promise<Comparison> {
  const run = generateRun(scenario);
  const viewed = viewOf(run, scenario);
  const result = await checkText(viewed.text);
  const conforms = result.verdict === 'conforms';
  const common = { violated: [], detail: describe(result), text: viewed.text };

  if (isLinearizable(historyOf(run))) {
    if (!isBlamed(result, scenario))
      return { ...common, outcome: conforms ? 'both accept' : 'undecided' };
    const limit = STRICT_LIMITS.find(({ explains }) => explains(viewed, result, run));
    if (limit === undefined) return { ...common, outcome: 'false alarm' };
    return { ...common, outcome: 'known limit', detail: limit.name };
  }

  const shown = historyOf(viewed.run, viewed.knowledge);
  if (isLinearizable(shown)) return { ...common, outcome: 'hidden by the view' };
  const rejected = { ...common, violated: RULES.filter((rule) => isLinearizable(shown, [rule])) };
  if (!conforms) return { ...rejected, outcome: 'both reject' };

  const checked = fromReportedBoundary(viewed, result);
  if (isLinearizableAsJudged(checked, result, [])) return { ...rejected, outcome: 'unjudged' };
  const limits = LENIENT_LIMITS.filter(({ claims }) => claims(shown, checked).length > 0);
  const excused = limits.flatMap(({ claims }) => claims(shown, checked));
  if (!isLinearizableAsJudged(checked, result, excused))
    return { ...rejected, outcome: 'false pass' };
  return { ...rejected, outcome: 'known limit', detail: limits.map(({ name }) => name).join(', ') };
}
