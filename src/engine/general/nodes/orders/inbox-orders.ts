/**
 * Repeats each recorded call that read an inbox on other orders of that inbox. The search sorts every
 * inbox by sender, but a real node sees the messages in their order of arrival.
 */

import { isFifo, type Inbox } from '../../../../../model/nodes/network.js';
import { displayOf } from '../../../../../model/nodes/text.js';
import type { NodeNetwork } from '../../../../../model/nodes/types.js';
import {
  type RandomNumbers,
  randomBelow,
  randomSequence,
  shuffled,
} from '../../../../base/random.js';
import { ModelError } from '../../model-error.js';
import { visitPaced } from '../../pacer.js';
import { quoteText } from '../../plain-data.js';
import type { InboxOrder } from '../../types.js';
import { type Argument, type CallLog, type RecordedCall, behavesAlike } from './recorded-call.js';

/** The number of repeated calls that the comparison divides among the recorded ones. */
const BUDGET = 10_000;

/** All orders of five messages. */
const MAX_REPEATS = 120;

/** Of more calls than this, only a random sample is repeated. */
const MAX_CALLS = 30_000;

const factorial = (n: number): number => (n < 2 ? 1 : n * factorial(n - 1));

const permutationsOf = <T>(items: readonly T[]): (readonly T[])[] =>
  items.length < 2
    ? [items]
    : items.flatMap((first, index) =>
        permutationsOf(items.filter((_, other) => other !== index)).map((rest) => [first, ...rest]),
      );

/** The reverse comes first, because it changes the order of every two messages. */
function sampleOf(inbox: Inbox, size: number, random: RandomNumbers): Inbox[] {
  const shuffles = Array.from({ length: size - 1 }, () => shuffled(random, inbox));
  return [[...inbox].reverse(), ...shuffles];
}

/** Keeps the sequence of senders, but restores the order of each sender's messages. */
function inChannelOrder(original: Inbox, reordered: Inbox): Inbox {
  const remaining = [...original];
  return reordered.map((envelope) => {
    const index = remaining.findIndex(({ from }) => from === envelope.from);
    return remaining.splice(index, 1)[0]!;
  });
}

const isLongInbox = ({ isInbox, parts }: Argument): boolean => isInbox === true && parts.length > 1;

function inboxReadersOf(log: CallLog): Int32Array {
  const indices = new Int32Array(log.callCount);
  let count = 0;
  for (let index = 0; index < indices.length; index++)
    if (log.readsInbox(index)) indices[count++] = index;
  return indices.subarray(0, count);
}

const describe = (inbox: Inbox): string =>
  quoteText(inbox.map(({ from, message }) => `${displayOf(message)} from ${from}`).join(', '));

const dependsOnOrder = (subject: string, inbox: Inbox, reordered: Inbox): ModelError =>
  new ModelError(
    'DEPENDS_ON_INBOX_ORDER',
    `${subject} depends on the order of an inbox, although messages can arrive in any order.\n` +
      `One order:     ${describe(inbox)}\nAnother order: ${describe(reordered)}`,
    'Return one outcome for each message or quorum that could come first, or sort the messages ' +
      'by a rule without ties. To act on the order of arrival, use receive.',
  );

/** Throws ModelError if a call gives another result for another order. */
export function* compareInboxOrders(
  network: NodeNetwork,
  logs: readonly CallLog[],
): Generator<undefined, InboxOrder> {
  const readers = logs.map(inboxReadersOf);
  const callCount = readers.reduce((sum, indices) => sum + indices.length, 0);
  let isSample =
    callCount > MAX_CALLS || logs.some((log, index) => log.isSample && readers[index]!.length > 0);
  const repeats = Math.min(MAX_REPEATS, Math.max(1, Math.floor(BUDGET / callCount)));
  const random = randomSequence(1);
  const compareCall = (call: RecordedCall): void => {
    const values = call.args.map((argument) =>
      argument.assemble(argument.parts.map(({ value }) => value)),
    );
    for (const [index, argument] of call.args.entries()) {
      if (!isLongInbox(argument)) continue;
      const inbox = values[index] as Inbox;
      const isSmall = factorial(inbox.length) - 1 <= repeats;
      isSample ||= !isSmall;
      const orders = isSmall ? permutationsOf(inbox).slice(1) : sampleOf(inbox, repeats, random);
      for (const order of orders) {
        const reordered = isFifo(network) ? inChannelOrder(inbox, order) : order;
        values[index] = reordered;
        // A difference refuses the model, and `some` may meet another sender first.
        if (!behavesAlike(call, values, true)) throw dependsOnOrder(call.subject, inbox, reordered);
      }
      values[index] = inbox;
    }
  };
  for (const [position, log] of logs.entries())
    yield* visitPaced(readers[position]!, (index) => {
      if (randomBelow(random, callCount) < MAX_CALLS) compareCall(log.callAt(index));
    });
  return isSample ? 'sampled' : 'compared';
}
