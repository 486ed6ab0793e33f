/** What is known at a line of a log, and what was found: acceptors.ts, leaders.ts and learners.ts judge by it, and tell it what happened, right or wrong. */
import type { Guard } from '../../../../model/guard.js';
import { allows, blockedBy } from '../../../../model/guard.js';
import type { AcceptorSet } from '../../../../model/quorum.js';
import { setOf } from '../../../../model/quorum.js';
import { ruleNamed } from '../../../../model/rules/rules.js';
import { OF_WHOLE_LOGS } from '../../../../model/rules/whole-rules.js';
import type { LogEnd } from '../../../../model/whole-log/whole.js';
import { compareEnds } from '../../../../model/whole-log/whole.js';
import type { Ballot } from '../../../../model/words.js';
import { NO_BALLOT } from '../../../../model/words.js';
import type { TraceEvent, TraceHeader } from '../../../trace/wire/wire.js';
import type { Finding } from '../../rules/finding.js';
import type { Known } from './reigns.js';
import { Reigns } from './reigns.js';
import type { SharedLog } from './shared-log.js';
import { cut, endIn, SharedLogs } from './shared-log.js';
import { NEEDS, WholeTerms } from './terms.js';

export interface Node {
  promised: Ballot;
  /** Whom it gave its last promise; empty: anybody. */
  gave: { readonly ballot: Ballot; readonly to: string };
  log: SharedLog;
  /** As much of it as others may have counted. */
  voted: SharedLog;
  /** The ballot whose leader it took over last. */
  follows: Ballot;
  /** What it had before its first line. Whether that was decided is not in this trace. */
  readonly begun: SharedLog;
}

/** `lacks`: kinds of which there had been no line yet. If none ever comes, the rule was not put to the test. */
export type WholeFinding = Finding & { readonly lacks: readonly string[] };

/** What is told of a broken rule. */
type Told = Pick<Finding, 'expected' | 'got'> & {
  readonly because?: readonly number[];
  /** Of a rule that asks for a quorum: the acceptors that do count. */
  readonly counted?: AcceptorSet;
  /** True if the finding follows from logged fields alone, so that no missing event can explain it. */
  readonly isDefinite?: boolean;
};

/** The length of a log, as an event of this ballot states it. */
export interface LoggedLength {
  readonly ballot: Ballot;
  readonly length: number;
  readonly line: number;
}

/** So many findings are kept, and the first where agreement is lost. */
const MOST_FINDINGS = 100;

export class WholeBench {
  readonly terms: WholeTerms;
  readonly findings: WholeFinding[] = [];
  readonly exercised: Record<string, number> = Object.fromEntries(
    [...OF_WHOLE_LOGS.map(({ id }) => id), 'restart-remembers', 'agreement'].map((id) => [id, 0]),
  );
  readonly kinds = new Set<string>();
  readonly logs = new SharedLogs();
  readonly reigns = new Reigns();
  readonly nodes = new Map<string, Node>();
  /** The longest log that is chosen, and the longest that somebody took for chosen. */
  chosen: Known = { log: this.logs.empty, line: 0 };
  said: Known = this.chosen;
  /** See lengths.ts. */
  longestChosen: LoggedLength | undefined;
  latestLeader: LoggedLength | undefined;
  /** The findings that follow from logged fields alone. */
  readonly definite = new WeakSet<WholeFinding>();
  line = 0;
  /** The lowest ballot that somebody prepared, promised or led. */
  lowest = Infinity;
  /** The ballot in which everybody is from the beginning. */
  born = NO_BALLOT;
  /** Returns true for a finding that a blind spot may explain. Such a finding is not kept here. */
  isUnresolved: (finding: WholeFinding, event: TraceEvent, counted: AcceptorSet) => boolean = () =>
    false;
  /** Whether the last finding was unresolved. Its missing events are then assumed. */
  wasUnresolved = false;
  /** True for a node that may have entries of which no event has told. */
  isLogUnknown: (node: string) => boolean = () => false;
  /** False if some node's log may start after the first ballot. */
  startsAtFirstBallot: () => boolean = () => true;

  constructor(header: TraceHeader) {
    this.terms = new WholeTerms(header);
  }

  require<C>(guard: Guard<C>, context: C, event: TraceEvent, told: () => Told): boolean {
    const [rule] = Object.keys(guard) as [string];
    const holds = allows(guard, context);
    if (holds) {
      this.exercised[rule]! += 1;
      return true;
    }
    const { severity } = ruleNamed(rule);
    const { expected, got, because = [], counted = 0, isDefinite = false } = told();
    const lacks = isDefinite ? [] : (NEEDS[rule] ?? []).filter((kind) => !this.kinds.has(kind));
    if (lacks.length === 0) this.exercised[rule]! += 1;
    const finding = {
      line: this.line,
      rule,
      severity,
      at: event.at,
      blocked: blockedBy(guard, context, this.terms.names),
      expected,
      got,
      because: [...new Set(because)].filter((line) => line > 0 && line < this.line),
      lacks,
    };
    if (isDefinite) this.definite.add(finding);
    this.wasUnresolved = !isDefinite && this.isUnresolved(finding, event, counted);
    const isFirstDisagreement =
      severity === 'consensus' && !this.findings.some((other) => other.severity === 'consensus');
    if (!this.wasUnresolved && (this.findings.length < MOST_FINDINGS || isFirstDisagreement))
      this.findings.push(finding);
    return false;
  }

  node(id: string, begun = this.logs.empty): Node {
    const known = this.nodes.get(id) ?? {
      promised: this.born,
      gave: { ballot: NO_BALLOT, to: '' },
      log: begun,
      voted: this.logs.empty,
      follows: NO_BALLOT,
      begun,
    };
    this.nodes.set(id, known);
    return known;
  }

  setOf(ids: Iterable<string>): AcceptorSet {
    return setOf(
      [...new Set(ids)].map((id) => this.terms.acceptors.indexOf(id)).filter((index) => index >= 0),
    );
  }

  isAcceptor(id: string): boolean {
    return this.terms.acceptors.includes(id);
  }

  readonly ballot = (ballot: Ballot): string => `ballot ${this.terms.names.ballot(ballot)}`;

  /** The log that ends there, for a ballot and a length name it. If nobody leads the ballot, no more is known of it. */
  logNamed(end: LogEnd, own: SharedLog): SharedLog {
    if (compareEnds(end, endIn(own, this.terms.stamp)) === 0) return own;
    if (end.ballot === NO_BALLOT) return cut(own, end.length);
    const led = this.reigns.of(end.ballot).log;
    if (led !== undefined) return cut(led, end.length);
    const before = this.reigns.chosenBelow(end.ballot)?.log ?? this.logs.empty;
    return { ...this.logs.ledBy(end.ballot, cut(before, end.length)), length: end.length };
  }
}

/** Without what only seemed wrong, because the log has no such lines. */
export const foundBy = ({ findings, kinds }: WholeBench): WholeFinding[] =>
  findings.filter(({ lacks }) => lacks.length === 0 || lacks.some((kind) => kinds.has(kind)));
