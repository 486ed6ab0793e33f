/**
 * Selects the lines to cite when an event lacks support, such as a proposal or a quorum's votes.
 * Minimizing would not find them: nearly every subset of the trace lacks that support too.
 */

import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { WholeLogFinding } from './finding.js';

type Events = readonly TracedEvent[];

const uptoOf = ({ event }: TracedEvent): number => ('upto' in event ? Number(event.upto) : 0);

const ballotOf = (event: TraceEvent | undefined): BallotToken | undefined =>
  event !== undefined && 'ballot' in event ? event.ballot : undefined;

/** Returns the ballot whose leader must have proposed the entries that the event claims. */
function ballotOfEntries(event: TraceEvent): BallotToken | undefined {
  if (event.kind === 'promise') return event.last?.[0];
  return event.kind === 'restart' ? event.log?.at(-1)?.[0] : ballotOf(event);
}

function inBallot(events: Events, kind: string, ballot: BallotToken | undefined): Events {
  const key = canonicalJson(ballot ?? null);
  return events.filter(
    ({ event }) => event.kind === kind && canonicalJson(ballotOf(event) ?? null) === key,
  );
}

/** Returns each node's event with the most entries; of several, the last. */
const longestPerNode = (events: Events): Events => [
  ...new Map(
    [...events].sort((a, b) => uptoOf(a) - uptoOf(b)).map((traced) => [traced.event.at, traced]),
  ).values(),
];

const isReplication = ({ event }: TracedEvent): boolean =>
  event.kind === 'accept' || event.kind === 'accepted';

/** Returns the events of one node that show its current replicated log. */
function sourcesOfLog(ownEvents: Events): Events {
  const changes = ownEvents.filter(
    (traced) =>
      isReplication(traced) ||
      (traced.event.kind === 'restart' && traced.event.log !== undefined) ||
      (traced.event.kind === 'snapshot' && traced.event.installed !== false),
  );
  const ballot = ballotOf(changes.filter(isReplication).at(-1)?.event);
  return [...longestPerNode(inBallot(changes, 'accepted', ballot)), ...changes.slice(-1)];
}

function selectSupport(
  { rule, unchosenEntry }: WholeLogFinding,
  event: TraceEvent,
  earlier: Events,
): Events | undefined {
  const own = earlier.filter((traced) => traced.event.at === event.at);
  const configuration = own.filter((traced) => traced.event.kind === 'configure').slice(-1);
  if (unchosenEntry !== undefined) {
    const ballot =
      (event.kind === 'chosen' ? event.ballot : undefined) ??
      ballotOf((own.filter(isReplication).at(-1) ?? earlier.filter(isReplication).at(-1))?.event);
    const proposals = inBallot(earlier, 'accept', ballot);
    const proposal = proposals.find((traced) => uptoOf(traced) >= unchosenEntry);
    return [
      ...configuration,
      ...(proposal === undefined ? proposals.slice(-1) : [proposal]),
      ...longestPerNode(inBallot(earlier, 'accepted', ballot)),
    ];
  }
  const ballot = ballotOfEntries(event);
  const proposals = longestPerNode(inBallot(earlier, 'accept', ballot));
  switch (rule) {
    case 'vote-has-accept':
      return [...proposals, ...longestPerNode(inBallot(own, 'accepted', ballot))];
    case 'leader-has-quorum':
      return [...configuration, ...longestPerNode(inBallot(earlier, 'promise', ballot))];
    case 'promise-reports-log':
      return sourcesOfLog(own);
    default:
      return undefined;
  }
}

/** Returns the support that the event does have, or undefined for another kind of finding. */
export function linesOfSupport({ events }: Trace, finding: WholeLogFinding): number[] | undefined {
  const earlier = events.filter(({ line }) => line <= finding.line);
  const violating = earlier.pop();
  if (violating?.line !== finding.line) return undefined;
  const support = selectSupport(finding, violating.event, earlier);
  return support && [...new Set(support.map(({ line }) => line))].sort((a, b) => a - b);
}
