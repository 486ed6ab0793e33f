/** Groups log messages by shape: their text without the parts that vary between lines. */

import type { LogRecord } from '../records.js';
import { isLoggerField } from './fields.js';
import { messageOffsetOf } from './prefix.js';
import { type DataType, type Token, dataTypeOf, tokenize, withoutColours } from './tokens.js';
import { type Step, CONFIDENCE, guessStep, labelConfidence } from './vocabulary.js';

/** A variable part of a message, or a JSON field or CSV column that accompanies the message. */
export interface Variable {
  /** The word before the variable part, or the name of the field or column. */
  readonly label: string;
  readonly type: DataType;
  /** Undefined for a field or column. */
  readonly tokenIndex?: number;
  /** The fields that hold the parts of a ballot that is a JSON object or array. */
  readonly partFields?: readonly string[];
  /** A sample of the distinct values. */
  readonly values: Set<string>;
}

export interface SampleLine {
  /** Grows from each line to the next. */
  readonly position: number;
  readonly node: string;
  readonly tokens: readonly Token[];
  readonly fields: LogRecord['fields'];
}

export const textOf = (
  { tokens, fields }: SampleLine,
  { label, tokenIndex, partFields = [label] }: Variable,
): string | undefined =>
  tokenIndex === undefined
    ? partFields.map((field) => fields[field]).join('.') || undefined
    : tokens[tokenIndex]?.text;

/** Returns the variable to which a field belongs. The fields of a ballot form one variable. */
function variableOf(field: string, fields: LogRecord['fields']): Variable | undefined {
  const path = field.split('.');
  const parent = path.slice(0, -1).join('.');
  const partFields = Object.keys(fields).filter((other) => other.startsWith(`${parent}.`));
  const isBallot =
    labelConfidence(path.at(-2) ?? '', 'ballot') >= CONFIDENCE.ambiguous &&
    partFields.length > 1 &&
    partFields.every((part) => labelConfidence(part.slice(parent.length + 1), 'value') === 0);
  if (isBallot) return { label: parent, type: 'pair', partFields, values: new Set() };
  const type = dataTypeOf(fields[field]!, path.at(-1));
  return isLoggerField(field) ? undefined : { label: field, type, values: new Set() };
}

export interface MessageShape {
  /** The first message of this shape, without the line's prefix. */
  readonly sample: string;
  readonly tokens: readonly Token[];
  readonly step: Step | undefined;
  readonly variables: Variable[];
  /** The first lines of this shape. */
  readonly lines: SampleLine[];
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
  private lineCount = 0;

  /** `nodes` are the known node names. `messageField` is the field that `text` was taken from. */
  constructor(
    private readonly nodes: readonly string[] = [],
    private readonly messageField?: string,
  ) {}

  add({ text, fields }: LogRecord, node = ''): void {
    const offset = messageOffsetOf(text.slice(0, MAX_PREFIX_LENGTH), this.nodes);
    const message = text.slice(offset, offset + MAX_MESSAGE_LENGTH).trimEnd();
    if (message === '') return;
    const tokens = tokenize(message, this.nodes);
    const shape = this.shapeOf(message, tokens);
    if (shape === undefined) return;
    shape.count++;
    shape.followsWord ||= /(?:[A-Za-z]|\b[0-9a-f]{12,}) $/.test(text.slice(0, offset));
    for (const [label, value] of Object.entries(fields)) {
      const isKnown = shape.variables.some(
        (known) =>
          known.tokenIndex === undefined && (known.partFields ?? [known.label]).includes(label),
      );
      if (value === '' || label === this.messageField || isKnown) continue;
      const variable = variableOf(label, fields);
      if (variable !== undefined) shape.variables.push(variable);
    }
    const line = { position: this.lineCount++, node, tokens, fields };
    if (shape.step !== undefined && shape.lines.length < MAX_VALUES) shape.lines.push(line);
    for (const variable of shape.variables) {
      const value = textOf(line, variable);
      if (value !== undefined && variable.values.size < MAX_VALUES) variable.values.add(value);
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
    const shape = { sample, tokens, step, variables, lines: [], count: 0, followsWord: false };
    this.shapesByPattern.set(pattern, shape);
    return shape;
  }
}

/** Returns the message with its variable parts masked, so that a value cannot act as a keyword. */
export const fixedTextOf = (tokens: readonly Token[]): string =>
  withoutColours(tokens.map(({ text, type }) => (type === undefined ? text : '0')).join(''));
