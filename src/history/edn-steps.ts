/**
 * Incrementally reads history entries in EDN or JSON: a sequence of maps, optionally inside one
 * vector, list or array.
 */

import { type TraceError, traceError } from '../trace/parse/errors.js';
import { showText } from '../trace/parse/show.js';
import { type Syntax, EdnReader, EdnSyntaxError, EdnTruncatedError, tryReading } from './edn.js';
import { MAX_STEP_CHARACTERS, stepTooLongError } from './limits.js';
import {
  type ParsedHistory,
  type Stamp,
  type StepType,
  isClientStep,
  markUnreadable,
  nameOf,
} from './step.js';

const CLOSING_BRACKETS: Readonly<Record<string, string>> = { '[': ']', '(': ')' };

interface EntryFields {
  process: unknown;
  type: StepType | undefined;
  f: unknown;
  value: unknown;
  key: unknown;
  error: unknown;
  index: Stamp | undefined;
  time: Stamp | undefined;
  initialValue: unknown;
}

const STEP_TYPES: readonly StepType[] = ['invoke', 'ok', 'fail', 'info'];
/** Returns a constant string, which compares faster than a piece of the input. */
export const stepTypeOf = (name: string): StepType | undefined =>
  STEP_TYPES.find((type) => type === name);

/** `Date.parse` drops the fraction of a millisecond. */
const parseTime = (text: string): number =>
  Date.parse(text) + Number(`0.${/\.\d{3}(\d+)/.exec(text)?.[1] ?? 0}`);

/** Reads a number or an ISO 8601 time. Jepsen writes -1 for an unknown index or time. */
function stampOf(value: unknown): Stamp | undefined {
  if (typeof value === 'number') return value < 0 ? undefined : value;
  if (typeof value !== 'string') return undefined;
  if (/^\d{1,30}$/.test(value)) return BigInt(value);
  const stamp = /^\d{4}-\d\d-\d\d[T ]/.test(value) ? parseTime(value) : Number(value || NaN);
  return stamp >= 0 ? stamp : undefined;
}

/** Reads the fields of one entry. They are all missing if the next value is not a map. */
function readFields(reader: EdnReader): EntryFields {
  const fields: EntryFields = {
    process: undefined,
    type: undefined,
    f: undefined,
    value: null,
    key: null,
    error: null,
    index: undefined,
    time: undefined,
    initialValue: undefined,
  };
  if (!reader.enterMap()) return fields;
  for (let key = reader.nextKey(); key !== undefined; key = reader.nextKey()) {
    const value = reader.readValue();
    switch (nameOf(key)) {
      case 'process':
        fields.process = value;
        break;
      case 'type':
        fields.type = stepTypeOf(nameOf(value));
        break;
      case 'f':
        fields.f = value;
        break;
      case 'value':
        fields.value = value;
        break;
      case 'key':
      case 'k':
      case 'register':
        fields.key ??= value;
        break;
      case 'error':
        fields.error = value;
        break;
      case 'index':
        fields.index = stampOf(value);
        break;
      case 'time':
        fields.time = stampOf(value);
        break;
      case 'initial-value':
        fields.initialValue = value;
    }
  }
  return fields;
}

/** Returns the syntax of a text that starts with a history entry, or else undefined. */
export function entrySyntaxOf(leadingText: string): Syntax | undefined {
  return (['edn', 'json'] as const).find((syntax) =>
    tryReading(() => {
      const reader = new EdnReader(leadingText, syntax);
      if (reader.peek() in CLOSING_BRACKETS) reader.offset++;
      const hasJsonKey = reader.peek() === '{' && /^\{\s*"/.test(leadingText.slice(reader.offset));
      if (hasJsonKey !== (syntax === 'json')) return false;
      const { process, type, f } = readFields(reader);
      if (process !== undefined && f !== undefined) return true;
      // Many JSON log lines have "type":"info", but no "f".
      return type !== undefined && (syntax === 'edn' || f !== undefined);
    }),
  );
}

export class EdnStepReader {
  /** The text that has not been parsed yet. `line` is the line on which it starts. */
  private unparsedText = '';
  /** The bracket that will close the collection of entries, or '' outside such a collection. */
  private closingBracket = '';

  constructor(
    private readonly file: string,
    private readonly syntax: Syntax,
    private readonly history: ParsedHistory,
    private line = 1,
  ) {}

  /** Appends text to the input, and adds the entries that are now complete to the history. */
  push(text: string): void {
    const bufferedText = this.unparsedText + text;
    const reader = new EdnReader(bufferedText, this.syntax);
    let consumedOffset = 0;
    let nextNewline = bufferedText.indexOf('\n');
    const consume = (): void => {
      consumedOffset = reader.offset;
      while (nextNewline >= 0 && nextNewline < consumedOffset) {
        this.line++;
        nextNewline = bufferedText.indexOf('\n', nextNewline + 1);
      }
    };
    try {
      for (let nextCharacter = reader.peek(); nextCharacter !== ''; nextCharacter = reader.peek()) {
        consume();
        const isBracket =
          nextCharacter === this.closingBracket ||
          (this.closingBracket === '' && nextCharacter in CLOSING_BRACKETS);
        if (isBracket) {
          this.closingBracket = CLOSING_BRACKETS[nextCharacter] ?? '';
          reader.offset++;
        } else if (!this.addStep(readFields(reader)))
          throw new EdnSyntaxError(bufferedText.slice(consumedOffset).split('\n', 1)[0]);
        consume();
      }
    } catch (error) {
      if (error instanceof EdnSyntaxError) throw this.invalidStepError(showText(error.message));
      if (!(error instanceof EdnTruncatedError)) throw error;
    }
    this.unparsedText = bufferedText.slice(consumedOffset);
    if (this.unparsedText.length > MAX_STEP_CHARACTERS)
      throw stepTooLongError(this.file, this.line);
  }

  end(): void {
    const reader = new EdnReader(this.unparsedText, this.syntax);
    if (this.closingBracket !== '' || tryReading(() => reader.peek()) !== '')
      markUnreadable(this.history, this.line);
  }

  /** Returns false if the fields are not those of a history entry. */
  private addStep(fields: EntryFields): boolean {
    const { process, type, value, key, error, index, time, initialValue } = fields;
    if (type === undefined || (typeof process !== 'number' && typeof process !== 'string'))
      return false;
    const f = nameOf(fields.f ?? 'nil');
    const step = { line: this.line, process, type, f, value, key, error, index, time };
    if (initialValue !== undefined) this.history.initialValue = initialValue;
    if (isClientStep(step)) this.history.steps.push(step);
    return true;
  }

  private invalidStepError(actual: string): TraceError {
    const example =
      this.syntax === 'edn'
        ? '{:process 0, :type :invoke, :f :read, :value nil}'
        : '{"process":0,"type":"invoke","f":"read","value":null}';
    return traceError(
      'BAD_VALUE',
      { file: this.file, line: this.line },
      {
        expected: `a history entry, such as ${example}`,
        got: actual,
        hint: 'Give every entry a process and a type (invoke, ok, fail or info), and remove any other text.',
      },
    );
  }
}
