/**
 * Values of EDN (https://github.com/edn-format/edn), in which Clojure writes data, as JSON has them: equal values become equal JSON. Keywords are texts with
 * their colon, vectors and lists are arrays. Of a map, keys are texts as in `{":type":":ok"}`. Tags say nothing here.
 */

/** The text ends before the value does. */
export class Cut extends Error {
  override readonly name = 'Cut';
}

/** No EDN; `at`: where in the text. */
export class NoEdn extends Error {
  override readonly name = 'NoEdn';

  constructor(
    message: string,
    readonly at: number,
  ) {
    super(message);
  }
}

const MAX_DEPTH = 64;
/** White space, commas among it; comments; and `#_`, which leaves out the value after it. */
const BETWEEN = /(?:[\s,]+|;[^\n]*(?:\n|$))*/y;
const TEXT = /"(?:[^"\\]|\\[^])*"/y;
/** A character may be one that ends other tokens: `\(`. */
const TOKEN = /\\[^][^\s,;"()[\]{}]*|[^\s,;"()[\]{}]+/y;
const INTEGER = /^[-+]?[0-9]+N?$/;
const DECIMAL = /^[-+]?[0-9]+(?:\.[0-9]*)?(?:[eE][-+]?[0-9]+)?M?$/;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };
const CLOSING: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

export class EdnReader {
  /** `at`: where in the text the next value is looked for. */
  constructor(
    readonly text: string,
    public at = 0,
  ) {}

  /** The next character that means something; '' at the end. */
  peek(): string {
    for (;;) {
      BETWEEN.lastIndex = this.at;
      this.at += BETWEEN.exec(this.text)![0].length;
      if (!this.text.startsWith('#_', this.at)) return this.text.charAt(this.at);
      this.at += 2;
      this.value();
    }
  }

  /** Nothing but white space and comments follows. */
  isAtEnd(): boolean {
    try {
      return this.peek() === '';
    } catch {
      return false;
    }
  }

  /** The next value. Throws Cut and NoEdn. */
  value(depth = 0): unknown {
    const next = this.peek();
    if (next === '') throw new Cut();
    if (depth > MAX_DEPTH)
      throw new NoEdn(`collections in each other, more than ${MAX_DEPTH}`, this.at);
    if (next === '"') return this.string();
    if (next === '#') return this.tagged(depth);
    if (next === '{') return mapOf(this.items('}', depth), this.at);
    if (next in CLOSING) return this.items(CLOSING[next]!, depth);
    if (next === ')' || next === ']' || next === '}')
      throw new NoEdn(`a ${next} that closes nothing`, this.at);
    return atomOf(this.match(TOKEN));
  }

  private match(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text)?.[0];
    if (found === undefined) throw new Cut();
    this.at += found.length;
    return found;
  }

  private string(): string {
    const raw = this.match(TEXT).slice(1, -1);
    return raw.includes('\\')
      ? raw.replace(/\\(?:u([0-9a-fA-F]{4})|([^]))/g, (_, code: string | undefined, one: string) =>
          code === undefined ? (ESCAPES[one] ?? one) : String.fromCharCode(parseInt(code, 16)),
        )
      : raw;
  }

  /** `#{1 2}`, `#"a pattern"`, `#inst "2020-01-01"`. */
  private tagged(depth: number): unknown {
    const next = this.text.charAt(++this.at);
    if (next === '') throw new Cut();
    // The order of a set is not its own.
    if (next === '{')
      return {
        '#': this.items('}', depth)
          .map((item) => JSON.stringify(item))
          .sort(),
      };
    if (next !== '"') this.match(TOKEN);
    return this.value(depth + 1);
  }

  private items(end: string, depth: number): unknown[] {
    const items: unknown[] = [];
    this.at++;
    for (let next = this.peek(); next !== end; next = this.peek())
      items.push(this.value(depth + 1));
    this.at++;
    return items;
  }
}

function mapOf(items: readonly unknown[], at: number): object {
  if (items.length % 2 === 1) throw new NoEdn('a map with a key that has no value', at);
  const entries: [string, unknown][] = [];
  for (let index = 0; index < items.length; index += 2) {
    const key = items[index];
    entries.push([
      typeof key === 'string' && key.startsWith(':') ? key : JSON.stringify(key),
      items[index + 1],
    ]);
  }
  // By their keys, so that equal maps are equal texts within sets, too.
  return Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Numbers that JSON cannot tell apart stay texts. */
function atomOf(token: string): unknown {
  if (token === 'nil') return null;
  if (token === 'true' || token === 'false') return token === 'true';
  if (INTEGER.test(token)) {
    const number = Number(token.replace('N', ''));
    return Number.isSafeInteger(number) ? number : token.replace(/^\+|N$/g, '');
  }
  if (DECIMAL.test(token)) {
    const number = Number(token.replace('M', ''));
    return Math.abs(number) <= Number.MAX_SAFE_INTEGER ? number : token;
  }
  return token;
}
