/** What an acceptor has said on the wire, in the model's terms. */
import type { Reply, Request, Value } from '../../../model/words.js';
import { byRelease } from '../../../model/words.js';
import type { DriveCaps, DriveDecision, DriveReply } from '../../trace/wire/wire.js';
import { DriverError } from '../adapter/error.js';
import { SlotTokens } from '../module/slot-tokens.js';
import type { Claim, Known, Tokens } from '../module/tokens.js';
import { counted } from '../module/tokens.js';
import type { Input } from './alphabet.js';

/** What came of one input. */
export interface Answer {
  /** What counts. A promise or accepted message of a higher ballot than asked is a refusal, whatever it is called. */
  readonly replies: readonly Reply[];
  /** The ballots and values that were mentioned, be it in a refusal. */
  readonly claims: readonly Claim[];
  /** Why the input was not given to the implementation. */
  readonly skipped?: string;
  /** What the acceptor says that it knows; after a restart: what came back. */
  readonly known?: Known;
  /** Of a log: decisions that it tells, and its replies as they came. Among `replies` a promise says nothing up to the last of these slots. */
  readonly told?: {
    readonly decisions: readonly { readonly slot: number; readonly value: Value }[];
    readonly replies: readonly Reply[];
  };
}

/** Null: the input was no message. */
export type Asked = Extract<Input, Request> | null;

interface Speaker {
  readonly tokens: Tokens;
  readonly caps: DriveCaps;
}

/** Throws DriverError. */
export function answerFrom(
  speaker: Speaker,
  out: readonly DriveReply[],
  decided: readonly DriveDecision[],
  asked: Asked,
): Answer {
  const answer = understood(speaker, out, asked, asked?.from ?? 0);
  if (decided.length === 0) return answer;
  if (!(speaker.tokens instanceof SlotTokens))
    throw new DriverError(
      'ADAPTER_INVALID_ANSWER',
      'the adapter tells decisions, which only an acceptor of a log does',
      {},
      'say "profiles": ["multi"] in the answer to hello, or leave "decided" out',
    );
  const decisions = speaker.tokens.decisions(decided);
  return {
    ...understood(
      speaker,
      out,
      asked,
      Math.max(asked?.from ?? 0, ...decisions.map(({ slot }) => slot + 1)),
    ),
    told: { decisions, replies: answer.replies },
  };
}

/** Promises are taken to say nothing of so many first slots. */
function understood(
  speaker: Speaker,
  given: readonly DriveReply[],
  asked: Asked,
  untold: number,
): Answer {
  const out = given.map((message) =>
    untold > 0 && message.kind === 'promise'
      ? { ...message, floor: Math.max(message.floor ?? 1, untold + 1) }
      : message,
  );
  const said = out.flatMap((message) => speaker.tokens.replies(message));
  // Where answers may come late, a message of a higher ballot may be one, so there a refusal must be called one.
  return {
    replies:
      speaker.caps.persist === true
        ? said.sort(byRelease)
        : said.map((reply) => counted(reply, asked)),
    claims: out.flatMap((message) => speaker.tokens.claims(message)),
  };
}
