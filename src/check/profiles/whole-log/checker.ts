/** Checks the events of a whole-log trace as they arrive, without keeping them. */
import type { Trace } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { Explorations, WholeCost } from '../../types/result.js';
import { newExplorations } from '../../types/result.js';
import type { Finding } from '../../rules/finding.js';
import type { WholeFinding } from './bench.js';
import { foundBy, WholeBench } from './bench.js';
import { withCore } from './core.js';
import { costAt } from './cost.js';
import { judge } from './judge.js';
import { ASKED_BY, NEEDS } from './terms.js';
import type { Analysis } from '../../types/analysis.js';
import { impactOfSearch } from '../../types/analysis.js';
import type { CheckContext } from '../../types/profile.js';
import { AMNESIA } from '../../diagnosis/amnesia.js';
import { WholeClassifier } from './classify.js';

const IMPACT_RANK: Readonly<Record<WholeCost['kind'], number>> = {
  none: 0,
  unknown: 1,
  disagreement: 2,
};

interface FindingImpact {
  readonly finding: WholeFinding;
  readonly cost: WholeCost;
}

const PROMISE_RULES: ReadonlySet<string> = new Set([
  'promise-is-highest',
  'one-promise-per-ballot',
  'vote-keeps-promise',
]);

const IMPACT_WITH_UNKNOWN_LOGS: WholeCost = {
  kind: 'unknown',
  reason: 'earlier events may be missing, so the logs of the nodes are not known',
};

export class WholeChecker {
  events = 0;
  private readonly bench: WholeBench;
  private readonly classifier: WholeClassifier;
  private readonly explorations: Explorations;
  private readonly costs: FindingImpact[] = [];
  private followed = 0;
  /** For nodes that restarted without logging their recovered promise: the ballot that they had promised. */
  private readonly blindRestarts = new Map<string, number>();
  private longest = 0;

  /** `lastLines` gives each node's last line, if the full trace is known in advance. */
  constructor(
    private readonly context: CheckContext,
    lastLines?: ReadonlyMap<string, number>,
  ) {
    const { header, spots, options } = context;
    const checkerState = (this.bench = new WholeBench(header));
    this.explorations = options.explorations ?? newExplorations();
    this.classifier = new WholeClassifier(checkerState, spots, lastLines);
    checkerState.isUnresolved = (finding, event, counted) =>
      this.classifier.take(finding, { event, line: checkerState.line }, counted);
    checkerState.isLogUnknown = (node) => this.classifier.isLogUnknown(node);
    checkerState.startsAtFirstBallot = () => spots.latestSlot < 0;
  }

  /**
   * Returns true if the event has a finding, or confirms one that was waiting for this event kind
   * to occur.
   */
  feed(event: TraceEvent, line: number): boolean {
    const { bench: checkerState } = this;
    this.events++;
    const mayConfirm = checkerState.findings.length > 0 && !checkerState.kinds.has(event.kind);
    judge(checkerState, event, line);
    this.classifier.after({ event, line });
    if ('upto' in event) this.longest = Math.max(this.longest, Number(event.upto));
    if (event.kind === 'restart' && event.promised !== undefined)
      this.blindRestarts.delete(event.at);
    else if (event.kind === 'restart')
      this.blindRestarts.set(event.at, checkerState.node(event.at).promised);
    const finding = checkerState.findings[this.followed];
    if (finding === undefined) return mayConfirm;
    this.followed = checkerState.findings.length;
    if (
      finding.severity !== 'consensus' &&
      !this.costs.some(({ cost }) => cost.kind === 'disagreement')
    )
      this.costs.push({ finding, cost: this.costOf(finding, event) });
    return true;
  }

  private costOf({ rule }: WholeFinding, event: TraceEvent): WholeCost {
    if (this.classifier.hasDoubts) return IMPACT_WITH_UNKNOWN_LOGS;
    const cost = costAt(this.bench, event, this.explorations);
    const mayHaveForgotten =
      PROMISE_RULES.has(rule) &&
      this.blindRestarts.get(event.at) === this.bench.node(event.at).promised;
    return cost.kind === 'none' && mayHaveForgotten ? AMNESIA : cost;
  }

  /**
   * Returns the analysis. `trace` has every event up to the line `completeUpTo`, so the causes of
   * findings up to there can be minimized.
   */
  analyze(trace: Trace, completeUpTo = Infinity): Analysis {
    const { kinds, exercised: exercisedSoFar } = this.bench;
    const { definite: findings, unresolved } = this.classifier.finish(foundBy(this.bench));
    const exercised = { ...exercisedSoFar };
    for (const { rule, lacks } of findings) if (lacks.length > 0) exercised[rule]! += 1;
    const tested = Object.values(exercised).some((times) => times > 0);
    const notTested = Object.keys(exercised).filter((id) => exercised[id] === 0);
    const worstImpact = this.costs
      .filter(({ finding }) => findings.includes(finding))
      .reduce<FindingImpact | undefined>(
        (worstSoFar, candidate) =>
          worstSoFar !== undefined &&
          IMPACT_RANK[worstSoFar.cost.kind] >= IMPACT_RANK[candidate.cost.kind]
            ? worstSoFar
            : candidate,
        undefined,
      );
    const consensusViolation = findings.find(({ severity }) => severity === 'consensus');
    // Later findings mostly follow from the first violating line, so only the decisive ones are
    // reported.
    const reportedFindings = new Map<WholeFinding, Finding>(
      findings
        .filter(
          (finding) =>
            finding.line === findings[0]!.line ||
            finding === consensusViolation ||
            finding === worstImpact?.finding,
        )
        .map(({ lacks: _, ...finding }, index, selectedFindings) => [
          selectedFindings[index]!,
          finding.line <= completeUpTo ? withCore(trace, finding) : finding,
        ]),
    );
    return {
      trace,
      events: this.events,
      findings: [...reportedFindings.values()],
      first: reportedFindings.get(findings[0]!),
      consequence: undefined,
      tested,
      exercised,
      notTested,

      impact:
        consensusViolation === undefined
          ? impactOfSearch(worstImpact?.cost.kind)
          : 'counterexample',
      unresolved: unresolved.map((entry) => ({
        ...entry,
        finding: toPublicFinding(entry.finding),
      })),
      extent: this.extentOf(unresolved),
      gaps: [],
      inferredKinds: ['promise', 'accept', 'accepted'].filter((kind) => !kinds.has(kind)),
      lacking: notTested
        .map((rule) => ({
          rule,
          kinds: kinds.has(ASKED_BY[rule] ?? '')
            ? NEEDS[rule]!.filter((kind) => !kinds.has(kind))
            : [],
        }))
        .filter((entry) => entry.kinds.length > 0),

      unexplained: new Map(),
      ...(worstImpact !== undefined && {
        whole: { finding: reportedFindings.get(worstImpact.finding)!, cost: worstImpact.cost },
      }),
    };
  }

  /** Counts log entries, from the shortest log that any node starts with. */
  private extentOf(unresolved: Analysis['unresolved']): NonNullable<Analysis['extent']> {
    const { survey, latestSlot } = this.context.spots;
    const firstEntry = Math.min(
      latestSlot,
      ...[...survey.nodes.values()].map(({ start }) => start.firstSlot ?? Infinity),
    );
    const hasExcused = unresolved.some(({ resolution }) => resolution.excuse === 'early-slot');
    const total = Math.max(this.longest, latestSlot) - firstEntry + 1;
    return { excused: hasExcused ? latestSlot - firstEntry + 1 : 0, total };
  }
}

function toPublicFinding(finding: Finding): Finding {
  const { lacks: _, ...rest } = finding as WholeFinding;
  return rest;
}
