/**
 * The checker state of a whole-log trace at the current line, with the findings so far.
 * acceptors.ts, leaders.ts and learners.ts check each event against it and then apply the event,
 * valid or not.
 */
import type { Source } from '../../../../model/rules/whole-log-attributes.js';
import type { Guard } from '../../../../model/guard.js';
import { allows, blockedBy } from '../../../../model/guard.js';
import type { AcceptorSet } from '../../../../model/quorum.js';
import { setOf } from '../../../../model/quorum.js';
import type { RuleId } from '../../../../model/rules/rules.js';
import { ruleNamed } from '../../../../model/rules/rules.js';
import { WHOLE_LOG_RULES } from '../../../../model/rules/whole-log-rules.js';
import type { LogEnd } from '../../../../model/whole-log/whole-log.js';
import { compareEnds } from '../../../../model/whole-log/whole-log.js';
import type { Ballot } from '../../../../model/types.js';
import { NO_BALLOT } from '../../../../model/types.js';
import type { RestartEvent, TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import { BlindSpots } from '../../evidence/blind-spots.js';
import type { BlindSpot } from '../../evidence/types.js';
import type { Finding } from '../../rules/finding.js';
import type { ChosenLog } from './ballot-states.js';
import { BallotStates } from './ballot-states.js';
import { Boundary } from './boundary.js';
import { WholeLogClassifier } from './classify.js';
import { Doubts } from './doubts.js';
import { Membership } from './membership/membership.js';
import type { SharedLog } from './shared-log.js';
import { logPrefix, endOfSharedLog, SharedLogFactory } from './shared-log.js';
import { kindNeededBy } from './stated/needed-kind.js';
import type { StatedLength } from './stated/stated-logs.js';
import { StatedLogs } from './stated/stated-logs.js';
import { WholeLogSymbols } from './symbols.js';

export interface NodeState {
  promisedBallot: Ballot;
  /** The node's last promise and the leader that received it. An empty `to` means any leader. */
  lastPromise: { readonly ballot: Ballot; readonly to: string };
  log: SharedLog;
  /**
   * The prefix of the node's log that the node has voted for, and that other nodes may have counted
   * toward a quorum.
   */
  votedPrefix: SharedLog;
  /** The ballot whose leader's log the node adopted last. */
  followedBallot: Ballot;
  /**
   * The node's log before its first event. The trace does not show whether those entries were
   * decided.
   */
  readonly initialLog: SharedLog;
  /** The longest vote that the node has logged in its highest ballot. */
  lastVote: LogEnd;
  /** The most entries that the node has decided or applied since its last restart. */
  decided: StatedLength;
  /** The kind of the event since which the node's exact length is not stated, if there is one. */
  lengthOmittedBy: 'accepted' | 'restart' | undefined;
}

/**
 * A finding in a whole-log trace. `missingKinds` lists the event kinds that the violated rule needs
 * and that the trace had not yet contained at that point. If none of those kinds ever occurs in the
 * trace, the finding is dropped.
 */
export type WholeLogFinding = Finding & {
  readonly missingKinds: readonly string[];
  /** The entry that lacks a quorum's votes, if that is the violation. */
  readonly unchosenEntry?: number;
};

/**
 * How far a finding is proven. By default, it is definite only if the trace completely shows the
 * sources that whole-log-attributes.ts lists for its rule.
 */
export interface Proof {
  /** True if the finding follows from logged fields alone, so that no missing event can explain it. */
  readonly isDefinite?: boolean;
  /** Recognizes a later event that makes the finding definite. */
  readonly isConfirmedBy?: ((laterEvent: TraceEvent) => boolean) | undefined;
  /** Replaces the rule's sources. */
  readonly sources?: readonly Source[] | undefined;
  /** Further omissions that would explain this finding. */
  readonly explainedBy?: readonly BlindSpot[];
}

/** The details of a rule violation. */
export type ViolationDetails = Pick<WholeLogFinding, 'expected' | 'got' | 'unchosenEntry'> &
  Proof & {
    readonly because?: readonly number[];
    /** The last entry that the finding is about. By default, it is the one that the event names. */
    readonly entry?: number;
    /**
     * For a rule that requires a quorum: the acceptors whose promises or votes count toward that
     * quorum.
     */
    readonly countedAcceptors?: AcceptorSet;
    /** Overrides the rule's severity. */
    readonly severity?: Finding['severity'];
  };

/**
 * The maximum number of findings that are stored. The first agreement violation is stored even
 * beyond this limit.
 */
const MAX_FINDINGS = 100;

export class WholeLogCheckerState {
  readonly symbols: WholeLogSymbols;
  readonly membership: Membership;
  readonly findings: WholeLogFinding[] = [];
  readonly ruleCoverage: Record<string, number> = Object.fromEntries(
    [...WHOLE_LOG_RULES.map(({ id }) => id), 'restart-remembers', 'agreement'].map((id) => [id, 0]),
  );
  readonly seenKinds = new Set<string>();
  readonly logs = new SharedLogFactory();
  readonly ballots = new BallotStates();
  readonly nodes = new Map<string, NodeState>();
  /**
   * `chosen` is the longest log that a quorum has voted for. `claimedChosenLog` is the longest log
   * that some node considers chosen.
   */
  chosen: ChosenLog = { log: this.logs.emptyLog, line: 0 };
  claimedChosenLog: ChosenLog = this.chosen;
  readonly stated = new StatedLogs();
  lastRestart: RestartEvent | undefined;
  /**
   * The findings that follow from logged fields alone, so that no missing event can explain them.
   */
  readonly definiteFindings = new WeakSet<WholeLogFinding>();
  line = 0;
  /** The lowest ballot that some node prepared, promised or led. */
  lowestBallot = Infinity;
  /**
   * The ballot that all nodes start in without promising it, such as view 0 of Viewstamped
   * Replication.
   */
  initialBallot = NO_BALLOT;
  /**
   * True if missing events may explain the most recent finding. The checker then continues as if
   * those events had happened.
   */
  isLastFindingUnresolved = false;
  readonly boundary: Boundary;
  readonly doubts = new Doubts(this);
  readonly classifier = new WholeLogClassifier(this);

  /**
   * By default, only the header's undeclared kinds can be missing. `lastLines` gives each node's last
   * line, if the full trace is known in advance.
   */
  constructor(
    header: TraceHeader,
    readonly blindSpots = new BlindSpots(header, 'harness', 'slot'),
    readonly lastLines?: ReadonlyMap<string, number>,
  ) {
    this.symbols = new WholeLogSymbols(header);
    this.membership = new Membership(
      this.symbols,
      (id) => this.nodes.get(id)?.log ?? this.logs.emptyLog,
    );
    this.boundary = new Boundary(this, blindSpots);
  }

  /** Returns true for an entry up to the boundary of a trace that starts in mid-run. */
  isEarlyEntry(entry: number): boolean {
    return entry <= this.boundary.lastEntry && this.doubts.lateStarts.length > 0;
  }

  /**
   * Checks one rule, counts it as exercised, and records a finding if it is violated. Returns true
   * if the rule holds.
   */
  checkRule<C>(
    guard: Guard<C>,
    context: C,
    event: TraceEvent,
    describeViolation: () => ViolationDetails,
  ): boolean {
    const [rule] = Object.keys(guard) as [string];
    const isSatisfied = allows(guard, context);
    if (isSatisfied) {
      this.countExercised(rule);
      return true;
    }
    const details = describeViolation();
    const {
      expected,
      got,
      because = [],
      isDefinite = false,
      severity = ruleNamed(rule).severity,
    } = details;
    const needs = kindNeededBy(rule, details.sources, this.symbols.header);
    const missingKinds = isDefinite || needs === null || this.seenKinds.has(needs) ? [] : [needs];
    this.countExercised(rule, missingKinds.length === 0 ? 1 : 0);
    const finding: WholeLogFinding = {
      line: this.line,
      rule,
      severity,
      at: event.at,
      blocked: blockedBy(guard, context, this.symbols.names),
      expected,
      got,
      because: [...new Set(because)].filter((line) => line > 0 && line < this.line),
      missingKinds,
      ...(details.unchosenEntry !== undefined && { unchosenEntry: details.unchosenEntry }),
    };
    if (isDefinite) this.definiteFindings.add(finding);
    this.isLastFindingUnresolved = !isDefinite && this.classifier.classify(finding, event, details);
    const isFirstDisagreement =
      severity === 'consensus' &&
      !this.findings.some(
        (earlier) =>
          earlier.severity === 'consensus' && (!isDefinite || this.definiteFindings.has(earlier)),
      );
    if (
      !this.isLastFindingUnresolved &&
      (this.findings.length < MAX_FINDINGS || isFirstDisagreement)
    )
      this.findings.push(finding);
    return false;
  }

  /**
   * Call it when logged fields alone prove a violation of the rule. Returns true if the violation
   * needs no finding, because the rule has one, which is now definite.
   */
  confirmReported(rule: RuleId): boolean {
    const ofRule = this.findings.filter((finding) => finding.rule === rule);
    if (ofRule.some((finding) => this.definiteFindings.has(finding))) return true;
    const current = ofRule.find(({ line }) => line === this.line);
    if (current !== undefined) this.definiteFindings.add(current);
    return current !== undefined;
  }

  /** A rule that needs optional events, such as `configure`, is listed only once it is checked. */
  private countExercised(rule: string, count = 1): void {
    this.ruleCoverage[rule] = (this.ruleCoverage[rule] ?? 0) + count;
  }

  node(id: string, initialLog = this.logs.emptyLog): NodeState {
    const nodeState = this.nodes.get(id) ?? {
      promisedBallot: this.initialBallot,
      lastPromise: { ballot: NO_BALLOT, to: '' },
      log: initialLog,
      votedPrefix: this.logs.emptyLog,
      followedBallot: NO_BALLOT,
      initialLog,
      lastVote: { ballot: NO_BALLOT, length: 0 },
      decided: { length: 0, line: 0 },
      lengthOmittedBy: undefined,
    };
    this.nodes.set(id, nodeState);
    return nodeState;
  }

  acceptorSetOf(ids: Iterable<string>): AcceptorSet {
    return setOf(
      [...new Set(ids)]
        .map((id) => this.symbols.acceptors.indexOf(id))
        .filter((index) => index >= 0),
    );
  }

  isAcceptor(id: string): boolean {
    return this.symbols.acceptors.includes(id);
  }

  readonly formatBallot = (ballot: Ballot): string => `ballot ${this.symbols.names.ballot(ballot)}`;

  /**
   * Returns the log that ends at `end`; a ballot and a length identify a log. If the ballot has no
   * known leader, the log is assumed to extend the longest log chosen before it.
   */
  logEndingAt(end: LogEnd, nodeLog: SharedLog): SharedLog {
    if (compareEnds(end, endOfSharedLog(nodeLog, this.symbols.stamp)) === 0) return nodeLog;
    if (end.ballot === NO_BALLOT) return logPrefix(nodeLog, end.length);
    const leaderLog = this.ballots.stateOf(end.ballot).log;
    if (leaderLog !== undefined) return logPrefix(leaderLog, end.length);
    const previouslyChosenLog =
      this.ballots.longestChosenLogBelow(end.ballot)?.log ?? this.logs.emptyLog;
    return {
      ...this.logs.createLeaderLog(end.ballot, logPrefix(previouslyChosenLog, end.length)),
      length: end.length,
    };
  }
}
