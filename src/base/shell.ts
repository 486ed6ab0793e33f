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

/** Quotes one argument for the user's shell if it contains special characters. */
export function quoteArgument(text: string, platform: string = process.platform): string {
  if (platform !== 'win32') return quoteForSh(text);
  return /^[\w./\\:@+-]+$/.test(text) ? text : `"${text.replaceAll('"', '""')}"`;
}
