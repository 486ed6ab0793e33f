/** Patterns of a map: regular expressions of JavaScript, in which `%{uuid:ballot}` stands for what nobody wants to write again. */

/** `%{name}` finds one of these, `%{name:capture}` keeps it. */
export const PATTERNS: Readonly<Record<string, string>> = {
  int: '[0-9]+',
  hex: '[0-9a-fA-F]+',
  word: '[A-Za-z0-9_]+',
  name: '[A-Za-z0-9_.-]+',
  text: '\\S+',
  rest: '.*',
  list: '\\[[^\\]]*\\]',
  quoted: '"(?:[^"\\\\]|\\\\.)*"',
  uuid: '[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}',
  ip: '(?:[0-9]{1,3}(?:\\.[0-9]{1,3}){3}|\\[?[0-9a-fA-F]*:[0-9a-fA-F:.]+\\]?)',
  time: '[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(?:[.,][0-9]+)?(?:Z|[+-][0-9]{2}:?[0-9]{2})?',
};

const REFERENCE = /%\{([^}:]*)(?::([^}]*))?\}/g;
const MAX_DEPTH = 10;

/** The pattern, written out. Throws SyntaxError for one that is no regular expression, and names what is wrong with a `%{...}`. */
export function compilePattern(text: string, own: Readonly<Record<string, string>> = {}): RegExp {
  return new RegExp(expand(text, { ...PATTERNS, ...own }, 0), 's');
}

function expand(text: string, known: Readonly<Record<string, string>>, depth: number): string {
  if (depth > MAX_DEPTH) throw new SyntaxError('patterns that name each other without end');
  return text.replace(REFERENCE, (whole, name: string, capture: string | undefined) => {
    if (!Object.hasOwn(known, name))
      throw new SyntaxError(
        `${whole}: there is no pattern "${name}"; there are ${Object.keys(known).join(', ')}`,
      );
    const inner = expand(known[name]!, known, depth + 1);
    return capture === undefined ? `(?:${inner})` : `(?<${capture}>${inner})`;
  });
}
