/** Steps in EDN: one map after the other, or a vector or list of them. */
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { show, showText } from '../../trace/parse/show.js';
import { Cut, EdnReader, NoEdn } from './edn.js';
import type { Step } from './step.js';

const TYPES: ReadonlySet<unknown> = new Set([':invoke', ':ok', ':fail', ':info']);
const CLOSING: Readonly<Record<string, string>> = { '[': ']', '(': ')' };
/** A step has less. */
const MOST_CHARACTERS = 2 ** 20;

type Members = Readonly<Record<string, unknown>>;

export const isStep = (value: unknown): value is Members =>
  typeof value === 'object' && value !== null && TYPES.has((value as Members)[':type']);

export class EdnSteps {
  /** What has not been read, and the line in which it begins. */
  private rest = '';
  private line = 1;
  /** What ends the collection that the steps are in; `''` outside. */
  private closing = '';

  constructor(private readonly file: string) {}

  /** The steps that are complete with this text. */
  push(text: string): readonly Step[] {
    const all = this.rest + text;
    const reader = new EdnReader(all);
    const steps: Step[] = [];
    let read = 0;
    const readUpTo = (at: number): void => {
      for (
        let end = all.indexOf('\n', read);
        end >= 0 && end < at;
        end = all.indexOf('\n', end + 1)
      )
        this.line++;
      read = at;
    };
    try {
      for (let next = reader.peek(); next !== ''; next = reader.peek()) {
        readUpTo(reader.at);
        const isBracket = next === this.closing || (this.closing === '' && next in CLOSING);
        if (isBracket) {
          this.closing = CLOSING[next] ?? '';
          reader.at++;
        } else steps.push(...this.step(reader.value()));
        readUpTo(reader.at);
      }
    } catch (error) {
      if (error instanceof NoEdn) throw this.refusal(showText(error.message));
      if (!(error instanceof Cut)) throw error;
    }
    this.rest = all.slice(read);
    if (this.rest.length > MOST_CHARACTERS)
      throw this.refusal(`something of more than ${MOST_CHARACTERS} characters`);
    return steps;
  }

  /** The last ones. */
  end(text: string): readonly Step[] {
    const steps = this.push(`${text}\n`);
    const isCut = this.closing !== '' || !new EdnReader(this.rest).isAtEnd();
    if (isCut)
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

  /** Whoever is called by no number injects faults, and is no client. */
  private step(value: unknown): readonly Step[] {
    if (!isStep(value)) throw this.refusal(show(value));
    const { ':process': process, ':type': type, ':f': f, ':value': told = null } = value;
    if (typeof process !== 'number' && typeof process !== 'string')
      throw this.refusal('one without :process');
    return typeof process === 'number'
      ? [{ line: this.line, process, type: type as Step['type'], f: String(f), value: told }]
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
