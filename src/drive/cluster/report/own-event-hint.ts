/** A node may get its own promise or vote by a local call, which an adapter easily fails to report. */
import { includesQuorum, setOf } from '../../../../model/quorum.js';
import { quorumsOf } from '../../../check/rules/compile.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { QuorumRule, TraceEvent } from '../../../trace/wire/wire.js';

const PROMISES = { kind: 'promise', phase: 'phase1', fields: ['ballot', 'slot'] } as const;
const VOTES = { kind: 'accepted', phase: 'phase2', fields: ['ballot', 'slot', 'value'] } as const;

/** The replies that each quorum rule counts, and the fields in which they must match. */
const COUNTED_REPLIES: Readonly<Record<string, typeof PROMISES | typeof VOTES>> = {
  'accept-has-quorum': PROMISES,
  'leader-has-quorum': PROMISES,
  'decision-has-quorum': VOTES,
};

const fieldOf = (event: TraceEvent, name: string): string | undefined =>
  name in event ? canonicalJson(Reflect.get(event, name)) : undefined;

/**
 * Returns a hint if the node's own reply would complete the quorum, and no node has ever reported
 * such a reply. The last of `events` violates `rule`.
 */
export function hintAtUnreportedOwnEvent(
  rule: string,
  events: readonly TraceEvent[],
  nodes: readonly string[],
  quorumRule: QuorumRule,
): string | null {
  const [counted, violation] = [COUNTED_REPLIES[rule], events.at(-1)];
  if (counted === undefined || violation?.at === undefined) return null;
  const { at } = violation;
  const ballotOf = (event: TraceEvent): string | undefined => fieldOf(event, 'ballot');
  const replies = events.filter(({ kind }) => kind === counted.kind);
  const ledBallots = new Set(
    events
      .filter(({ kind }) => kind === 'prepare' || kind === 'accept')
      .map((event) => `${event.at} ${ballotOf(event)!}`),
  );
  if (replies.some((reply) => ledBallots.has(`${reply.at} ${ballotOf(reply)!}`))) return null;

  const matchingReplies = replies.filter((reply) =>
    counted.fields.every((name) => {
      const [expected, actual] = [fieldOf(violation, name), fieldOf(reply, name)];
      return expected === undefined || actual === undefined || expected === actual;
    }),
  );
  const quorums = quorumsOf(quorumRule, nodes)[counted.phase];
  const completesQuorum = (ballot: string | undefined): boolean => {
    const senders = matchingReplies
      .filter((reply) => ballotOf(reply) === ballot)
      .map((reply) => reply.at);
    const members = setOf([...senders, at].map((node) => nodes.indexOf(node)));
    return !senders.includes(at) && includesQuorum(quorums, members);
  };
  return [violation, ...matchingReplies].map(ballotOf).some(completesQuorum)
    ? `${at} reported no ${counted.kind} event of its own. If the node counts itself toward ` +
        'the quorum without sending a message, report that event too.'
    : null;
}
