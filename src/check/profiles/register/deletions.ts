/**
 * Finds the events in which an acceptor shows no vote because it has deleted a key. If
 * `mayDeleteVote` allows the deletion, showing no vote is equivalent to showing the tombstone, so
 * the other checks see the tombstone. Any other deletion stays a forgotten vote.
 */

import type { FailedConjunct } from '../../../../model/guard.js';
import type { Ballot } from '../../../../model/types.js';
import { derivedFrom, loggedEventOf } from '../../../trace/logged-event.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import { compileTrace } from '../../rules/compile.js';
import { markException } from '../../rules/context.js';
import type { ExceptionUse } from '../../rules/exception-uses.js';
import type { Finding } from '../../rules/finding.js';
import { votesOf } from '../../single-decree/partial-events.js';
import { type Analysis, hasCounterexample } from '../../types/analysis.js';
import { eventsInNodeOrder, inCausalOrder } from './causal-order.js';
import { type Objection, DeletionReplay, isTombstoneIn, showsNoVote } from './deletion-replay.js';

const FORGOTTEN_VOTE_RULES = ['restart-remembers', 'promise-reports-highest-vote'];
/** The rules whose violation lets an acceptor return to a value below its tombstone. */
const RELAPSE_RULES = [...FORGOTTEN_VOTE_RULES, 'promise-kept'];

/** Returns true if the trace has a tombstone, and an acceptor that may have voted shows no vote. */
function mayHaveDeletion({ header, events }: Trace): boolean {
  const isTombstone = isTombstoneIn(header);
  const areVotesComplete = header.complete.includes('accepted');
  const voters = new Set<string>();
  return (
    events.some(({ event }) => {
      if (showsNoVote(event)) return !areVotesComplete || voters.has(event.at);
      if (event.kind === 'accepted' || 'votes' in event) voters.add(event.at);
      return false;
    }) && events.some(({ event }) => votesOf(event).some(({ value }) => isTombstone(value)))
  );
}

/** Analyses a register run with `analyze`, which knows nothing of deletions. */
export function analyzeWithDeletions(
  traces: readonly Trace[],
  blindSpots: BlindSpots,
  analyze: (traces: readonly Trace[]) => Analysis,
): Analysis {
  const trace = { ...traces[0]!, events: eventsInNodeOrder(traces) };
  if (!mayHaveDeletion(trace)) return analyze(traces);
  const deletions = new Deletions(trace, blindSpots);
  const analysis = deletions.explain(analyze(deletions.restore(traces)));
  const relapse = hasCounterexample(analysis) ? undefined : deletions.findRelapse(analysis);
  if (relapse === undefined) return deletions.markUse(analysis);
  // The restored tombstones outranked the older value, but the deleted ones no longer can.
  const { impact: worst, update } = analyze(deletions.restore(traces, relapse.ballot));
  if (worst?.outcome.kind === 'disagreement')
    return {
      ...analysis,
      impact: { ...worst, finding: relapse.finding },
      ...(update !== undefined && { update }),
    };
  const reason = 'other acceptors have deleted the tombstone, so an older value may return';
  return {
    ...analysis,
    impact: { finding: relapse.finding, outcome: { kind: 'unknown', reason } },
  };
}

class Deletions {
  /** Maps each event that shows no vote to the same event with the deleted tombstone. */
  private readonly restoredEvents = new Map<TraceEvent, { event: TraceEvent; ballot: Ballot }>();
  private readonly objections = new Map<TraceEvent, Objection>();
  /** For the events of acceptors with a tombstone: the ballot of the value that it replaced. */
  private readonly replacedBallots = new Map<TraceEvent, Ballot>();

  /** The events must be in each node's order, and in the total order if the trace has one. */
  constructor(trace: Trace, blindSpots: BlindSpots) {
    const { header } = trace;
    const events = trace.events.map(({ event }) => event);
    const symbols = compileTrace(trace);
    const replay = new DeletionReplay(symbols, blindSpots);
    const tracedEvents = new Map(trace.events.map((traced) => [traced.event, traced]));
    const { isInOrder, mustWait } = replay;
    for (const event of isInOrder ? events : inCausalOrder(events, symbols, mustWait)) {
      const { tombstone, objection } = replay.judge(tracedEvents.get(event)!);
      const replacedBallot = replay.replacedBallotAt(event);
      if (replacedBallot !== undefined) this.replacedBallots.set(event, replacedBallot);
      if (objection !== undefined) this.objections.set(event, objection);
      if (tombstone !== undefined) {
        const votes = [{ ballot: symbols.tokenOf(tombstone), value: header.initial ?? null }];
        const restoredEvent = derivedFrom(event, { ...event, votes } as TraceEvent);
        this.restoredEvents.set(event, { event: restoredEvent, ballot: tombstone });
      }
      replay.record(event, tombstone);
    }
  }

  /** Puts the deleted tombstones of the ballots up to `upTo` back into the events. */
  restore(traces: readonly Trace[], upTo = Infinity): Trace[] {
    return traces.map((trace) => ({
      ...trace,
      events: trace.events.map((traced) => {
        const restored = this.restoredEvents.get(traced.event);
        return restored && restored.ballot <= upTo ? { ...traced, event: restored.event } : traced;
      }),
    }));
  }

  markUse(analysis: Analysis): Analysis {
    if (this.restoredEvents.size === 0) return analysis;
    const exercised = { ...analysis.exercised };
    markException({ exercised }, 'deleted-key');
    const deletions = new Set([...this.restoredEvents.keys()].map(loggedEventOf));
    const uses = analysis.trace.events
      .filter(({ event }) => deletions.has(loggedEventOf(event)))
      .map((site): ExceptionUse => ({ ...site, at: site.event.at, id: 'deleted-key' }));
    return { ...analysis, exercised, exceptionUses: [...(analysis.exceptionUses ?? []), ...uses] };
  }

  /** Finds a violation that can bring back the value of `ballot` after its tombstone was deleted. */
  findRelapse({ findings, trace }: Analysis): { finding: Finding; ballot: Ballot } | undefined {
    for (const finding of findings.filter(({ rule }) => RELAPSE_RULES.includes(rule))) {
      const { event } = trace.events.find(({ line }) => line === finding.line)!;
      const ballot = this.replacedBallots.get(loggedEventOf(event)) ?? Infinity;
      if ([...this.restoredEvents.values()].some((restored) => restored.ballot > ballot))
        return { finding, ballot };
    }
    return undefined;
  }

  /** Explains the forgotten votes that are faulty deletions, and adds the unproven deletions. */
  explain(analysis: Analysis): Analysis {
    if (this.objections.size === 0) return analysis;
    const unresolved = [...analysis.unresolved];
    const blockedByLine = new Map<number, FailedConjunct[]>();
    const expected = 'the vote, until the key can be deleted safely';
    for (const { event, line } of analysis.trace.events) {
      const { blocked, resolution } = this.objections.get(loggedEventOf(event)) ?? {};
      if (blocked === undefined) continue;
      blockedByLine.set(line, blocked);
      if (resolution === undefined) continue;
      const finding: Finding = {
        line,
        rule: FORGOTTEN_VOTE_RULES[Number(event.kind === 'promise')]!,
        severity: 'safety',
        at: event.at,
        blocked,
        because: [],
        expected: "every acceptor's vote for the tombstone",
        got: 'a deletion of the tombstone',
      };
      unresolved.push({ finding, resolution, count: 1 });
    }
    const explainedFindings = new Map(
      analysis.findings.map((finding) => {
        const blocked =
          FORGOTTEN_VOTE_RULES.includes(finding.rule) && blockedByLine.get(finding.line);
        return [finding, blocked ? { ...finding, expected, blocked } : finding];
      }),
    );
    const { first, impact } = analysis;
    return {
      ...analysis,
      unresolved,
      findings: [...explainedFindings.values()],
      first: first && (explainedFindings.get(first) ?? first),
      impact: impact && {
        ...impact,
        finding: explainedFindings.get(impact.finding) ?? impact.finding,
      },
    };
  }
}
