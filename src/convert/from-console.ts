/** A counterexample as TLC prints it: all that there is of versions that know no -dumpTrace, such as 1.7.4. */
import { traceError } from '../trace/parse/errors.js';
import { showText } from '../trace/parse/show.js';
import type { Trace } from '../trace/trace.js';
import type { Given } from './from-states.js';
import { traceOfStates } from './from-states.js';

const STATE = /^State (\d+): .*$/gm;

/** Whether a text has states in it as TLC prints them. */
export const isConsole = (text: string): boolean => /^State 1: /m.test(text);

const TOKEN = /\s*(<<|>>|\|->|:>|@@|\/\\|[[\](){},=]|"(?:[^"\\]|\\.)*"|-?\d+|[\w!]+)/y;

/** Reads values of TLA+ as ITF has them, so that both are told apart in one place. */
class Values {
  private at = 0;

  constructor(
    private readonly text: string,
    private readonly refuse: (got: string) => Error,
  ) {}

  /** `/\ name = value` as often as there is one; without the sign if there is one variable. */
  variables(): Record<string, unknown> {
    const found: Record<string, unknown> = {};
    while (this.peek() !== '') {
      if (this.peek() === '/\\') this.next();
      const name = this.next();
      this.expect('=');
      found[name] = this.value();
    }
    return found;
  }

  private value(): unknown {
    const token = this.next();
    switch (token) {
      case '{':
        return { '#set': this.list('}', () => this.value()) };
      case '<<':
        return { '#tup': this.list('>>', () => this.value()) };
      case '[':
        return Object.fromEntries(this.list(']', () => this.pair('|->', () => this.next())));
      case '(':
        return { '#map': this.list(')', () => this.pair(':>', () => this.value()), '@@') };
      default:
    }
    if (token.startsWith('"')) return JSON.parse(token) as unknown;
    if (/^-?\d+$/.test(token)) return { '#bigint': token };
    if (/^[\w!]+$/.test(token)) return token;
    throw this.refuse(token);
  }

  private pair<Key>(sign: string, key: () => Key): [Key, unknown] {
    const first = key();
    this.expect(sign);
    return [first, this.value()];
  }

  private list<Item>(end: string, item: () => Item, separator = ','): Item[] {
    const items: Item[] = [];
    while (this.peek() !== end) {
      if (items.length > 0) this.expect(separator);
      items.push(item());
    }
    this.next();
    return items;
  }

  private expect(token: string): void {
    const found = this.next();
    if (found !== token) throw this.refuse(found);
  }

  private peek(): string {
    const { at } = this;
    const token = this.next();
    this.at = at;
    return token;
  }

  /** Empty at the end. */
  private next(): string {
    TOKEN.lastIndex = this.at;
    const token = TOKEN.exec(this.text)?.[1];
    if (token === undefined && this.text.slice(this.at).trim() !== '')
      throw this.refuse(this.text.slice(this.at));
    this.at = TOKEN.lastIndex;
    return token ?? '';
  }
}

/** Throws TraceSchemaError BAD_VALUE for a state that is cut or no such state, and whatever from-states.ts throws. */
export function fromConsole(text: string, file: string, given: Given = {}): Trace {
  const states = [...text.replaceAll('\r\n', '\n').matchAll(STATE)].map(
    ({ 0: head, 1: number, index, input }) => {
      const start = index + head.length;
      const end = input.indexOf('\n\n', start);
      const refuse = (got: string): Error =>
        traceError(
          'BAD_VALUE',
          { file, field: `state ${number}` },
          {
            expected: 'variables and their values, as TLC prints them',
            got: got === '' ? 'the end of the state' : showText(got.trim()),
            hint: 'give all that TLC has printed; from 1.8 on it also writes JSON: -dumpTrace json FILE',
          },
        );
      return new Values(input.slice(start, end < 0 ? undefined : end), refuse).variables();
    },
  );
  return traceOfStates(
    { file, implementation: 'a run of TLC', states, pathOf: (index) => `state ${index + 1}` },
    given,
  );
}
