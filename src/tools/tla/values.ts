/** Parses values as TLC prints them: sets, tuples, records, functions, numbers and names. */

export type TlaValue =
  number | string | readonly TlaValue[] | { readonly [field: string]: TlaValue };

/**
 * Parses a value. Sets and tuples become arrays, and records and functions become objects. Throws
 * SyntaxError on invalid input.
 */
export function parseTla(text: string): TlaValue {
  const parser = new TlaValueParser(text);
  const value = parser.parseValue();
  parser.expectEnd();
  return value;
}

const TOKEN = /\s*(<<|>>|\|->|:>|@@|[{}[\](),]|-?\d+|\w+|"[^"]*")/y;

class TlaValueParser {
  private position = 0;

  constructor(private readonly text: string) {}

  parseValue(): TlaValue {
    const token = this.nextToken();
    switch (token) {
      case '{':
        return this.parseList('}');
      case '<<':
        return this.parseList('>>');
      case '[':
        return this.parseFields('|->', ',', ']');
      case '(':
        return this.parseFields(':>', '@@', ')');
      default:
        if (!/^[\w"-]/.test(token)) throw new SyntaxError(`Expected a value, got "${token}"`);
        return /^-?\d+$/.test(token) ? Number(token) : token.replaceAll('"', '');
    }
  }

  expectEnd(): void {
    if (this.text.slice(this.position).trim() !== '')
      throw new SyntaxError(
        `Expected the end of the text, got "${this.text.slice(this.position, this.position + 20)}"`,
      );
  }

  private parseList(closingToken: string): TlaValue[] {
    const members: TlaValue[] = [];
    while (this.peek() !== closingToken) {
      if (members.length > 0) this.expect(',');
      members.push(this.parseValue());
    }
    this.expect(closingToken);
    return members;
  }

  private parseFields(
    arrow: string,
    separator: string,
    closingToken: string,
  ): Record<string, TlaValue> {
    const fields: [string, TlaValue][] = [];
    while (this.peek() !== closingToken) {
      if (fields.length > 0) this.expect(separator);
      const name = this.nextToken();
      this.expect(arrow);
      fields.push([name, this.parseValue()]);
    }
    this.expect(closingToken);
    return Object.fromEntries(fields);
  }

  private peek(): string {
    const savedPosition = this.position;
    const token = this.nextToken();
    this.position = savedPosition;
    return token;
  }

  private nextToken(): string {
    TOKEN.lastIndex = this.position;
    const token = TOKEN.exec(this.text)?.[1];
    if (token === undefined)
      throw new SyntaxError(
        `Unexpected text at "${this.text.slice(this.position, this.position + 20)}"`,
      );
    this.position = TOKEN.lastIndex;
    return token;
  }

  private expect(expectedToken: string): void {
    const token = this.nextToken();
    if (token !== expectedToken)
      throw new SyntaxError(`Expected "${expectedToken}", got "${token}"`);
  }
}
