/** What must stand in a text for a pattern to be found there: most lines of a log lack it, and need not be looked at any further. */

/** A place in the source of a pattern. */
interface Cursor {
  at: number;
}

const QUANTIFIER = /[*+?]\??|\{([0-9]+)(?:,[0-9]*)?\}\??/y;
/** What a backslash and a letter or digit stand for, which is never that letter. */
const ESCAPE = /\\(?:k<[^>]*>|x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|c[A-Za-z]|[0-9]+|[A-Za-z])/y;
const CLASS = /\[(?:\\[^]|[^\]\\])*\]/y;
const GROUP = /\((?:\?(?:<(?![=!])[^>]*>|[^<]|<[=!]))?/y;
/** So few that looking for each of them is quick. */
const MOST = 16;

type Literals = readonly string[] | null;

/** One of these texts, of ASCII, is in every text in which the pattern is found; null if there are none that one could go by. */
export function literalsOf({ source, flags }: RegExp): Literals {
  if (/[iuv]/.test(flags)) return null;
  const found = alternatives(source, { at: 0 });
  return found === null || found.length > MOST || found.some((text) => text.length < 2)
    ? null
    : found;
}

/** Up to the end of the group, or of the pattern. */
function alternatives(source: string, cursor: Cursor): Literals {
  let all: Literals = [];
  for (;;) {
    const found = sequence(source, cursor);
    all = all === null || found === null ? null : [...new Set([...all, ...found])];
    if (source[cursor.at] !== '|') return all;
    cursor.at++;
  }
}

function sequence(source: string, cursor: Cursor): Literals {
  let best: Literals = null;
  let run = '';
  const offer = (found: Literals): void => {
    if (found !== null && lengthOf(found) > lengthOf(best)) best = found;
  };
  const cut = (): void => {
    if (run !== '') offer([run]);
    run = '';
  };
  while (cursor.at < source.length && source[cursor.at] !== '|' && source[cursor.at] !== ')') {
    const atom = next(source, cursor);
    const often = matchAt(QUANTIFIER, source, cursor);
    const isSure = often === null || often[0].startsWith('+') || Number(often[1] ?? 0) > 0;
    if (typeof atom === 'string') {
      if (isSure) run += atom;
      if (often !== null) cut();
    } else {
      cut();
      if (isSure) offer(atom);
    }
  }
  cut();
  return best;
}

const lengthOf = (found: Literals): number =>
  found === null ? 0 : Math.min(...found.map((text) => text.length));

/** A character that stands for itself, or what a group cannot do without. */
function next(source: string, cursor: Cursor): string | Literals {
  const group = matchAt(GROUP, source, cursor);
  if (group !== null) {
    const inner = alternatives(source, cursor);
    cursor.at++;
    // What stands ahead or behind is not part of what is found; of others nothing is known.
    return ['(', '(?:'].includes(group[0]) || group[0].endsWith('>') ? inner : null;
  }
  if (matchAt(CLASS, source, cursor) !== null || matchAt(ESCAPE, source, cursor) !== null)
    return null;
  const isEscaped = source[cursor.at] === '\\';
  if (isEscaped) cursor.at++;
  const character = source[cursor.at++]!;
  return (isEscaped || !'.^$'.includes(character)) && character >= ' ' && character <= '~'
    ? character
    : null;
}

function matchAt(pattern: RegExp, source: string, cursor: Cursor): RegExpExecArray | null {
  pattern.lastIndex = cursor.at;
  const match = pattern.exec(source);
  if (match !== null) cursor.at = pattern.lastIndex;
  return match;
}
