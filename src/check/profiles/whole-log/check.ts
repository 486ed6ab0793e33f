/**
 * The verdict on logs that are adopted as a whole: of one trace in real order, or of the logs of single nodes.
 *
 * judge.ts holds each line against the rules, by what bench.ts knows; cost.ts says what a wrong one can lead to: moment.ts makes a small cluster of what the
 * log shows, and search.ts goes on from there.
 */
import type { Verdict } from '../../../../model/rules/rules.js';
import { joinParts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { CheckOptions, CheckResult, WholeCost } from '../../analysis/result.js';
import { newExplorations } from '../../analysis/result.js';
import type { Finding } from '../../rules/finding.js';
import type { WholeFinding } from './bench.js';
import { foundBy, WholeBench } from './bench.js';
import { withCore } from './core.js';
import { costAt } from './cost.js';
import { judge } from './judge.js';
import { inOrder } from './order.js';
import { ASKED_BY, NEEDS } from './terms.js';

const GRAVITY: Readonly<Record<WholeCost['kind'], number>> = {
  none: 0,
  unknown: 1,
  disagreement: 2,
};

interface Costly {
  readonly finding: WholeFinding;
  readonly cost: WholeCost;
}

/** Judges lines as they come, and keeps none of them. */
export class WholeChecker {
  events = 0;
  private readonly bench: WholeBench;
  private readonly costs: Costly[] = [];
  private followed = 0;
  private lost = 0;

  constructor(
    header: TraceHeader,
    private readonly explorations = newExplorations(),
  ) {
    this.bench = new WholeBench(header);
  }

  /** True if it is wrong. */
  feed(event: TraceEvent, line: number): boolean {
    this.events++;
    if (event.kind === 'lost') this.lost += Number(event.count ?? 1);
    judge(this.bench, event, line);
    const [finding] = this.bench.findings.slice(this.followed);
    if (finding === undefined) return false;
    this.followed = this.bench.findings.length;
    if (
      finding.severity !== 'consensus' &&
      !this.costs.some(({ cost }) => cost.kind === 'disagreement')
    )
      this.costs.push({ finding, cost: costAt(this.bench, event, this.explorations) });
    return true;
  }

  /** What it comes to so far. Up to the line `complete` the trace has all lines, so that it can be told which of them a finding needs. */
  result(trace: Trace, complete = Infinity): CheckResult {
    const { kinds, exercised: asked } = this.bench;
    const findings = foundBy(this.bench);
    const exercised = { ...asked };
    for (const { rule, lacks } of findings) if (lacks.length > 0) exercised[rule]! += 1;
    const tested = Object.values(exercised).some((times) => times > 0);
    const notTested = Object.keys(exercised).filter((id) => exercised[id] === 0);
    const worst = this.costs
      .filter(({ finding }) => findings.includes(finding))
      .reduce<Costly | undefined>(
        (one, other) =>
          one !== undefined && GRAVITY[one.cost.kind] >= GRAVITY[other.cost.kind] ? one : other,
        undefined,
      );
    const broken = findings.find(({ severity }) => severity === 'consensus');
    // What comes after the first wrong line mostly follows from it.
    const told = new Map<WholeFinding, Finding>(
      findings
        .filter(
          (finding) =>
            finding.line === findings[0]!.line || finding === broken || finding === worst?.finding,
        )
        .map(({ lacks: _, ...finding }, at, all) => [
          all[at]!,
          finding.line <= complete ? withCore(trace, finding) : finding,
        ]),
    );
    return {
      trace,
      events: this.events,
      findings: [...told.values()],
      first: told.get(findings[0]!),
      consequence: undefined,
      tested,
      exercised,
      notTested,
      lost: this.lost,
      verdict: verdictOf(
        findings.length > 0,
        broken !== undefined,
        worst?.cost,
        tested && this.lost === 0,
      ),
      lacking: notTested
        .map((rule) => ({
          rule,
          kinds: kinds.has(ASKED_BY[rule] ?? '')
            ? NEEDS[rule]!.filter((kind) => !kinds.has(kind))
            : [],
        }))
        .filter((each) => each.kinds.length > 0),
      unlogged: [],
      unexplained: new Map(),
      ...(worst !== undefined && {
        whole: { finding: told.get(worst.finding)!, cost: worst.cost },
      }),
    };
  }
}

function verdictOf(
  isWrong: boolean,
  isBroken: boolean,
  cost: WholeCost | undefined,
  saysEnough: boolean,
): Verdict {
  if (isBroken || cost?.kind === 'disagreement') return 'unsafe';
  if (cost?.kind === 'unknown') return 'inconclusive';
  if (isWrong) return 'deviates';
  return saysEnough ? 'conforms' : 'inconclusive';
}

/** Lines that belong together: all of one run, in any order between nodes. */
export const checkWholeParts = (
  traces: readonly Trace[],
  options: CheckOptions = {},
): CheckResult => checkWhole(inOrder(joinParts(traces)), options);

/** Throws nothing: a broken rule is a finding. */
export function checkWhole(trace: Trace, { explorations }: CheckOptions = {}): CheckResult {
  const checker = new WholeChecker(trace.header, explorations);
  for (const { event, line } of trace.events) checker.feed(event, line);
  return checker.result(trace);
}
