/** Converts an acceptor's answer from the wire format to the model's representation. */

import { type Reply, type Request, type Value, compareReplies } from '../../../model/types.js';
import type { DriveCaps, DriveDecision, DriveReply } from '../../trace/wire/wire.js';
import { DriverError } from '../adapter/error.js';
import { SlotTokenCodec } from '../adapter/module/slot-tokens.js';
import {
  type BallotMention,
  type ReportedState,
  type TokenCodec,
  normalizeRefusal,
} from '../adapter/module/tokens.js';
import type { Input } from './alphabet.js';

/** An acceptor's response to one input. */
export interface AcceptorAnswer {
  /**
   * The replies to check. A promise or accepted message for a higher ballot than requested counts
   * as a nack.
   */
  readonly replies: readonly Reply[];
  /** Every ballot and vote that the answer mentions, including in nacks. */
  readonly ballotMentions: readonly BallotMention[];
  /** The reason why the adapter did not pass the input to the implementation. */
  readonly skipped?: string;
  /** The state that the acceptor reports having recovered after a restart. */
  readonly recoveredState?: ReportedState;
  /**
   * Multi-Paxos only: the decisions that the acceptor reports, and its unmodified replies. In
   * contrast, the promises in `AcceptorAnswer.replies` are adjusted to cover only the slots after
   * the last decided slot.
   */
  readonly reportedDecisions?: {
    readonly decisions: readonly { readonly slot: number; readonly value: Value }[];
    readonly replies: readonly Reply[];
  };
}

/** The request that an answer responds to, or null if the input was not a message. */
export type AnsweredRequest = Extract<Input, Request> | null;

interface DecodingContext {
  readonly tokens: TokenCodec;
  readonly caps: DriveCaps;
}

/**
 * Decodes wire replies and decisions. Throws DriverError if a single-decree acceptor reports
 * decisions.
 */
export function decodeAnswer(
  context: DecodingContext,
  out: readonly DriveReply[],
  wireDecisions: readonly DriveDecision[],
  request: AnsweredRequest,
): AcceptorAnswer {
  const answer = decodeReplies(context, out, request, request?.from ?? 0);
  if (wireDecisions.length === 0) return answer;
  if (!(context.tokens instanceof SlotTokenCodec))
    throw new DriverError(
      'ADAPTER_INVALID_ANSWER',
      'The acceptor reported decisions, which only a Multi-Paxos acceptor may do',
      {},
      'Declare "profiles": ["multi"], or omit "decided".',
    );
  const { slots } = context.tokens;
  const decisions = context.tokens.decodeDecisions(wireDecisions);
  const decidedSlots = decisions.map(({ slot }) => slot + 1).filter((slot) => slot <= slots);
  return {
    ...decodeReplies(context, out, request, Math.max(request?.from ?? 0, ...decidedSlots)),
    reportedDecisions: { decisions, replies: answer.replies },
  };
}

/** Decodes replies, treating promises as not covering the first `uncoveredSlots` slots. */
function decodeReplies(
  context: DecodingContext,
  wireReplies: readonly DriveReply[],
  request: AnsweredRequest,
  uncoveredSlots: number,
): AcceptorAnswer {
  const out = wireReplies.map((message) =>
    uncoveredSlots > 0 && message.kind === 'promise'
      ? { ...message, floor: Math.max(message.floor ?? 1, uncoveredSlots + 1) }
      : message,
  );
  const modelReplies = out.flatMap((message) => context.tokens.decodeReplies(message));
  // If the acceptor holds replies until a `persist` command, a reply for a higher ballot may be a
  // delayed answer to an earlier request. In that case, only explicit nacks count as refusals.
  return {
    replies:
      context.caps.persist === true
        ? modelReplies.sort(compareReplies)
        : modelReplies.map((reply) => normalizeRefusal(reply, request)),
    ballotMentions: out.flatMap((message) => context.tokens.decodeMentions(message)),
  };
}
