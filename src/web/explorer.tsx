/**
 * The root component of the teaching page (`paxcheck web`). It renders a `PageState` and dispatches
 * commands that produce the next one. The model, the model checker and the trace checker all run in
 * the browser, bundled into one HTML file.
 *
 * The subfolders, from the lowest layer up: `run` (executing a run of the model), `playback` (a run
 * or trace as rows for display), `lessons`, `diagram` (the sequence diagram and styles), `views`
 * (the main screen) and `playground` (the Lab drawer).
 */
import { useEffect, useReducer, useRef, useState } from 'preact/hooks';
import {
  blank,
  isLinked,
  useAddress,
  useDrop,
  useKeys,
  usePlaying,
  usePresenting,
} from './browser.js';
import type { Playing } from './views/controls.js';
import type { Flow } from './views/flow.js';
import { flowOf, openLesson, stateOfAddress } from './views/flow.js';
import { Header } from './views/header.js';
import type { KeyCommand } from './views/keys.js';
import { Lab } from './playground/lab.js';
import { OpenView } from './playground/open.js';
import type { Command } from './views/page-state.js';
import { FIRST_STATE, runOf, update } from './views/page-state.js';
import { Stage } from './views/views.js';
import type { LogFile } from './playback/trace-file.js';
import { loadLogs } from './playback/trace-file.js';
import { TracePage } from './views/trace.js';

/** The log files that `paxcheck web` embedded in the page. */
export type Given = readonly LogFile[];

const initialState = (embeddedLogs: Given | null) =>
  embeddedLogs === null
    ? (stateOfAddress(location.hash) ?? update(FIRST_STATE, openLesson(1)))
    : FIRST_STATE;

export function Explorer({ given }: { readonly given: Given | null }) {
  const [state, dispatch] = useReducer(update, given, initialState);
  const [isPresenting, setPresenting] = usePresenting();
  const [isLabOpen, setLabOpen] = useState(false);
  const [isFreePlay, setFreePlay] = useState(false);
  const filterBox = useRef<HTMLInputElement>(null);
  const digitKeyHandler = useRef<(key: number) => void>(() => undefined);
  const flow = flowOf(state);
  const [isPlaying, setPlaying] = usePlaying(state, flow, dispatch);
  const { loadingLabel, readFiles } = useLogLoader(given, (command) => {
    dispatch(command);
    setLabOpen(false);
  });
  const onKey = (command: KeyCommand, isKeyRepeat: boolean): void => {
    if (typeof command === 'object') digitKeyHandler.current(command.digit);
    else if (command === 'forward') advance(flow, isKeyRepeat, dispatch);
    else if (command === 'play') setPlaying(!isPlaying);
    else if (command === 'present') setPresenting(!isPresenting);
    else if (command === 'lab') setLabOpen(!isLabOpen);
    else if (command === 'help') showHelp(setLabOpen);
    else if (command === 'blank') blank();
    else if (command === 'leave') (isLabOpen ? setLabOpen : setPresenting)(false);
    else if (command === 'filter') filterBox.current?.focus();
    else dispatch(COMMAND_BY_KEY[command]);
  };
  useAddress(state, flow, isPresenting, (hash) => {
    const linkedState = stateOfAddress(hash);
    setPresenting(isLinked('present', hash));
    if (linkedState !== null)
      dispatch({
        kind: 'open',
        run: runOf(linkedState),
        cursor: linkedState.cursor,
        lesson: linkedState.lesson,
        notice: linkedState.notice,
      });
  });
  useKeys(onKey);
  useDrop(readFiles);
  const openFilesView = <OpenView read={readFiles} />;
  const stepControls: Playing = {
    forward: () => advance(flow, false, dispatch),
    isPlaying,
    play: () => setPlaying(!isPlaying),
  };
  return (
    <>
      <Header
        state={state}
        dispatch={dispatch}
        isTrying={isFreePlay}
        tryOut={setFreePlay}
        present={() => setPresenting(true)}
        isLab={isLabOpen}
        openLab={setLabOpen}
      />
      <main class="stage">
        {state.trace === null ? (
          <Stage
            state={state}
            dispatch={dispatch}
            flow={flow}
            isTrying={isFreePlay}
            step={stepControls}
            filterBox={filterBox}
            keys={digitKeyHandler}
          />
        ) : (
          <TracePage
            key={state.trace.result}
            trace={state.trace}
            cursor={state.cursor}
            dispatch={dispatch}
            step={stepControls}
            next={flow.next}
          >
            {openFilesView}
          </TracePage>
        )}
      </main>
      {isLabOpen && state.trace === null && (
        <Lab
          state={state}
          dispatch={dispatch}
          isHiding={flow.isHiding}
          close={() => setLabOpen(false)}
        >
          {openFilesView}
        </Lab>
      )}
      {loadingLabel !== null && (
        <p class="notice" role="status">
          Reading and checking {loadingLabel} …
        </p>
      )}
      {state.notice !== null && !flow.isRestored && (
        <div class="notice" role="alert">
          <p>{state.notice}</p>
          <button type="button" onClick={() => dispatch({ kind: 'warn', notice: null })}>
            Close
          </button>
        </div>
      )}
    </>
  );
}

/** Opens the Lab drawer and scrolls to the keyboard help at its end. */
function showHelp(setLabOpen: (isLabOpen: boolean) => void): void {
  setLabOpen(true);
  void afterNextPaint().then(() => document.querySelector('.help')?.scrollIntoView());
}

/**
 * Runs the flow's next command, so that one key or a remote control leads through all lessons. A
 * held key stops at questions and answers.
 */
function advance({ next }: Flow, isKeyRepeat: boolean, dispatch: (command: Command) => void): void {
  if (next !== null && !(isKeyRepeat && next.isStop)) dispatch(next.command);
}

const COMMAND_BY_KEY: Readonly<
  Record<'back' | 'first' | 'last' | 'branchBefore' | 'branchAfter' | 'nextBreak', Command>
> = {
  back: { kind: 'move', by: -1 },
  first: { kind: 'go', to: 0 },
  last: { kind: 'go', to: Infinity },
  branchBefore: { kind: 'branch', by: -1 },
  branchAfter: { kind: 'branch', by: 1 },
  nextBreak: { kind: 'nextBreak' },
} satisfies Partial<Record<Extract<KeyCommand, string>, Command>>;

/**
 * The limit on the total size of opened files, which keeps a browser tab from running out of
 * memory.
 */
const MAX_UPLOAD_BYTES = 256 * 2 ** 20;

const describeFiles = (files: readonly { readonly name: string }[]): string =>
  files.length > 3 ? `${files.length} files` : files.map(({ name }) => name).join(', ');

/**
 * Loads and checks log files. Checking a long log blocks the page, so the progress notice is
 * painted first.
 */
function useLogLoader(embeddedLogs: Given | null, onLoaded: (command: Command) => void) {
  const [loadingLabel, setLoadingLabel] = useState<string | null>(
    embeddedLogs && describeFiles(embeddedLogs),
  );
  const load = async (files: () => Promise<Given>): Promise<void> => {
    await afterNextPaint();
    const loadResult = await loadLogs(await files());
    setLoadingLabel(null);
    onLoaded(
      loadResult.kind === 'loaded'
        ? { kind: 'load', trace: loadResult.trace }
        : { kind: 'warn', notice: loadResult.message },
    );
  };
  useEffect(() => {
    if (embeddedLogs !== null) void load(() => Promise.resolve(embeddedLogs));
  }, []);
  const readFiles = (files: readonly File[]): void => {
    const totalBytes = files.reduce((sum, { size }) => sum + size, 0);
    if (files.length === 0) return;
    if (totalBytes > MAX_UPLOAD_BYTES) {
      onLoaded({
        kind: 'warn',
        notice: `${describeFiles(files)}: ${totalBytes} bytes; at most ${MAX_UPLOAD_BYTES} fit here. paxcheck check reads logs of any length.`,
      });
      return;
    }
    setLoadingLabel(describeFiles(files));
    void load(() =>
      Promise.all(
        files.map(async (file) => ({
          name: file.name,
          bytes: new Uint8Array(await file.arrayBuffer()),
        })),
      ),
    );
  };
  return { loadingLabel, readFiles };
}

const afterNextPaint = (): Promise<void> =>
  new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve, 20)));
