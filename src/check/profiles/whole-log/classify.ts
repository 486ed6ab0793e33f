/**
 * Classifies the findings of a whole log as definite or unresolved.
 *
 * Events name no entries, so the checker derives each node's log from all earlier events. Once an
 * event may be missing, those derived logs may be wrong, and so may every finding about their
 * contents. Such findings stay unresolved until all acceptors have voted for new entries of one
 * leader, which fixes their logs again.
 */
import type { AcceptorSet } from '../../../../model/quorum.js';
import { isLogPrefixOf } from '../../../../model/whole-log/whole-log.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { UnresolvedFinding } from '../../types/analysis.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import type { Resolution } from '../../evidence/resolution.js';
import { resolveFinding } from '../../evidence/resolution.js';
import type { BlindSpot } from '../../evidence/types.js';
import type { WholeLogCheckerState, WholeLogFinding } from './state.js';
import { describeMissingEvents, VoteProgress } from './missing.js';
import type { BallotState } from './ballot-states.js';
import { toComparableLogs } from './shared-log.js';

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

type UnresolvedWholeLogFinding = UnresolvedFinding & { readonly finding: WholeLogFinding };

export class WholeLogClassifier {
  /** The first unresolved finding of each rule and resolution. */
  private readonly groups = new Map<string, UnresolvedWholeLogFinding>();
  /**
   * For each finding that is definite so far, a function that classifies it against the final blind
   * spots.
   */
  private readonly retries = new Map<WholeLogFinding, () => Resolution | undefined>();
  /** The blind spots, other than open starts, that may have held events since the logs were last fixed. */
  private readonly pendingBlindSpots = new Map<string, BlindSpot>();
  /** The nodes that have not voted for a leader's whole log since their last gap. */
  private readonly nodesAfterGap = new Set<string>();
  private wereLogsFixed = false;
  private readonly progress = new VoteProgress();
  private readonly firstAccepts = new Map<BallotState, TracedEvent>();
  private readonly prepares = new Map<BallotState, TracedEvent>();

  /** `lastLines` gives each node's last line, if the full trace is known in advance. */
  constructor(
    private readonly checkerState: WholeLogCheckerState,
    private readonly blindSpots: BlindSpots,
    private readonly lastLines: ReadonlyMap<string, number> | undefined,
  ) {}

  /** Returns true and records the finding if it is unresolved. */
  classify(finding: WholeLogFinding, traced: TracedEvent, counted: AcceptorSet): boolean {
    if (!this.blindSpots.mayExist) return false;
    const retry = this.prerequisiteTest(finding, traced, counted);
    const prerequisiteResolution = retry();
    const isProvisional =
      this.lastLines === undefined &&
      prerequisiteResolution?.blindSpots.some(({ kind }) => PROVISIONAL_BLIND_SPOTS.has(kind)) ===
        true;
    const resolution =
      (isProvisional ? undefined : prerequisiteResolution) ??
      this.resolveByLogContents(finding, traced);
    if (resolution === undefined) {
      if (this.retries.size <= this.checkerState.findings.length) this.retries.set(finding, retry);
      return false;
    }
    if (finding.missingKinds.length === 0) this.addPendingBlindSpots(resolution.blindSpots);
    const key = JSON.stringify([finding.rule, finding.missingKinds, resolution]);
    const first = this.groups.get(key);
    this.groups.set(key, {
      finding: first?.finding ?? finding,
      resolution,
      count: (first?.count ?? 0) + 1,
    });
    return true;
  }

  private prerequisiteTest(
    { rule }: WholeLogFinding,
    traced: TracedEvent,
    counted: AcceptorSet,
  ): () => Resolution | undefined {
    if (!PREREQUISITE_RULES.has(rule)) return () => undefined;
    const { checkerState, blindSpots } = this;
    const ballotState = this.ballotStateOf(traced);
    const { kind } = traced.event;
    const nodesWithHigherPromise = new Set(
      [...checkerState.nodes]
        .filter(([, node]) => node.promised > (ballotState?.ballot ?? Infinity))
        .map(([id]) => id),
    );
    const hasEnded = (node: string): boolean =>
      (this.lastLines?.get(node) ?? blindSpots.survey.nodes.get(node)?.lastLine ?? 0) < traced.line;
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
    return () =>
      resolveFinding(describeMissingEvents(traced, checkerState.symbols, situation), blindSpots);
  }

  private ballotStateOf({ event }: TracedEvent): BallotState | undefined {
    return 'ballot' in event
      ? this.checkerState.ballots.of(this.checkerState.symbols.rankOf(event.ballot))
      : undefined;
  }

  private resolveByLogContents(
    { rule }: WholeLogFinding,
    { event }: TracedEvent,
  ): Resolution | undefined {
    if (!LOG_CONTENT_RULES.has(rule)) return undefined;
    const needs = ['accepted'];
    // A node's first report of its log is taken on trust.
    if (rule === 'promise-reports-log' && this.isLogUnknown(event.at))
      return {
        needs,
        blindSpots: [this.blindSpots.describeOpenStart(event.at)],
        excuse: 'early-slot',
      };
    const blindSpots = this.relevantBlindSpots();
    return blindSpots.length === 0 ? undefined : { needs, blindSpots };
  }

  /** Returns true for a node with an open start, until an event reveals its log. */
  isLogUnknown(node: string): boolean {
    return this.hasUnknownStart(node) && this.checkerState.node(node).log.length === 0;
  }

  private hasUnknownStart(node: string): boolean {
    const isDeclared = (this.checkerState.nodes.get(node)?.initialLog.length ?? 0) > 0;
    return !this.wereLogsFixed && !isDeclared && this.blindSpots.openStartOf(node) !== undefined;
  }

  /** Returns the blind spots that may have made the derived logs wrong. */
  private relevantBlindSpots(): BlindSpot[] {
    if (this.blindSpots.isLossy) return [{ kind: 'lossy' }];
    const nodesWithUnknownStart = this.checkerState.symbols.acceptors.filter((node) =>
      this.hasUnknownStart(node),
    );
    return [
      ...nodesWithUnknownStart.map((node) => this.blindSpots.describeOpenStart(node)),
      ...this.pendingBlindSpots.values(),
    ];
  }

  get areLogsUncertain(): boolean {
    return this.blindSpots.mayExist && this.relevantBlindSpots().length > 0;
  }

  private addPendingBlindSpots(newBlindSpots: readonly BlindSpot[]): void {
    for (const spot of newBlindSpots) {
      const isListed = spot.kind === 'open-start' && this.hasUnknownStart(spot.node);
      if (!isListed)
        this.pendingBlindSpots.set(`${spot.kind} ${'node' in spot ? spot.node : ''}`, spot);
    }
  }

  /** Updates the classifier's state. Call it after each event has been checked. */
  afterEvent(traced: TracedEvent): void {
    const { event } = traced;
    this.progress.record(event);
    if (event.kind === 'lost') {
      this.addPendingBlindSpots(this.blindSpots.describeGaps(event.at));
      this.nodesAfterGap.add(event.at);
    }
    if (event.kind === 'prepare' && !this.prepares.has(this.ballotStateOf(traced)!))
      this.prepares.set(this.ballotStateOf(traced)!, traced);
    if (event.kind === 'accept' && !this.firstAccepts.has(this.ballotStateOf(traced)!))
      this.recordFirstAccept(this.ballotStateOf(traced)!, traced);
    if (event.kind !== 'accepted' || (this.wereLogsFixed && this.pendingBlindSpots.size === 0))
      return;
    const ballotState = this.ballotStateOf(traced)!;
    if (Number(event.upto) >= (ballotState.log?.length ?? 0)) this.nodesAfterGap.delete(event.at);
    if (!this.fixesLogs(ballotState)) return;
    this.wereLogsFixed = true;
    this.pendingBlindSpots.clear();
  }

  private recordFirstAccept(ballotState: BallotState, traced: TracedEvent): void {
    this.firstAccepts.set(ballotState, traced);
    const { symbols } = this.checkerState;
    if (symbols.stamp === 'entry' || 'last' in traced.event || !this.blindSpots.mayExist) return;
    // The leader does not say which log it adopted, and an unlogged promise may have reported a better one.
    const promised = new Set([...ballotState.promises.values()].map(({ node }) => node));
    const hasEnded = (node: string): boolean =>
      (this.lastLines?.get(node) ?? Infinity) < traced.line;
    for (const node of symbols.acceptors.filter(
      (id) => id !== traced.event.at && !promised.has(id),
    )) {
      if (this.lastLines !== undefined && this.blindSpots.isAbsent(node))
        this.addPendingBlindSpots([{ kind: 'absent-member', node }]);
      else if (hasEnded(node) && this.blindSpots.hasOpenEnd(node))
        this.addPendingBlindSpots([{ kind: 'open-end', node }]);
    }
  }

  private fixesLogs(ballotState: BallotState): boolean {
    const { symbols, nodes, chosen, believedChosen } = this.checkerState;
    const first = this.firstAccepts.get(ballotState)?.event;
    if (first?.kind !== 'accept' || ballotState.log === undefined) return false;
    const hasNewEntries = (id: string): boolean =>
      !this.nodesAfterGap.has(id) &&
      nodes.get(id)?.followedBallot === ballotState.ballot &&
      (ballotState.votes.get(id) ?? 0) > Number(first.upto);
    return (
      symbols.acceptors.every(hasNewEntries) &&
      [chosen, believedChosen].every(({ log }) =>
        isLogPrefixOf(...toComparableLogs(log, ballotState.log!)),
      )
    );
  }

  /** Classifies the findings that were definite when they arose against the final blind spots. */
  finish(findings: readonly WholeLogFinding[]): {
    definite: WholeLogFinding[];
    unresolved: UnresolvedFinding[];
  } {
    const { seenKinds } = this.checkerState;
    const unresolved: UnresolvedFinding[] = [...this.groups.values()].filter(
      ({ finding: { missingKinds } }) =>
        missingKinds.length === 0 || missingKinds.some((kind) => seenKinds.has(kind)),
    );
    const definite: WholeLogFinding[] = [];
    let inheritedResolution: Resolution | undefined;
    for (const finding of findings) {
      const comparesContents =
        LOG_CONTENT_RULES.has(finding.rule) && !this.checkerState.definiteFindings.has(finding);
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
