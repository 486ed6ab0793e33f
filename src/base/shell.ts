/** Quotes arguments, so that the commands that paxcheck suggests work as printed. */

/** Quotes any text for a POSIX shell, which expands nothing between single quotes. */
export const singleQuote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/**
 * Quotes one argument for a POSIX shell if it contains special characters. Prefers double quotes,
 * which nest inside `NAME='…'`.
 */
export function quoteForSh(text: string): string {
  if (/^[\w./:@+=,-]+$/.test(text)) return text;
  return /["$`\\!]/.test(text) ? singleQuote(text) : `"${text}"`;
}

/**
 * Quotes text for a Windows program, which halves the backslashes before a quote, including the
 * closing one. A doubled quote keeps the text inside quotes, however often cmd passes it on.
 */
export const doubleQuote = (text: string): string =>
  `"${text.replace(/(?<!\\)(\\*)("|$)/g, '$1$1$2$2')}"`;

/** Quotes one argument for cmd and, where one spelling suits both, for PowerShell. */
function quoteForWindows(text: string): string {
  // PowerShell expands `@name`, and splits `-Da.b` at the dot.
  if (/^(?!@|-\w.*[.:])[\w./\\:@+-]+$/.test(text)) return text;
  // cmd expands %NAME% even between quotes, but leaves the undefined %"NAME"% alone.
  return /%[a-z_].*%/i.test(text) ? text.split('%').map(doubleQuote).join('%') : doubleQuote(text);
}

/** The teaching page has no `process`. */
const PLATFORM = (globalThis as { process?: { platform: string } }).process?.platform ?? 'browser';

/** Quotes one argument for the user's shell if it contains special characters. */
export const quoteArgument = (text: string, platform: string = PLATFORM): string =>
  platform === 'win32' ? quoteForWindows(text) : quoteForSh(text);

/**
 * PowerShell drops a bare `--` when it calls a script such as npx.ps1. This quotes each one that an
 * option follows, because that option would reach the wrong program.
 */
export const protectSeparators = (line: string, platform: string = PLATFORM): string =>
  platform === 'win32'
    ? line.replace(/"[^"]*"|(?<!\S)--(?= )(?=.* "?-)/g, (word) => (word === '--' ? '"--"' : word))
    : line;

/** Joins the words of a command, or of a part of one, for the user's shell. */
export const formatCommand = (words: readonly string[]): string =>
  protectSeparators(words.map((word) => quoteArgument(word)).join(' '));

/** The usual name of Python 3, for examples. */
export const pythonName = (platform: string = PLATFORM): string =>
  platform === 'win32' ? 'python' : 'python3';

/** The environment variable from which Node takes the temporary folder. */
export const tempVariableName = (platform: string = PLATFORM): string =>
  platform === 'win32' ? 'TEMP' : 'TMPDIR';
