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

/** Returns `Label:  command` on one line, so that the command can be copied. */
export const commandLine = (label: string, command: string): string =>
  `${label}: `.padEnd(LABEL_WIDTH) + command;

/** Names the model that was checked: a mutant, or else the reference model. */
export const modelName = (mutant: { readonly id: string } | undefined): string =>
  mutant === undefined ? 'reference model' : `mutant ${mutant.id}`;

/** Describes how a mutant differs from the reference model. */
export const mutantLines = (
  mutant: { readonly title: string; readonly breaks?: string } | undefined,
): string[] =>
  mutant === undefined
    ? []
    : fieldLines(mutant.breaks === 'nothing' ? 'Variant' : 'Bug', mutant.title);
