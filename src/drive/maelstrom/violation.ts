/** Adds the faults and the messages of its time to a linearizability violation. */

import type { KeyViolation } from './history.js';
import type { MessageLog } from './network/message-log.js';
import type { LoggedMessage } from './network/types.js';
import { findSuspectMessages, isClient } from './suspect-messages.js';
import type { MaelstromOperation, MaelstromRound, MaelstromViolation } from './types.js';

const MESSAGES_AROUND_LAST_OPERATION = 120;
const MESSAGES_AROUND_OTHER_OPERATIONS = 30;
/** The cause of a wrong reply often arrives shortly before the request. */
const LEAD_MS = 200;
/** An election or a late message can do its damage well before a client sees it. */
const SUSPECT_LEAD_MS = 3000;

export function describeViolation(
  violation: KeyViolation,
  round: MaelstromRound,
  messageLog: MessageLog,
  latencyMs: number,
): MaelstromViolation {
  const { operations } = violation;
  const startMs = Math.min(...operations.map((operation) => operation.startMs));
  const endMs = operations.at(-1)!.endMs!;
  const earlierFaults = round.faults.filter((fault) => fault.startMs <= endMs);
  const activeFaults = earlierFaults.filter((fault) => (fault.endMs ?? Infinity) >= startMs);
  const logged = messageLog.between(startMs - SUSPECT_LEAD_MS, endMs);
  const { late, phase1Replies } = findSuspectMessages(violation, logged, latencyMs);
  const selected = new Set(
    operations.flatMap((operation) =>
      messagesAround(
        operation,
        logged,
        operation === operations.at(-1)
          ? MESSAGES_AROUND_LAST_OPERATION
          : MESSAGES_AROUND_OTHER_OPERATIONS,
      ),
    ),
  );
  for (const message of [...late, ...phase1Replies]) selected.add(message);
  return {
    round: round.round,
    ...violation,
    faults: activeFaults.length > 0 ? activeFaults : earlierFaults.slice(-1),
    messages: logged
      .filter((message) => selected.has(message))
      .map((message) => ({
        timeMs: message.atMs,
        from: message.from,
        to: message.dest,
        fate: message.fate,
        text: message.body,
        ...(late.includes(message) && { delayMs: Math.round(message.atMs - message.sentAtMs) }),
        ...(phase1Replies.includes(message) && { phase1Reply: true }),
      })),
  };
}

/** Returns the operation's request and replies, and the last messages between servers before it ended. */
function messagesAround(
  { client, startMs, endMs }: MaelstromOperation,
  logged: readonly LoggedMessage[],
  count: number,
): LoggedMessage[] {
  const nearby = logged.filter(
    ({ atMs }) => atMs >= startMs - LEAD_MS && atMs <= (endMs ?? Infinity),
  );
  return [
    ...nearby
      .filter(({ atMs, from, dest }) => atMs >= startMs && (from === client || dest === client))
      .slice(0, count),
    ...nearby.filter(({ from, dest }) => !isClient(from) && !isClient(dest)).slice(-count),
  ];
}
