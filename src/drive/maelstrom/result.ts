/** Collects the results of a finished run, with the gaps in its evidence. */

import { raiseLimitHint } from '../../check/evidence/limits.js';
import type { Run } from './run.js';
import { listShortfalls } from './shortfalls.js';
import type { MaelstromResult, MaelstromViolation } from './types.js';

const UNDELIVERED_MESSAGES = [
  ['unknown-destination', 'went to a name that does not exist'],
  ['unsupported', 'had a type that the service does not know'],
  ['overflow', 'were lost because too many were waiting'],
] as const;

export function composeResult(run: Run): MaelstromResult {
  const { settings, messageLog, traces } = run;
  const noEvidence = describeNoEvidence(run);
  const gaps = run.isUnsafe
    ? []
    : [
        noEvidence ?? listShortfalls(run),
        findGaps(run),
        traces?.invalid ?? [],
        traces?.unchecked ?? [],
        traces?.unresolved ?? [],
      ].flat();
  return {
    subject: 'maelstrom',
    command: run.command,
    seed: settings.seed,
    tested: run.isUnsafe || noEvidence === undefined || traces?.violation !== undefined,
    gaps,
    caveats: findCaveats(run),
    durationMs: run.nowMs(),
    faultKinds: settings.faultKinds,
    counts: run.counts,
    keysChecked: run.history.keyCount,
    messageCount: messageLog.counts.delivered + messageLog.counts.dropped,
    irregularReplies: {
      lateOrRepeated: messageLog.counts['unexpected-reply'],
      ...run.irregularReplies,
    },
    rounds: run.rounds,
    violation: run.violation ?? null,
    ...(traces !== undefined && { traces }),
    files: run.files,
  };
}

function describeNoEvidence({ counts, history, errorsByCode }: Run): string | undefined {
  const [commonestError] = [...errorsByCode]
    .sort(([, a], [, b]) => b.count - a.count)
    .map(([code, { text }]) =>
      text === undefined ? `${code}` : `${code} ${JSON.stringify(text)}`,
    );
  const advice =
    (commonestError === undefined ? '' : `The most frequent error was ${commonestError}. `) +
    "Read the nodes' replies in the message log. If the first election is slow, raise --time-limit.";
  if (counts.succeeded === 0) return `No operation succeeded. ${advice}`;
  if (!history.hasObservedWrite)
    return `No read or cas found a written value, so the history proves nothing. ${advice}`;
  return undefined;
}

function findGaps({ history, rounds, firstMistypedRead }: Run): string[] {
  const gaps: string[] = [];
  const [undecidedKey] = history.undecidedKeys;
  if (undecidedKey !== undefined)
    gaps.push(
      `The linearizability check reached its limit on ${history.undecidedKeys.size} of the keys, ` +
        `first on key ${undecidedKey}. Lower --rate or --concurrency, or run paxcheck check on ` +
        `the history and ${raiseLimitHint('linearizability-steps')}.`,
    );
  if (firstMistypedRead !== undefined)
    gaps.push(
      'Clients write only integers, but some reads returned another type and were not judged. ' +
        `Return each value as it was written. The first such reply: ${firstMistypedRead}`,
    );
  const roundsWithFaults = rounds.filter(({ faults }) => faults.length > 0);
  if (
    roundsWithFaults.length > 0 &&
    roundsWithFaults.every((round) => round.servedOnlyBeforeFaults)
  )
    gaps.push(
      'No operation succeeded after a fault had healed, so nothing shows that the data survives ' +
        'faults. Raise --time-limit if the nodes recover slowly, or test with --faults none.',
    );
  return gaps;
}

function findCaveats(run: Run): string[] {
  const { rounds, settings, violation, nodeFailure } = run;
  const caveats: string[] = [];
  if (violation !== undefined && readsUnwrittenValue(violation))
    caveats.push(
      'A read returned a value that no client of this run wrote to the key. Keys must start ' +
        'missing: delete any data of earlier runs, and answer a read of a missing key with error ' +
        '20. (paxcheck check also allows 0 as the first value in a history file.)',
    );
  const nodeCount = rounds.at(-1)?.nodes.length;
  if (run.isUnsafe && rounds.some(({ nodes }) => nodes.length !== nodeCount))
    caveats.push(
      'If the nodes keep state on disk, they still had the state of a cluster of another size. ' +
        `In that case, delete their files and confirm the violation with --node-count ${nodeCount}.`,
    );
  if (nodeFailure !== undefined) caveats.push(`The run also ended with a failure: ${nodeFailure}`);
  if (run.messageLog.isTruncated)
    caveats.push('The message log reached its size limit and is cut.');
  for (const [fate, explanation] of UNDELIVERED_MESSAGES) {
    const count = run.messageLog.counts[fate];
    if (count > 0)
      caveats.push(`${count} of the messages ${explanation} ("${fate}" in the message log).`);
  }
  if (run.isUnsafe || run.counts.succeeded === 0) return caveats;
  for (const type of ['read', 'write', 'cas'] as const)
    if (!run.succeededTypes.has(type))
      caveats.push(`No ${type} succeeded, so ${type} is untested.`);
  for (const { round, nodes, counts } of rounds)
    if (counts.succeeded === 0)
      caveats.push(`No operation succeeded in round ${round}, with ${nodes.length} nodes.`);
  if (settings.lacksPause)
    caveats.push('paxcheck cannot suspend a process on Windows, so pause is untested.');
  return caveats;
}

function readsUnwrittenValue({ operations }: MaelstromViolation): boolean {
  const { type, value } = operations.at(-1)!;
  const writes = operations.filter((other) => other.type !== 'read');
  return type === 'read' && value !== null && !writes.some((write) => write.value === value);
}
