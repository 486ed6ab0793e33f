/**
 * Incrementally reads Jepsen history steps in EDN: a sequence of maps, optionally inside one vector
 * or list.
 */
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { showJson, showText } from '../../trace/parse/show.js';
import { EdnTruncatedError, EdnReader, EdnSyntaxError } from './edn.js';
import type { HistoryStep } from './step.js';

const STEP_TYPES: ReadonlySet<unknown> = new Set([':invoke', ':ok', ':fail', ':info']);
const CLOSING_BRACKETS: Readonly<Record<string, string>> = { '[': ']', '(': ')' };
/** The maximum length of one Jepsen history entry, in characters. A longer entry is rejected. */
const MAX_STEP_LENGTH = 2 ** 20;

type EdnMap = Readonly<Record<string, unknown>>;

export const isStep = (value: unknown): value is EdnMap =>
  typeof value === 'object' && value !== null && STEP_TYPES.has((value as EdnMap)[':type']);

export class EdnStepReader {
  /** The text that has not been parsed yet. `line` is the line on which it starts. */
  private unparsedText = '';
  private line = 1;
  /**
   * The bracket that will close the enclosing vector or list of history entries, or `''` if the
   * reader is not inside such a collection.
   */
  private closingBracket = '';

  constructor(private readonly file: string) {}

  /** Appends text to the input and returns the history entries that are now complete. */
  push(text: string): readonly HistoryStep[] {
    const bufferedText = this.unparsedText + text;
    const reader = new EdnReader(bufferedText);
    const steps: HistoryStep[] = [];
    let consumedOffset = 0;
    const consumeUpTo = (offset: number): void => {
      for (
        let newline = bufferedText.indexOf('\n', consumedOffset);
        newline >= 0 && newline < offset;
        newline = bufferedText.indexOf('\n', newline + 1)
      )
        this.line++;
      consumedOffset = offset;
    };
    try {
      for (let nextCharacter = reader.peek(); nextCharacter !== ''; nextCharacter = reader.peek()) {
        consumeUpTo(reader.offset);
        const isBracket =
          nextCharacter === this.closingBracket ||
          (this.closingBracket === '' && nextCharacter in CLOSING_BRACKETS);
        if (isBracket) {
          this.closingBracket = CLOSING_BRACKETS[nextCharacter] ?? '';
          reader.offset++;
        } else steps.push(...this.toSteps(reader.readValue()));
        consumeUpTo(reader.offset);
      }
    } catch (error) {
      if (error instanceof EdnSyntaxError) throw this.invalidStepError(showText(error.message));
      if (!(error instanceof EdnTruncatedError)) throw error;
    }
    this.unparsedText = bufferedText.slice(consumedOffset);
    if (this.unparsedText.length > MAX_STEP_LENGTH)
      throw this.invalidStepError(`an entry of more than ${MAX_STEP_LENGTH} characters`);
    return steps;
  }

  /**
   * Appends the last piece of input and returns the remaining history entries. Throws TRACE_CUT if
   * the Jepsen history is truncated.
   */
  end(text: string): readonly HistoryStep[] {
    const steps = this.push(`${text}\n`);
    const isTruncated = this.closingBracket !== '' || !new EdnReader(this.unparsedText).isAtEnd();
    if (isTruncated)
      throw traceError(
        'TRACE_CUT',
        { file: this.file, line: this.line },
        {
          expected: 'a complete history',
          got: 'a truncated history',
          hint: 'Copy the file again. If the test was interrupted, delete the text after the last complete entry.',
        },
      );
    return steps;
  }

  /**
   * Converts an EDN map to a Jepsen history entry. Returns an empty list if the process has a name
   * instead of a number, such as the fault injector `:nemesis`.
   */
  private toSteps(value: unknown): readonly HistoryStep[] {
    if (!isStep(value)) throw this.invalidStepError(showJson(value));
    const { ':process': process, ':type': type, ':f': f, ':value': stepValue = null } = value;
    if (typeof process !== 'number' && typeof process !== 'string')
      throw this.invalidStepError('an entry without :process');
    return typeof process === 'number'
      ? [
          {
            line: this.line,
            process,
            type: type as HistoryStep['type'],
            f: String(f),
            value: stepValue,
          },
        ]
      : [];
  }

  private invalidStepError(actual: string): TraceError {
    return traceError(
      'BAD_VALUE',
      { file: this.file, line: this.line },
      {
        expected: 'a history entry, such as {:process 0, :type :invoke, :f :read, :value nil}',
        got: actual,
        hint: 'Pass the history.edn that Jepsen writes. It holds one EDN map per entry, optionally inside a vector.',
      },
    );
  }
}
