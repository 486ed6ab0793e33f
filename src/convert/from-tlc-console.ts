/**
 * Imports a counterexample from TLC's console output, which is all that TLC 1.7.4 writes, or from
 * the module `*_TTrace_*.tla`, which later versions save.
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
const SAVED_MODULE = /^-{4,} MODULE \S+_TTrace_\d+ /m;
/** The saved module also has a definition in a comment, which reads a binary file. */
const SAVED_STATES = /^trace ==/m;

/**
 * Returns true if the text is output of TLC. The banner counts too, because the progress messages
 * of a long run can precede the first state by more than the text that format detection reads.
 */
export const isTlcConsoleOutput = (text: string): boolean =>
  /^(?:State 1: |@!@!@STARTMSG \d+:\d+ @!@!@|TLC2 Version )/m.test(text) || SAVED_MODULE.test(text);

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

  /** Parses a sequence of records in parentheses, and ignores the text after it. */
  parseStates(): Record<string, unknown>[] {
    this.expect('<<');
    return this.parseList('>>', () => {
      this.expect('(');
      this.expect('[');
      const state = this.parseFields();
      this.expect(')');
      return state;
    });
  }

  private parseFields(): Record<string, unknown> {
    return Object.fromEntries(
      this.parseList(']', () => this.parsePair('|->', () => this.nextToken())),
    );
  }

  private parseValue(): unknown {
    const token = this.nextToken();
    switch (token) {
      case '{':
        return { '#set': this.parseList('}', () => this.parseValue()) };
      case '<<':
        return { '#tup': this.parseList('>>', () => this.parseValue()) };
      case '[':
        return this.parseFields();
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

type Counterexample = Pick<Parameters<typeof traceOfStates>[0], 'states' | 'hasLaterRuns'>;

const createParser = (text: string, file: string, field: string): TlaValueParser =>
  new TlaValueParser(text, (unexpectedText) =>
    traceError(
      'BAD_VALUE',
      { file, field },
      {
        expected: 'variables and their values, as TLC prints them',
        got: unexpectedText === '' ? 'the end of the state' : showText(unexpectedText.trim()),
        hint: 'provide the complete console output of TLC. TLC 1.8 or later can also write JSON with -dumpTrace json FILE',
      },
    ),
  );

const readSavedModule = (text: string, file: string): Counterexample => ({
  states: createParser(text.split(SAVED_STATES)[1] ?? '', file, 'trace').parseStates(),
});

function readConsoleOutput(text: string, file: string): Counterexample {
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
      const stateText = input.slice(start, STATE_END.exec(input)?.index);
      return createParser(stateText, file, `state ${stateNumber}`).parseVariables();
    });
  return { states, hasLaterRuns: secondStart >= 0 };
}

/**
 * Converts TLC's console output or saved module to a trace. Throws TraceSchemaError BAD_VALUE for a
 * truncated or malformed state, and the errors of from-states.ts.
 */
export function fromTlcConsole(
  text: string,
  file: string,
  options: ImportOptions = {},
): ImportedTrace {
  return traceOfStates(
    {
      file,
      implementation: 'a run of TLC',
      ...(SAVED_MODULE.test(text) ? readSavedModule : readConsoleOutput)(text, file),
      jsonPathOfState: (index) => `state ${index + 1}`,
      isViolation: true,
    },
    options,
  );
}
