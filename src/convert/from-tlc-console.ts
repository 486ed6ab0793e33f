/**
 * Imports a counterexample from TLC's console output. TLC versions without -dumpTrace, such as
 * 1.7.4, have no other output format for counterexamples.
 */

import { traceError } from '../trace/parse/errors.js';
import { showText } from '../trace/parse/show.js';
import { type ImportedTrace, type ImportOptions, traceOfStates } from './from-states.js';

/**
 * With -tool, which the Toolbox and the VS Code extension use, TLC frames each message and omits
 * the word "State". The frame's code is 2217 for a state of a counterexample.
 */
const STATE_HEADING = /^(?:State |@!@!@STARTMSG 2217:\d+ @!@!@\n)(\d+): (.*)$/gm;
const STATE_END = /\n\n|\n@!@!@/g;
/** The headings that end a counterexample to a liveness property. No variables follow them. */
const LOOP_HEADING = /^(?:Stuttering|Back to state)/;

/**
 * Returns true if the text is output of TLC. The banner counts too, because the progress messages
 * of a long run can precede the first state by more than the text that format detection reads.
 */
export const isTlcConsoleOutput = (text: string): boolean =>
  /^(?:State 1: |@!@!@STARTMSG \d+:\d+ @!@!@|TLC2 Version )/m.test(text);

const TOKEN =
  /\s*(<<|>>|\|->|:>|@@|\/\\|\.\.|[[\](){},=]|"(?:[^"\\\p{Cc}]|\\["\\tnfr])*"|-?\d+(?!\w)|[\w!]+)/uy;
/** Deeper values would overflow the stack. */
const MAX_DEPTH = 200;

/**
 * Parses printed TLA+ values into their ITF representation, so that later code handles only one
 * form.
 */
export class TlaValueParser {
  private offset = 0;
  private depth = 0;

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
    if (/^-?\d+$/.test(token)) {
      if (this.peek() !== '..') return { '#bigint': token };
      this.nextToken();
      // An interval can be huge, and no field that is imported as a set holds one.
      return `${token}..${this.nextToken()}`;
    }
    if (/^[\w!]+$/.test(token)) return token;
    throw this.createError(token);
  }

  private parsePair<Key>(separator: string, parseKey: () => Key): [Key, unknown] {
    const key = parseKey();
    this.expect(separator);
    return [key, this.parseValue()];
  }

  private parseList<Item>(end: string, parseItem: () => Item, separator = ','): Item[] {
    if (++this.depth > MAX_DEPTH) throw this.createError(`over ${MAX_DEPTH} nested values`);
    const items: Item[] = [];
    while (this.peek() !== end) {
      if (items.length > 0) this.expect(separator);
      items.push(parseItem());
    }
    this.nextToken();
    this.depth--;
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
export function fromTlcConsole(
  text: string,
  file: string,
  options: ImportOptions = {},
): ImportedTrace {
  const headings = [...text.replaceAll('\r\n', '\n').matchAll(STATE_HEADING)].filter(
    ({ 2: action }) => !LOOP_HEADING.test(action!),
  );
  if (headings.length === 0)
    throw traceError(
      'UNKNOWN_FORMAT',
      { file },
      {
        expected: 'the states of a counterexample',
        got: 'output of TLC without any state',
        hint: 'provide the output of a run in which TLC found a violation',
      },
    );
  // With -continue, TLC prints several counterexamples, and numbers the states of each from 1.
  const secondStart = headings.findIndex(({ 1: number }, index) => index > 0 && number === '1');
  const states = headings
    .slice(0, secondStart < 0 ? undefined : secondStart)
    .map(({ 0: heading, 1: stateNumber, index, input }) => {
      const start = index + heading.length;
      STATE_END.lastIndex = start;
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
      const stateText = input.slice(start, STATE_END.exec(input)?.index);
      return new TlaValueParser(stateText, createError).parseVariables();
    });
  return traceOfStates(
    {
      file,
      implementation: 'a run of TLC',
      states,
      jsonPathOfState: (index) => `state ${index + 1}`,
      isViolation: true,
      hasLaterRuns: secondStart >= 0,
    },
    options,
  );
}
