/**
 * The root component of the teaching page (`paxcheck web`). It renders a `PageState` and dispatches
 * commands that produce the next one. The model, the model checker and the trace checker all run in
 * the browser, bundled into one HTML file.
 *
 * The subfolders, from the lowest layer up: `run` (executing a run of the model), `playback` (a run
 * or trace as rows for display), `lessons`, `diagram` (the sequence diagram and styles), `cluster`
 * (nodes as cards), `picture` (the drawing of a model run), `views` (the main screen), `models` (the viewer for general runs)
 * and `playground` (the Lab drawer).
 */

import { useEffect, useReducer, useRef, useState } from 'preact/hooks';
import { useAutoplay } from './autoplay.js';
import {
  toggleBlankScreen,
  useUrlSync,
  useFileDrop,
  useKeyCommands,
  usePresenting,
} from './browser.js';
import { ModelPage } from './models/model-page.js';
import { playbackOfModelRun } from './models/model-playback.js';
import { RunSteps } from './models/run-steps.js';
import { isScheduleFile, loadSchedules } from './models/schedule-files.js';
import { isExploreJson, loadModelRuns } from './playback/model-file.js';
import { type LogFile, loadLogs } from './playback/trace-file.js';
import { LabDrawer } from './playground/lab-drawer.js';
import { OpenLogsView } from './playground/open-logs.js';
import type { StepControls } from './views/controls.js';
import { holdsOwnRun, lessonFlowOf, openLesson, openLink, stateFromHash } from './views/flow.js';
import { Header } from './views/header.js';
import type { KeyCommand } from './views/keys.js';
import {
  type PageCommand,
  INITIAL_PAGE_STATE,
  REPLACING_COMMANDS,
  reducePageState,
} from './views/page-state.js';
import { RunPage } from './views/run-page.js';
import { TracePage } from './views/trace.js';
import { hasUrlFlag } from './views/url-flag.js';

/** The log files that `paxcheck web` embedded in the page. */
export type EmbeddedLogs = readonly LogFile[];

const initialState = (embeddedLogs: EmbeddedLogs | null) =>
  embeddedLogs === null
    ? (stateFromHash(location.hash) ?? reducePageState(INITIAL_PAGE_STATE, openLesson(1)))
    : INITIAL_PAGE_STATE;

export function App({ embeddedLogs }: { readonly embeddedLogs: EmbeddedLogs | null }) {
  const [state, apply] = useReducer(reducePageState, embeddedLogs, initialState);
  const [isPresenting, setPresenting] = usePresenting();
  const [isLabOpen, setLabOpen] = useState(false);
  const digitKeyHandler = useRef<(key: number) => void>(() => undefined);
  const flow = lessonFlowOf(state);
  const keepInHistory = useUrlSync(state, flow, isPresenting, (hash, keptState) => {
    setPresenting(hasUrlFlag('present', hash));
    const command = keptState ? ({ kind: 'restore', state: keptState } as const) : openLink(hash);
    if (command !== null) applyAndPlay(command);
  });
  const {
    dispatch: applyAndPlay,
    pause,
    ...autoplay
  } = useAutoplay(state, flow, isPresenting, apply);
  const dispatch = (command: PageCommand): void => {
    if (REPLACING_COMMANDS.includes(command.kind) && holdsOwnRun(state, flow)) keepInHistory();
    applyAndPlay(command);
  };
  // One key or a remote control steps through everything, but a held key stops at a question or an answer.
  const advance = (isKeyRepeat = false): void => {
    if (flow.next === null || (isKeyRepeat && flow.next.isPausePoint)) return;
    pause();
    dispatch(flow.next.command);
  };
  const { loadingLabel, readFiles } = useLogLoader(embeddedLogs, (command) => {
    dispatch(command);
    setLabOpen(false);
  });
  const onKey = (command: KeyCommand, isKeyRepeat: boolean): void => {
    if (typeof command === 'object') digitKeyHandler.current(command.digit);
    else if (command === 'forward') advance(isKeyRepeat);
    else if (command === 'play') autoplay.toggleAutoplay();
    else if (command === 'present') setPresenting(!isPresenting);
    else if (command === 'lab') setLabOpen(!isLabOpen);
    else if (command === 'help') showHelp(setLabOpen);
    else if (command === 'blank') toggleBlankScreen();
    else if (command === 'leave') (isLabOpen ? setLabOpen : setPresenting)(false);
    else dispatch(COMMAND_BY_KEY[command]);
  };
  useKeyCommands(onKey);
  useFileDrop(readFiles);
  const openFilesView = <OpenLogsView readFiles={readFiles} />;
  const stepControls: StepControls = { ...autoplay, advance };
  const stepping = { cursor: state.cursor, dispatch, stepControls, nextAction: flow.next };
  return (
    <>
      <Header
        state={state}
        dispatch={dispatch}
        startPresenting={() => setPresenting(true)}
        isLabOpen={isLabOpen}
        setLabOpen={setLabOpen}
      />
      <main class="stage">
        {loadingLabel !== null && (
          <p class="notice" role="status">
            Reading and checking {loadingLabel} …
          </p>
        )}
        {state.notice !== null && !flow.isRuleRestored && (
          <div class="notice" role="alert">
            <p>{state.notice}</p>
            <button type="button" onClick={() => dispatch({ kind: 'warn', notice: null })}>
              Close
            </button>
          </div>
        )}
        {state.model !== null ? (
          <ModelPage model={state.model} {...stepping} />
        ) : state.trace === null ? (
          <RunPage
            state={state}
            dispatch={dispatch}
            flow={flow}
            stepControls={stepControls}
            digitKeyHandler={digitKeyHandler}
          />
        ) : (
          <TracePage
            key={state.trace.result}
            trace={state.trace}
            eventsView={
              state.trace.eventSteps && <RunSteps run={state.trace.eventSteps} {...stepping} />
            }
            {...stepping}
          >
            {openFilesView}
          </TracePage>
        )}
      </main>
      {isLabOpen && state.trace === null && state.model === null && (
        <LabDrawer
          state={state}
          dispatch={dispatch}
          hidesSpoilers={flow.hidesSpoilers}
          close={() => setLabOpen(false)}
        >
          {openFilesView}
        </LabDrawer>
      )}
    </>
  );
}

/**
 * Opens the side panel of advanced tools (the Lab drawer) and scrolls to its list of keyboard
 * shortcuts.
 */
function showHelp(setLabOpen: (isLabOpen: boolean) => void): void {
  setLabOpen(true);
  void afterNextPaint().then(() => document.querySelector('.help')?.scrollIntoView());
}

const COMMAND_BY_KEY: Readonly<
  Record<'back' | 'first' | 'last' | 'branchBefore' | 'branchAfter' | 'nextBreak', PageCommand>
> = {
  back: { kind: 'move', by: -1 },
  first: { kind: 'go', to: 0 },
  last: { kind: 'go', to: Infinity },
  branchBefore: { kind: 'branch', by: -1 },
  branchAfter: { kind: 'branch', by: 1 },
  nextBreak: { kind: 'nextBreak' },
} satisfies Partial<Record<Extract<KeyCommand, string>, PageCommand>>;

/**
 * The limit on the total size of opened files, which keeps a browser tab from running out of
 * memory.
 */
const MAX_UPLOAD_BYTES = 256 * 2 ** 20;

const describeFiles = (files: readonly { readonly name: string }[]): string =>
  files.length > 3 ? `${files.length} files` : files.map(({ name }) => name).join(', ');

/** Returns the command that shows the files, which are traces, schedules or saved runs of a model. */
async function commandToShow(files: EmbeddedLogs): Promise<PageCommand> {
  if (files.some(({ bytes }) => isExploreJson(bytes))) {
    const result = loadModelRuns(files);
    return result.kind === 'model'
      ? {
          kind: 'loadModel',
          model: { runs: result.model.runs.map(playbackOfModelRun), selectedIndex: 0 },
        }
      : { kind: 'warn', notice: `${result.message} ${result.hint}` };
  }
  if (files.some(isScheduleFile)) {
    const runs = await loadSchedules(files);
    return typeof runs === 'string'
      ? { kind: 'warn', notice: runs }
      : { kind: 'loadModel', model: { runs, selectedIndex: 0 } };
  }
  const result = await loadLogs(files);
  return result.kind === 'loaded'
    ? { kind: 'load', trace: result.trace }
    : { kind: 'warn', notice: result.message };
}

/**
 * Loads and checks log files. Checking a long log blocks the page, so the progress notice is
 * painted first.
 */
function useLogLoader(embeddedLogs: EmbeddedLogs | null, onLoaded: (command: PageCommand) => void) {
  const [loadingLabel, setLoadingLabel] = useState<string | null>(
    embeddedLogs && describeFiles(embeddedLogs),
  );
  const load = async (files: () => Promise<EmbeddedLogs>): Promise<void> => {
    await afterNextPaint();
    const command = await commandToShow(await files());
    setLoadingLabel(null);
    onLoaded(command);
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
        notice:
          `Cannot open ${describeFiles(files)}: the size is ${totalBytes} bytes, and this page's ` +
          `limit is ${MAX_UPLOAD_BYTES}. Use "paxcheck check" for larger files.`,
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
