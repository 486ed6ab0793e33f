/** Generates the manual's lists of mutants from the model and the recorded searches. */

import { DELETION_MUTANTS } from '../../../model/deletion/mutants.js';
import { FAST_MUTANTS } from '../../../model/mutants/fast-mutants.js';
import { smallestBounds } from '../../../model/mutants/known-lengths.js';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { RECONFIGURATION_MUTANTS } from '../../../model/mutants/reconfiguration-mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { REPLICA_MUTANTS } from '../../../model/replica/mutants.js';
import { SERVICE_MUTANTS } from '../../../model/replica/service-mutants.js';
import { MEMBERSHIP_MUTANTS } from '../../../model/whole-log/membership-mutants.js';
import { WHOLE_LOG_MUTANTS } from '../../../model/whole-log/mutants.js';
import { WHOLE_SERVICE_MUTANTS } from '../../../model/whole-log/service/mutants.js';
import type { RecordedSearch } from '../results/searches.js';
import { shortestInputs } from './shortest-inputs.js';

type ListedMutant = Pick<Mutant, 'id' | 'title' | 'rule'>;

const codeCell = (text: string | undefined): string => (text === undefined ? '-' : `\`${text}\``);

const COLUMNS = {
  Bug: ({ title }) => title,
  Behaviour: ({ title }) => title,
  Rule: ({ rule }) => codeCell(rule),
  Inputs: ({ id }) => codeCell(shortestInputs(mutantNamed(id)!)),
  'Violated property': ({ id }) => smallestBounds(id)?.property ?? '-',
} satisfies Record<string, (mutant: ListedMutant) => string>;

function table(mutants: readonly ListedMutant[], ...columns: (keyof typeof COLUMNS)[]): string {
  const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [
    row(['Id', ...columns]),
    `|---|${'---|'.repeat(columns.length)}`,
    ...mutants.map((mutant) => row([mutant.id, ...columns.map((name) => COLUMNS[name](mutant))])),
  ].join('\n');
}

const isUnsafe = ({ breaks }: Mutant): boolean => breaks === 'agreement';
const isSafe = ({ breaks }: Mutant): boolean => breaks === 'nothing';
const isSingleDecree = ({ id }: Mutant): boolean => mutantNamed(id) !== undefined;
const idsOf = (mutants: readonly Mutant[]): string[] => mutants.map(({ id }) => id);
const bugsOf = (role: Mutant['role']): Mutant[] =>
  MUTANTS.filter((mutant) => mutant.role === role && isUnsafe(mutant));

const LESSER_BUGS = MUTANTS.filter((mutant) => !isUnsafe(mutant) && !isSafe(mutant));
const REGISTER_BUGS = REGISTER_MUTANTS.filter(isUnsafe);

/** The paragraph that follows each `<!-- mutants:NAME -->` marker. */
const LISTS: Readonly<Record<string, () => string>> = {
  acceptor: () => table(bugsOf('acceptor'), 'Bug', 'Rule', 'Inputs'),
  leader: () => table(bugsOf('leader'), 'Bug', 'Rule'),
  quorum: () => table(bugsOf('quorum'), 'Bug', 'Rule'),
  learner: () => table(bugsOf('learner'), 'Bug', 'Rule'),
  durability: () => table(bugsOf('durability'), 'Bug', 'Rule', 'Inputs'),
  'preserve-agreement': () => table(LESSER_BUGS, 'Bug', 'Rule', 'Violated property', 'Inputs'),
  safe: () => table(MUTANTS.filter(isSafe), 'Behaviour'),
  fast: () => table(FAST_MUTANTS.filter(isUnsafe), 'Bug'),
  multi: () => table(LOG_MUTANTS.filter(isUnsafe), 'Bug'),
  'whole-log': () => table(WHOLE_LOG_MUTANTS, 'Bug'),
  'snapshots-and-reads': () => table(Object.values(WHOLE_SERVICE_MUTANTS).flat(), 'Bug', 'Rule'),
  membership: () => table(MEMBERSHIP_MUTANTS, 'Bug'),
  execution: () => table(REPLICA_MUTANTS, 'Bug'),
  commands: () => table(SERVICE_MUTANTS, 'Bug', 'Rule'),
  reconfiguration: () => table(RECONFIGURATION_MUTANTS.filter(isUnsafe), 'Bug'),
  'register-inherited': () => idsOf(REGISTER_BUGS.filter(isSingleDecree)).join(', '),
  register: () =>
    table(
      REGISTER_BUGS.filter((mutant) => !isSingleDecree(mutant)),
      'Bug',
    ),
  deletion: () => table(DELETION_MUTANTS, 'Bug'),
};

const withMarkedLists = (page: string, text: string): string =>
  text.replace(
    /(<!-- mutants:(.+?) -->\n)\n?(?:.+\n)*/g,
    (_block, marker: string, name: string) => {
      const list = LISTS[name];
      if (list === undefined)
        throw new Error(
          `${page}: no list of mutants is named ${name}. Use one of: ${Object.keys(LISTS).join(', ')}`,
        );
      return `${marker}\n${list()}\n`;
    },
  );

/** Rewrites the item `- label: ids` of each section, placing it below the item `previousLabel`. */
function withListItems(
  text: string,
  label: string,
  previousLabel: string,
  idsUnder: (heading: string) => readonly string[],
): string {
  return text
    .replace(new RegExp(`^- ${label}: .*\n`, 'gm'), '')
    .split(/^(?=#+ )/m)
    .map((section) => {
      const ids = idsUnder(/^#+ (.*)/.exec(section)?.[1] ?? '');
      if (ids.length === 0) return section;
      const previousItem = new RegExp(`^- ${previousLabel}: .*\n(?:[^-\n].*\n)*`, 'm');
      return section.replace(previousItem, `$&- ${label}: ${ids.join(', ')}\n`);
    })
    .join('');
}

/** A property that no reachable state satisfies has no length, and counts as failing at once. */
function failsFirst(property: string, { breaks }: RecordedSearch): boolean {
  const lengths = Object.values(breaks).map((length) => length ?? 0);
  return property in breaks && (breaks[property] ?? 0) === Math.min(...lengths);
}

/** Returns the page's text with its lists of mutants brought up to date. */
export function withMutantLists(
  page: string,
  text: string,
  searches: readonly RecordedSearch[],
): string {
  if (page === 'spec/synod.md')
    return withListItems(text, 'Mutants', 'If violated', (heading) =>
      idsOf(MUTANTS.filter(({ rule }) => rule !== undefined && heading.endsWith(`\`${rule}\``))),
    );
  if (page === 'spec/invariants.md')
    return withListItems(text, 'First to fail', 'Source', (property) => {
      const failing = searches.filter(
        (search) => search.protocol === 'synod' && failsFirst(property, search),
      );
      return [...new Set(failing.flatMap(({ id }) => id ?? []))];
    });
  return withMarkedLists(page, text);
}
