/** Groups log messages by shape: their text without the parts that vary between lines. */

import type { LogRecord } from '../records.js';
import { isLoggerField } from './fields.js';
import { messageOffsetOf } from './prefix.js';
import { type DataType, type Token, dataTypeOf, tokenize, withoutColours } from './tokens.js';
import { type Step, guessStep } from './vocabulary.js';

/** A variable part of a message, or a JSON field or CSV column that accompanies the message. */
export interface Variable {
  /** The word before the variable part, or the name of the field or column. */
  readonly label: string;
  readonly type: DataType;
  /** Undefined for a field or column. */
  readonly tokenIndex?: number;
  /** A sample of the distinct values. */
  readonly values: Set<string>;
}

export interface MessageShape {
  /** The first message of this shape, without the line's prefix. */
  readonly sample: string;
  readonly tokens: readonly Token[];
  readonly step: Step | undefined;
  readonly variables: Variable[];
  count: number;
  /** True if the prefix of some line ends in a word, such as a log level or a hexadecimal id. */
  followsWord: boolean;
}

const MAX_SHAPES = 20_000;
const MAX_VALUES = 200;
/** Protocol fields come early in a message; long messages end in dumps of application data. */
const MAX_MESSAGE_LENGTH = 400;
const MAX_PREFIX_LENGTH = 400;

export class MessageShapes {
  private readonly shapesByPattern = new Map<string, MessageShape>();

  /** `nodes` are the known node names. `messageField` is the field that `text` was taken from. */
  constructor(
    private readonly nodes: readonly string[] = [],
    private readonly messageField?: string,
  ) {}

  add({ text, fields }: LogRecord): void {
    const offset = messageOffsetOf(text.slice(0, MAX_PREFIX_LENGTH), this.nodes);
    const message = text.slice(offset, offset + MAX_MESSAGE_LENGTH).trimEnd();
    if (message === '') return;
    const tokens = tokenize(message, this.nodes);
    const shape = this.shapeOf(message, tokens);
    if (shape === undefined) return;
    shape.count++;
    shape.followsWord ||= /(?:[A-Za-z]|\b[0-9a-f]{12,}) $/.test(text.slice(0, offset));
    for (const [label, value] of Object.entries(fields)) {
      if (value === '' || label === this.messageField || isLoggerField(label)) continue;
      if (!shape.variables.some((known) => known.tokenIndex === undefined && known.label === label))
        shape.variables.push({ label, type: dataTypeOf(value), values: new Set() });
    }
    for (const { label, tokenIndex, values } of shape.variables) {
      const value = tokenIndex === undefined ? fields[label] : tokens[tokenIndex]?.text;
      if (value !== undefined && values.size < MAX_VALUES) values.add(value);
    }
  }

  /** The shapes, most frequent first. */
  get sorted(): MessageShape[] {
    return [...this.shapesByPattern.values()].sort((a, b) => b.count - a.count);
  }

  private shapeOf(sample: string, tokens: readonly Token[]): MessageShape | undefined {
    const pattern = tokens.map((token) => token.pattern).join('');
    const knownShape = this.shapesByPattern.get(pattern);
    if (knownShape !== undefined || this.shapesByPattern.size >= MAX_SHAPES) return knownShape;
    const variables = tokens.flatMap(({ type, label = '' }, tokenIndex) =>
      type === undefined ? [] : [{ label, type, tokenIndex, values: new Set<string>() }],
    );
    const step = guessStep(fixedTextOf(tokens));
    const shape = { sample, tokens, step, variables, count: 0, followsWord: false };
    this.shapesByPattern.set(pattern, shape);
    return shape;
  }
}

/** Returns the message with its variable parts masked, so that a value cannot act as a keyword. */
export const fixedTextOf = (tokens: readonly Token[]): string =>
  withoutColours(tokens.map(({ text, type }) => (type === undefined ? text : '0')).join(''));
