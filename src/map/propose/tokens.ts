/** Splits a log message into fixed text and the parts that vary between lines. */

import { toPrintable } from '../../trace/parse/show.js';
import { BUILT_IN_PATTERNS } from '../syntax/patterns.js';
import { PART_PATTERN, compoundAt, partsOf } from './compounds.js';
import { phraseAt } from './phrases.js';
import { CONFIDENCE, guessStep, labelConfidence } from './vocabulary.js';

/** `noise` varies between lines but is never protocol data: times, addresses and pointers. */
export type DataType = 'noise' | 'int' | 'pair' | 'timeuuid' | 'list' | 'quoted' | 'text';

export interface Token {
  readonly text: string;
  /** The token in map syntax, without a capture. */
  readonly pattern: string;
  /** Undefined for fixed text. */
  readonly type?: DataType;
  /** The word directly before a variable token, or the empty string. */
  readonly label?: string;
}

/** Named patterns that a draft defines if it uses them. */
export const DRAFT_PATTERNS: Readonly<Record<string, string>> = {
  colour: '\\x1b\\[[0-9;]*m',
  date: '[0-9]{4}[-/][0-9]{2}[-/][0-9]{2}',
  clock: '[0-9]{1,2}:[0-9]{2}:[0-9]{2}(?:[.,][0-9]+)?',
  address: '[0-9]{1,3}(?:\\.[0-9]{1,3}){3}(?::[0-9]+)?',
  pointer: '0x[0-9a-fA-F]+',
  single_quoted: "'[^']*'",
  part: PART_PATTERN,
  phrase: '.+?',
  bare: '[^\\s,;)\\]}\\x1b]+',
};

const variablePart = (type: DataType, name: string, source?: string) => ({
  type,
  pattern: `%{${name}}`,
  expression: new RegExp(source ?? DRAFT_PATTERNS[name] ?? BUILT_IN_PATTERNS[name]!, 'y'),
});

/** The most specific parts come first. */
const VARIABLE_PARTS = [
  variablePart('timeuuid', 'uuid', '[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}'),
  ...['uuid', 'time', 'date', 'clock', 'address', 'pointer'].map((name) =>
    variablePart('noise', name),
  ),
  variablePart('quoted', 'quoted'),
  variablePart('quoted', 'single_quoted'),
  variablePart('list', 'list', '\\[(?:[0-9]+(?:(?:, ?| )[0-9]+)*)?\\]'),
  variablePart('text', 'hex', '(?=[a-f]*[0-9])(?=[0-9]*[a-f])[0-9a-f]{6,}\\b'),
  variablePart('int', 'int'),
];
const BARE_TEXT = variablePart('text', 'bare');
const COLOUR = variablePart('noise', 'colour');
const WORD = /[A-Za-z][A-Za-z0-9_]*/y;
/** The digits in these words are part of the protocol's vocabulary. */
const PHASE_NAME = /^(?:phase[12][ab]?|p[12][ab])$/i;
const LABEL_SEPARATOR = /[\s=:(#"']/;
/** The second word of a label such as "proposal number". */
const LABEL_SUFFIX = /^(?:id|no|num|number)$/i;
/** A dictionary's key or the name of a message type, which is fixed text although it is quoted. */
const QUOTED_KEY = /^["']\w+["']:/;
const TYPE_LABEL = /^(?:\w+_)?(?:type|kind|action|event|phase)$/i;
/** A value may follow these words without a label. */
const DECISION = /\b(?:decided|learned|learnt|chosen|reached|consensus(?=:))(?: on)?:? $/i;
export const PHRASE = '%{phrase}';

export const withoutColours = (text: string): string =>
  text.includes('\x1b') ? text.replace(new RegExp(COLOUR.expression, 'g'), '') : text;

/**
 * Escapes regular-expression syntax. Control characters become `\uXXXX`, which still matches.
 * People edit these patterns, and `RegExp.escape` would write spaces and first letters as codes.
 */
export const escapeLiteral = (text: string): string =>
  toPrintable(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));

function textAt(expression: RegExp, message: string, offset: number): string | undefined {
  expression.lastIndex = offset;
  return expression.exec(message)?.[0];
}

function compoundTokenAt(message: string, offset: number, label: string): Token | undefined {
  const text = compoundAt(message.slice(offset), label);
  if (text === undefined) return undefined;
  let pattern = '';
  let end = 0;
  for (const part of partsOf(text)) {
    pattern += `${escapeLiteral(text.slice(end, part.offset))}%{part}`;
    end = part.offset + part.text.length;
  }
  return { text, pattern: pattern + escapeLiteral(text.slice(end)), type: 'pair' };
}

function variableAt(message: string, offset: number): Token | undefined {
  for (const { type, pattern, expression } of VARIABLE_PARTS) {
    const text = textAt(expression, message, offset);
    if (text !== undefined) return { text, pattern, type };
  }
  return undefined;
}

/** Classifies the whole text of a JSON field or CSV cell. */
export function dataTypeOf(text: string, label = ''): DataType {
  const token = variableAt(text, 0);
  if (token?.type !== 'noise' && compoundAt(text, label) === text) return 'pair';
  return token?.text === text || token?.type === 'noise' ? token.type! : 'text';
}

/** Reads the unquoted text after a label such as `value=` or `key `. */
function labelledTextAt(message: string, offset: number, label: string): Token | undefined {
  const isOwner = labelConfidence(label, 'owner') > 0 && message[offset - 1] === '=';
  if (!isOwner && labelConfidence(label, 'value') + labelConfidence(label, 'key') === 0)
    return undefined;
  const text = textAt(BARE_TEXT.expression, message, offset);
  if (text === undefined || /^[=:(#"']/.test(text)) return undefined;
  const followsSeparator = /[=:] ?$/.test(message.slice(0, offset));
  return followsSeparator || /[0-9=]/.test(text)
    ? { text, pattern: BARE_TEXT.pattern, type: 'text' }
    : undefined;
}

/** Reads the whole value after a label such as `value=`. `tokens` are those before it. */
function phraseTokenAt(
  message: string,
  offset: number,
  label: string,
  tokens: readonly Token[],
): Token | undefined {
  const [before, rest] = [message.slice(0, offset), message.slice(offset)];
  const confidence = labelConfidence(label, 'value');
  const [word = ''] = /^[A-Za-z]\w*\b(?![=:])/.exec(rest) ?? [];
  const isPlainWord = confidence === CONFIDENCE.clear && !/_|[a-z][A-Z]/.test(label);
  const isLabelled = confidence > 0 && (isPlainWord ? /[=: ]$/ : /[=:] ?$/).test(before);
  const followsBallot = tokens.at(-2)?.type === 'pair' && before.endsWith(' ');
  const isUnlabelled =
    word !== '' && labelConfidence(word, 'value') === 0 && (followsBallot || DECISION.test(before));
  if (isLabelled ? /^[\s=:#"']/.test(rest) : !isUnlabelled) return undefined;
  const labels = [...tokens.flatMap((token) => token.label ?? []), label];
  const text = phraseAt(rest, labels);
  // Without a clear label, a step or a refusal is a part of the sentence.
  const isProse = guessStep(text) !== undefined || guessStep(`commit ${text}`)?.kind === 'nack';
  const isAside = followsBallot && guessStep(`commit ${text}`)?.isReceived === true;
  if (text === '' || (confidence < CONFIDENCE.clear && (isProse || isAside))) return undefined;
  return { text, pattern: PHRASE, type: dataTypeOf(text) === 'noise' ? 'noise' : 'text' };
}

function dataAt(
  message: string,
  offset: number,
  label: string,
  tokens: readonly Token[],
): Token | undefined {
  const rest = message.slice(offset);
  const isQuote = /^["']/.test(rest);
  const isFixed =
    QUOTED_KEY.test(rest) || /\w/.test(message[offset - 1] ?? '') || TYPE_LABEL.test(label);
  if (rest.startsWith(' ') || (isQuote && isFixed)) return undefined;
  if (isQuote && labelConfidence(label, 'ballot') >= CONFIDENCE.ambiguous) return undefined;
  const variable = variableAt(message, offset);
  if (variable?.type === 'timeuuid') return variable;
  return (
    phraseTokenAt(message, offset, label, tokens) ??
    (variable?.type === 'noise' ? variable : compoundTokenAt(message, offset, label)) ??
    variable ??
    (label === '' ? undefined : labelledTextAt(message, offset, label))
  );
}

function wordToken(word: string, nodes: readonly string[]): Token {
  if (nodes.includes(word)) return { text: word, pattern: '%{name}' };
  return { text: word, pattern: PHASE_NAME.test(word) ? word : word.replace(/[0-9]+/g, '%{int}') };
}

/** `nodes` are known node names, which the patterns must not hard-code. */
export function tokenize(message: string, nodes: readonly string[] = []): Token[] {
  const tokens: Token[] = [];
  let label = '';
  for (let offset = 0; offset < message.length; offset += tokens.at(-1)!.text.length) {
    const colour = textAt(COLOUR.expression, message, offset);
    if (colour !== undefined) {
      tokens.push({ text: colour, pattern: COLOUR.pattern });
      continue;
    }
    const character = String.fromCodePoint(message.codePointAt(offset)!);
    const data = dataAt(message, offset, label, tokens);
    const isPhaseNumber = data?.type === 'int' && /^phase$/i.test(label);
    const word = textAt(WORD, message, offset);
    if (data !== undefined) {
      const typeName = data.type === 'pair' ? /^(\w+) ?[(<[{]/.exec(data.text)?.[1] : undefined;
      const ownLabel = /accepted|prev|last/i.test(label) ? label : (typeName ?? label);
      tokens.push(
        isPhaseNumber ? { text: data.text, pattern: data.text } : { ...data, label: ownLabel },
      );
      label = '';
    } else if (word !== undefined) {
      tokens.push(wordToken(word, nodes));
      // A bare "timestamp" is the logger's, but a message is sent "with timestamp 5".
      if (label === 'with' && word === 'timestamp') label = 'with timestamp';
      else if (
        !LABEL_SUFFIX.test(word) ||
        labelConfidence(label, 'ballot') + labelConfidence(label, 'slot') < CONFIDENCE.ambiguous
      )
        label = word;
    } else {
      tokens.push({ text: character, pattern: escapeLiteral(character) });
      if (!LABEL_SEPARATOR.test(character)) label = '';
    }
  }
  return tokens;
}
