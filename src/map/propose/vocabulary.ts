/** The words that consensus implementations commonly use for protocol steps and their fields. */

import { memoizeByKey } from '../../base/memoize.js';

export type StepKind = 'prepare' | 'promise' | 'accept' | 'accepted' | 'decided';

export interface Step {
  /** `nack` stands for every refused, failed or negated step. */
  readonly kind: StepKind | 'nack';
  /** The words of the message that suggest the kind. */
  readonly keyword: string;
  /** True if the node logs another node's message instead of its own action. */
  readonly isReceived: boolean;
}

const REFUSAL =
  /reject|refus|\bn[ao]c?k|den(?:y|ied)|declin|stale|outdated|timed? ?out|\b(?:ok|success|granted|promised?|accepted)\W+false|\bno (?:majority|quorum|consensus)|too old|ignor|abort|\bfail|\b(?:not|cannot|nothing|uncommitted)\b|n't\b/i;
const RECEIPT =
  /^\W*<-|\b(?:receiv|re?cv|handl|got\b|incoming|inbound|ingress|(?:in|rx|from)[:\]]|on (?:prepare|promise|accept|commit))/i;

/** The leader's count of the answers, or one answer. */
const TALLY = /\b(?:majority|quorum|waiting|promises\W+[0-9]|(?:promised|accepted) by)\b/;
/** In "PROMISE from n2" the keyword names a message, whereas in "promised 5 from n2" it is a verb. */
const NAMED_MESSAGE_FROM =
  /(?:\b(?:[Pp]repare|[Pp]romise|[Aa]ccept|PREPARE|PROMISE|ACCEPT(?:ED)?|ACK)\b.*|[Aa]ccepted )(?:\bfrom\b(?! (?:slot|index|instance))|<-)|<-.*\b[A-Z]{3}/;
const SENDING = /\b(?:sen[dt]|repl[yi]|respond|broadcast)(?!er)/;
/** The last clause of "received PREPARE 5, sending PROMISE". */
const ANSWER =
  /(?:[,;.>-]| and) (?:sen[dt]|repl[yi]|respond|broadcast|promising|accepting)(?!er).*/;
export const ROLE_NAME = /(?:acceptor|proposer|learner)s?/gi;
export const OWNER_LABEL =
  /^(?:by|pid|uid|id|host|who|(?:node|owner|leader|proposer|server|process|proc|replica)(?: id)?)$/;

/** The keyword that occurs first in a message wins. At the same position, the first entry wins. */
const KEYWORDS: readonly (readonly [RegExp, StepKind])[] = [
  [/\b(?:promis|pledg|grant|prepare (?:ok|ack|reply|response)|(?:phase ?|p)1b)\w*/i, 'promise'],
  [
    /\b(?:prepar|phase ?1|p1a|collect\b|new (?:ballot|term|view|epoch|round)|(?:initiat|start)\w* (?:a |new )*proposal|campaign|elect)\w*/i,
    'prepare',
  ],
  [
    /\b(?:commit|chosen|decid|decision|consensus(?::| reached| achieved| on)|(?:reached|achieved) consensus|learn|seal|finali[sz])\w*/i,
    'decided',
  ],
  [
    /\b(?:accept(?:ed|ing|s| ok| ack| reply| response)|vot(?:e|ing)|logged|ack(?:ed)?\b|(?:phase ?|p)2b)\w*/i,
    'accepted',
  ],
  [/\b(?:propos|accept|phase ?2|p2a|begin|offer)\w*/i, 'accept'],
];

/** Splits snake_case and camelCase, so that `\b` finds the words inside identifiers. */
export const splitIdentifiers = (text: string): string =>
  text.replace(/_|(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();

/** A compound label such as `last_committed:` or `PromiseID` names a variable, not an action. */
const COMPOUND_LABEL = /\b[A-Za-z]+(?:(?:_[A-Za-z]+)+ ?[:=]|I[Dd] ?[:= ]) ?(?=[0-9])/g;

/** "last committed" describes state, not an action. */
const STATE_PHRASE = /\b(?:last|latest|first|already) \w+ed\b/g;

function firstKeywordOf(text: string): { kind: StepKind; keyword: string; offset: number }[] {
  return KEYWORDS.flatMap(([pattern, kind]) => {
    const match = pattern.exec(text);
    return match === null ? [] : [{ kind, keyword: match[0], offset: match.index }];
  })
    .sort((a, b) => a.offset - b.offset)
    .slice(0, 1);
}

export function guessStep(message: string): Step | undefined {
  const words = splitIdentifiers(message.replace(COMPOUND_LABEL, '')).replace(STATE_PHRASE, '');
  const text = words.replace(ROLE_NAME, (name) => ' '.repeat(name.length));
  // "proposal" is a step only in a line that has no other, and never as a label.
  const [first] = [/proposal/g, /proposal(?: id| number)? ?=/g].flatMap((label) =>
    firstKeywordOf(text.replace(label, (name) => ' '.repeat(name.length))),
  );
  if (first === undefined) return undefined;
  const { kind, keyword, offset } = first;
  if (REFUSAL.test(text)) return { kind: 'nack', keyword, isReceived: RECEIPT.test(text) };
  const isAnswer = kind === 'promise' || kind === 'accepted';
  const subject = /^[^a-z]*(acceptor|proposer|learner)/.exec(words)?.[1];
  const isOthersStep =
    subject !== undefined && (subject === 'acceptor' ? kind === 'prepare' : isAnswer);
  const isReceived =
    RECEIPT.test(text) ||
    (isAnswer && TALLY.test(text)) ||
    ((isOthersStep || NAMED_MESSAGE_FROM.test(message)) && !SENDING.test(text.slice(0, offset)));
  const [answer] = firstKeywordOf(ANSWER.exec(text)?.[0] ?? '');
  if (isReceived && answer !== undefined)
    return { kind: answer.kind, keyword: answer.keyword, isReceived: false };
  const isVote = subject === 'acceptor' && keyword === 'accept';
  return { kind: isVote ? 'accepted' : kind, keyword, isReceived };
}

/** `from` is the first slot that a prepare or promise covers. `key` identifies a whole trace,
 * and `owner` is the ballot's leader. */
export type Role = 'ballot' | 'slot' | 'from' | 'value' | 'key' | 'owner';

/** How strongly the evidence suggests a role. */
export const CONFIDENCE = { unlabelled: 1, vague: 2, ambiguous: 3, clear: 4 } as const;

const LABELS: readonly (readonly [RegExp, Role, confidence: number])[] = [
  [/^(?:from|since|first|start) (?:slot|index|instance)$/, 'from', CONFIDENCE.clear],
  [/\b(?:ballot|m?bal|bid|pn|proposal|term)$/, 'ballot', CONFIDENCE.clear],
  [/\b(?:view|epoch|era|round|rank|with timestamp)$|^[bn]$/, 'ballot', CONFIDENCE.ambiguous],
  [/^(?:id|prop|prepare)$/, 'ballot', CONFIDENCE.vague],
  [/\b(?:slots?|index|idx|instances?|inst|iid|decree|depth|lsn|zxid)$/, 'slot', CONFIDENCE.clear],
  [/\b(?:position|pos|seq|row|entry|version|l?ver)$/, 'slot', CONFIDENCE.ambiguous],
  [/^(?:for|on|v)$/, 'slot', CONFIDENCE.vague],
  [
    /\b(?:value|val|digest|hash|checksum|crc|cmd|command|payload|operation|transaction)$/,
    'value',
    CONFIDENCE.clear,
  ],
  [/^(?:v|op|content|data|text)$/, 'value', CONFIDENCE.vague],
  [/^(?:proposer|leader|owner)$/, 'owner', CONFIDENCE.clear],
  [/^(?:key|row key|register|resource|object)$/, 'key', CONFIDENCE.clear],
];

/** A label such as `prevLogIndex` describes other state, not the step that is being logged. */
const OTHER_STATE = /\b(?:last|latest|prev|previous|prior|old|max|min|next|seen)\b/;

/** The same few words are looked up at every position of every line. */
const entriesOfLabel = memoizeByKey((label: string): typeof LABELS => {
  const words = splitIdentifiers(label).replace(/ (?:id|no|num|number)$/, '');
  return OTHER_STATE.test(words) ? [] : LABELS.filter(([pattern]) => pattern.test(words));
});

/** Returns how strongly a label such as `mbal` or `InstanceID` suggests the role, or 0. */
export function labelConfidence(label: string, role: Role): number {
  const entries = entriesOfLabel(label);
  if (role === 'slot' && entries[0]?.[1] === 'from') return 0;
  return entries.find((entry) => entry[1] === role)?.[2] ?? 0;
}
