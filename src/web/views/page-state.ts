/** The whole state of the page, and what each command makes of it. No DOM, no time, no randomness. */
import type { Act } from '../run/act.js';
import { sameAct } from '../run/act.js';
import type { Config } from '../run/config.js';
import { DEFAULT_CONFIG, configFrom, withinLimits } from '../run/config.js';
import type { Reveal } from '../lessons/lesson.js';
import type { Linked } from '../run/link.js';
import type { Origin } from '../run/origin.js';
import type { Run } from '../run/run.js';
import { play, validPrefix, withoutOwnSteps } from '../run/run.js';
import type { LoadedTrace } from '../playback/trace-file.js';
import { nextBreak } from '../run/verdicts.js';

export interface PageState {
  /** Runs of the same cluster that part from each other somewhere; the last acts of one are never lost. */
  readonly branches: readonly Run[];
  readonly branch: number;
  /** So many steps are taken. */
  readonly cursor: number;
  /** The furthest step of this run that was shown. In a lesson what comes after it is not shown before its time. */
  readonly seen: number;
  readonly lesson: number | null;
  /** Where the answer to the question of the lesson is to be seen, once it is shown. */
  readonly reveal: Reveal | null;
  /** Somebody's trace, in place of the run. */
  readonly trace: LoadedTrace | null;
  /** The trace that the run goes on from, and the step at which. */
  readonly left: { readonly trace: LoadedTrace; readonly cursor: number } | null;
  /** What the page has to say about how it came here. */
  readonly notice: string | null;
}

export type Command =
  | { readonly kind: 'go'; readonly to: number }
  | { readonly kind: 'move'; readonly by: number }
  | { readonly kind: 'take'; readonly act: Act }
  | { readonly kind: 'branch'; readonly by: number }
  | { readonly kind: 'nextBreak' }
  | { readonly kind: 'configure'; readonly config: Config }
  | {
      readonly kind: 'open';
      readonly run: Run;
      readonly cursor: number;
      readonly lesson: number | null;
      readonly notice: string | null;
      readonly reveal?: Reveal;
    }
  | { readonly kind: 'load'; readonly trace: LoadedTrace | null }
  /** `acts`: what happens then, if that is known. */
  | { readonly kind: 'goOn'; readonly origin: Origin; readonly acts?: readonly Act[] }
  | { readonly kind: 'goBack' }
  | { readonly kind: 'warn'; readonly notice: string | null }
  | { readonly kind: 'reveal'; readonly reveal: Reveal }
  | { readonly kind: 'clear' };

const MAX_BRANCHES = 20;
const MAX_STEPS = 400;

export const FIRST_STATE: PageState = {
  branches: [{ config: DEFAULT_CONFIG, acts: [] }],
  branch: 0,
  cursor: 0,
  seen: 0,
  lesson: null,
  reveal: null,
  trace: null,
  left: null,
  notice: null,
};

export const runOf = ({ branches, branch }: PageState): Run => branches[branch]!;

export const stateOf = ({
  run,
  cursor,
  lesson = null,
  problem,
}: Omit<Linked, 'lesson'> & { readonly lesson?: number | null }): PageState => ({
  ...FIRST_STATE,
  branches: [run],
  cursor,
  seen: cursor,
  lesson,
  notice: problem,
});

export function update(state: PageState, command: Command): PageState {
  const next = after(state, command);
  const isSame =
    next.lesson === state.lesson && next.branch === state.branch && command.kind !== 'open';
  const seen = Math.max(next.cursor, isSame ? state.seen : 0);
  return next.seen === seen ? next : { ...next, seen };
}

function after(state: PageState, command: Command): PageState {
  const run = runOf(state);
  switch (command.kind) {
    case 'go':
      return { ...state, cursor: within(command.to, state) };
    case 'move':
      return { ...state, cursor: within(state.cursor + command.by, state) };
    case 'take':
      return take(state, command.act);
    case 'branch':
      return toBranch(state, command.by);
    case 'nextBreak':
      return { ...state, cursor: breakAfter(state) ?? state.cursor };
    case 'configure':
      return configure(state, withinLimits(command.config));
    case 'open':
      return open(state, command);
    case 'load':
      return {
        ...state,
        trace: command.trace,
        cursor: command.trace === null ? 0 : (command.trace.wrongAt ?? 0),
        lesson: null,
        reveal: null,
        notice: null,
      };
    case 'goOn':
      return {
        ...FIRST_STATE,
        branches: [validPrefix({ config: configFrom(command.origin), acts: command.acts ?? [] })],
        left: state.trace && { trace: state.trace, cursor: state.cursor },
      };
    case 'goBack':
      return state.left === null ? state : { ...FIRST_STATE, ...state.left };
    case 'warn':
      return { ...state, notice: command.notice };
    case 'reveal':
      return { ...state, reveal: command.reveal };
    case 'clear':
      return {
        ...FIRST_STATE,
        branches: [
          { config: run.config.origin === undefined ? run.config : DEFAULT_CONFIG, acts: [] },
        ],
      };
  }
}

/** The number of steps that can be gone to. */
export const lengthOf = (state: PageState): number =>
  state.trace === null ? runOf(state).acts.length : (state.trace.story?.rows.length ?? 0);

const within = (cursor: number, state: PageState): number =>
  Math.min(lengthOf(state), Math.max(0, cursor));

/** The next step that breaks something, or the first; null if there is none. */
function breakAfter(state: PageState): number | null {
  const { trace, cursor } = state;
  if (trace === null) return nextBreak(play(runOf(state)), cursor);
  const places = (trace.story?.rows ?? []).flatMap(({ breaks }, at) =>
    breaks.length > 0 ? [at + 1] : [],
  );
  return places.find((place) => place > cursor) ?? places[0] ?? null;
}

/** Shows the run; the branches of the same cluster stay. */
function open(
  state: PageState,
  { run, cursor, lesson, notice, reveal }: Extract<Command, { kind: 'open' }>,
): PageState {
  const isSame = JSON.stringify(runOf(state).config) === JSON.stringify(run.config);
  const kept = isSame
    ? state.branches
        .filter(
          ({ acts }) =>
            acts.length > 0 &&
            !(
              acts.length === run.acts.length && sharedLength(run, { ...run, acts }) === acts.length
            ),
        )
        .slice(1 - MAX_BRANCHES)
    : [];
  // The same object is played and told once.
  const config = isSame ? runOf(state).config : run.config;
  return {
    ...FIRST_STATE,
    branches: [...kept, { ...run, config }],
    branch: kept.length,
    cursor,
    lesson,
    reveal: reveal ?? null,
    left: config.origin === undefined ? null : state.left,
    notice,
  };
}

const sharedLength = (one: Run, other: Run): number => {
  const parts = one.acts.findIndex(
    (act, at) => other.acts[at] === undefined || !sameAct(act, other.acts[at]),
  );
  return parts < 0 ? one.acts.length : parts;
};

/** Takes an act at the cursor: goes on along a branch that does the same, or begins one. */
function take(state: PageState, act: Act): PageState {
  if (state.trace !== null) return state;
  const { branches, branch, cursor } = state;
  const run = runOf(state);
  const acts = [...run.acts.slice(0, cursor), act];
  if (acts.length > MAX_STEPS)
    return { ...state, notice: `A run on this page has at most ${MAX_STEPS} steps.` };
  const longer = { ...run, acts };
  const order = [branch, ...branches.keys()];
  const same = order.find((index) => sharedLength(longer, branches[index]!) === acts.length);
  if (same !== undefined) return { ...state, branch: same, cursor: acts.length };
  if (cursor === run.acts.length)
    return {
      ...state,
      branches: branches.map((other, index) => (index === branch ? longer : other)),
      cursor: acts.length,
    };
  const kept = branches.slice(-(MAX_BRANCHES - 1));
  return { ...state, branches: [...kept, longer], branch: kept.length, cursor: acts.length };
}

/** To the next branch: at the same step if both have it, or else where they part. */
function toBranch(state: PageState, by: number): PageState {
  const { branches, branch, cursor } = state;
  const next = (branch + by + branches.length) % branches.length;
  if (next === branch) return state;
  const shared = sharedLength(branches[branch]!, branches[next]!);
  return {
    ...state,
    branch: next,
    cursor: cursor <= shared ? cursor : Math.min(shared + 1, branches[next]!.acts.length),
  };
}

/** Another cluster: as much of the run as is possible in it is kept. */
function configure(state: PageState, config: Config): PageState {
  const asked = withoutOwnSteps({ config, acts: runOf(state).acts });
  const { acts } = asked;
  const run = validPrefix(asked);
  const { stopped } = play(asked);
  const notice =
    stopped === null
      ? null
      : `In this cluster step ${stopped.at + 1} of the run cannot be taken (${stopped.why}); the ${acts.length - stopped.at} steps from there on were left out.`;
  return {
    ...FIRST_STATE,
    branches: [run],
    cursor: Math.min(state.cursor, run.acts.length),
    lesson: state.lesson,
    reveal: state.reveal,
    notice,
  };
}
