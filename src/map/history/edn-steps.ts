/**
 * Incrementally reads Jepsen history steps in EDN: a sequence of maps, optionally inside one vector
 * or list.
 */
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { show, showText } from '../../trace/parse/show.js';
import { Cut, EdnReader, NoEdn } from './edn.js';
import type { Step } from './step.js';

const STEP_TYPES: ReadonlySet<unknown> = new Set([':invoke', ':ok', ':fail', ':info']);
const CLOSING_BRACKETS: Readonly<Record<string, string>> = { '[': ']', '(': ')' };
/** A step longer than this is rejected. */
const MAX_STEP_LENGTH = 2 ** 20;

type EdnMap = Readonly<Record<string, unknown>>;

export const isStep = (value: unknown): value is EdnMap =>
  typeof value === 'object' && value !== null && STEP_TYPES.has((value as EdnMap)[':type']);

export class EdnSteps {
  /** The text that has not been parsed yet. `line` is the line on which it starts. */
  private rest = '';
  private line = 1;
  /** The bracket that closes the collection of steps, or `''` outside of one. */
  private closing = '';

  constructor(private readonly file: string) {}

  /** Adds text and returns the steps that it completes. */
  push(text: string): readonly Step[] {
    const bufferedText = this.rest + text;
    const reader = new EdnReader(bufferedText);
    const steps: Step[] = [];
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
        consumeUpTo(reader.at);
        const isBracket =
          nextCharacter === this.closing ||
          (this.closing === '' && nextCharacter in CLOSING_BRACKETS);
        if (isBracket) {
          this.closing = CLOSING_BRACKETS[nextCharacter] ?? '';
          reader.at++;
        } else steps.push(...this.step(reader.value()));
        consumeUpTo(reader.at);
      }
    } catch (error) {
      if (error instanceof NoEdn) throw this.refusal(showText(error.message));
      if (!(error instanceof Cut)) throw error;
    }
    this.rest = bufferedText.slice(consumedOffset);
    if (this.rest.length > MAX_STEP_LENGTH)
      throw this.refusal(`something of more than ${MAX_STEP_LENGTH} characters`);
    return steps;
  }

  /**
   * Adds the final text and returns the remaining steps. Throws TRACE_CUT if the history is
   * truncated.
   */
  end(text: string): readonly Step[] {
    const steps = this.push(`${text}\n`);
    const isTruncated = this.closing !== '' || !new EdnReader(this.rest).isAtEnd();
    if (isTruncated)
      throw traceError(
        'TRACE_CUT',
        { file: this.file, line: this.line },
        {
          expected: 'a whole history',
          got: 'one that ends in the middle',
          hint: 'copy the file again; if the test was stopped while it wrote, delete what follows the last whole step',
        },
      );
    return steps;
  }

  /**
   * Converts an EDN map to a step. A process without a number, such as `:nemesis`, injects faults
   * and is ignored.
   */
  private step(value: unknown): readonly Step[] {
    if (!isStep(value)) throw this.refusal(show(value));
    const { ':process': process, ':type': type, ':f': f, ':value': stepValue = null } = value;
    if (typeof process !== 'number' && typeof process !== 'string')
      throw this.refusal('one without :process');
    return typeof process === 'number'
      ? [{ line: this.line, process, type: type as Step['type'], f: String(f), value: stepValue }]
      : [];
  }

  private refusal(got: string): TraceError {
    return traceError(
      'BAD_VALUE',
      { file: this.file, line: this.line },
      {
        expected: 'a step of a history, such as {:process 0, :type :invoke, :f :read, :value nil}',
        got,
        hint: 'a history is a map for each step, or a vector of them: history.edn, as Jepsen writes it',
      },
    );
  }
}
