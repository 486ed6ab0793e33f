/** Decisions of a register that name no ballot, and whose value no logged ballot has. */
import { ruleNamed } from '../../../../model/rules/rules.js';
import { shorten } from '../../../trace/parse/show.js';
import type { TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { Analysis, Unresolved } from '../../analysis/analysis.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import type { Resolution } from '../../evidence/resolution.js';
import { resolve } from '../../evidence/resolution.js';
import type { BallotValues } from './labels.js';
import { unlabelledEvent } from './labels.js';

/** Returns those decisions whose ballot may be in a blind spot. `events`: each node's in its order. */
export function unplacedDecisions(
  events: readonly TracedEvent[],
  values: BallotValues,
  spots: BlindSpots,
): Map<TraceEvent, Resolution> {
  const leaders = spots.header.nodes.filter(({ roles }) => roles.includes('leader'));
  const candidates = leaders.map(({ id }) => ({
    node: id,
    fitsBeforeStart: true,
    fitsAfterEnd: true,
  }));
  const lastBallots = new Map<string, BallotToken>();
  const unplaced = new Map<TraceEvent, Resolution>();
  for (const traced of events) {
    const { event } = traced;
    if ('ballot' in event && event.ballot !== undefined) lastBallots.set(event.at, event.ballot);
    if (!values.isOfNoBallot(event)) continue;
    // The node's own progress stands in for the ballot, which is not known.
    const ballot = lastBallots.get(event.at) ?? spots.latestBallot;
    const suffices = (nodes: readonly string[], withUnknown: boolean): boolean =>
      nodes.length > 0 || withUnknown;
    const resolution = resolve(
      [{ kind: 'accept', ballot, candidates, before: traced, suffices }],
      spots,
    );
    if (resolution !== undefined) unplaced.set(event, resolution);
  }
  return unplaced;
}

/** Adds those decisions to the analysis of the relabelled trace, as unresolved findings. */
export function withUnplaced(
  analysis: Analysis,
  unplaced: ReadonlyMap<TraceEvent, Resolution>,
): Analysis {
  if (unplaced.size === 0) return analysis;
  const { id: rule, severity } = ruleNamed('decision-has-quorum');
  const added = analysis.trace.events.flatMap(({ event: labelled, line }): Unresolved[] => {
    const event = unlabelledEvent(labelled);
    const resolution = unplaced.get(event);
    if (resolution === undefined || !('value' in event)) return [];
    const got = `${event.kind}: ${shorten(canonicalJson(event.value))}`;
    const expected = 'a ballot that proposed this value before it';
    return [
      {
        finding: { line, rule, severity, at: event.at, blocked: [], because: [], expected, got },
        resolution,
        count: 1,
      },
    ];
  });
  return { ...analysis, unresolved: [...analysis.unresolved, ...added] };
}
