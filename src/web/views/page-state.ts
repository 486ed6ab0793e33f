/**
 * The complete state of the page and its reducer. The reducer is pure: it uses no DOM, clock or
 * randomness.
 */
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
  /**
   * Alternative runs of the same cluster. Taking a different step adds a branch instead of
   * discarding later steps.
   */
  readonly branches: readonly Run[];
  readonly branch: number;
  /** The number of steps taken in the current run or trace. */
  readonly cursor: number;
  /** The furthest step of this run that has been shown. A lesson hides the steps after it. */
  readonly seen: number;
  readonly lesson: number | null;
  /** The cell that shows the lesson's answer, or null until the answer is revealed. */
  readonly reveal: Reveal | null;
  /** The loaded trace, which is shown instead of the run. */
  readonly trace: LoadedTrace | null;
  /**
   * The trace and step that the current run continues from, so that the user can return to them.
   */
  readonly left: { readonly trace: LoadedTrace; readonly cursor: number } | null;
  /** A message for the user, such as a problem with a link or file. */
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
  /** Continues from a trace with a run of the model. `actions` optionally supplies its steps. */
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
  const nextState = applyCommand(state, command);
  const isSameRun =
    nextState.lesson === state.lesson &&
    nextState.branch === state.branch &&
    command.kind !== 'open';
  const furthestStep = Math.max(nextState.cursor, isSameRun ? state.seen : 0);
  return nextState.seen === furthestStep ? nextState : { ...nextState, seen: furthestStep };
}

function applyCommand(state: PageState, command: Command): PageState {
  const run = runOf(state);
  switch (command.kind) {
    case 'go':
      return { ...state, cursor: clampCursor(command.to, state) };
    case 'move':
      return { ...state, cursor: clampCursor(state.cursor + command.by, state) };
    case 'take':
      return takeStep(state, command.act);
    case 'branch':
      return switchBranch(state, command.by);
    case 'nextBreak':
      return { ...state, cursor: nextViolation(state) ?? state.cursor };
    case 'configure':
      return configure(state, withinLimits(command.config));
    case 'open':
      return openRun(state, command);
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

/** Returns the number of steps in the current run or trace. */
export const lengthOf = (state: PageState): number =>
  state.trace === null ? runOf(state).acts.length : (state.trace.story?.rows.length ?? 0);

const clampCursor = (cursor: number, state: PageState): number =>
  Math.min(lengthOf(state), Math.max(0, cursor));

/** Returns the next step with a violation, wrapping around, or null if there is none. */
function nextViolation(state: PageState): number | null {
  const { trace, cursor } = state;
  if (trace === null) return nextBreak(play(runOf(state)), cursor);
  const violationSteps = (trace.story?.rows ?? []).flatMap(({ breaks }, index) =>
    breaks.length > 0 ? [index + 1] : [],
  );
  return violationSteps.find((step) => step > cursor) ?? violationSteps[0] ?? null;
}

/** Opens a run. If its configuration is unchanged, the existing branches are kept. */
function openRun(
  state: PageState,
  { run, cursor, lesson, notice, reveal }: Extract<Command, { kind: 'open' }>,
): PageState {
  const isSameConfig = JSON.stringify(runOf(state).config) === JSON.stringify(run.config);
  const keptBranches = isSameConfig
    ? state.branches
        .filter(
          ({ acts }) =>
            acts.length > 0 &&
            !(
              acts.length === run.acts.length &&
              commonPrefixLength(run, { ...run, acts }) === acts.length
            ),
        )
        .slice(1 - MAX_BRANCHES)
    : [];
  // Reuse the existing configuration object, because the protocol is cached by its identity.
  const config = isSameConfig ? runOf(state).config : run.config;
  return {
    ...FIRST_STATE,
    branches: [...keptBranches, { ...run, config }],
    branch: keptBranches.length,
    cursor,
    lesson,
    reveal: reveal ?? null,
    left: config.origin === undefined ? null : state.left,
    notice,
  };
}

const commonPrefixLength = (a: Run, b: Run): number => {
  const firstDifference = a.acts.findIndex(
    (runAction, index) => b.acts[index] === undefined || !sameAct(runAction, b.acts[index]),
  );
  return firstDifference < 0 ? a.acts.length : firstDifference;
};

/**
 * Takes a step at the cursor. It follows a branch that has the same step, extends the current run,
 * or starts a new branch.
 */
function takeStep(state: PageState, runAction: Act): PageState {
  if (state.trace !== null) return state;
  const { branches, branch, cursor } = state;
  const run = runOf(state);
  const acts = [...run.acts.slice(0, cursor), runAction];
  if (acts.length > MAX_STEPS)
    return { ...state, notice: `A run on this page has at most ${MAX_STEPS} steps.` };
  const extendedRun = { ...run, acts };
  const searchOrder = [branch, ...branches.keys()];
  const matchingBranch = searchOrder.find(
    (index) => commonPrefixLength(extendedRun, branches[index]!) === acts.length,
  );
  if (matchingBranch !== undefined)
    return { ...state, branch: matchingBranch, cursor: acts.length };
  if (cursor === run.acts.length)
    return {
      ...state,
      branches: branches.map((existingRun, index) =>
        index === branch ? extendedRun : existingRun,
      ),
      cursor: acts.length,
    };
  const keptBranches = branches.slice(-(MAX_BRANCHES - 1));
  return {
    ...state,
    branches: [...keptBranches, extendedRun],
    branch: keptBranches.length,
    cursor: acts.length,
  };
}

/**
 * Switches to another branch. The cursor stays if it is within the shared prefix, and otherwise
 * moves to the first step that differs.
 */
function switchBranch(state: PageState, offset: number): PageState {
  const { branches, branch, cursor } = state;
  const nextBranch = (branch + offset + branches.length) % branches.length;
  if (nextBranch === branch) return state;
  const sharedSteps = commonPrefixLength(branches[branch]!, branches[nextBranch]!);
  return {
    ...state,
    branch: nextBranch,
    cursor:
      cursor <= sharedSteps ? cursor : Math.min(sharedSteps + 1, branches[nextBranch]!.acts.length),
  };
}

/** Changes the cluster configuration, keeping the prefix of the run that is still valid. */
function configure(state: PageState, config: Config): PageState {
  const requestedRun = withoutOwnSteps({ config, acts: runOf(state).acts });
  const { acts } = requestedRun;
  const run = validPrefix(requestedRun);
  const { stopped } = play(requestedRun);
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
