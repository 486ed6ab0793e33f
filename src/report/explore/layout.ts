/** The layout that the text reports of `explore`, `live` and `prove` share. */

import { wrapLine } from '../text/terminal.js';

const REPORT_WIDTH = 80;
const LABEL_WIDTH = 10;

/** Returns the first lines of a report, such as `UNSAFE  mutant A1: an update is lost`. */
export function headlineLines<V extends string>(
  verdict: V,
  text: string,
  paint: (verdict: V) => string = (word) => word,
): string[] {
  const label = verdict.toUpperCase();
  const [firstLine = '', ...otherLines] = wrapLine(`${label}  ${text}`, REPORT_WIDTH);
  return [
    paint(verdict).replace(verdict, label) + firstLine.slice(label.length),
    ...otherLines,
    '',
  ];
}

/** Returns `Label:  text`, wrapped so that the text stays in its own column. */
export const fieldLines = (label: string, text: string, width = REPORT_WIDTH): string[] =>
  wrapLine(text, width - LABEL_WIDTH).map(
    (line, index) =>
      (index === 0 && label !== '' ? `${label}: ` : '').padEnd(LABEL_WIDTH) + line.trimStart(),
  );

/** Returns a comma-separated list in the text column, without a line break inside an item. */
export function listLines(prefix: string, items: readonly string[]): string[] {
  const lines: string[] = [];
  for (const [index, item] of items.entries()) {
    const text = index < items.length - 1 ? `${item},` : item;
    const line = lines.pop();
    if (line === undefined) lines.push(' '.repeat(LABEL_WIDTH) + prefix + text);
    else if (line.length + 1 + text.length <= REPORT_WIDTH) lines.push(`${line} ${text}`);
    else lines.push(line, ' '.repeat(LABEL_WIDTH + 2) + text);
  }
  return lines;
}

/** Returns `Label:  command` on one line, so that the command can be copied. */
export const commandLine = (label: string, command: string): string =>
  `${label}: `.padEnd(LABEL_WIDTH) + command;

/** Names the model that was checked: a mutant, or else the reference model. */
export const modelName = (mutant: { readonly id: string } | undefined): string =>
  mutant === undefined ? 'reference model' : `mutant ${mutant.id}`;

/** Describes how a mutant differs from the reference model. */
export const mutantLines = (
  mutant: { readonly title: string; readonly breaks?: string; readonly role?: string } | undefined,
): string[] =>
  mutant === undefined
    ? []
    : fieldLines(
        mutant.breaks === 'nothing' || mutant.role === 'legitimate' ? 'Variant' : 'Bug',
        mutant.title,
      );
