/** Values as TLC prints them: sets, tuples, records, functions, numbers and names. */

export type TlaValue =
  number | string | readonly TlaValue[] | { readonly [field: string]: TlaValue };

/** Sets and tuples become lists, records and functions objects. Throws SyntaxError for anything else. */
export function parseTla(text: string): TlaValue {
  const reader = new Reader(text);
  const value = reader.value();
  reader.end();
  return value;
}

const TOKEN = /\s*(<<|>>|\|->|:>|@@|[{}[\](),]|-?\d+|\w+|"[^"]*")/y;

class Reader {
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

  private list(close: string): TlaValue[] {
    const members: TlaValue[] = [];
    while (this.peek() !== close) {
      if (members.length > 0) this.expect(',');
      members.push(this.value());
    }
    this.expect(close);
    return members;
  }

  private fields(arrow: string, comma: string, close: string): Record<string, TlaValue> {
    const fields: [string, TlaValue][] = [];
    while (this.peek() !== close) {
      if (fields.length > 0) this.expect(comma);
      const name = this.next();
      this.expect(arrow);
      fields.push([name, this.value()]);
    }
    this.expect(close);
    return Object.fromEntries(fields);
  }

  private peek(): string {
    const before = this.at;
    const token = this.next();
    this.at = before;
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

  private expect(wanted: string): void {
    const token = this.next();
    if (token !== wanted) throw new SyntaxError(`"${wanted}" expected, got "${token}"`);
  }
}
