/**
 * Corrects the wording of findings in the analysis of one update. That analysis drops the votes
 * below the update, so it would describe a report of an older vote as a report of no vote.
 */

import { loggedEventOf } from '../../../trace/logged-event.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { Finding } from '../../rules/finding.js';
import type { Analysis } from '../../types/analysis.js';

const voteCountOf = (event: TraceEvent): number => ('votes' in event ? event.votes.length : 0);

const eventOf = ({ trace }: Analysis, finding: Finding): TraceEvent | undefined =>
  trace.events.find(({ line }) => line === finding.line)?.event;

/** Takes the wording of such findings from `uniformAnalysis`, which keeps all votes. */
export function withOlderVotes(updateAnalysis: Analysis, uniformAnalysis: Analysis): Analysis {
  const reword = (finding: Finding): Finding => {
    const event = eventOf(updateAnalysis, finding);
    if (event === undefined) return finding;
    const loggedEvent = loggedEventOf(event);
    if (voteCountOf(event) >= voteCountOf(loggedEvent)) return finding;
    const original = uniformAnalysis.findings.find((other) => {
      const otherEvent = other.rule === finding.rule ? eventOf(uniformAnalysis, other) : undefined;
      return otherEvent !== undefined && loggedEventOf(otherEvent) === loggedEvent;
    });
    if (original === undefined) return finding;
    const { expected, got, blocked } = original;
    return { ...finding, expected, got, blocked };
  };
  const findings = updateAnalysis.findings.map(reword);
  const { first } = updateAnalysis;
  if (first === undefined) return { ...updateAnalysis, findings };
  // `first` must remain one of the findings.
  const rewordedFirst = findings[updateAnalysis.findings.indexOf(first)] ?? reword(first);
  return { ...updateAnalysis, findings, first: rewordedFirst };
}
