/** Updates the generated tables of a Markdown page whose prose is edited directly. */

const MARKED_TABLE = /^<!-- table:(\S+) -->\n(?:\n?(?:\|.*\n)+)?/gm;

/**
 * Replaces the table after each `<!-- table:NAME -->`. Throws unless markers and tables correspond,
 * because a table that lost its marker would go stale unnoticed.
 */
export function replaceTables(
  page: string,
  tables: Readonly<Record<string, readonly string[]>>,
): string {
  const marked = [...page.matchAll(MARKED_TABLE)]
    .map(([, name]) => name!)
    .sort()
    .join(', ');
  const expected = Object.keys(tables).sort().join(', ');
  if (marked !== expected)
    throw new Error(
      `The page needs one <!-- table:NAME --> for each of: ${expected}. It has: ${marked}.`,
    );
  return page.replace(
    MARKED_TABLE,
    (_, name: string) => `<!-- table:${name} -->\n\n${tables[name]!.join('\n')}\n`,
  );
}
