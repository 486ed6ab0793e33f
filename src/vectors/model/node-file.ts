/** Assembles the vector file of one node from its cases. */

import type { Word } from '../cases/separating-words.js';
import {
  type GroupEntry,
  type JsonObject,
  type VectorFile,
  VECTORS_FORMAT,
  VECTORS_VERSION,
} from '../table/format.js';
import { type CaseSet, type StepTable, MODEL_RULE } from './step-table.js';

const RULES = {
  [MODEL_RULE]: 'The node must send exactly the messages of one outcome that the model allows.',
  'message-format': 'Each message must have the form {"kind":"send","to":NAME,"message":...}.',
  progress: 'The node sent no message, although the model requires one.',
};

const ABILITIES = {
  choices:
    'Tests steps for which the model allows several outcomes. Do not declare it; get a newer runner with "paxcheck init --vectors --module".',
};

const WAIT_NAME = 'sent';

const byName = <T>(entries: Iterable<readonly [string, T]>): Record<string, T> =>
  Object.fromEntries([...entries].sort(([a], [b]) => (a < b ? -1 : 1)));

const hasChoice = (table: StepTable, steps: Word): boolean =>
  steps.some((id) => table.steps[id]!.allowed.length > 1);

const lineOf = (table: StepTable, steps: Word): string =>
  steps.map((id) => table.steps[id]!.name).join(' ');

/** Short cases come first, because a runner shows only the first failures. */
const linesOf = (table: StepTable, cases: readonly Word[]): string[] =>
  cases
    .map((steps) => lineOf(table, steps))
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1));

/** A runner that does not know `outcomes` notices silence only through a wait that is never satisfied. */
function silenceCheckOf({ table, cases }: CaseSet): Pick<VectorFile, 'waits' | 'groups'> {
  const [steps] = cases
    .map((word) => word.slice(0, table.firstStepThatMustSend(word) + 1))
    .filter((word) => word.length > 0 && !hasChoice(table, word))
    .sort((a, b) => a.length - b.length);
  if (steps === undefined) return { waits: {}, groups: [] };
  const until = [...new Set(table.outputNamesOf(table.steps[steps.at(-1)!]!.expected))];
  return {
    waits: {
      [WAIT_NAME]: { text: 'the node must have sent a message', until, retry: [], times: 1 },
    },
    groups: [
      {
        id: 'not-silent',
        about: 'The node sends a message that the model requires.',
        requires: [],
        progress: true,
        cases: [`${lineOf(table, steps)} ${WAIT_NAME}`],
      },
    ],
  };
}

function groupsOf(
  { table, cases }: CaseSet,
  id: string,
  choicesId: string,
  about: string,
): GroupEntry[] {
  const linesWhere = (withChoice: boolean): string[] =>
    linesOf(
      table,
      cases.filter((steps) => hasChoice(table, steps) === withChoice),
    );
  return [
    {
      id,
      about,
      requires: [],
      progress: false,
      cases: linesWhere(false),
    },
    {
      id: choicesId,
      about: 'The same, with steps for which the model allows several outcomes.',
      requires: ['choices'],
      progress: false,
      cases: linesWhere(true),
    },
  ];
}

export function buildNodeFile(
  id: string,
  init: JsonObject,
  isFifo: boolean,
  searched: CaseSet,
  larger: CaseSet | undefined,
): VectorFile {
  const tables = [searched.table];
  const groups = groupsOf(
    searched,
    'transitions',
    'choices',
    'A local transition, followed by inputs that identify the resulting state.',
  );
  if (larger !== undefined) {
    tables.push(larger.table);
    groups.push(...groupsOf(larger, 'runs', 'runs-with-choices', 'A random run at larger bounds.'));
  }
  const silenceCheck = silenceCheckOf(searched);
  return {
    format: VECTORS_FORMAT,
    version: VECTORS_VERSION,
    id,
    init,
    ...(isFifo && { fifo: true }),
    limits: {},
    ignored: [],
    unlisted: { send: MODEL_RULE },
    rules: RULES,
    abilities: ABILITIES,
    inputs: byName(
      tables.flatMap(({ steps }) => steps).map(({ name, entry }) => [name, entry] as const),
    ),
    outputs: byName(tables.flatMap(({ outputs }) => [...outputs])),
    waits: silenceCheck.waits,
    groups: [...groups.filter((group) => group.cases.length > 0), ...silenceCheck.groups],
  };
}
