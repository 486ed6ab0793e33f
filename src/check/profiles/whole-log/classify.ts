/**
 * Classifies the findings of a whole log as definite or unresolved.
 *
 * Events name no entries, so the checker derives each node's log from all earlier events. Once an
 * event may be missing, those derived logs may be wrong, and so may every finding about their
 * contents. Such findings stay unresolved until all acceptors have voted for new entries of one
 * leader, which fixes their logs again.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { begins } from '../../../../model/whole-log/whole.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { Unresolved } from '../../types/analysis.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import type { Resolution } from '../../evidence/resolution.js';
import { resolve } from '../../evidence/resolution.js';
import type { BlindSpot } from '../../evidence/types.js';
import type { WholeBench, WholeFinding } from './bench.js';
import { missingFor, VoteProgress } from './missing.js';
import type { Reign } from './reigns.js';
import { parting } from './shared-log.js';

/** The rules that require earlier events of other nodes. */
const PREREQUISITE_RULES: ReadonlySet<string> = new Set([
  'leader-has-quorum',
  'adopts-most-up-to-date',
  'vote-has-accept',
  'chosen-has-votes',
  'decided-is-chosen',
]);

/** The rules that compare derived logs. */
const LOG_CONTENT_RULES: ReadonlySet<string> = new Set([
  'promise-reports-log',
  'adopts-most-up-to-date',
  'leader-has-chosen',
  'leader-only-appends',
  'vote-keeps-log',
  'chosen-has-votes',
  'decided-is-chosen',
  'restart-remembers',
  'agreement',
]);

/**
 * Blind spots that may disappear before the trace ends, because a silent node or event kind may
 * still appear.
 */
const PROVISIONAL_BLIND_SPOTS: ReadonlySet<BlindSpot['kind']> = new Set([
  'absent-member',
  'never-logged',
  'open-end',
]);

type UnresolvedWholeLogFinding = Unresolved & { readonly finding: WholeFinding };

export class WholeClassifier {
  /** The first unresolved finding of each rule and resolution. */
  private readonly groups = new Map<string, UnresolvedWholeLogFinding>();
  /**
   * For each finding that is definite so far, a function that classifies it against the final blind
   * spots.
   */
  private readonly retries = new Map<WholeFinding, () => Resolution | undefined>();
  /** The blind spots, other than open starts, that may have held events since the logs were last fixed. */
  private readonly passed = new Map<string, BlindSpot>();
  /** The nodes that have not voted for a leader's whole log since their last gap. */
  private readonly interrupted = new Set<string>();
  private wereLogsFixed = false;
  private readonly progress = new VoteProgress();
  private readonly firstAccepts = new Map<Reign, TracedEvent>();
  private readonly prepares = new Map<Reign, TracedEvent>();

  /** `lastLines` gives each node's last line, if the full trace is known in advance. */
  constructor(
    private readonly bench: WholeBench,
    private readonly spots: BlindSpots,
    private readonly lastLines: ReadonlyMap<string, number> | undefined,
  ) {}

  /** Returns true and records the finding if it is unresolved. */
  take(finding: WholeFinding, traced: TracedEvent, counted: AcceptorSet): boolean {
    if (!this.spots.mayExist) return false;
    const retry = this.prerequisiteTest(finding, traced, counted);
    const prerequisiteResolution = retry();
    const isProvisional =
      this.lastLines === undefined &&
      prerequisiteResolution?.blindSpots.some(({ kind }) => PROVISIONAL_BLIND_SPOTS.has(kind)) ===
        true;
    const resolution =
      (isProvisional ? undefined : prerequisiteResolution) ?? this.ofContents(finding, traced);
    if (resolution === undefined) {
      if (this.retries.size <= this.bench.findings.length) this.retries.set(finding, retry);
      return false;
    }
    if (finding.lacks.length === 0) this.pass(resolution.blindSpots);
    const key = JSON.stringify([finding.rule, finding.lacks, resolution]);
    const first = this.groups.get(key);
    this.groups.set(key, {
      finding: first?.finding ?? finding,
      resolution,
      count: (first?.count ?? 0) + 1,
    });
    return true;
  }

  private prerequisiteTest(
    { rule }: WholeFinding,
    traced: TracedEvent,
    counted: AcceptorSet,
  ): () => Resolution | undefined {
    if (!PREREQUISITE_RULES.has(rule)) return () => undefined;
    const { bench, spots } = this;
    const ballotState = this.reignOf(traced);
    const { kind } = traced.event;
    const nodesWithHigherPromise = new Set(
      [...bench.nodes]
        .filter(([, node]) => node.promised > (ballotState?.ballot ?? Infinity))
        .map(([id]) => id),
    );
    const hasEnded = (node: string): boolean =>
      (this.lastLines?.get(node) ?? spots.survey.nodes.get(node)?.lastLine ?? 0) < traced.line;
    const situation = {
      counted,
      leader: ballotState?.leader,
      promised: new Set(
        [...(ballotState?.promises.values() ?? [])]
          .filter(({ to }) => to === '' || to === traced.event.at)
          .map(({ node }) => node),
      ),
      caughtUp: this.progress.caughtUp(),
      hasLed: ballotState !== undefined && this.firstAccepts.has(ballotState),
      after: kind === 'accept' ? this.prepares.get(ballotState!) : undefined,
      fitsAfterEnd: (node: string) =>
        hasEnded(node) && (kind === 'accepted' || !nodesWithHigherPromise.has(node)),
    };
    return () => resolve(missingFor(traced, bench.terms, situation), spots);
  }

  private reignOf({ event }: TracedEvent): Reign | undefined {
    return 'ballot' in event
      ? this.bench.reigns.of(this.bench.terms.rankOf(event.ballot))
      : undefined;
  }

  private ofContents({ rule }: WholeFinding, { event }: TracedEvent): Resolution | undefined {
    if (!LOG_CONTENT_RULES.has(rule)) return undefined;
    const needs = ['accepted'];
    // A node's first report of its log is taken on trust.
    if (rule === 'promise-reports-log' && this.isLogUnknown(event.at))
      return { needs, blindSpots: [this.spots.describeOpenStart(event.at)], excuse: 'early-slot' };
    const blindSpots = this.doubts();
    return blindSpots.length === 0 ? undefined : { needs, blindSpots };
  }

  /** Returns true for a node with an open start, until an event reveals its log. */
  isLogUnknown(node: string): boolean {
    return this.hasUnknownStart(node) && this.bench.node(node).log.length === 0;
  }

  private hasUnknownStart(node: string): boolean {
    const isDeclared = (this.bench.nodes.get(node)?.begun.length ?? 0) > 0;
    return !this.wereLogsFixed && !isDeclared && this.spots.openStartOf(node) !== undefined;
  }

  /** Returns the blind spots that may have made the derived logs wrong. */
  private doubts(): BlindSpot[] {
    if (this.spots.isLossy) return [{ kind: 'lossy' }];
    const nodesWithUnknownStart = this.bench.terms.acceptors.filter((node) =>
      this.hasUnknownStart(node),
    );
    return [
      ...nodesWithUnknownStart.map((node) => this.spots.describeOpenStart(node)),
      ...this.passed.values(),
    ];
  }

  get hasDoubts(): boolean {
    return this.spots.mayExist && this.doubts().length > 0;
  }

  private pass(newBlindSpots: readonly BlindSpot[]): void {
    for (const spot of newBlindSpots) {
      const isListed = spot.kind === 'open-start' && this.hasUnknownStart(spot.node);
      if (!isListed) this.passed.set(`${spot.kind} ${'node' in spot ? spot.node : ''}`, spot);
    }
  }

  /** Updates the classifier's state. Call it after each event has been checked. */
  after(traced: TracedEvent): void {
    const { event } = traced;
    this.progress.see(event);
    if (event.kind === 'lost') {
      this.pass(this.spots.describeGaps(event.at));
      this.interrupted.add(event.at);
    }
    if (event.kind === 'prepare' && !this.prepares.has(this.reignOf(traced)!))
      this.prepares.set(this.reignOf(traced)!, traced);
    if (event.kind === 'accept' && !this.firstAccepts.has(this.reignOf(traced)!))
      this.begin(this.reignOf(traced)!, traced);
    if (event.kind !== 'accepted' || (this.wereLogsFixed && this.passed.size === 0)) return;
    const ballotState = this.reignOf(traced)!;
    if (Number(event.upto) >= (ballotState.log?.length ?? 0)) this.interrupted.delete(event.at);
    if (!this.fixesLogs(ballotState)) return;
    this.wereLogsFixed = true;
    this.passed.clear();
  }

  private begin(ballotState: Reign, traced: TracedEvent): void {
    this.firstAccepts.set(ballotState, traced);
    const { terms } = this.bench;
    if (terms.stamp === 'entry' || 'last' in traced.event || !this.spots.mayExist) return;
    // The leader does not say which log it adopted, and an unlogged promise may have reported a better one.
    const promised = new Set([...ballotState.promises.values()].map(({ node }) => node));
    const hasEnded = (node: string): boolean =>
      (this.lastLines?.get(node) ?? Infinity) < traced.line;
    for (const node of terms.acceptors.filter(
      (id) => id !== traced.event.at && !promised.has(id),
    )) {
      if (this.lastLines !== undefined && this.spots.isAbsent(node))
        this.pass([{ kind: 'absent-member', node }]);
      else if (hasEnded(node) && this.spots.hasOpenEnd(node))
        this.pass([{ kind: 'open-end', node }]);
    }
  }

  private fixesLogs(ballotState: Reign): boolean {
    const { terms, nodes, chosen, said } = this.bench;
    const first = this.firstAccepts.get(ballotState)?.event;
    if (first?.kind !== 'accept' || ballotState.log === undefined) return false;
    const hasNewEntries = (id: string): boolean =>
      !this.interrupted.has(id) &&
      nodes.get(id)?.follows === ballotState.ballot &&
      (ballotState.votes.get(id) ?? 0) > Number(first.upto);
    return (
      terms.acceptors.every(hasNewEntries) &&
      [chosen, said].every(({ log }) => begins(...parting(log, ballotState.log!)))
    );
  }

  /** Classifies the findings that were definite when they arose against the final blind spots. */
  finish(findings: readonly WholeFinding[]): {
    definite: WholeFinding[];
    unresolved: Unresolved[];
  } {
    const { kinds } = this.bench;
    const unresolved: Unresolved[] = [...this.groups.values()].filter(
      ({ finding: { lacks } }) => lacks.length === 0 || lacks.some((kind) => kinds.has(kind)),
    );
    const definite: WholeFinding[] = [];
    let inheritedResolution: Resolution | undefined;
    for (const finding of findings) {
      const comparesContents =
        LOG_CONTENT_RULES.has(finding.rule) && !this.bench.definite.has(finding);
      const resolution =
        this.retries.get(finding)?.() ?? (comparesContents ? inheritedResolution : undefined);
      if (resolution === undefined) definite.push(finding);
      else unresolved.push({ finding, resolution, count: 1 });
      if (resolution !== undefined)
        inheritedResolution ??= { needs: resolution.needs, blindSpots: resolution.blindSpots };
    }
    return { definite, unresolved };
  }
}
