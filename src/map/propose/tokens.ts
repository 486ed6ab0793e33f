/** Splits a log message into fixed text and the parts that vary between lines. */

import { toPrintable } from '../../trace/parse/show.js';
import { BUILT_IN_PATTERNS } from '../syntax/patterns.js';
import { labelConfidence } from './vocabulary.js';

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
  // A ballot with its leader's id, such as 3.2 or 3.n2.
  variablePart('pair', 'name', '[0-9]+\\.(?:[0-9]+|[A-Za-z][\\w-]*)\\b(?!\\.[0-9])'),
  variablePart('text', 'hex', '(?=[a-f]*[0-9])(?=[0-9]*[a-f])[0-9a-f]{6,}\\b'),
  variablePart('int', 'int'),
];
const BARE_TEXT = variablePart('text', 'bare');
const COLOUR = variablePart('noise', 'colour');
const WORD = /[A-Za-z][A-Za-z0-9_]*/y;
/** The digits in these words are part of the protocol's vocabulary. */
const PHASE_NAME = /^(?:phase[12][ab]?|p[12][ab])$/i;
const LABEL_SEPARATOR = /[\s=:(#]/;

export const withoutColours = (text: string): string =>
  text.replace(new RegExp(COLOUR.expression, 'g'), '');

/** Escapes regular-expression syntax. Control characters become `\uXXXX`, which still matches. */
export const escapeLiteral = (text: string): string =>
  toPrintable(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));

function textAt(expression: RegExp, message: string, offset: number): string | undefined {
  expression.lastIndex = offset;
  return expression.exec(message)?.[0];
}

function variableAt(message: string, offset: number): Token | undefined {
  for (const { type, pattern, expression } of VARIABLE_PARTS) {
    const text = textAt(expression, message, offset);
    if (text !== undefined) return { text, pattern, type };
  }
  return undefined;
}

/** Classifies the whole text of a JSON field or CSV cell. */
export function dataTypeOf(text: string): DataType {
  const token = variableAt(text, 0);
  return token?.text === text || token?.type === 'noise' ? token.type! : 'text';
}

/** Reads the unquoted text after a label such as `value=` or `key `. */
function labelledTextAt(message: string, offset: number, label: string): Token | undefined {
  if (labelConfidence(label, 'value') + labelConfidence(label, 'key') === 0) return undefined;
  const text = textAt(BARE_TEXT.expression, message, offset);
  if (text === undefined || /^[=:(#]/.test(text)) return undefined;
  const followsSeparator = /[=:] ?$/.test(message.slice(0, offset));
  return followsSeparator || /[0-9=]/.test(text)
    ? { text, pattern: BARE_TEXT.pattern, type: 'text' }
    : undefined;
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
    const isApostrophe = character === "'" && /\w/.test(message[offset - 1] ?? '');
    const variable = isApostrophe || character === ' ' ? undefined : variableAt(message, offset);
    const isPhaseNumber = variable?.type === 'int' && /^phase$/i.test(label);
    const data =
      variable ??
      (label === '' || character === ' ' ? undefined : labelledTextAt(message, offset, label));
    const word = textAt(WORD, message, offset);
    if (data !== undefined) {
      tokens.push(isPhaseNumber ? { text: data.text, pattern: data.text } : { ...data, label });
      label = '';
    } else if (word !== undefined) {
      tokens.push(wordToken(word, nodes));
      label = word;
    } else {
      tokens.push({ text: character, pattern: escapeLiteral(character) });
      if (!LABEL_SEPARATOR.test(character)) label = '';
    }
  }
  return tokens;
}
