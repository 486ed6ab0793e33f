/** Records the facts by which a finding is classified, as they stand at the finding's line. */

import type { AcceptorSet } from '../../../../model/quorum.js';
import { type Source, wholeLogAttributesOf } from '../../../../model/rules/whole-log-attributes.js';
import { isLogPrefixOf } from '../../../../model/whole-log/whole-log.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { MissingEvents } from '../../evidence/resolution.js';
import type { BlindSpot } from '../../evidence/types.js';
import type { Boundary } from './boundary.js';
import type { Doubts } from './doubts.js';
import type { ViolationDetails } from './finding.js';
import { describeMissingEvents } from './missing.js';
import { narrowToPossible } from './possible-events.js';
import type { RunState } from './run-state.js';
import { toComparableLogs } from './shared-log.js';

export type Reconstruction = RunState & { readonly boundary: Boundary; readonly doubts: Doubts };

export interface Suspicion {
  readonly event: TraceEvent;
  readonly line: number;
  readonly sources: readonly Source[];
  /** The unlogged prerequisites that would make the event valid. */
  readonly missing: readonly MissingEvents[];
  /** Those of them that the logged lines allow. Only they can grant a pass. */
  readonly possible: readonly MissingEvents[];
  /** The last entry that the finding is about. */
  readonly entry: number;
  /** True if the entry lies below the boundary. */
  readonly isEarly: boolean;
  /** The nodes that seem to have had the entry before their traces start. */
  readonly earlyHolders: readonly string[];
  /** True if the event's own node may have had it by then. */
  readonly mayHaveHeld: boolean;
  readonly doubtsAboutLogs: readonly BlindSpot[];
  /** True if the logs are right only if the trace begins with the run, as it has seemed to. */
  readonly assumesRunStart: boolean;
  readonly lacksChosenEntries: boolean;
  /** The omissions that would explain this finding in particular. */
  readonly omissions: readonly BlindSpot[];
}

export function suspicionOf(
  state: Reconstruction,
  rule: string,
  event: TraceEvent,
  details: ViolationDetails,
): Suspicion {
  const { blindSpots, boundary, chosen, doubts, line, membership, symbols } = state;
  const ownLog = state.nodes.get(event.at)?.log ?? state.logs.emptyLog;
  const { upto, slot, from } = event as { upto?: unknown; slot?: unknown; from?: unknown };
  const entry = details.entry ?? Number(upto ?? slot ?? from ?? ownLog.length);
  const sources = new Set(details.sources ?? wholeLogAttributesOf(rule).sources);
  const omissions = [...(details.explainedBy ?? [])];
  if (sources.has('configuration')) {
    // Under `append`, the configuration in force depends on the node's replicated log.
    if (membership.isUsed && membership.activation === 'append') sources.add('logs').add('own-log');
    if (
      membership.hasUnplacedChange ||
      (membership.hasChangeWithoutEntry && state.seenKinds.has('snapshot'))
    )
      omissions.push({ kind: 'omitted-field', eventKind: 'configure', field: 'from' });
  }
  const missing =
    blindSpots.mayLackEvents && sources.has('prerequisite')
      ? missingEventsOf(state, event, details.countedAcceptors ?? 0)
      : [];
  return {
    event,
    line,
    sources: [...sources],
    missing,
    possible: missing.map((events) => narrowToPossible(state, events, entry)),
    entry,
    isEarly: boundary.lastEntry > 0 && entry <= boundary.lastEntry,
    earlyHolders: symbols.acceptors.filter((node) => entry <= boundary.lastEntryAt(node)),
    mayHaveHeld: boundary.mayHaveHeld(event.at, entry),
    doubtsAboutLogs: doubts.aboutLogs(event.at),
    assumesRunStart: !doubts.wereLogsDetermined && doubts.aboutStarts().length === 0,
    lacksChosenEntries: !isLogPrefixOf(...toComparableLogs(chosen.log, ownLog)),
    omissions,
  };
}

function missingEventsOf(
  state: Reconstruction,
  event: TraceEvent,
  counted: AcceptorSet,
): MissingEvents[] {
  const { ballots, blindSpots, boundary, lastLines, line, membership, nodes, symbols } = state;
  const { at, kind } = event;
  const ballotState = 'ballot' in event ? ballots.stateOf(symbols.rankOf(event.ballot)) : undefined;
  const { ballot = Infinity, firstAcceptLine = Infinity, leader, prepare } = ballotState ?? {};
  const hasLed = firstAcceptLine < line;
  const hasEnded = (node: string): boolean =>
    (lastLines?.get(node) ?? blindSpots.survey.nodes.get(node)?.lastLine ?? 0) < line;
  const mayVote = (node: string): boolean => (nodes.get(node)?.promisedBallot ?? ballot) <= ballot;
  return describeMissingEvents({ event, line }, symbols, {
    counted,
    learners: membership.isUsed
      ? symbols.acceptors.filter((_, index) => ((membership.knownVoters >> index) & 1) === 0)
      : [],
    quorums:
      kind === 'chosen' && ballotState !== undefined
        ? membership.quorumsOf(ballotState)
        : membership.quorumsAt(at),
    // A leader that was only inferred from promises may have been the ballot's losing candidate.
    leader: hasLed ? leader : undefined,
    promised: new Set(
      [...(ballotState?.promises.values() ?? [])]
        .filter(({ to }) => to === '' || to === at)
        .map(({ node }) => node),
    ),
    boundary,
    hasLed,
    // A rival candidate's prepare may follow the promises that this leader received.
    after: kind === 'accept' && prepare?.event.at === at ? prepare : undefined,
    fitsAfterEnd: (node) => hasEnded(node) && (kind === 'accepted' || mayVote(node)),
  });
}
