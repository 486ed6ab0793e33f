/**
 * Finds apparent violations in a register trace that unlogged events may explain. It covers the
 * cases that are missed when the register is checked as single-decree Paxos.
 */

import { ruleNamed } from '../../../../model/rules/rules.js';
import type { Ballot } from '../../../../model/types.js';
import { loggedEventOf } from '../../../trace/logged-event.js';
import { shortenWithDigest } from '../../../trace/parse/show.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import { type Resolution, resolveFinding } from '../../evidence/resolution.js';
import type { CompiledTrace } from '../../rules/compile.js';
import { UNLOGGED_PROPOSAL } from '../../single-decree/guessed-values.js';
import type { Analysis, UnresolvedFinding } from '../../types/analysis.js';
import { type BallotValues, isDecisionWithoutBallot } from './labels.js';

/**
 * Returns the decisions that name no ballot and whose value may have been proposed in a part of the
 * run that was not logged. Unless `doubtsKnownValues` is true, a value that a logged ballot
 * proposed is attributed to that ballot. `events` must keep each node's event order.
 */
export function findUnattributedDecisions(
  events: readonly TracedEvent[],
  values: BallotValues,
  blindSpots: BlindSpots,
  doubtsKnownValues: boolean,
): Map<TraceEvent, Resolution> {
  const leaders = blindSpots.header.nodes.filter(({ roles }) => roles.includes('leader'));
  const candidates = leaders.map(({ id }) => ({
    node: id,
    fitsBeforeStart: true,
    fitsAfterEnd: true,
  }));
  const lastBallots = new Map<string, BallotToken>();
  const unattributedDecisions = new Map<TraceEvent, Resolution>();
  for (const tracedEvent of events) {
    const { event } = tracedEvent;
    if ('ballot' in event) lastBallots.set(event.at, event.ballot);
    if (!(doubtsKnownValues ? isDecisionWithoutBallot(event) : values.hasUnproposedValue(event)))
      continue;
    // The decision's ballot is unknown, so the node's latest ballot approximates it.
    const ballot = lastBallots.get(event.at) ?? blindSpots.latestBallot;
    const suffices = (nodes: readonly string[], includesUnknownNodes: boolean): boolean =>
      nodes.length > 0 || includesUnknownNodes;
    const resolution =
      resolveFinding(
        [{ kind: 'accept', ballot, candidates, before: tracedEvent, suffices }],
        blindSpots,
      ) ?? (values.areAllValuesLogged ? undefined : UNLOGGED_PROPOSAL);
    if (resolution !== undefined) unattributedDecisions.set(event, resolution);
  }
  return unattributedDecisions;
}

/**
 * Adds an inconclusive `decision-has-quorum` finding to the analysis for each decision whose value
 * may come from an unlogged ballot.
 */
export function withUnattributedDecisions(
  analysis: Analysis,
  unattributedDecisions: ReadonlyMap<TraceEvent, Resolution>,
): Analysis {
  if (unattributedDecisions.size === 0) return analysis;
  const { id: rule, severity } = ruleNamed('decision-has-quorum');
  const addedFindings = analysis.trace.events.flatMap(
    ({ event: relabelledEvent, line }): UnresolvedFinding[] => {
      const event = loggedEventOf(relabelledEvent);
      const resolution = unattributedDecisions.get(event);
      if (resolution === undefined || !('value' in event)) return [];
      const actualDescription = `${event.kind}: ${shortenWithDigest(canonicalJson(event.value))}`;
      const expected = 'an earlier proposal of this value';
      return [
        {
          finding: {
            line,
            rule,
            severity,
            at: event.at,
            blocked: [],
            because: [],
            expected,
            got: actualDescription,
          },
          resolution,
          count: 1,
        },
      ];
    },
  );
  return { ...analysis, unresolved: [...analysis.unresolved, ...addedFindings] };
}

/**
 * Handles protocols in which leaders derive new values from the decisions that acceptors have
 * learned. An update then seems lost if no acceptor logged its decision. Returns an inconclusive
 * finding if such a decision may be missing from the logs.
 */
export function resolveUnloggedDecision(
  [update, nextBallot]: readonly [Ballot, Ballot],
  { events }: Trace,
  compiledTrace: CompiledTrace,
  blindSpots: BlindSpots,
): UnresolvedFinding | undefined {
  const rankOf = ({ event }: TracedEvent): Ballot | undefined =>
    'ballot' in event ? compiledTrace.rankOf(event.ballot) : undefined;
  const promises = events.filter(
    (tracedEvent) => tracedEvent.event.kind === 'promise' && rankOf(tracedEvent)! <= update,
  );
  const nextBallotEvent = events.find(
    (tracedEvent) =>
      tracedEvent.event.kind !== 'prepare' &&
      tracedEvent.event.kind !== 'promise' &&
      rankOf(tracedEvent) === nextBallot,
  )!;
  const candidates = compiledTrace.acceptors.map((node) => ({
    node,
    fitsBeforeStart: !promises.some(({ event }) => event.at === node),
    fitsAfterEnd: false,
  }));
  const updatePromise = promises.find((tracedEvent) => rankOf(tracedEvent) === update);
  const suffices = (nodes: readonly string[]): boolean => nodes.length > 0;
  const resolution = resolveFinding(
    [
      {
        kind: 'decided',
        ballot: compiledTrace.tokenOf(update),
        candidates,
        after: updatePromise,
        before: nextBallotEvent,
        suffices,
      },
    ],
    blindSpots,
  );
  if (resolution === undefined) return undefined;
  const { id: rule, severity } = ruleNamed('agreement');
  const expected = `a value that includes the update of ballot ${compiledTrace.names.ballot(update)}`;
  const actualDescription =
    `a proposal in ballot ${compiledTrace.names.ballot(nextBallot)}, ` +
    (compiledTrace.header.finishes === 'quorum'
      ? 'although no quorum of its promisers logged the decision of that update'
      : 'although no logged promise for that ballot reports the update');
  return {
    finding: {
      line: nextBallotEvent.line,
      rule,
      severity,
      at: nextBallotEvent.event.at,
      blocked: [],
      because: [],
      expected,
      got: actualDescription,
    },
    resolution,
    count: 1,
  };
}
