/**
 * Parses EDN (https://github.com/edn-format/edn), Clojure's data format, into JSON values, so that
 * equal EDN values become equal JSON. Keywords become strings with their colon, vectors and lists
 * become arrays, and map keys become strings, as in `{":type":":ok"}`. Tags are ignored.
 */

/** Thrown when the text ends in the middle of a value. */
export class EdnTruncatedError extends Error {
  override readonly name = 'Cut';
}

/** Thrown for invalid EDN. `offset` is the position in the text. */
export class EdnSyntaxError extends Error {
  override readonly name = 'NoEdn';

  constructor(
    message: string,
    readonly offset: number,
  ) {
    super(message);
  }
}

const MAX_DEPTH = 64;
/** Matches white space, which includes commas, and comments. */
const SPACE_AND_COMMENTS = /(?:[\s,]+|;[^\n]*(?:\n|$))*/y;
const STRING_LITERAL = /"(?:[^"\\]|\\[^])*"/y;
/** Matches a token. A character literal may consist of a delimiter, as in `\(`. */
const TOKEN = /\\[^][^\s,;"()[\]{}]*|[^\s,;"()[\]{}]+/y;
const INTEGER = /^[-+]?[0-9]+N?$/;
const DECIMAL = /^[-+]?[0-9]+(?:\.[0-9]*)?(?:[eE][-+]?[0-9]+)?M?$/;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };
const CLOSING_BRACKETS: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

export class EdnReader {
  /** `offset` is the position in the text at which to start reading. */
  constructor(
    readonly text: string,
    public offset = 0,
  ) {}

  /**
   * Skips white space, comments and values discarded with `#_`, and returns the next character, or
   * '' at the end.
   */
  peek(): string {
    for (;;) {
      SPACE_AND_COMMENTS.lastIndex = this.offset;
      this.offset += SPACE_AND_COMMENTS.exec(this.text)![0].length;
      if (!this.text.startsWith('#_', this.offset)) return this.text.charAt(this.offset);
      this.offset += 2;
      this.readValue();
    }
  }

  /** Returns true if only white space and comments remain. */
  isAtEnd(): boolean {
    try {
      return this.peek() === '';
    } catch {
      return false;
    }
  }

  /** Reads the next value. Throws EdnTruncatedError or EdnSyntaxError. */
  readValue(depth = 0): unknown {
    const nextCharacter = this.peek();
    if (nextCharacter === '') throw new EdnTruncatedError();
    if (depth > MAX_DEPTH)
      throw new EdnSyntaxError(`collections nested more than ${MAX_DEPTH} deep`, this.offset);
    if (nextCharacter === '"') return this.readString();
    if (nextCharacter === '#') return this.readTagged(depth);
    if (nextCharacter === '{') return itemsToObject(this.readItems('}', depth), this.offset);
    if (nextCharacter in CLOSING_BRACKETS)
      return this.readItems(CLOSING_BRACKETS[nextCharacter]!, depth);
    if (nextCharacter === ')' || nextCharacter === ']' || nextCharacter === '}')
      throw new EdnSyntaxError(`an unmatched ${nextCharacter}`, this.offset);
    return parseAtom(this.readMatch(TOKEN));
  }

  private readMatch(pattern: RegExp): string {
    pattern.lastIndex = this.offset;
    const matchedText = pattern.exec(this.text)?.[0];
    if (matchedText === undefined) throw new EdnTruncatedError();
    this.offset += matchedText.length;
    return matchedText;
  }

  private readString(): string {
    const escapedText = this.readMatch(STRING_LITERAL).slice(1, -1);
    return escapedText.includes('\\')
      ? escapedText.replace(
          /\\(?:u([0-9a-fA-F]{4})|([^]))/g,
          (_, code: string | undefined, escapedCharacter: string) =>
            code === undefined
              ? (ESCAPES[escapedCharacter] ?? escapedCharacter)
              : String.fromCharCode(parseInt(code, 16)),
        )
      : escapedText;
  }

  /**
   * Reads a value that starts with `#`, such as `#{1 2}`, `#"a pattern"` or `#inst "2020-01-01"`.
   */
  private readTagged(depth: number): unknown {
    const nextCharacter = this.text.charAt(++this.offset);
    if (nextCharacter === '') throw new EdnTruncatedError();
    // Sets are unordered, so sort their items to make equal sets equal.
    if (nextCharacter === '{')
      return {
        '#': this.readItems('}', depth)
          .map((item) => JSON.stringify(item))
          .sort(),
      };
    if (nextCharacter !== '"') this.readMatch(TOKEN);
    return this.readValue(depth + 1);
  }

  private readItems(closingBracket: string, depth: number): unknown[] {
    const items: unknown[] = [];
    this.offset++;
    for (
      let nextCharacter = this.peek();
      nextCharacter !== closingBracket;
      nextCharacter = this.peek()
    )
      items.push(this.readValue(depth + 1));
    this.offset++;
    return items;
  }
}

function itemsToObject(items: readonly unknown[], offset: number): object {
  if (items.length % 2 === 1)
    throw new EdnSyntaxError('a map with a key that has no value', offset);
  const entries: [string, unknown][] = [];
  for (let index = 0; index < items.length; index += 2) {
    const key = items[index];
    entries.push([
      typeof key === 'string' && key.startsWith(':') ? key : JSON.stringify(key),
      items[index + 1],
    ]);
  }
  // Sort by key, so that equal maps also serialize equally inside sets.
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Converts a token to a JSON value. Numbers beyond the safe integer range stay strings. */
function parseAtom(token: string): unknown {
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
