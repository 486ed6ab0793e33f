/**
 * Finds the unresolved findings of a register that do not appear as missing prerequisites in its
 * relabelled trace.
 */
import { ruleNamed } from '../../../../model/rules/rules.js';
import { shortenWithDigest } from '../../../trace/parse/show.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { Analysis, UnresolvedFinding } from '../../types/analysis.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import type { Resolution } from '../../evidence/resolution.js';
import { resolveFinding } from '../../evidence/resolution.js';
import type { BallotValues } from './labels.js';
import { originalEventOf } from './labels.js';
import type { Ballot } from '../../../../model/types.js';
import type { CompiledTrace } from '../../rules/compile.js';

/**
 * Returns the decisions that name no ballot and whose value may have been proposed in a blind spot.
 * Each node's `events` must be in that node's order.
 */
export function findUnattributedDecisions(
  events: readonly TracedEvent[],
  values: BallotValues,
  blindSpots: BlindSpots,
): Map<TraceEvent, Resolution> {
  const leaders = blindSpots.header.nodes.filter(({ roles }) => roles.includes('leader'));
  const candidates = leaders.map(({ id }) => ({
    node: id,
    fitsBeforeStart: true,
    fitsAfterEnd: true,
  }));
  const lastBallots = new Map<string, BallotToken>();
  const unattributed = new Map<TraceEvent, Resolution>();
  for (const traced of events) {
    const { event } = traced;
    if ('ballot' in event) lastBallots.set(event.at, event.ballot);
    if (!values.hasUnproposedValue(event)) continue;
    // The decision's ballot is unknown, so the node's latest ballot approximates it.
    const ballot = lastBallots.get(event.at) ?? blindSpots.latestBallot;
    const suffices = (nodes: readonly string[], withUnknown: boolean): boolean =>
      nodes.length > 0 || withUnknown;
    const resolution = resolveFinding(
      [{ kind: 'accept', ballot, candidates, before: traced, suffices }],
      blindSpots,
    );
    if (resolution !== undefined) unattributed.set(event, resolution);
  }
  return unattributed;
}

/**
 * Adds the unattributed decisions to the analysis of the relabelled trace, as unresolved findings.
 */
export function withUnattributedDecisions(
  analysis: Analysis,
  unattributed: ReadonlyMap<TraceEvent, Resolution>,
): Analysis {
  if (unattributed.size === 0) return analysis;
  const { id: rule, severity } = ruleNamed('decision-has-quorum');
  const addedFindings = analysis.trace.events.flatMap(
    ({ event: relabelled, line }): UnresolvedFinding[] => {
      const event = originalEventOf(relabelled);
      const resolution = unattributed.get(event);
      if (resolution === undefined || !('value' in event)) return [];
      const got = `${event.kind}: ${shortenWithDigest(canonicalJson(event.value))}`;
      const expected = 'a ballot that proposed this value before it';
      return [
        {
          finding: { line, rule, severity, at: event.at, blocked: [], because: [], expected, got },
          resolution,
          count: 1,
        },
      ];
    },
  );
  return { ...analysis, unresolved: [...analysis.unresolved, ...addedFindings] };
}

/**
 * Where leaders derive values from the decisions that acceptors have learned, an update seems lost
 * if no acceptor logged its decision. Returns an unresolved finding if a blind spot can hold one.
 */
export function resolveUnloggedDecision(
  [update, next]: readonly [Ballot, Ballot],
  { events }: Trace,
  compiled: CompiledTrace,
  blindSpots: BlindSpots,
): UnresolvedFinding | undefined {
  const rankOf = ({ event }: TracedEvent): Ballot | undefined =>
    'ballot' in event ? compiled.rankOf(event.ballot) : undefined;
  const promises = events.filter(
    (traced) => traced.event.kind === 'promise' && rankOf(traced)! <= update,
  );
  const before = events.find(
    (traced) =>
      traced.event.kind !== 'prepare' && traced.event.kind !== 'promise' && rankOf(traced) === next,
  )!;
  const candidates = compiled.acceptors.map((node) => ({
    node,
    fitsBeforeStart: !promises.some(({ event }) => event.at === node),
    fitsAfterEnd: false,
  }));
  const after = promises.find((traced) => rankOf(traced) === update);
  const suffices = (nodes: readonly string[]): boolean => nodes.length > 0;
  const resolution = resolveFinding(
    [{ kind: 'decided', ballot: compiled.tokenOf(update), candidates, after, before, suffices }],
    blindSpots,
  );
  if (resolution === undefined) return undefined;
  const { id: rule, severity } = ruleNamed('agreement');
  const expected = `a value with the update of ballot ${compiled.names.ballot(update)}`;
  const got = `ballot ${compiled.names.ballot(next)}, to which no acceptor is known to have reported that update`;
  return {
    finding: {
      line: before.line,
      rule,
      severity,
      at: before.event.at,
      blocked: [],
      because: [],
      expected,
      got,
    },
    resolution,
    count: 1,
  };
}
