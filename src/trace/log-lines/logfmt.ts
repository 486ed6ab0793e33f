/** Parses logfmt: lines of `name=value` pairs, as Go's slog and logrus write them. */

const PAIR = /([^\s="]+)=(?:"([^"\\]*(?:\\.[^"\\]*)*)"|([^\s"]*))(?:\s+|$)/y;
const FIRST_NAME = /(?<=^|\s)[^\s="]+=/;
const MESSAGE_PAIR = /(?:msg|message)=/;

/**
 * Returns the pairs of a line that has a `msg` or `message`, or null for any other line. Text before
 * the first pair, such as a syslog prefix, is ignored.
 */
export function parseLogfmt(text: string): Record<string, string> | null {
  if (!MESSAGE_PAIR.test(text)) return null;
  const pairs: [string, string][] = [];
  for (PAIR.lastIndex = Math.max(0, text.search(FIRST_NAME)); PAIR.lastIndex < text.length;) {
    const [, name, quotedValue, bareValue] = PAIR.exec(text) ?? [];
    if (name === undefined) return null;
    pairs.push([name, bareValue ?? unescapeGoString(quotedValue!)]);
  }
  return pairs.some(([name]) => name === 'msg' || name === 'message')
    ? Object.fromEntries(pairs)
    : null;
}

/** Returns the message of a logfmt line, or undefined for any other line. */
export function logfmtMessage(text: string): string | undefined {
  const fields = parseLogfmt(text);
  return fields?.msg ?? fields?.message;
}

const GO_ESCAPE = /\\(?:x([0-9a-f]{2})|u([0-9a-f]{4})|U(000[0-9a-f]{5})|(.))/g;
const ESCAPED_CHARACTERS: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  '"': '"',
  "'": "'",
  '\\': '\\',
};

/** Decodes the content of a quoted value. Go has more escapes than JSON, such as `\x1b`. */
export const unescapeGoString = (content: string): string =>
  content.replace(
    GO_ESCAPE,
    (escape, byte?: string, unit?: string, codePoint?: string, character?: string) =>
      character === undefined
        ? String.fromCodePoint(parseInt(byte ?? unit ?? codePoint!, 16))
        : (ESCAPED_CHARACTERS[character] ?? escape),
  );
