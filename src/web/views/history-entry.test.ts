import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { LESSONS } from '../lessons/lessons.js';
import { commandToShow } from '../opened-files.js';
import { availableChoices, stateChangingChoices } from '../run/choices.js';
import { DEFAULT_CONFIG } from '../run/config.js';
import { lessonFlowOf, openAnswer, openLesson, stateFromHash } from './flow.js';
import { addressOf, entryOf, entryOfFileLink, stateFromEntry } from './history-entry.js';
import {
  type PageCommand,
  type PageState,
  INITIAL_PAGE_STATE,
  currentRun,
  reducePageState,
} from './page-state.js';
import { shownRunOf } from './shown-run.js';

const FILES = await Promise.all(
  ['traces/rejected/mutant-A2.ndjson', 'src/web/models/testing/etcd-stale-read.json'].map(
    (name, index) => commandToShow([{ name, bytes: readFileSync(name) }], `${index}`),
  ),
);

const CLUSTERS = [
  { acceptors: 4, quorums: [3, 2] as const },
  { mutants: ['A2'] },
  { isRegister: true as const },
  { slots: 2 },
].map((change) => ({ ...DEFAULT_CONFIG, ...change }));

/** Lists what the user can do, in groups that are equally likely. */
function commandsAt(state: PageState): PageCommand[][] {
  const { lessonRun, next } = lessonFlowOf(state);
  const { lesson, cursor, trace, model } = state;
  const run = currentRun(state);
  const origin = trace?.playback?.originAt(cursor);
  const groups: PageCommand[][] = [
    LESSONS.flatMap(({ runs }, index) => runs.map((each) => openLesson(index + 1, each))),
    [...FILES, { kind: 'restore', state: state.playground ?? INITIAL_PAGE_STATE }],
    [
      { kind: 'move', by: -1 },
      { kind: 'go', to: Infinity },
      { kind: 'branch', by: 1 },
    ],
    next ? [next.command] : [],
    lessonRun?.answerOptions.map((answer) => openAnswer(lesson!, lessonRun, answer)) ?? [],
    lessonRun ? [{ kind: 'reveal', answerCell: lessonRun.answerCell }] : [],
    typeof origin === 'object'
      ? [
          { kind: 'goOn', origin },
          { kind: 'load', trace: null },
        ]
      : [],
    state.sourceTrace ? [{ kind: 'goBack' }] : [],
    (trace ?? model) ? [] : CLUSTERS.map((config) => ({ kind: 'configure', config })),
    (trace ?? model)
      ? []
      : stateChangingChoices(availableChoices(run, cursor)).map(({ action }) => ({
          kind: 'take',
          action,
        })),
  ];
  return groups.filter((group) => group.length > 0);
}

/** A trace is prepared for display anew, so it is compared by its result and its part. */
const comparable = ({ trace, sourceTrace, model, ...state }: PageState): unknown => ({
  ...state,
  furthestStep: (trace ?? model) ? 0 : state.furthestStep,
  files: [trace, sourceTrace?.trace].map(
    (each) => each && [each.result.verdict, each.selectedIndex],
  ),
  sourceCursor: sourceTrace?.cursor,
  model: model && [model.runs.length, model.selectedIndex],
});

function screenOf(state: PageState): unknown {
  const flow = lessonFlowOf(state);
  const { lessonRun, triedAnswer, hidesSpoilers, next } = flow;
  shownRunOf(state, flow);
  return [
    currentRun(state),
    state.cursor,
    lessonRun?.label,
    triedAnswer,
    hidesSpoilers,
    next?.label,
  ];
}

it('restores the same screen after each of a series of random actions', async () => {
  expect(FILES.map(({ kind }) => kind)).toEqual(['load', 'loadModel']);
  const picks = fc.array(fc.tuple(fc.nat(), fc.nat()), { minLength: 15, maxLength: 15 });
  await fc.assert(
    fc.property(fc.noBias(picks), (series) => {
      let state = INITIAL_PAGE_STATE;
      for (const [groupPick, pick] of series) {
        const groups = commandsAt(state);
        const group = groups[groupPick % groups.length]!;
        state = reducePageState(state, group[pick % group.length]!);
        const entry = structuredClone(entryOf(state));
        const restored = stateFromEntry(entry, FILES[Number(entry.file?.id)]);
        expect(comparable(restored)).toEqual(comparable(state));
        expect(restored.pickedAnswer).toBe(state.pickedAnswer);
        const hash = `#${addressOf(state)}`;
        if (entry.file === null) expect(screenOf(stateFromHash(hash)!)).toEqual(screenOf(state));
        else expect(entryOfFileLink(hash)!.file).toEqual({ ...entry.file, isContinued: false });
      }
    }),
    { numRuns: 30 },
  );
});

it('says what a link lacks', () => {
  expect(stateFromHash('#branched&cluster=3,2,3,2')!.notice).toContain('without the others');
  expect(stateFromEntry(entryOfFileLink('#file=0')!).notice).toContain('Open the file again');
  expect(stateFromEntry(entryOfFileLink('#file=0&part=9&at=2&continued')!, FILES[0])).toMatchObject(
    {
      cursor: 2,
      notice: 'This link lacks the run that continued from this step.',
    },
  );
});
