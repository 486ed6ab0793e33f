/**
 * The complete state of the page and its reducer. The reducer is pure: it uses no DOM, clock or
 * randomness.
 */

import type { AnswerCell, AnswerOption } from '../lessons/lesson.js';
import type { PlaybackRow } from '../playback/playback.js';
import type { LoadedTrace } from '../playback/trace-file.js';
import {
  type ClusterConfig,
  DEFAULT_CONFIG,
  configFromOrigin,
  normalizeConfig,
} from '../run/config.js';
import type { ParsedLink } from '../run/link.js';
import type { TraceOrigin } from '../run/origin.js';
import { type RunAction, isSameRunAction } from '../run/run-action.js';
import {
  type Run,
  MAX_STEPS,
  executeRun,
  validPrefix,
  withStep,
  withoutUnsupportedSteps,
} from '../run/run.js';
import { nextViolationStep } from '../run/verdicts.js';
import type { GeneralRuns } from './general-run.js';

export interface PageState {
  /**
   * Alternative runs of the same cluster. If the user goes back and takes a different step, a new
   * branch is added and the old run is kept.
   */
  readonly branches: readonly Run[];
  readonly branch: number;
  /** The number of ballots that the cluster was opened or configured with, before steps added more. */
  readonly configuredBallots: number;
  /** The number of steps taken in the current run or trace. */
  readonly cursor: number;
  /**
   * The furthest step of the current run that the user has seen. A lesson hides all later steps.
   */
  readonly furthestStep: number;
  readonly lesson: number | null;
  /**
   * The ballot table cell that illustrates the lesson's answer, or null until the answer is
   * revealed.
   */
  readonly answerCell: AnswerCell | null;
  /** The answer whose button opened the current run, or null. */
  readonly pickedAnswer: AnswerOption | null;
  /**
   * The trace that the user has loaded, or null. While a trace is loaded, the page shows it instead
   * of the model run.
   */
  readonly trace: LoadedTrace | null;
  /**
   * The loaded trace and the step from which the current model run continues, so that the user can
   * return there. It is null if the run does not continue from a trace.
   */
  readonly sourceTrace: { readonly trace: LoadedTrace; readonly cursor: number } | null;
  /** The runs of the user's model or cluster, or null. The page shows them instead of a Paxos run. */
  readonly model: GeneralRuns | null;
  /** Names the files that were opened last, so that a history entry can refer to them. */
  readonly fileId: string | null;
  /** The Playground as the user left it, while the page shows something else. */
  readonly playground: PageState | null;
  /** A message for the user, such as a problem with a link or file. */
  readonly notice: string | null;
}

export type PageCommand =
  | { readonly kind: 'go'; readonly to: number }
  | { readonly kind: 'move'; readonly by: number }
  | { readonly kind: 'take'; readonly action: RunAction }
  | { readonly kind: 'branch'; readonly by: number }
  | { readonly kind: 'nextBreak' }
  | { readonly kind: 'configure'; readonly config: ClusterConfig }
  | {
      readonly kind: 'open';
      readonly run: Run;
      readonly cursor: number;
      readonly lesson: number | null;
      readonly notice: string | null;
      readonly answerCell?: AnswerCell;
      readonly pickedAnswer?: AnswerOption;
      /** The URL hash, if the run comes from one. */
      readonly link?: string;
    }
  | { readonly kind: 'load'; readonly trace: LoadedTrace | null; readonly fileId?: string }
  | { readonly kind: 'loadModel'; readonly model: GeneralRuns; readonly fileId?: string }
  /**
   * Starts a model run from a state of the loaded trace. `actions` optionally supplies the run's
   * steps.
   */
  | { readonly kind: 'goOn'; readonly origin: TraceOrigin; readonly actions?: readonly RunAction[] }
  | { readonly kind: 'goBack' }
  | { readonly kind: 'warn'; readonly notice: string | null }
  | { readonly kind: 'reveal'; readonly answerCell: AnswerCell }
  | { readonly kind: 'restore'; readonly state: PageState }
  | { readonly kind: 'clear' };

const MAX_BRANCHES = 20;

export const INITIAL_PAGE_STATE: PageState = {
  branches: [{ config: DEFAULT_CONFIG, actions: [] }],
  branch: 0,
  configuredBallots: DEFAULT_CONFIG.ballots,
  cursor: 0,
  furthestStep: 0,
  lesson: null,
  answerCell: null,
  pickedAnswer: null,
  trace: null,
  sourceTrace: null,
  model: null,
  fileId: null,
  playground: null,
  notice: null,
};

export const currentRun = ({ branches, branch }: PageState): Run => branches[branch]!;

/** True if the page shows a run of the model outside any lesson. */
export const isPlayground = ({ lesson, trace, model }: PageState): boolean =>
  lesson === null && trace === null && model === null;

/** True in the Playground, unless its run continues from a trace. */
export const isOwnPlayground = (state: PageState): boolean =>
  isPlayground(state) && currentRun(state).config.origin === undefined;

export const stateFromLink = ({
  run,
  cursor,
  lesson = null,
  problem,
}: Omit<ParsedLink, 'lesson'> & { readonly lesson?: number | null }): PageState => ({
  ...INITIAL_PAGE_STATE,
  branches: [run],
  configuredBallots: run.config.ballots,
  cursor,
  furthestStep: cursor,
  lesson,
  notice: problem,
});

export function reducePageState(state: PageState, command: PageCommand): PageState {
  const nextState = applyCommand(state, command);
  if (nextState === state) return state;
  const leftPlayground =
    isOwnPlayground(state) && state !== INITIAL_PAGE_STATE ? state : state.playground;
  const playground = isOwnPlayground(nextState) ? null : (leftPlayground ?? nextState.playground);
  if (command.kind === 'restore') return { ...nextState, playground };
  const isSameRun =
    nextState.lesson === state.lesson &&
    nextState.branch === state.branch &&
    command.kind !== 'open';
  return {
    ...nextState,
    furthestStep: Math.max(nextState.cursor, isSameRun ? state.furthestStep : 0),
    fileId: ('fileId' in command ? command.fileId : undefined) ?? state.fileId,
    playground,
  };
}

/** Lists the commands that replace the screen. Each adds a history entry, so Back undoes it. */
export const REPLACING_COMMANDS: readonly PageCommand['kind'][] = [
  'open',
  'configure',
  'clear',
  'load',
  'loadModel',
  'goOn',
  'goBack',
  'restore',
];

function applyCommand(state: PageState, command: PageCommand): PageState {
  switch (command.kind) {
    case 'go':
      return { ...state, cursor: clampCursor(command.to, state) };
    case 'move':
      return { ...state, cursor: clampCursor(state.cursor + command.by, state) };
    case 'take':
      return state.trace === null ? takeStep({ ...state, notice: null }, command.action) : state;
    case 'branch':
      return switchBranch(state, command.by);
    case 'nextBreak':
      return { ...state, cursor: nextViolation(state) ?? state.cursor };
    case 'configure':
      return configure(state, normalizeConfig(command.config));
    case 'open':
      return openRun(state, command);
    case 'load':
      return {
        ...(state.sourceTrace === null ? state : INITIAL_PAGE_STATE),
        trace: command.trace,
        model: null,
        cursor: command.trace === null ? 0 : (command.trace.firstViolationStep ?? 0),
        lesson: null,
        answerCell: null,
        pickedAnswer: null,
        notice: null,
      };
    case 'loadModel':
      return {
        ...INITIAL_PAGE_STATE,
        model: command.model,
        cursor: command.model.runs[command.model.selectedIndex]!.openingStep,
      };
    case 'goOn':
      return {
        ...INITIAL_PAGE_STATE,
        branches: [
          validPrefix({ config: configFromOrigin(command.origin), actions: command.actions ?? [] }),
        ],
        sourceTrace: state.trace && { trace: state.trace, cursor: state.cursor },
      };
    case 'goBack':
      return state.sourceTrace === null ? state : { ...INITIAL_PAGE_STATE, ...state.sourceTrace };
    case 'warn':
      return { ...state, notice: command.notice };
    case 'reveal':
      return { ...state, answerCell: command.answerCell };
    case 'restore':
      return command.state;
    case 'clear':
      return startOver(state);
  }
}

/** Drops the ballots that a run has added, through all of which Play would otherwise go. */
function startOver(state: PageState): PageState {
  const { config } = currentRun(state);
  if (config.origin !== undefined) return INITIAL_PAGE_STATE;
  const { configuredBallots } = state;
  const fresh = normalizeConfig({ ...config, ballots: configuredBallots });
  return { ...INITIAL_PAGE_STATE, branches: [{ config: fresh, actions: [] }], configuredBallots };
}

/** Returns the steps of the opened file, or undefined if the page shows a run of its own. */
const rowsOfFile = ({ trace, model }: PageState): readonly PlaybackRow[] | undefined =>
  trace === null
    ? model?.runs[model.selectedIndex]!.rows
    : ((trace.playback ?? trace.eventSteps)?.rows ?? []);

/** Returns the number of steps in the current run or trace. */
export const stepCountOf = (state: PageState): number =>
  (rowsOfFile(state) ?? currentRun(state).actions).length;

const clampCursor = (cursor: number, state: PageState): number =>
  Math.min(stepCountOf(state), Math.max(0, cursor));

/** Returns the next step with a violation, wrapping around, or null if there is none. */
function nextViolation(state: PageState): number | null {
  const { cursor } = state;
  const rows = rowsOfFile(state);
  if (rows === undefined) return nextViolationStep(executeRun(currentRun(state)), cursor);
  const violationSteps = rows.flatMap(({ violations }, index) =>
    violations.length > 0 ? [index + 1] : [],
  );
  return violationSteps.find((step) => step > cursor) ?? violationSteps[0] ?? null;
}

/**
 * Opens a run. If the run has the same cluster configuration as the current run, the existing
 * alternative runs are kept as branches, unless the run comes from a link.
 */
function openRun(state: PageState, command: Extract<PageCommand, { kind: 'open' }>): PageState {
  const { run, cursor, lesson, notice, answerCell, pickedAnswer, link } = command;
  const isSameConfig = JSON.stringify(currentRun(state).config) === JSON.stringify(run.config);
  const retainedBranches =
    isSameConfig && link === undefined
      ? state.branches
          .filter(
            ({ actions }) =>
              actions.length > 0 &&
              !(
                actions.length === run.actions.length &&
                commonPrefixLength(run, { ...run, actions }) === actions.length
              ),
          )
          .slice(1 - MAX_BRANCHES)
      : [];
  // Reuse the existing configuration object, because the protocol cache is keyed by that object's
  // identity.
  const config = isSameConfig ? currentRun(state).config : run.config;
  return {
    ...INITIAL_PAGE_STATE,
    branches: [...retainedBranches, { ...run, config }],
    branch: retainedBranches.length,
    configuredBallots: config.ballots,
    cursor,
    lesson,
    answerCell: answerCell ?? null,
    pickedAnswer: pickedAnswer ?? null,
    sourceTrace: config.origin === undefined ? null : state.sourceTrace,
    notice,
  };
}

const commonPrefixLength = (a: Run, b: Run): number => {
  const firstDifferenceIndex = a.actions.findIndex(
    (runAction, index) =>
      b.actions[index] === undefined || !isSameRunAction(runAction, b.actions[index]),
  );
  return firstDifferenceIndex < 0 ? a.actions.length : firstDifferenceIndex;
};

/**
 * Takes a step from the current position. If a stored run already continues with that step, the
 * page switches to that run. Otherwise the step extends the current run or starts a new branch.
 */
function takeStep(state: PageState, runAction: RunAction): PageState {
  const { branches, branch, cursor } = state;
  const run = currentRun(state);
  const extendedRun = withStep({ ...run, actions: run.actions.slice(0, cursor) }, runAction);
  const { actions } = extendedRun;
  if (actions.length > MAX_STEPS)
    return { ...state, notice: `A run on this page can have at most ${MAX_STEPS} steps.` };
  const searchOrder = [branch, ...branches.keys()];
  const matchingBranch = searchOrder.find(
    (index) => commonPrefixLength(extendedRun, branches[index]!) === actions.length,
  );
  if (matchingBranch !== undefined)
    return { ...state, branch: matchingBranch, cursor: actions.length };
  if (cursor === run.actions.length)
    return {
      ...state,
      branches: branches.map((existingRun, index) =>
        index === branch ? extendedRun : existingRun,
      ),
      cursor: actions.length,
    };
  const retainedBranches = branches.slice(-(MAX_BRANCHES - 1));
  return {
    ...state,
    branches: [...retainedBranches, extendedRun],
    branch: retainedBranches.length,
    cursor: actions.length,
  };
}

/**
 * Switches to another of the stored alternative runs. The current step is kept if both runs are
 * identical up to that step. Otherwise the page moves to the first step at which the runs differ.
 */
function switchBranch(state: PageState, offset: number): PageState {
  const { branches, branch, cursor } = state;
  const nextBranch = (branch + offset + branches.length) % branches.length;
  if (nextBranch === branch) return state;
  const sharedStepCount = commonPrefixLength(branches[branch]!, branches[nextBranch]!);
  return {
    ...state,
    branch: nextBranch,
    pickedAnswer: null,
    cursor:
      cursor <= sharedStepCount
        ? cursor
        : Math.min(sharedStepCount + 1, branches[nextBranch]!.actions.length),
  };
}

/** Changes the cluster configuration, keeping the prefix of the run that is still valid. */
function configure(state: PageState, config: ClusterConfig): PageState {
  const requestedRun = withoutUnsupportedSteps({ config, actions: currentRun(state).actions });
  const run = validPrefix(requestedRun);
  const { invalidStep } = executeRun(requestedRun);
  const notice =
    invalidStep === null
      ? null
      : `Step ${invalidStep.stepIndex + 1} is no longer possible (${invalidStep.reason}). ` +
        'The run now ends before that step.';
  return {
    ...INITIAL_PAGE_STATE,
    branches: [run],
    configuredBallots:
      config.ballots === currentRun(state).config.ballots
        ? state.configuredBallots
        : config.ballots,
    cursor: Math.min(state.cursor, run.actions.length),
    lesson: state.lesson,
    answerCell: state.answerCell,
    notice,
  };
}
