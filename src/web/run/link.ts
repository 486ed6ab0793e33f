/**
 * Encodes a run in a readable URL hash with a state checksum, as in
 * `#cluster=3,2,3,2&mutants=A1&run=prepare1,prepare1~a1&at=1&state=0123abcd`.
 */

import type { Cluster } from '../../../model/synod.js';
import { hashText } from '../../base/hash-text.js';
import {
  type ClusterConfig,
  type QuorumChoice,
  DEFAULT_CONFIG,
  normalizeConfig,
} from './config.js';
import { type RunAction, parseRunAction, serializeRunAction } from './run-action.js';
import { type Run, MAX_STEPS, clusterAt, executeRun, validPrefix } from './run.js';

/** The run and the current step, as decoded from a shared URL. */
export interface ParsedLink {
  readonly run: Run;
  readonly cursor: number;
  /** The number of the lesson that the run belongs to. */
  readonly lesson?: number;
  /**
   * A warning for the user if the run in the URL could not be reproduced exactly, and otherwise
   * null.
   */
  readonly problem: string | null;
}

/**
 * Returns a checksum of a state, which detects links made with another version of the model. It is
 * 32-bit FNV-1a in hexadecimal and is not cryptographic.
 */
export function stateChecksum(cluster: Cluster): string {
  return hashText(JSON.stringify(cluster)).toString(16).padStart(8, '0');
}

export function writeLink({ config, actions }: Run, cursor: number, lesson?: number): string {
  const { acceptors, leaders, ballots, values, quorums, mutants, isRegister, slots } = config;
  const { steps, start } = executeRun({ config, actions });
  return [
    ...(lesson === undefined ? [] : [`lesson=${lesson}`]),
    `cluster=${[acceptors, leaders, ballots, values].join(',')}`,
    ...(isRegister ? ['register'] : []),
    ...(slots === undefined ? [] : [`slots=${slots}`]),
    ...(quorums === 'majority' ? [] : [`quorums=${quorums.join(',')}`]),
    ...(mutants.length === 0 ? [] : [`mutants=${mutants.join(',')}`]),
    ...(actions.length === 0 ? [] : [`run=${actions.map(serializeRunAction).join(',')}`]),
    ...(cursor === actions.length ? [] : [`at=${cursor}`]),
    `state=${stateChecksum(clusterAt({ start, steps }, steps.length))}`,
  ].join('&');
}

const parseNumbers = (text: string): number[] => text.split(',').map(Number);

function parseConfig(fields: URLSearchParams): ClusterConfig {
  const [acceptors, leaders, ballots, values] = parseNumbers(fields.get('cluster') ?? '');
  const sizes = parseNumbers(fields.get('quorums') ?? '');
  const quorums: QuorumChoice = sizes.length === 2 ? [sizes[0]!, sizes[1]!] : 'majority';
  const mutants = (fields.get('mutants') ?? '').split(',').filter((id) => id !== '');
  return normalizeConfig({
    ...DEFAULT_CONFIG,
    ...(values !== undefined && {
      acceptors: acceptors!,
      leaders: leaders!,
      ballots: ballots!,
      values,
    }),
    quorums,
    mutants,
    ...(fields.has('register') && { isRegister: true }),
    ...(fields.has('slots') && { slots: Number(fields.get('slots')) }),
  });
}

/**
 * Parses the steps encoded in a URL. Parsing stops at the first step that is invalid or exceeds the
 * step limit, and that step's text is returned as `unparsed`.
 */
function parseSteps(text: string): {
  readonly actions: RunAction[];
  readonly unparsed: string | null;
} {
  const actions: RunAction[] = [];
  for (const token of text === '' ? [] : text.split(',')) {
    const runAction = parseRunAction(token);
    if (runAction === null || actions.length === MAX_STEPS) return { actions, unparsed: token };
    actions.push(runAction);
  }
  return { actions, unparsed: null };
}

/**
 * Parses a URL hash, keeping the longest valid prefix of its run. Returns null if the hash encodes
 * no run.
 */
export function readLink(hash: string): ParsedLink | null {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  if (!fields.has('cluster') && !fields.has('run')) return null;
  const { actions, unparsed } = parseSteps(fields.get('run') ?? '');
  const requestedRun: Run = { config: parseConfig(fields), actions };
  const { invalidStep, steps, start } = executeRun(requestedRun);
  const run = validPrefix(requestedRun);
  const requestedCursor = Number(fields.get('at') ?? run.actions.length);
  const cursor =
    Number.isInteger(requestedCursor) &&
    requestedCursor >= 0 &&
    requestedCursor <= run.actions.length
      ? requestedCursor
      : run.actions.length;
  const lesson = Number(fields.get('lesson') ?? 'none');
  return {
    run,
    cursor,
    ...(Number.isInteger(lesson) && { lesson }),
    problem: describeLinkProblem(
      fields,
      run,
      unparsed,
      invalidStep,
      stateChecksum(clusterAt({ start, steps }, steps.length)),
    ),
  };
}

function describeLinkProblem(
  fields: URLSearchParams,
  { actions }: Run,
  unparsedToken: string | null,
  invalidStep: ReturnType<typeof executeRun>['invalidStep'],
  checksum: string,
): string | null {
  const shownSentence =
    actions.length === 0
      ? 'No steps are shown.'
      : `The first ${actions.length === 1 ? 'step is' : `${actions.length} steps are`} shown.`;
  if (invalidStep !== null)
    return (
      `This link's run is invalid: step ${invalidStep.stepIndex + 1} cannot be taken ` +
      `(${invalidStep.reason}). ${shownSentence}`
    );
  if (unparsedToken !== null)
    return (
      `The page cannot read step ${actions.length + 1} of this link ` +
      `(${JSON.stringify(unparsedToken.slice(0, 40))}). ${shownSentence}`
    );
  const expectedChecksum = fields.get('state');
  if (expectedChecksum !== null && expectedChecksum !== checksum)
    return (
      "This link's run now ends in a different state than when the link was saved. All its " +
      'steps are still valid and are shown.'
    );
  return null;
}
