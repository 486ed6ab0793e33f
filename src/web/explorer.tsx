/**
 * The teaching page, `paxcheck web`: a picture of its state, and commands that make the next state. It runs the model, the engine and
 * the checker in the browser, and is built into one file.
 *
 * Below it, from the ground up: `run` (a run of the model, and what can be done next), `story` (a run or somebody's trace, told row by
 * row), `lessons`, `diagram` (the story as a picture), `views` (the stage) and `lab` (what has no place on it). main.tsx starts the page
 * and its worker; schema.ts and left-out.ts stand in for what is too large for it.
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

/** Logs that came with the page. */
export type Given = readonly LogFile[];

const firstState = (given: Given | null) =>
  given === null
    ? (stateOfAddress(location.hash) ?? update(FIRST_STATE, openLesson(1)))
    : FIRST_STATE;

export function Explorer({ given }: { readonly given: Given | null }) {
  const [state, dispatch] = useReducer(update, given, firstState);
  const [isPresenting, present] = usePresenting();
  const [isLab, openLab] = useState(false);
  const [isTrying, tryOut] = useState(false);
  const filterBox = useRef<HTMLInputElement>(null);
  const keys = useRef<(key: number) => void>(() => undefined);
  const flow = flowOf(state);
  const [isPlaying, play] = usePlaying(state, flow, dispatch);
  const { reading, read } = useReading(given, (command) => {
    dispatch(command);
    openLab(false);
  });
  const onKey = (command: KeyCommand, isHeld: boolean): void => {
    if (typeof command === 'object') keys.current(command.take);
    else if (command === 'forward') forward(flow, isHeld, dispatch);
    else if (command === 'play') play(!isPlaying);
    else if (command === 'present') present(!isPresenting);
    else if (command === 'lab') openLab(!isLab);
    else if (command === 'help') showHelp(openLab);
    else if (command === 'blank') blank();
    else if (command === 'leave') (isLab ? openLab : present)(false);
    else if (command === 'filter') filterBox.current?.focus();
    else dispatch(COMMANDS[command]);
  };
  useAddress(state, flow, isPresenting, (hash) => {
    const asked = stateOfAddress(hash);
    present(isLinked('present', hash));
    if (asked !== null)
      dispatch({
        kind: 'open',
        run: runOf(asked),
        cursor: asked.cursor,
        lesson: asked.lesson,
        notice: asked.notice,
      });
  });
  useKeys(onKey);
  useDrop((files) => read(files));
  const open = <OpenView read={read} />;
  const step = {
    forward: () => forward(flow, false, dispatch),
    isPlaying,
    play: () => play(!isPlaying),
  };
  return (
    <>
      <Header
        state={state}
        dispatch={dispatch}
        isTrying={isTrying}
        tryOut={tryOut}
        present={() => present(true)}
        isLab={isLab}
        openLab={openLab}
      />
      <main class="stage">
        {state.trace === null ? (
          <Stage
            state={state}
            dispatch={dispatch}
            flow={flow}
            isTrying={isTrying}
            step={step}
            filterBox={filterBox}
            keys={keys}
          />
        ) : (
          <TracePage
            key={state.trace.result}
            trace={state.trace}
            cursor={state.cursor}
            dispatch={dispatch}
            step={step}
            next={flow.next}
          >
            {open}
          </TracePage>
        )}
      </main>
      {isLab && state.trace === null && (
        <Lab
          state={state}
          dispatch={dispatch}
          isHiding={flow.isHiding}
          close={() => openLab(false)}
        >
          {open}
        </Lab>
      )}
      {reading !== null && (
        <p class="notice" role="status">
          Reading and checking {reading} …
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

/** The keys are the last thing in the lab. */
function showHelp(openLab: (isLab: boolean) => void): void {
  openLab(true);
  void painted().then(() => document.querySelector('.help')?.scrollIntoView());
}

/** One way forward through everything: for a remote control, and for whoever wants to press one button. A key that is held down stops where there is something to think about. */
function forward({ next }: Flow, isHeld: boolean, dispatch: (command: Command) => void): void {
  if (next !== null && !(isHeld && next.isStop)) dispatch(next.command);
}

const COMMANDS: Readonly<
  Record<'back' | 'first' | 'last' | 'branchBefore' | 'branchAfter' | 'nextBreak', Command>
> = {
  back: { kind: 'move', by: -1 },
  first: { kind: 'go', to: 0 },
  last: { kind: 'go', to: Infinity },
  branchBefore: { kind: 'branch', by: -1 },
  branchAfter: { kind: 'branch', by: 1 },
  nextBreak: { kind: 'nextBreak' },
} satisfies Partial<Record<Extract<KeyCommand, string>, Command>>;

/** More would fill the memory of a browser tab. */
const MAX_BYTES = 256 * 2 ** 20;

const namesOf = (files: readonly { readonly name: string }[]): string =>
  files.length > 3 ? `${files.length} files` : files.map(({ name }) => name).join(', ');

/** Files are read and checked after the page has said so: of a long log this takes a while, in which the page stands still. */
function useReading(given: Given | null, done: (command: Command) => void) {
  const [reading, setReading] = useState<string | null>(given && namesOf(given));
  const load = async (files: () => Promise<Given>): Promise<void> => {
    await painted();
    const loaded = await loadLogs(await files());
    setReading(null);
    done(
      loaded.kind === 'loaded'
        ? { kind: 'load', trace: loaded.trace }
        : { kind: 'warn', notice: loaded.message },
    );
  };
  useEffect(() => {
    if (given !== null) void load(() => Promise.resolve(given));
  }, []);
  const read = (files: readonly File[]): void => {
    const bytes = files.reduce((sum, { size }) => sum + size, 0);
    if (files.length === 0) return;
    if (bytes > MAX_BYTES) {
      done({
        kind: 'warn',
        notice: `${namesOf(files)}: ${bytes} bytes; at most ${MAX_BYTES} fit here. paxcheck check reads logs of any length.`,
      });
      return;
    }
    setReading(namesOf(files));
    void load(() =>
      Promise.all(
        files.map(async (file) => ({
          name: file.name,
          bytes: new Uint8Array(await file.arrayBuffer()),
        })),
      ),
    );
  };
  return { reading, read };
}

const painted = (): Promise<void> =>
  new Promise((done) => requestAnimationFrame(() => setTimeout(done, 20)));
