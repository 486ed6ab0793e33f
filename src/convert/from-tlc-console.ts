/**
 * Imports a counterexample from TLC's console output. TLC versions without -dumpTrace, such as
 * 1.7.4, have no other output format for counterexamples.
 */
import { traceError } from '../trace/parse/errors.js';
import { showText } from '../trace/parse/show.js';
import type { Trace } from '../trace/trace.js';
import type { ImportOptions } from './from-states.js';
import { traceOfStates } from './from-states.js';

const STATE_HEADING = /^State (\d+): .*$/gm;

/** Returns true if the text contains states as TLC prints them. */
export const isTlcConsoleOutput = (text: string): boolean => /^State 1: /m.test(text);

const TOKEN = /\s*(<<|>>|\|->|:>|@@|\/\\|[[\](){},=]|"(?:[^"\\]|\\.)*"|-?\d+|[\w!]+)/y;

/**
 * Parses printed TLA+ values into their ITF representation, so that later code handles only one
 * form.
 */
class TlaValueParser {
  private offset = 0;

  constructor(
    private readonly text: string,
    private readonly createError: (unexpectedText: string) => Error,
  ) {}

  /**
   * Parses a state: a list of `/\ name = value`. The `/\` is absent if there is only one variable.
   */
  parseVariables(): Record<string, unknown> {
    const variables: Record<string, unknown> = {};
    while (this.peek() !== '') {
      if (this.peek() === '/\\') this.nextToken();
      const name = this.nextToken();
      this.expect('=');
      variables[name] = this.parseValue();
    }
    return variables;
  }

  private parseValue(): unknown {
    const token = this.nextToken();
    switch (token) {
      case '{':
        return { '#set': this.parseList('}', () => this.parseValue()) };
      case '<<':
        return { '#tup': this.parseList('>>', () => this.parseValue()) };
      case '[':
        return Object.fromEntries(
          this.parseList(']', () => this.parsePair('|->', () => this.nextToken())),
        );
      case '(':
        return {
          '#map': this.parseList(')', () => this.parsePair(':>', () => this.parseValue()), '@@'),
        };
      default:
    }
    if (token.startsWith('"')) return JSON.parse(token) as unknown;
    if (/^-?\d+$/.test(token)) return { '#bigint': token };
    if (/^[\w!]+$/.test(token)) return token;
    throw this.createError(token);
  }

  private parsePair<Key>(separator: string, parseKey: () => Key): [Key, unknown] {
    const key = parseKey();
    this.expect(separator);
    return [key, this.parseValue()];
  }

  private parseList<Item>(end: string, parseItem: () => Item, separator = ','): Item[] {
    const items: Item[] = [];
    while (this.peek() !== end) {
      if (items.length > 0) this.expect(separator);
      items.push(parseItem());
    }
    this.nextToken();
    return items;
  }

  private expect(token: string): void {
    const actualToken = this.nextToken();
    if (actualToken !== token) throw this.createError(actualToken);
  }

  private peek(): string {
    const { offset } = this;
    const token = this.nextToken();
    this.offset = offset;
    return token;
  }

  /** Consumes and returns the next token, or an empty string at the end. */
  private nextToken(): string {
    TOKEN.lastIndex = this.offset;
    const token = TOKEN.exec(this.text)?.[1];
    if (token === undefined && this.text.slice(this.offset).trim() !== '')
      throw this.createError(this.text.slice(this.offset));
    this.offset = TOKEN.lastIndex;
    return token ?? '';
  }
}

/**
 * Converts TLC's console output to a trace. Throws TraceSchemaError BAD_VALUE for a truncated or
 * malformed state, and the errors of from-states.ts.
 */
export function fromTlcConsole(text: string, file: string, options: ImportOptions = {}): Trace {
  const states = [...text.replaceAll('\r\n', '\n').matchAll(STATE_HEADING)].map(
    ({ 0: heading, 1: stateNumber, index, input }) => {
      const start = index + heading.length;
      const end = input.indexOf('\n\n', start);
      const createError = (unexpectedText: string): Error =>
        traceError(
          'BAD_VALUE',
          { file, field: `state ${stateNumber}` },
          {
            expected: 'variables and their values, as TLC prints them',
            got: unexpectedText === '' ? 'the end of the state' : showText(unexpectedText.trim()),
            hint: 'provide the complete output of TLC. TLC 1.8 or later can also write JSON with -dumpTrace json FILE',
          },
        );
      return new TlaValueParser(
        input.slice(start, end < 0 ? undefined : end),
        createError,
      ).parseVariables();
    },
  );
  return traceOfStates(
    {
      file,
      implementation: 'a run of TLC',
      states,
      jsonPathOfState: (index) => `state ${index + 1}`,
    },
    options,
  );
}
