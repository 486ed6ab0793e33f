/** The reading of an `accepted` event as a decision that its node has fetched. */

import { type AcceptorSet, includesQuorum, setOf } from '../../../model/quorum.js';
import { ballotOrder } from '../../trace/wire/ballots.js';
import { isWholeLog, traceProfileOf } from '../../trace/wire/profiles.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import { acceptorsOf, quorumsOf } from '../rules/compile.js';
import { allowsShortcuts } from '../rules/reports.js';
import { type FailedRun, type Reading, type Run, rewriteEvents } from './reading.js';

/** Returns the lines that accept an already chosen value, in an old ballot or without a proposal. */
function findFetchedEntries({ header, events }: Run): Set<number> {
  const acceptors = acceptorsOf(header);
  const { phase2 } = quorumsOf(header.quorums, acceptors);
  const order = ballotOrder(header);
  const highestBallots = new Map<string, BallotToken>();
  const votersByProposal = new Map<string, AcceptorSet>();
  const chosen = new Set<string>();
  const lines = new Set<number>();
  for (const { event, line } of events) {
    if (event.kind !== 'promise' && event.kind !== 'accept' && event.kind !== 'accepted') continue;
    const { at, ballot, slot = 0 } = event;
    const isOld = order.compare(ballot, highestBallots.get(at) ?? ballot) < 0;
    if (!isOld) highestBallots.set(at, ballot);
    if (event.kind === 'promise' || event.value === undefined) continue;
    const entry = canonicalJson([slot, event.value]);
    const proposal = `${order.key(ballot)} ${entry}`;
    const earlierVoters = votersByProposal.get(proposal);
    if (event.kind === 'accepted' && chosen.has(entry) && (isOld || earlierVoters === undefined)) {
      lines.add(line);
      continue;
    }
    const voters =
      (earlierVoters ?? 0) | setOf(event.kind === 'accepted' ? [acceptors.indexOf(at)] : []);
    votersByProposal.set(proposal, voters);
    if (includesQuorum(phase2, voters)) chosen.add(entry);
  }
  return lines;
}

export function fetchedDecision(run: FailedRun): Reading | undefined {
  const { header, cause } = run;
  const lines = isWholeLog(header) ? undefined : findFetchedEntries(run);
  if (lines?.has(cause.line) !== true) return undefined;
  const { hasSlots, isSingleDecree } = traceProfileOf(header);
  const hasStoredEntries = allowsShortcuts(header) && (hasSlots || isSingleDecree);
  return {
    events: rewriteEvents(run, (event, line) => {
      if (event.kind !== 'accepted' || !lines.has(line)) return event;
      const { at, slot, value } = event;
      const decision: TraceEvent = {
        at,
        kind: 'decided',
        value,
        ...(slot !== undefined && { slot }),
      };
      return hasStoredEntries ? [decision, event] : decision;
    }),
    condition:
      'the node stores this value because it has been told of the decision, and not as a vote',
    remedy: `report "decided" ${hasStoredEntries ? 'just before' : 'instead of'} each such accepted event`,
  };
}
