/** Says what the events of a cluster's nodes leave unchecked, and which events would help. */
import { count } from '../../base/base.js';
import { checkProfileOf } from '../../check/profiles/profiles.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { HelloAnswer, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { driveProfileOf } from '../adapter/profiles.js';
import type { ClusterCoverage } from './coverage.js';
import { wantsReads } from './request-ids.js';

/** A reason why a search without findings cannot pass. */
interface EventGap {
  readonly reason: string;
  readonly remedy: string;
}

/** A node may ignore a read, so a few unanswered ones say nothing about its adapter. */
const MAX_READS_WITHOUT_ANSWER = 200;

export function listEventGaps({ reads, wholeLog, decisions }: ClusterCoverage): EventGap[] {
  const { unresolvedRules = {}, missingEvents = {}, comparedRuns } = wholeLog ?? {};
  const rules = Object.keys(unresolvedRules);
  return [
    comparedRuns === 0 &&
      (decisions ?? 0) > 0 && {
        reason: 'agreement was not tested: the events do not show which entries the nodes decided',
        remedy:
          'Report the promise, accept and accepted events of spec/whole-logs.md, or report ' +
          '{"kind":"applied","slot":...,"value":...} for each entry.',
      },
    rules.length > 0 && {
      reason: `the nodes appear to violate ${rules.join(', ')}, but unreported events could explain it`,
      remedy:
        `Report ${Object.keys(missingEvents).join(', ')}, and list these kinds under "complete" ` +
        'in the answer to hello.',
    },
    reads?.answered === 0 &&
      reads.sent > MAX_READS_WITHOUT_ANSWER && {
        reason: `the adapter declares caps.reads, but answered none of ${count(reads.sent)} reads`,
        remedy: 'Report the answer to a read as {"kind":"read","op":...,"upto":...}.',
      },
  ].filter((gap) => gap !== false);
}

export function listUncheckedReads(
  hello: HelloAnswer,
  { reads, hasReplyWithSlot }: ClusterCoverage,
): string[] {
  if (!driveProfileOf(hello).hasSlots) return [];
  if (!wantsReads(hello)) return ['reads (the adapter does not declare caps.reads)'];
  if ((reads?.answered ?? 0) === 0) return ['reads (none was answered)'];
  return hello.complete?.includes('returned') === true && hasReplyWithSlot === true
    ? []
    : [
        'whether reads see every completed write (needs returned events with "slot", listed under "complete")',
      ];
}

export const listUncheckedValues = (hello: HelloAnswer): string[] =>
  driveProfileOf(hello).adoptsWholeLog && hello.complete?.includes('applied') !== true
    ? ['the values of entries (needs applied events, listed under "complete")']
    : [];

/** The advice for nodes that reported no decision. */
export function adviseDecisionEvents(hello: HelloAnswer): string {
  const { adoptsWholeLog, hasSlots } = driveProfileOf(hello);
  if (adoptsWholeLog)
    return 'Make the adapter report the promise, accept, accepted and decided events of spec/whole-logs.md.';
  return (
    'Make the adapter report events. At a minimum, report ' +
    `{"kind":"decided",${hasSlots ? '"slot":...,' : ''}"value":...} when a node learns a decision.`
  );
}

/** The rules that a correct node violates first if it is checked under the wrong stamp. */
const STAMP_RULES = [
  'promise-reports-log',
  'leader-has-quorum',
  'adopts-most-up-to-date',
  'chosen-has-votes',
  'decided-is-chosen',
];

interface FailedRun {
  readonly rule: string;
  readonly verbatim?: TraceHeader['verbatim'];
  readonly events: readonly { readonly event: TraceEvent }[];
  /** The same events as a paxos-trace file. */
  readonly trace: string;
}

function passesWithHistoryStamp({ events, trace }: FailedRun): boolean {
  const header: TraceHeader = {
    ...(JSON.parse(trace.split('\n', 1)[0]!) as TraceHeader),
    stamp: 'history',
  };
  const violations = checkProfileOf(header).findViolations({
    file: 'events',
    header,
    headerLine: 0,
    warnings: [],
    events: events.map(({ event }, index) => ({ event, line: index + 1 })),
  });
  return violations.length === 0;
}

function hasSharedBallots({ events }: FailedRun): boolean {
  const prepares = events.map(({ event }) => event).filter((event) => event.kind === 'prepare');
  const ballots = new Set(prepares.map(({ ballot }) => canonicalJson(ballot)));
  return new Set(prepares.map(({ at, ballot }) => canonicalJson([at, ballot]))).size > ballots.size;
}

/** Names what an adapter may have left out, if that would explain the violated rule. */
export function adviseDeclarations(hello: HelloAnswer, run: FailedRun): string[] {
  const { rule } = run;
  if (run.verbatim !== undefined)
    return [
      "Without faults, the nodes' values contained their clients' commands. Check how a command is " +
        'forwarded, batched and stored. If the node makes one up by design, first report that ' +
        'command alone as {"kind":"propose","value":...}, and list no client\'s request for it.',
    ];
  if (rule === 'validity' && !driveProfileOf(hello).hasMutableValue)
    return [
      'If the node proposes a value of its own by design, such as its name in an election, report ' +
        'it as {"kind":"propose","value":...} when the node gets the request or makes the value up.' +
        (driveProfileOf(hello).hasSlots && hello.noop === undefined
          ? ' If the value fills a gap, declare it as "noop" in the answer to hello.'
          : ''),
    ];
  if (rule === 'applied-in-order' && hello.complete?.includes('snapshot') === true)
    return [
      'If the replica passed over a slot, it has either left out a command, or restored a snapshot ' +
        'without reporting it. Report each one as {"kind":"snapshot","upto":...,"installed":true}.',
    ];
  if (rule === 'ballot-owned' && hasSharedBallots(run))
    return [
      'If nodes draw the same ballots by design, and an acceptor promises each ballot only once, ' +
        'report no prepare events and remove "prepare" from "complete". A ballot then belongs to ' +
        'the node that wins it.',
    ];
  if (!driveProfileOf(hello).adoptsWholeLog) return [];
  if (hello.stamp === undefined && STAMP_RULES.includes(rule) && passesWithHistoryStamp(run))
    return [
      'This run is a bug in Raft, but valid in Viewstamped Replication and Sequence Paxos. ' +
        'Only if the nodes implement one of those two, add "stamp": "history" to the answer to hello.',
    ];
  return hello.stamp === 'history' && rule === 'leader-has-quorum'
    ? ['If the first ballot starts without an election, report it as ballot 0.']
    : [];
}

/** The advice for nodes that pass without declaring their proposals and votes complete. */
export function adviseProtocolEvents(hello: HelloAnswer): string {
  const { adoptsWholeLog, hasSlots } = driveProfileOf(hello);
  const advice =
    'Report every promise, accept and accepted event, and list these kinds ' +
    'under "complete" in the answer to hello. Otherwise a bug is detected only ' +
    'in the few runs that end in conflicting decisions.';
  return hasSlots && !adoptsWholeLog
    ? `${advice} For Raft or Viewstamped Replication, first change "profiles" to ["whole-log"] ` +
        '(spec/whole-logs.md), because their events violate the rules of "multi".'
    : advice;
}
