/**
 * Checks that each node's decided index only grows. A decrease changes no replicated log, so it is
 * kept apart from the safety violations: it needs no impact search, and must not displace them.
 */

import { allows } from '../../../../model/guard.js';
import { DECIDED_INDEX_RULE } from '../../../../model/rules/whole-log-rules.js';
import { decidedOnlyGrows } from '../../../../model/whole-log/whole-log.js';
import type { DecidedEvent, TraceEvent } from '../../../trace/wire/wire.js';
import { createViolation } from '../../clients/violation.js';
import type { Finding } from '../../rules/finding.js';
import type { Analysis } from '../../types/analysis.js';
import type { CheckContext } from '../../types/profile.js';

interface Decision {
  readonly event: DecidedEvent;
  readonly line: number;
}

export class DecidedIndices {
  /** Each node's last decision, unless the node may have restarted since. */
  private readonly lastDecisions = new Map<string, Decision>();
  private readonly isChecked: boolean;
  private comparisonCount = 0;
  private firstDecrease: Finding | undefined;

  constructor(private readonly context: CheckContext) {
    const { header, blindSpots } = context;
    this.isChecked =
      ['decided', 'restart'].every((kind) => header.complete.includes(kind)) && !blindSpots.isLossy;
  }

  /** Returns true if the event is the first to violate the rule. */
  feed(event: TraceEvent, line: number): boolean {
    if (!this.isChecked) return false;
    if (event.kind === 'decided') return this.checkDecision({ event, line });
    if (event.kind === 'crash' || event.kind === 'restart' || event.kind === 'lost')
      this.lastDecisions.delete(event.at);
    return false;
  }

  private checkDecision(decision: Decision): boolean {
    const { at } = decision.event;
    const previous = this.lastDecisions.get(at);
    this.lastDecisions.set(at, decision);
    if (previous === undefined) return false;
    const indices = { index: Number(decision.event.upto), previous: Number(previous.event.upto) };
    // Below a declared boundary, a restart may be missing.
    if (indices.previous < (this.context.blindSpots.since ?? 0)) return false;
    this.comparisonCount++;
    if (this.firstDecrease !== undefined || allows(decidedOnlyGrows, indices)) return false;
    this.firstDecrease = createViolation(decidedOnlyGrows, indices, decision, [previous], {
      expected: `a decided index of at least ${indices.previous}, because ${at} has not restarted`,
      got: `decided index ${indices.index}`,
    }).finding;
    return true;
  }

  /** Adds the rule's result to the analysis of all other rules. */
  complete(analysis: Analysis): Analysis {
    const { comparisonCount, firstDecrease } = this;
    const { complete } = this.context.header;
    const rule = DECIDED_INDEX_RULE.id;
    if (complete.includes('decided') && !complete.includes('restart'))
      return {
        ...analysis,
        exercised: { ...analysis.exercised, [rule]: 0 },
        notTested: [...analysis.notTested, rule],
        rulesLackingEvents: [...analysis.rulesLackingEvents, { rule, kinds: ['restart'] }],
      };
    if (comparisonCount === 0) return analysis;
    return {
      ...analysis,
      exercised: { ...analysis.exercised, [rule]: comparisonCount },
      ...(firstDecrease !== undefined && {
        findings: [...analysis.findings, firstDecrease].sort((a, b) => a.line - b.line),
        first: analysis.first ?? firstDecrease,
      }),
    };
  }
}
