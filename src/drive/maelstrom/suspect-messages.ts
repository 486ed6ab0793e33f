/**
 * Picks the messages that most often explain a violation: late ones, and phase 1 replies. Message
 * formats are the node's own, so this is a guess from common names. It never affects a verdict.
 */

import type { LoggedMessage } from './network/types.js';
import type { MaelstromViolation } from './types.js';

const MAX_LATE_MESSAGES = 6;
const MAX_PHASE_1_REPLIES = 12;
/** The peers of one node in a cluster of five. */
const REPLIES_PER_ELECTION = 4;
/** A message is late if it takes this much longer than the network's latency. */
const MIN_LATENESS_MS = 20;

const PHASE_1_REQUEST = /(prepare|(p|phase)1a?|vote)(req|request|msg)?$/;
const PHASE_1_REPLY =
  /promise|(p|phase)1b|doviewchange|(prepare|phase1|vote)(d$|ok|ack|res|rep|granted)/;

export const isClient = (name: string): boolean => /^c\d+$/.test(name);

/** Reads the field from the text, which may be shortened and so cannot be parsed. */
export const integerField = (text: string, name: string): string | undefined =>
  new RegExp(`"${name}"\\s*:\\s*"?(\\d+)`).exec(text)?.[1];

/** Returns the message's type, and that of a message wrapped in it, such as `{"Promise":{...}}`. */
function typeNamesOf({ type = '', body }: LoggedMessage): string[] {
  const wrapped = body.matchAll(/(?:[tT]ype|[kK]ind)"\s*:\s*"([^"]+)"|\{\s*"([A-Z]\w+)"\s*:\s*\{/g);
  return [type, ...[...wrapped].map((match) => match[1] ?? match[2]!)].map((name) =>
    name.toLowerCase().replace(/[^a-z\d]/g, ''),
  );
}

interface Delivery {
  readonly message: LoggedMessage;
  /** The key that the message or its request names. */
  readonly key: string | undefined;
  readonly isPhase1Reply: boolean;
}

function deliveriesBetweenNodes(logged: readonly LoggedMessage[]): Delivery[] {
  const requests = new Map<string, LoggedMessage>();
  const hasType = (message: LoggedMessage | undefined, pattern: RegExp): boolean =>
    message !== undefined && typeNamesOf(message).some((name) => pattern.test(name));
  return logged
    .filter(({ from, dest, fate }) => fate === 'delivered' && !isClient(from) && !isClient(dest))
    .map((message) => {
      const { from, dest, body } = message;
      const id = integerField(body, 'msg_id');
      const request = requests.get([dest, from, integerField(body, 'in_reply_to')].join());
      if (id !== undefined) requests.set([from, dest, id].join(), message);
      return {
        message,
        key: integerField(body, 'key') ?? integerField(request?.body ?? '', 'key'),
        isPhase1Reply: hasType(message, PHASE_1_REPLY) || hasType(request, PHASE_1_REQUEST),
      };
    });
}

type Violation = Pick<MaelstromViolation, 'key' | 'operations'>;

/** Returns the replies of the last election before each operation ended, then the latest others. */
function pickPhase1Replies(
  { key, operations }: Violation,
  deliveries: readonly Delivery[],
): LoggedMessage[] {
  const replies = deliveries.filter(({ isPhase1Reply }) => isPhase1Reply).reverse();
  // Where each key has its own ballots, most replies have a key. A replicated log's election
  // concerns all keys, even if a reply quotes a command on another key.
  const isPerKey =
    replies.filter((reply) => reply.key !== undefined).length > replies.length / 2 &&
    replies.some((reply) => reply.key === String(key));
  const relevant = replies
    .filter((reply) => !isPerKey || reply.key === String(key))
    .map(({ message }) => message);
  const elections = [...operations].reverse().flatMap(({ node, startMs, endMs }) => {
    const earlier = relevant.filter(({ atMs }) => atMs <= (endMs ?? Infinity));
    const own = earlier.filter(({ atMs, dest }) => dest === node && atMs >= startMs);
    return (own.length > 0 ? own : earlier).slice(0, REPLIES_PER_ELECTION);
  });
  const firstStartMs = Math.min(...operations.map(({ startMs }) => startMs));
  const others = relevant.filter(({ atMs }) => atMs >= firstStartMs);
  return [...new Set([...elections, ...others])].slice(0, MAX_PHASE_1_REPLIES);
}

/** A healed link delivers its whole backlog, so only one message of each type and link is kept. */
function pickLateMessages(
  { key, operations }: Violation,
  late: readonly Delivery[],
): LoggedMessage[] {
  const firstStartMs = Math.min(...operations.map(({ startMs }) => startMs));
  const relevanceOf = (delivery: Delivery): number =>
    (delivery.key === undefined ? 0 : delivery.key === String(key) ? 2 : -2) +
    Number(delivery.isPhase1Reply) +
    Number(delivery.message.atMs >= firstStartMs) +
    Number(operations.some(({ node }) => node === delivery.message.dest));
  const picked = new Map<string, LoggedMessage>();
  for (const { message } of [...late].reverse().sort((a, b) => relevanceOf(b) - relevanceOf(a))) {
    const group = [message.from, message.dest, ...new Set(typeNamesOf(message))].join();
    if (!picked.has(group)) picked.set(group, message);
    if (picked.size === MAX_LATE_MESSAGES) break;
  }
  return [...picked.values()];
}

/** `logged` is in time order, and ends with the impossible reply. */
export function findSuspectMessages(
  violation: Violation,
  logged: readonly LoggedMessage[],
  latencyMs: number,
): Record<'late' | 'phase1Replies', LoggedMessage[]> {
  const isLate = ({ atMs, sentAtMs }: LoggedMessage): boolean =>
    atMs - sentAtMs >= latencyMs + MIN_LATENESS_MS;
  const deliveries = deliveriesBetweenNodes(logged);
  const phase1Replies = pickPhase1Replies(violation, deliveries);
  const late = pickLateMessages(
    violation,
    deliveries.filter(({ message }) => isLate(message)),
  );
  return { late: [...late, ...phase1Replies.filter(isLate)], phase1Replies };
}
