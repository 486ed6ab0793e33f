/** The words that Raft implementations commonly use for protocol steps and their fields. */

import { type MessageShape, type Variable, fixedTextOf } from './shapes.js';
import { splitIdentifiers } from './vocabulary.js';

/** `request` is a candidate's request for votes, which is no event but may give its last entry. */
export type RaftStep =
  | 'restart'
  | 'candidacy'
  | 'request'
  | 'vote'
  | 'election'
  | 'proposal'
  | 'append'
  | 'commit';

/** The first entry that matches a message wins. Of a step's entries, earlier ones are more reliable. */
export const RAFT_KEYWORDS: readonly (readonly [RegExp, RaftStep])[] = [
  [/\b(?:restart\w*|recover\w*|new raft|loaded|restored state)\b/, 'restart'],
  [/\b(?:bec[ao]m\w*|enter\w*|now|to) (?:a )?candidate\b/, 'candidacy'],
  [/\b(?:start\w*(?: \w+){0,2} election|election start\w*|campaign\w*)/, 'candidacy'],
  [
    /\b(?:sen[dt]\w* (?:\w+ )?(?:vote request|request ?vote)|(?:request|ask)\w* (?:for )?votes?)/,
    'request',
  ],
  [/\b(?:(?:cast|grant)\w* (?:\w+ )?vote|vot(?:e|es|ed|ing) (?:for|granted)|voted)\b/, 'vote'],
  [/\b(?:(?:bec[ao]m\w*|now|am) (?:the )?leader|election won|won (?:the )?election)\b/, 'election'],
  [/\b(?:entering leader|elected(?! leader 0))\b/, 'election'],
  [/\b(?:commit(?:s|ted|ting)?|advanc\w* commit)\b/, 'commit'],
  [/\b(?:propos\w*|leader append\w*)/, 'proposal'],
  [/\b(?:append(?:ed|s|ing)?(?! entries)|appended entries|stored)\b/, 'append'],
];

/** Refusals, pre-votes and snapshots use the same words, as do lines about another node's step. */
const NO_STEP =
  /reject|refus|den[iy]|ignor|\bfail|\b(?:not|cannot|false|snapshot)\b|n't\b|\bpre.?(?:vote|candidate)|\b(?:receiv|recv|got\b|tally)|granted\W+(?:from|by)\b/;

/** Returns the message's words in lower case, with 0 in place of each variable part. */
const wordsOf = ({ tokens }: Pick<MessageShape, 'tokens'>): string =>
  splitIdentifiers(fixedTextOf(tokens));

/** Returns the position of the message's entry in `RAFT_KEYWORDS`, or -1. */
export function raftKeywordIndexOf(shape: MessageShape): number {
  const words = wordsOf(shape);
  return NO_STEP.test(words) ? -1 : RAFT_KEYWORDS.findIndex(([pattern]) => pattern.test(words));
}

export type RaftField = 'term' | 'lastTerm' | 'lastIndex' | 'commit' | 'index';

/** The first entry that matches the words before a number wins. */
const LABELS: readonly (readonly [RegExp, RaftField | undefined])[] = [
  [/\b(?:prev|previous|old)\b(?: log)? (?:term|index)$/, undefined],
  [/\b(?:last|log) ?term$/, 'lastTerm'],
  [/\bterm$/, 'term'],
  [/\b(?:last ?(?:log )?(?:index|idx)|log (?:length|len|size))$/, 'lastIndex'],
  [/\bcommit\w*(?: index| idx)?(?: advanced| now)?(?: (?:up ?)?to| through)?$/, 'commit'],
  [/\b(?:index|idx|entry|up ?to|through)$/, 'index'],
];

/** Returns the first integer of each field. `index` after `logterm` is the last entry's. */
export function raftFieldsOf({ tokens, variables }: MessageShape): Map<RaftField, Variable> {
  const fields = new Map<RaftField, Variable>();
  let previousField: RaftField | undefined;
  for (const variable of variables.filter(({ type }) => type === 'int')) {
    const { label, tokenIndex } = variable;
    const words =
      tokenIndex === undefined
        ? splitIdentifiers(label)
        : wordsOf({ tokens: tokens.slice(0, tokenIndex) });
    const labelWords = words.replace(/\W+/g, ' ').trim();
    const labelled = LABELS.find(([pattern]) => pattern.test(labelWords))?.[1];
    const field: RaftField | undefined =
      labelled === 'index' && previousField === 'lastTerm' ? 'lastIndex' : labelled;
    if (field !== undefined && !fields.has(field)) fields.set(field, variable);
    previousField = field;
  }
  return fields;
}

const PAXOS_WORDS = /\b(?:promis|prepare\b|ballot|(?:phase ?|p)[12][ab]\b)/;
const RAFT_WORDS =
  /\b(?:candidate|follower|election|request ?vote|append ?entries|commit index|vot(?:e|ed|ing) (?:for|granted)|grant\w* vote)/;

/** Some Paxos implementations also say "term", so a line with a term must have no Paxos word. */
export function isRaftLog(shapes: readonly MessageShape[]): boolean {
  const shapesWithTerm = shapes.filter((shape) => raftFieldsOf(shape).has('term'));
  return (
    shapesWithTerm.length > 0 &&
    shapes.some((shape) => RAFT_WORDS.test(wordsOf(shape))) &&
    !shapesWithTerm.some((shape) => PAXOS_WORDS.test(wordsOf(shape)))
  );
}
