/** Checks the events of a whole log as they arrive, and keeps none of them. */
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

const GRAVITY: Readonly<Record<WholeCost['kind'], number>> = {
  none: 0,
  unknown: 1,
  disagreement: 2,
};

interface Costly {
  readonly finding: WholeFinding;
  readonly cost: WholeCost;
}

const BELOW_PROMISE: ReadonlySet<string> = new Set([
  'promise-is-highest',
  'one-promise-per-ballot',
  'vote-keeps-promise',
]);

const DOUBTFUL: WholeCost = {
  kind: 'unknown',
  reason: 'earlier events may be missing, so the logs of the nodes are not known',
};

export class WholeChecker {
  events = 0;
  private readonly bench: WholeBench;
  private readonly classifier: WholeClassifier;
  private readonly explorations: Explorations;
  private readonly costs: Costly[] = [];
  private followed = 0;
  /** For nodes that restarted without logging their recovered promise: the ballot that they had promised. */
  private readonly blindRestarts = new Map<string, number>();
  private longest = 0;

  /** `lastLines`: each node's last line, if the whole trace is known in advance. */
  constructor(
    private readonly context: CheckContext,
    lastLines?: ReadonlyMap<string, number>,
  ) {
    const { header, spots, options } = context;
    const bench = (this.bench = new WholeBench(header));
    this.explorations = options.explorations ?? newExplorations();
    this.classifier = new WholeClassifier(bench, spots, lastLines);
    bench.isUnresolved = (finding, event, counted) =>
      this.classifier.take(finding, { event, line: bench.line }, counted);
    bench.isLogUnknown = (node) => this.classifier.isLogUnknown(node);
    bench.startsAtFirstBallot = () => spots.latestSlot < 0;
  }

  /** Returns true if the event has a finding, or confirms one that waited for its kind to occur. */
  feed(event: TraceEvent, line: number): boolean {
    const { bench } = this;
    this.events++;
    const mayConfirm = bench.findings.length > 0 && !bench.kinds.has(event.kind);
    judge(bench, event, line);
    this.classifier.after({ event, line });
    if ('upto' in event) this.longest = Math.max(this.longest, Number(event.upto));
    if (event.kind === 'restart' && event.promised !== undefined)
      this.blindRestarts.delete(event.at);
    else if (event.kind === 'restart')
      this.blindRestarts.set(event.at, bench.node(event.at).promised);
    const finding = bench.findings[this.followed];
    if (finding === undefined) return mayConfirm;
    this.followed = bench.findings.length;
    if (
      finding.severity !== 'consensus' &&
      !this.costs.some(({ cost }) => cost.kind === 'disagreement')
    )
      this.costs.push({ finding, cost: this.costOf(finding, event) });
    return true;
  }

  private costOf({ rule }: WholeFinding, event: TraceEvent): WholeCost {
    if (this.classifier.hasDoubts) return DOUBTFUL;
    const cost = costAt(this.bench, event, this.explorations);
    const mayHaveForgotten =
      BELOW_PROMISE.has(rule) &&
      this.blindRestarts.get(event.at) === this.bench.node(event.at).promised;
    return cost.kind === 'none' && mayHaveForgotten ? AMNESIA : cost;
  }

  /** `trace` has every event up to the line `complete`, so the causes of a finding up to there can be minimised. */
  analyze(trace: Trace, complete = Infinity): Analysis {
    const { kinds, exercised: asked } = this.bench;
    const { definite: findings, unresolved } = this.classifier.finish(foundBy(this.bench));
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

      impact: broken === undefined ? impactOfSearch(worst?.cost.kind) : 'counterexample',
      unresolved: unresolved.map((each) => ({ ...each, finding: withoutLacks(each.finding) })),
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
        .filter((each) => each.kinds.length > 0),

      unexplained: new Map(),
      ...(worst !== undefined && {
        whole: { finding: told.get(worst.finding)!, cost: worst.cost },
      }),
    };
  }

  /** Counts log entries, from the shortest log that any node starts with. */
  private extentOf(unresolved: Analysis['unresolved']): NonNullable<Analysis['extent']> {
    const { survey, latestSlot } = this.context.spots;
    const first = Math.min(
      latestSlot,
      ...[...survey.nodes.values()].map(({ start }) => start.firstSlot ?? Infinity),
    );
    const hasExcused = unresolved.some(({ resolution }) => resolution.excuse === 'early-slot');
    const total = Math.max(this.longest, latestSlot) - first + 1;
    return { excused: hasExcused ? latestSlot - first + 1 : 0, total };
  }
}

function withoutLacks(finding: Finding): Finding {
  const { lacks: _, ...rest } = finding as WholeFinding;
  return rest;
}
