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

import { useLayoutEffect, useReducer, useRef, useState } from 'preact/hooks';
import { useAutoplay } from './autoplay.js';
import {
  keepInHistory,
  savedEntry,
  toggleBlankScreen,
  useHistorySync,
  useListener,
  useFileDrop,
  useKeyCommands,
  usePresenting,
} from './browser.js';
import { ModelPage } from './models/model-page.js';
import { RunSteps } from './models/run-steps.js';
import {
  EMBEDDED_ID,
  commandByFileId,
  commandToShow,
  embeddedFileId,
  findFiles,
  rememberCommand,
  storeFiles,
} from './opened-files.js';
import type { LogFile } from './playback/trace-file.js';
import { LabDrawer } from './playground/lab-drawer.js';
import { OpenLogsView } from './playground/open-logs.js';
import type { StepControls } from './views/controls.js';
import { lessonFlowOf, openLesson, openLink, stateFromHash } from './views/flow.js';
import { Header } from './views/header.js';
import {
  type HistoryEntry,
  type ViewFlags,
  entryOfFileLink,
  stateFromEntry,
} from './views/history-entry.js';
import { type KeyCommand, commandWhilePresenting } from './views/keys.js';
import {
  type PageCommand,
  type PageState,
  INITIAL_PAGE_STATE,
  REPLACING_COMMANDS,
  reducePageState,
} from './views/page-state.js';
import { RunPage } from './views/run-page.js';
import { ViewFlagsContext } from './views/shown-entry.js';
import { TracePage } from './views/trace.js';
import { hasUrlFlag } from './views/url-flag.js';

/** Returns the entry to restore, or null if the address alone says what to show. */
function currentEntry(): HistoryEntry | null {
  const entry = savedEntry() ?? entryOfFileLink(location.hash);
  const embeddedId = embeddedFileId();
  // An entry for other embedded files is from before the page was regenerated.
  const showsEmbedded =
    entry === null
      ? stateFromHash(location.hash) === null
      : entry.file?.id.startsWith(EMBEDDED_ID) && entry.file.id !== embeddedId;
  return embeddedId !== null && showsEmbedded ? entryOfFileLink(`#file=${embeddedId}`) : entry;
}

function initialState(entry: HistoryEntry | null): PageState {
  if (entry !== null) return entry.file === null ? stateFromEntry(entry) : INITIAL_PAGE_STATE;
  return stateFromHash(location.hash) ?? reducePageState(INITIAL_PAGE_STATE, openLesson(1));
}

export function App() {
  const [firstEntry] = useState(currentEntry);
  const [state, apply] = useReducer(reducePageState, firstEntry, initialState);
  const [isPresenting, setPresenting] = usePresenting();
  const [isLabOpen, setLabOpen] = useState(firstEntry?.isLabOpen ?? false);
  const [viewFlags, setViewFlags] = useState<ViewFlags>(firstEntry?.viewFlags ?? {});
  const digitKeyHandler = useRef<(key: number) => void>(() => undefined);
  const flow = lessonFlowOf(state);
  const {
    dispatch: applyAndPlay,
    pause,
    ...autoplay
  } = useAutoplay(state, flow, isPresenting, apply);
  const dispatch = (command: PageCommand): void => {
    if (REPLACING_COMMANDS.includes(command.kind)) keepInHistory();
    applyAndPlay(command);
  };
  // One key or a remote control steps through everything, but a held key stops at a question or an answer.
  const advance = (isKeyRepeat = false): void => {
    if (flow.next === null || (isKeyRepeat && flow.next.isPausePoint)) return;
    pause();
    dispatch(flow.next.command);
  };
  const { loadingLabel, readFiles, reopen } = useFileLoader(firstEntry, (command) => {
    dispatch(command);
    setLabOpen(false);
    if (command.kind !== 'warn') setViewFlags({});
  });
  const restore = (entry: HistoryEntry): void =>
    reopen(entry.file?.id, (opened) =>
      applyAndPlay({ kind: 'restore', state: stateFromEntry(entry, opened) }),
    );
  useLayoutEffect(() => {
    if (firstEntry?.file) restore(firstEntry);
  }, []);
  // This event also follows a change of the hash by the user or by an embedding page.
  useListener('popstate', () => {
    const entry = currentEntry();
    const command = entry === null ? openLink(location.hash) : null;
    setPresenting(hasUrlFlag('present'));
    setLabOpen(entry?.isLabOpen ?? isLabOpen);
    // A link to another lesson keeps the view that the user has chosen.
    setViewFlags(entry?.viewFlags ?? { runView: viewFlags.runView ?? 'Picture' });
    if (entry !== null) restore(entry);
    else if (command !== null) reopen(undefined, () => applyAndPlay(command));
  });
  useHistorySync(loadingLabel === null ? state : null, isLabOpen, viewFlags, isPresenting);
  const onKey = (command: KeyCommand, isKeyRepeat: boolean): void => {
    if (typeof command === 'object') digitKeyHandler.current(command.digit);
    else if (command === 'forward') advance(isKeyRepeat);
    else if (command === 'play') autoplay.toggleAutoplay();
    else if (command === 'present') setPresenting(!isPresenting);
    else if (command === 'lab') setLabOpen(!isLabOpen);
    else if (command === 'help') showHelp(setLabOpen);
    else if (command === 'blank') toggleBlankScreen();
    else if (command === 'leave') (isLabOpen ? setLabOpen : setPresenting)(false);
    else if (isPresenting)
      dispatch(commandWhilePresenting(COMMAND_BY_KEY[command], state, flow, isKeyRepeat));
    else dispatch(COMMAND_BY_KEY[command]);
  };
  useKeyCommands(onKey);
  useFileDrop(readFiles);
  const openFilesView = <OpenLogsView readFiles={readFiles} />;
  const stepControls: StepControls = { ...autoplay, advance };
  const stepping = { cursor: state.cursor, dispatch, stepControls, nextAction: flow.next };
  return (
    <ViewFlagsContext.Provider value={[viewFlags, setViewFlags]}>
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
    </ViewFlagsContext.Provider>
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

/**
 * Loads and checks log files. Checking a long log blocks the page, so the progress notice is
 * painted first.
 */
function useFileLoader(firstEntry: HistoryEntry | null, onLoaded: (command: PageCommand) => void) {
  const [loadingLabel, setLoadingLabel] = useState(firstEntry?.file ? 'your files' : null);
  const awaitedId = useRef<string | undefined>(undefined);
  const load = async (
    fileId: string,
    label: string,
    read: () => Promise<readonly LogFile[]>,
    show: (command: PageCommand) => void,
    isNew = false,
  ): Promise<void> => {
    awaitedId.current = fileId;
    setLoadingLabel(label);
    await afterNextPaint();
    const files = await read();
    const command = await commandToShow(files, fileId);
    // Keeping a rejected file could evict the displayed one.
    if (command.kind !== 'warn') {
      rememberCommand(fileId, command);
      if (isNew) storeFiles(fileId, files);
    }
    if (awaitedId.current !== fileId) return;
    setLoadingLabel(null);
    show(command);
  };
  /** Abandons any loading, and passes on the command that shows the files, if they can be found. */
  const reopen = (fileId: string | undefined, show: (opened?: PageCommand) => void): void => {
    const files = fileId === undefined || commandByFileId.has(fileId) ? null : findFiles(fileId);
    if (files !== null) {
      void load(fileId!, describeFiles(files), () => Promise.resolve(files), show);
      return;
    }
    awaitedId.current = undefined;
    setLoadingLabel(null);
    show(commandByFileId.get(fileId!));
  };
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
    const fileId = Date.now().toString(36);
    const read = (): Promise<LogFile[]> =>
      Promise.all(
        files.map(async (file) => ({
          name: file.name,
          bytes: new Uint8Array(await file.arrayBuffer()),
        })),
      );
    void load(fileId, describeFiles(files), read, onLoaded, true);
  };
  return { loadingLabel, readFiles, reopen };
}

const afterNextPaint = (): Promise<void> =>
  new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve, 20)));
