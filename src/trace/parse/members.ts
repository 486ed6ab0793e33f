/** One member of a JSON object, split out of the text without validating its value. */

export interface RawMember {
  readonly name: string;
  /**
   * The undecoded value. Decoding it could hide errors such as duplicate keys or rounded numbers.
   */
  readonly rawValue: string;
}

export interface RawObject {
  readonly members: readonly RawMember[];
  /** The offset just after the object's closing brace. */
  readonly end: number;
}

/**
 * Splits the object whose opening brace is at `start` into members, in linear time. Returns null if
 * it is malformed or unterminated.
 */
export function splitObjectAt(text: string, start: number): RawObject | null {
  const members: RawMember[] = [];
  let offset = skipWhiteSpace(text, start + 1);
  if (text[offset] === '}') return { members, end: offset + 1 };
  for (;;) {
    const nameEnd = text[offset] === '"' ? stringEnd(text, offset) : -1;
    const colon = nameEnd < 0 ? -1 : skipWhiteSpace(text, nameEnd);
    if (text[colon] !== ':') return null;
    const valueStart = skipWhiteSpace(text, colon + 1);
    const end = valueEnd(text, valueStart);
    if (end <= valueStart) return null;
    members.push({
      name: decodeJsonString(text.slice(offset, nameEnd)) ?? '',
      rawValue: text.slice(valueStart, end),
    });
    offset = skipWhiteSpace(text, end);
    if (text[offset] === '}') return { members, end: offset + 1 };
    if (text[offset] !== ',') return null;
    offset = skipWhiteSpace(text, offset + 1);
  }
}

/** Decodes a JSON string literal. Returns undefined for anything else. */
export function decodeJsonString(rawJson: string | undefined): string | undefined {
  if (rawJson?.[0] !== '"') return undefined;
  if (!rawJson.includes('\\')) return rawJson.slice(1, -1);
  try {
    return JSON.parse(rawJson) as string;
  } catch {
    return undefined;
  }
}

/**
 * Returns the offset after the closing quote of the string at `start`, or -1 if the line has none.
 */
export function stringEnd(text: string, start: number): number {
  for (let offset = start + 1; offset < text.length; offset++) {
    const code = text.charCodeAt(offset);
    if (code === 0x22) return offset + 1;
    if (code === 0x5c) offset++;
    else if (code < 0x20) return -1;
  }
  return -1;
}

function skipWhiteSpace(text: string, start: number): number {
  let offset = start;
  while (offset < text.length && ' \t\r\n'.includes(text[offset]!)) offset++;
  return offset;
}

const SCALAR = /[^\s,{}[\]"]*/y;

function valueEnd(text: string, start: number): number {
  if (text[start] === '"') return stringEnd(text, start);
  if (text[start] === '{' || text[start] === '[') return nestedEnd(text, start);
  SCALAR.lastIndex = start;
  SCALAR.test(text);
  return SCALAR.lastIndex;
}

/**
 * Returns the offset after the bracket that closes the one at `start`, or -1. Bracket types are not
 * matched.
 */
function nestedEnd(text: string, start: number): number {
  let depth = 0;
  for (let offset = start; offset < text.length; offset++) {
    const character = text[offset]!;
    if (character === '"') {
      offset = stringEnd(text, offset) - 1;
      if (offset < 0) return -1;
    } else if (character === '{' || character === '[') depth++;
    else if ((character === '}' || character === ']') && --depth === 0) return offset + 1;
  }
  return -1;
}
