/** The topics of `paxcheck explain` that the tables of the shipped specification define. */

import { readFileSync } from 'node:fs';
import { EXCEPTIONS, isExceptionId } from '../../../model/rules/exceptions.js';
import type { ReportTopic } from '../../report/explore/explain-rule.js';
import { packagePath } from '../terminal/shipped.js';

/** Returns the cells of the table rows that begin with an id, without their links. */
function readRows(page: string): { id: string; cells: string[] }[] {
  const text = readFileSync(packagePath(page), 'utf8');
  return [...text.matchAll(/^\| `([\w-]+)` \| (.*) \|$/gm)].map(([, id, rest]) => ({
    id: id!,
    cells: rest!.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1').split(' | '),
  }));
}

const exceptionTopics = (): ReportTopic[] =>
  readRows('spec/synod.md').flatMap(({ id, cells: [spared, exposure] }) =>
    isExceptionId(id)
      ? {
          id,
          sentence: `An exception to ${EXCEPTIONS[id].rule}, which allows ${spared!}.`,
          meaning:
            `A pass that names it assumes that ${EXCEPTIONS[id].text}. ` +
            `If your design has no such feature, look for a bug, which would be exposed by ${exposure!}. ` +
            'See spec/synod.md#exceptions-that-a-pass-names.',
          paragraphs: {
            Allows: spared!,
            Assumes: EXCEPTIONS[id].text,
            'Still fails': `a bug that looks the same, once it is exposed by ${exposure!}`,
            Next: 'If your design has no such feature, look for that bug. See spec/synod.md#exceptions-that-a-pass-names.',
          },
        }
      : [],
  );

const codeTopics = (page: string, opening: string): ReportTopic[] =>
  readRows(page)
    .filter(({ id }) => /^[A-Z][A-Z\d_]+$/.test(id))
    .map(({ id, cells }) => ({
      id,
      sentence: `${opening} ${cells.at(-1)!}.`,
      meaning: `This is no violation of a rule of Paxos. See ${page}.`,
    }));

export const readSpecTopics = (): ReportTopic[] => [
  ...exceptionTopics(),
  ...codeTopics('spec/trace-format.md', 'A problem with the input:'),
  ...codeTopics('spec/driver-protocol.md', 'The adapter'),
];
