/**
 * Writes the page state as an address and a history entry, and restores it. The address holds what
 * can be shared. The entry holds everything but the opened files, to which it refers.
 */

import { answersOf, hashOfState, lessonFlowOf } from './flow.js';
import {
  type PageCommand,
  type PageState,
  INITIAL_PAGE_STATE,
  reducePageState,
} from './page-state.js';

interface FilePlace {
  readonly id: string;
  /** The selected trace, slot or run. Like `cursor`, it defaults to that of the violation. */
  readonly part: number | undefined;
  readonly cursor: number | undefined;
  /** True if the page shows a run that continues from this place. */
  readonly isContinued: boolean;
}

/** The toggles that the user has set in the views. */
export interface ViewFlags {
  readonly report?: boolean;
  readonly boardTimeline?: boolean;
  readonly sceneTimeline?: boolean;
  readonly ballots?: boolean;
  readonly runView?: 'Picture' | 'Timeline' | 'Algorithm';
}

/** Plain data, which the browser can copy. */
export interface HistoryEntry {
  /** The state without its files and its picked answer. */
  readonly state: PageState;
  readonly answerIndex: number;
  readonly file: FilePlace | null;
  readonly isLabOpen?: boolean;
  readonly viewFlags?: ViewFlags;
}

function filePlaceOf({ fileId, trace, model, sourceTrace, cursor }: PageState): FilePlace | null {
  const shown = trace ?? model ?? sourceTrace?.trace;
  if (shown === undefined) return null;
  return {
    id: fileId!,
    part: shown.selectedIndex,
    cursor: sourceTrace?.cursor ?? cursor,
    isContinued: sourceTrace !== null,
  };
}

export const entryOf = (state: PageState): HistoryEntry => ({
  state: { ...state, trace: null, model: null, sourceTrace: null, pickedAnswer: null },
  answerIndex: answersOf(state.lesson).indexOf(state.pickedAnswer!),
  file: filePlaceOf(state),
});

/** Returns the URL hash, without its `#`. It gives away neither a file's name nor its content. */
export function addressOf(state: PageState): string {
  const file = filePlaceOf(state);
  return file === null
    ? (hashOfState(state, lessonFlowOf(state)) ?? '')
    : `file=${file.id}&part=${file.part}&at=${file.cursor}${file.isContinued ? '&continued' : ''}`;
}

/** Returns the entry for an address that refers to a file, and null for any other. */
export function entryOfFileLink(hash: string): HistoryEntry | null {
  const fields = new URLSearchParams(hash.slice(1));
  const id = fields.get('file');
  if (id === null) return null;
  const numberOf = (name: string): number | undefined =>
    /^\d+$/.test(fields.get(name) ?? '') ? Number(fields.get(name)) : undefined;
  const notice = fields.has('continued')
    ? 'This link lacks the run that continued from this step.'
    : null;
  return {
    ...entryOf({ ...INITIAL_PAGE_STATE, fileId: id, notice }),
    file: { id, part: numberOf('part'), cursor: numberOf('at'), isContinued: false },
  };
}

const MISSING_FILE_NOTICE =
  'This address refers to a file that it does not contain, and that this tab has not kept. ' +
  'Open the file again in the Lab.';

function selectPart(opened: PageCommand, part = -1): PageCommand {
  if (opened.kind === 'load')
    return { ...opened, trace: opened.trace!.choices[part]?.loadTrace() ?? opened.trace };
  return opened.kind === 'loadModel' && part in opened.model.runs
    ? { ...opened, model: { ...opened.model, selectedIndex: part } }
    : opened;
}

/** `opened` is the command that shows the entry's files, if they were found. */
export function stateFromEntry(
  { state, answerIndex, file }: HistoryEntry,
  opened: PageCommand = { kind: 'warn', notice: MISSING_FILE_NOTICE },
): PageState {
  if (file === null)
    return { ...state, pickedAnswer: answersOf(state.lesson)[answerIndex] ?? null };
  const shown = reducePageState(INITIAL_PAGE_STATE, selectPart(opened, file.part));
  if (opened.kind === 'warn')
    return { ...(file.isContinued ? state : (state.playground ?? shown)), notice: opened.notice };
  const { trace, model, cursor } = reducePageState(shown, {
    kind: 'go',
    to: file.cursor ?? shown.cursor,
  });
  return file.isContinued
    ? { ...state, sourceTrace: trace && { trace, cursor } }
    : { ...state, trace, model, cursor };
}
