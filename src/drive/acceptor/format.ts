/** Formats acceptor inputs and answers for reports. */

import { type Action, initialCluster, synod } from '../../../model/synod.js';
import { type Names, type Reply, PLAIN_NAMES, showVote } from '../../../model/types.js';
import { describeReplies, describeStep } from '../../report/text/run.js';
import type { AcceptorAnswer } from './acceptor.js';
import type { Input } from './alphabet.js';

const PLACEHOLDER_CLUSTER = initialCluster(synod(1, 1, 1));

/** Converts an input to the corresponding model action of acceptor 0. */
export function actionOf(input: Input): Action {
  switch (input.kind) {
    case 'prepare':
      return { kind: 'promise', acceptor: 0, ballot: input.ballot };
    case 'accept':
      return { kind: 'vote', acceptor: 0, ballot: input.ballot, value: input.value };
    case 'restart':
      return { kind: 'crash', acceptor: 0 };
    case 'persist':
      return { kind: 'act', acceptor: 0 };
    case 'decided':
      return { kind: 'learn', acceptor: 0, value: input.value };
  }
}

export const RESTART_TEXT = 'crash and restart';

/**
 * Formats an input, for example `prepare(2)`, `accept(1, x)`, `crash and restart`, `decided(x in
 * slot 1)`, `prepare(2, from slot 3)` or `trim(up to slot 2)`.
 */
export function formatAcceptorInput(input: Input, names: Names = PLAIN_NAMES): string {
  if (input.kind === 'restart') return RESTART_TEXT;
  if (input.kind === 'persist') return 'persist';
  if (input.kind === 'decided')
    return input.upto === undefined
      ? `decided(${names.value(input.value)})`
      : `${input.upto}(up to slot ${(input.slot ?? 0) + 1})`;
  if (input.from !== undefined)
    return `prepare(${names.ballot(input.ballot)}, from slot ${input.from + 1})`;
  return input.kind === 'prepare'
    ? `prepare(${names.ballot(input.ballot)})`
    : `accept(${names.ballot(input.ballot)}, ${names.value(input.value)})`;
}

/** Formats an input and its answer in the style of the model checker's counterexamples. */
export function formatAcceptorStep(
  input: Input,
  answer: AcceptorAnswer,
  names: Names = PLAIN_NAMES,
): string {
  if (answer.skipped !== undefined)
    return `${formatAcceptorInput(input, names)} -> a1: skipped (${answer.skipped})`;
  if (input.kind === 'decided' && input.upto !== undefined)
    return `${formatAcceptorInput(input, names)} -> a1: ${formatAcceptorReplies(answer.replies, names)}`;
  const replies = answer.reportedDecisions?.replies ?? answer.replies;
  const step =
    'from' in input
      ? `${formatAcceptorInput(input, names)} -> a1: ${describeReplies(replies, names) || 'no answer'}`
      : describeStep({ action: actionOf(input), replies, next: PLACEHOLDER_CLUSTER }, names);
  return (
    step + (answer.reportedDecisions === undefined ? '' : `; ${formatDecisions(answer, names)}`)
  );
}

export const formatDecisions = ({ reportedDecisions }: AcceptorAnswer, names: Names): string =>
  'reports as decided: ' +
  (reportedDecisions?.decisions.map(({ value }) => names.value(value)).join(', ') ?? 'nothing');

/** Formats the ballots and votes that an answer mentions, including in nacks: `z in ballot 3`. */
export const formatMentions = (
  { ballotMentions }: AcceptorAnswer,
  names: Names = PLAIN_NAMES,
): string =>
  ballotMentions
    .map((mention) =>
      mention.kind === 'accepted'
        ? showVote(mention, names)
        : mention.vote === null
          ? `ballot ${names.ballot(mention.ballot)}`
          : showVote(mention.vote, names),
    )
    .join(' and ') || 'nothing';

export function formatAcceptorReply(reply: Reply, names: Names = PLAIN_NAMES): string {
  if (reply.kind === 'nack') return 'a refusal';
  if (reply.kind === 'accepted')
    return `accepted(${names.ballot(reply.ballot)}, ${names.value(reply.value)})`;
  return `promise(${names.ballot(reply.ballot)}) that reports ${showVote(reply.vote, names)}`;
}

export const formatAcceptorReplies = (
  replies: readonly Reply[],
  names: Names = PLAIN_NAMES,
): string =>
  replies.length === 0
    ? 'no answer'
    : replies.map((reply) => formatAcceptorReply(reply, names)).join(' and ');
