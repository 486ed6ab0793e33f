/** Decides which replies can reach a leader that declares `caps.matchedReplies`. */

import type { Reply } from '../../../../model/types.js';
import type { DriveAnnouncement } from '../../../trace/wire/wire.js';
import type { AcceptorReply, Scenario } from './scenario.js';
import { type ScenarioConfig, acceptorId } from './trace.js';

const requestKindOf = (reply: Reply): 'prepare' | 'accept' =>
  reply.kind === 'nack' ? reply.of : reply.kind === 'promise' ? 'prepare' : 'accept';

/**
 * Returns true if the leader still waits for this reply: it has called the acceptor, and has not
 * since received an answer to that call, used another ballot or restarted.
 */
export function isMatchedReply(
  { ballots, values }: Pick<ScenarioConfig, 'ballots' | 'values'>,
  scenario: Scenario,
  { from, replies, slot: refusedSlot = 1 }: Pick<AcceptorReply, 'from' | 'replies' | 'slot'>,
): boolean {
  const reply = replies[0]!;
  const [sender, requestKind] = [acceptorId(from), requestKindOf(reply)];
  const isInSlot = ({ slot = 1 }: { readonly slot?: number }): boolean =>
    slot === (reply.kind === 'accepted' ? values.slotOf(reply.value) : refusedSlot);
  const isCall = (message: Extract<DriveAnnouncement, { kind: 'prepare' | 'accept' }>): boolean =>
    message.kind === requestKind &&
    (message.kind === 'prepare' || isInSlot(message)) &&
    (message.to?.includes(sender) ?? true);
  let isAwaited = false;
  for (const step of scenario) {
    if (step.kind !== 'input') continue;
    const { input, outcome } = step;
    if (input.kind === 'restart' || input.kind === 'another') isAwaited = false;
    if (input.kind === 'deliver' && input.from === sender) {
      const { message } = input;
      // An adapter that ignores a nack's slot may have given it to the call for any slot.
      const isAnswer =
        message.kind === 'nack'
          ? message.of === requestKind
          : message.kind === 'promise'
            ? requestKind === 'prepare'
            : message.kind === 'accepted' && requestKind === 'accept' && isInSlot(message);
      if (isAnswer) isAwaited = false;
    }
    for (const message of outcome.out) {
      if (message.kind !== 'prepare' && message.kind !== 'accept') continue;
      isAwaited = ballots.rankOf(message.ballot) === reply.ballot && (isAwaited || isCall(message));
    }
  }
  return isAwaited;
}
