/** Keeps other protocols out of the ITF and TLA+ exports, which describe classic single-decree Paxos. */

import { UsageError } from '../base/usage-error.js';
import { traceError } from '../trace/parse/errors.js';
import { type Trace, positionInTrace } from '../trace/trace.js';
import { traceProfileOf } from '../trace/wire/profiles.js';

export function requireClassicPaxos(trace: Trace, format: 'itf' | 'tla'): void {
  rejectOtherProfiles(trace, format);
  rejectChosenReports(trace);
}

/** Throws UsageError unless the trace's protocol makes one decision, with one value per ballot. */
function rejectOtherProfiles({ header }: Trace, format: string): void {
  const { isSingleDecree, hasFastBallots, hasSlots } = traceProfileOf(header);
  if (isSingleDecree && !hasFastBallots) return;
  throw new UsageError(
    `--to ${format} describes classic single-decree Paxos, but this trace has the profile "${header.profile}".`,
    hasSlots
      ? 'select a slot, for example with --slot 7'
      : 'draw the trace with --to mermaid or --to shiviz, or check it with "paxcheck check"',
  );
}

/** Both formats would take a report of a chosen value for a missing or invented vote. */
function rejectChosenReports(trace: Trace): void {
  const report = trace.events.find(
    ({ event }) => event.kind === 'promise' && event.votes?.some((vote) => vote.chosen),
  );
  if (report !== undefined)
    throw traceError(
      'UNSUPPORTED',
      { ...positionInTrace(trace, report.line), field: 'votes' },
      {
        expected: 'promises that report only votes, as in the TLA+ specification of Paxos',
        got: 'a value reported as chosen',
        hint: 'use "paxcheck check", --to mermaid or --to shiviz',
      },
    );
}
