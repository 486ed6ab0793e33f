/** Writes a vector file with one line per table entry and case, so that a change is a small diff. */

import type { GroupEntry, VectorFile } from './format.js';

const json = JSON.stringify;

const serializeTable = (table: Readonly<Record<string, unknown>>): string =>
  `{\n${Object.entries(table)
    .map(([name, entry]) => `${json(name)}:${json(entry)}`)
    .join(',\n')}\n}`;

const withoutClosingBrace = (object: object): string => json(object).slice(0, -1);

const serializeGroup = ({ cases, ...fields }: GroupEntry): string =>
  `${withoutClosingBrace(fields)},"cases":[\n${cases.map((line) => json(line)).join(',\n')}\n]}`;

export function serializeVectorFile(file: VectorFile): string {
  const { rules, abilities, inputs, outputs, waits, groups, ...header } = file;
  const tables = Object.entries({ rules, abilities, inputs, outputs, waits }).map(([name, table]) =>
    table === undefined ? '' : `"${name}":${serializeTable(table)},\n`,
  );
  const groupLines = groups.map(serializeGroup).join(',\n');
  return `${withoutClosingBrace(header)},\n${tables.join('')}"groups":[\n${groupLines}\n]}\n`;
}
