/**
 * Encodes a run in a readable URL hash with a state checksum, as in
 * `#cluster=3,2,3,2&mutants=A1&run=prepare1,prepare1~a1&at=1&state=0123abcd`.
 */
import type { Cluster } from '../../../model/synod.js';
import type { Act } from './act.js';
import { readAct, writeAct } from './act.js';
import type { Config, QuorumChoice } from './config.js';
import { DEFAULT_CONFIG, withinLimits } from './config.js';
import type { Run } from './run.js';
import { clusterAt, play, validPrefix } from './run.js';

/** The run and position that a link encodes. */
export interface Linked {
  readonly run: Run;
  readonly cursor: number;
  /** The number of the lesson that the run belongs to. */
  readonly lesson?: number;
  /** A message for the user if the link could not be reproduced exactly. */
  readonly problem: string | null;
}

/**
 * Returns a checksum of a state, which detects links made with another version of the model. It is
 * 32-bit FNV-1a in hexadecimal and is not cryptographic.
 */
export function digestOf(cluster: Cluster): string {
  let hash = 0x811c9dc5;
  const text = JSON.stringify(cluster);
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, '0');
}

/** The maximum number of steps read from a link, because browsers truncate long URLs. */
const MAX_LINK_STEPS = 400;

export function writeLink({ config, acts }: Run, cursor: number, lesson?: number): string {
  const { acceptors, leaders, ballots, values, quorums, mutants, isRegister, slots } = config;
  const { steps, start } = play({ config, acts });
  return [
    ...(lesson === undefined ? [] : [`lesson=${lesson}`]),
    `cluster=${[acceptors, leaders, ballots, values].join(',')}`,
    ...(isRegister ? ['register'] : []),
    ...(slots === undefined ? [] : [`slots=${slots}`]),
    ...(quorums === 'majority' ? [] : [`quorums=${quorums.join(',')}`]),
    ...(mutants.length === 0 ? [] : [`mutants=${mutants.join(',')}`]),
    ...(acts.length === 0 ? [] : [`run=${acts.map(writeAct).join(',')}`]),
    ...(cursor === acts.length ? [] : [`at=${cursor}`]),
    `state=${digestOf(clusterAt({ start, steps }, steps.length))}`,
  ].join('&');
}

const parseNumbers = (text: string): number[] => text.split(',').map(Number);

function parseConfig(fields: URLSearchParams): Config {
  const [acceptors, leaders, ballots, values] = parseNumbers(fields.get('cluster') ?? '');
  const sizes = parseNumbers(fields.get('quorums') ?? '');
  const quorums: QuorumChoice = sizes.length === 2 ? [sizes[0]!, sizes[1]!] : 'majority';
  const mutants = (fields.get('mutants') ?? '').split(',').filter((id) => id !== '');
  return withinLimits({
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

/** Parses a link's steps up to the first invalid or excess one, which is returned as `unparsed`. */
function parseSteps(text: string): { readonly acts: Act[]; readonly unread: string | null } {
  const acts: Act[] = [];
  for (const token of text === '' ? [] : text.split(',')) {
    const runAction = readAct(token);
    if (runAction === null || acts.length === MAX_LINK_STEPS) return { acts, unread: token };
    acts.push(runAction);
  }
  return { acts, unread: null };
}

/**
 * Parses a URL hash, keeping the longest valid prefix of its run. Returns null if the hash encodes
 * no run.
 */
export function readLink(hash: string): Linked | null {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  if (!fields.has('cluster') && !fields.has('run')) return null;
  const { acts, unread } = parseSteps(fields.get('run') ?? '');
  const requestedRun: Run = { config: parseConfig(fields), acts };
  const { stopped, steps, start } = play(requestedRun);
  const run = validPrefix(requestedRun);
  const requestedCursor = Number(fields.get('at') ?? run.acts.length);
  const cursor =
    Number.isInteger(requestedCursor) && requestedCursor >= 0 && requestedCursor <= run.acts.length
      ? requestedCursor
      : run.acts.length;
  const lesson = Number(fields.get('lesson') ?? 'none');
  return {
    run,
    cursor,
    ...(Number.isInteger(lesson) && { lesson }),
    problem: describeLinkProblem(
      fields,
      run,
      unread,
      stopped,
      digestOf(clusterAt({ start, steps }, steps.length)),
    ),
  };
}

function describeLinkProblem(
  fields: URLSearchParams,
  { acts }: Run,
  unparsed: string | null,
  stopped: ReturnType<typeof play>['stopped'],
  checksum: string,
): string | null {
  const shownSentence =
    acts.length === 0
      ? 'None of its steps is shown.'
      : `Its first ${acts.length === 1 ? 'step is' : `${acts.length} steps are`} shown.`;
  if (stopped !== null)
    return `The run in this link is not possible in this version: step ${stopped.at + 1} cannot be taken (${stopped.why}). ${shownSentence}`;
  if (unparsed !== null)
    return `The link cannot be read from step ${acts.length + 1} on (${JSON.stringify(unparsed.slice(0, 40))}). ${shownSentence}`;
  const expectedChecksum = fields.get('state');
  if (expectedChecksum !== null && expectedChecksum !== checksum)
    return 'The run in this link ends in another state than when the link was made. Its steps are possible, and are shown.';
  return null;
}
