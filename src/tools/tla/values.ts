/** Parses values as TLC prints them: sets, tuples, records, functions, numbers and names. */

export type TlaValue =
  number | string | readonly TlaValue[] | { readonly [field: string]: TlaValue };

/**
 * Parses a value. Sets and tuples become arrays, and records and functions become objects. Throws
 * SyntaxError on invalid input.
 */
export function parseTla(text: string): TlaValue {
  const parser = new TlaValueParser(text);
  const value = parser.value();
  parser.end();
  return value;
}

const TOKEN = /\s*(<<|>>|\|->|:>|@@|[{}[\](),]|-?\d+|\w+|"[^"]*")/y;

class TlaValueParser {
  private at = 0;

  constructor(private readonly text: string) {}

  value(): TlaValue {
    const token = this.next();
    switch (token) {
      case '{':
        return this.list('}');
      case '<<':
        return this.list('>>');
      case '[':
        return this.fields('|->', ',', ']');
      case '(':
        return this.fields(':>', '@@', ')');
      default:
        if (!/^[\w"-]/.test(token)) throw new SyntaxError(`a value expected, got "${token}"`);
        return /^-?\d+$/.test(token) ? Number(token) : token.replaceAll('"', '');
    }
  }

  end(): void {
    if (this.text.slice(this.at).trim() !== '')
      throw new SyntaxError(`the end expected, got "${this.text.slice(this.at, this.at + 20)}"`);
  }

  private list(closingToken: string): TlaValue[] {
    const members: TlaValue[] = [];
    while (this.peek() !== closingToken) {
      if (members.length > 0) this.expect(',');
      members.push(this.value());
    }
    this.expect(closingToken);
    return members;
  }

  private fields(arrow: string, separator: string, closingToken: string): Record<string, TlaValue> {
    const fields: [string, TlaValue][] = [];
    while (this.peek() !== closingToken) {
      if (fields.length > 0) this.expect(separator);
      const name = this.next();
      this.expect(arrow);
      fields.push([name, this.value()]);
    }
    this.expect(closingToken);
    return Object.fromEntries(fields);
  }

  private peek(): string {
    const savedPosition = this.at;
    const token = this.next();
    this.at = savedPosition;
    return token;
  }

  private next(): string {
    TOKEN.lastIndex = this.at;
    const token = TOKEN.exec(this.text)?.[1];
    if (token === undefined)
      throw new SyntaxError(`nothing known at "${this.text.slice(this.at, this.at + 20)}"`);
    this.at = TOKEN.lastIndex;
    return token;
  }

  private expect(expectedToken: string): void {
    const token = this.next();
    if (token !== expectedToken)
      throw new SyntaxError(`"${expectedToken}" expected, got "${token}"`);
  }
}
