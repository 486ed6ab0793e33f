/** Adds the outcome of the rules on clients to a protocol family's analysis. */

import { ruleNamed } from '../../../model/rules/rules.js';
import type { TracedEvent } from '../../trace/trace.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { type Resolution, resolveFinding } from '../evidence/resolution.js';
import type { Finding } from '../rules/finding.js';
import { isReplyWithoutValue } from '../rules/learner.js';
import { type Analysis, leadingViolationOf } from '../types/analysis.js';
import type { CheckContext } from '../types/profile.js';
import { MAX_REPORTED_VIOLATIONS } from '../types/result.js';
import type { ClientReport } from './client-monitor.js';
import { FORGOTTEN_EVENT } from './slot-contents.js';

/** `placeOf` converts the monitor's line numbers to those of `analysis.trace`. */
export function withClientRules(
  analysis: Analysis,
  { violations, exercised, exceptionUses = [], passedOver }: ClientReport,
  { blindSpots, options }: CheckContext,
  placeOf = (line: number): number => line,
): Analysis {
  const isNew = ({ line, rule }: Finding): boolean =>
    !analysis.findings.some((other) => other.line === line && other.rule === rule);
  const definite = prematureReplies(analysis).filter(isNew);
  const unresolved = [...analysis.unresolved];
  const citedEvents = new Map<number, TracedEvent>();
  const cite = ({ event, line }: TracedEvent): number =>
    (citedEvents.get(line) ?? citedEvents.set(line, { event, line: placeOf(line) }).get(line)!)
      .line;
  for (const { finding: rawFinding, events, effect, slot } of violations) {
    const isFull = definite.length >= (options.maxErrors ?? MAX_REPORTED_VIOLATIONS);
    if (isFull && definite.some(({ rule }) => rule === rawFinding.rule)) continue;
    const [line, ...causes] = events.map(cite) as [number, ...number[]];
    const because = [...new Set(causes)].filter((cause) => cause !== line).sort((a, b) => a - b);
    const finding = { ...rawFinding, line, because };
    if (!isNew(finding)) continue;
    const resolution = effect && resolveMissingRequest(effect, slot, blindSpots);
    if (resolution !== undefined) unresolved.push({ finding, resolution, count: 1 });
    else if (!definite.some((other) => other.line === line)) definite.push(finding);
  }
  const { trace } = analysis;
  const result: Analysis = {
    ...analysis,
    unresolved,
    exercised: { ...analysis.exercised, ...exercised },
    exceptionUses: [
      ...(analysis.exceptionUses ?? []),
      ...exceptionUses.map((use) => ({ ...use, line: placeOf(use.line) })),
    ],
    passedOver: [
      ...(analysis.passedOver ?? []),
      ...passedOver.map((group) => ({ ...group, line: placeOf(group.line) })),
    ],
  };
  if (citedEvents.size + definite.length === 0) return result;
  const knownEvents = [...citedEvents.values()].filter(({ event }) => event !== FORGOTTEN_EVENT);
  const events = new Map([...trace.events, ...knownEvents].map((e) => [e.line, e]));
  const citingTrace = { ...trace, events: [...events.values()].sort((a, b) => a.line - b.line) };
  if (definite.length === 0) return { ...result, trace: citingTrace };
  const findings = [...analysis.findings, ...definite].sort((a, b) => a.line - b.line);
  return {
    ...result,
    trace: citingTrace,
    tested: true,
    findings,
    first: leadingViolationOf(findings, blindSpots),
  };
}

/**
 * A reply without a value decides nothing, so no impact search runs for its missing quorum.
 * The harm is that a client was told of a slot that may still go to another request.
 */
function prematureReplies({ findings, slots }: Analysis): Finding[] {
  const { id: rule, severity } = ruleNamed('reply-is-chosen');
  return findings
    .filter((finding) => finding.rule === 'decision-has-quorum' && finding.unresolved !== true)
    .filter(({ slot, line }) =>
      isReplyWithoutValue(slots?.get(slot!)?.events.find((entry) => entry.line === line)?.event),
    )
    .slice(0, 1)
    .map(({ line, slot, at }) => ({
      line,
      slot: slot!,
      at,
      rule,
      severity,
      blocked: [],
      because: [],
      expected: 'a reply only after the request is chosen',
      got: 'a reply that names a slot in which nothing is chosen',
    }));
}

/** Checks whether an unlogged retry, or another request with the same value, could explain an effect. */
function resolveMissingRequest(
  effect: TracedEvent,
  slot: number | undefined,
  spots: BlindSpots,
): Resolution | undefined {
  const { header, isTotalOrder } = spots;
  if (!header.complete.includes('propose'))
    return {
      needs: ['propose'],
      blindSpots: [{ kind: 'inferred-events', eventKinds: ['propose'] }],
    };
  // A totally ordered trace is one record of the whole cluster, so a client without events is idle.
  const candidates = header.nodes
    .filter(({ roles }) => roles.includes('client') || roles.includes('leader'))
    .filter(({ id }) => !isTotalOrder || !spots.isAbsent(id))
    .map(({ id }) => ({ node: id, fitsBeforeStart: true, fitsAfterEnd: true }));
  const excusableSlot = spots.start.ofTrace.kind === 'cut' ? slot : undefined;
  const suffices = (nodes: readonly string[]): boolean => nodes.length > 0;
  return resolveFinding(
    [
      {
        kind: 'propose',
        slot: excusableSlot,
        candidates,
        before: effect,
        suffices,
        isApproximate: true,
      },
    ],
    spots,
  );
}
