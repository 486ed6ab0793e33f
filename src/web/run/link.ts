/** A run in a link: readable, and checked. `#cluster=3,2,3,2&quorums=majority&mutants=A1&run=prepare1,prepare1~a1&at=2&state=0123abcd` */
import type { Cluster } from '../../../model/synod.js';
import type { Act } from './act.js';
import { readAct, writeAct } from './act.js';
import type { Config, QuorumChoice } from './config.js';
import { DEFAULT_CONFIG, withinLimits } from './config.js';
import type { Run } from './run.js';
import { clusterAt, play, validPrefix } from './run.js';

/** What a link leads to. */
export interface Linked {
  readonly run: Run;
  readonly cursor: number;
  /** The lesson that it belongs to, by its number. */
  readonly lesson?: number;
  /** What was wrong with the link, if the run is not the one that it was made for. */
  readonly problem: string | null;
}

/** A short digest of a state, so that a link made with another version of the model is noticed. Not for secrets: FNV-1a, 32 bits, in hexadecimal. */
export function digestOf(cluster: Cluster): string {
  let hash = 0x811c9dc5;
  const text = JSON.stringify(cluster);
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, '0');
}

/** No link is longer: a browser would cut it. */
const MAX_ACTS = 400;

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

const numbersIn = (text: string): number[] => text.split(',').map(Number);

function configOf(fields: URLSearchParams): Config {
  const [acceptors, leaders, ballots, values] = numbersIn(fields.get('cluster') ?? '');
  const sizes = numbersIn(fields.get('quorums') ?? '');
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

/** Acts up to the first that cannot be read. */
function actsOf(text: string): { readonly acts: Act[]; readonly unread: string | null } {
  const acts: Act[] = [];
  for (const word of text === '' ? [] : text.split(',')) {
    const act = readAct(word);
    if (act === null || acts.length === MAX_ACTS) return { acts, unread: word };
    acts.push(act);
  }
  return { acts, unread: null };
}

/** What the part of a link after `#` leads to: of a run that is not possible any more the longest part that is. Null if it is about no run. */
export function readLink(hash: string): Linked | null {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  if (!fields.has('cluster') && !fields.has('run')) return null;
  const { acts, unread } = actsOf(fields.get('run') ?? '');
  const asked = { config: configOf(fields), acts };
  const { stopped, steps, start } = play(asked);
  const run = validPrefix(asked);
  const at = Number(fields.get('at') ?? run.acts.length);
  const cursor = Number.isInteger(at) && at >= 0 && at <= run.acts.length ? at : run.acts.length;
  const lesson = Number(fields.get('lesson') ?? 'none');
  return {
    run,
    cursor,
    ...(Number.isInteger(lesson) && { lesson }),
    problem: problemOf(
      fields,
      run,
      unread,
      stopped,
      digestOf(clusterAt({ start, steps }, steps.length)),
    ),
  };
}

function problemOf(
  fields: URLSearchParams,
  { acts }: Run,
  unread: string | null,
  stopped: ReturnType<typeof play>['stopped'],
  digest: string,
): string | null {
  const shown =
    acts.length === 0
      ? 'None of its steps is shown.'
      : `Its first ${acts.length === 1 ? 'step is' : `${acts.length} steps are`} shown.`;
  if (stopped !== null)
    return `The run in this link is not possible in this version: step ${stopped.at + 1} cannot be taken (${stopped.why}). ${shown}`;
  if (unread !== null)
    return `The link cannot be read from step ${acts.length + 1} on (${JSON.stringify(unread.slice(0, 40))}). ${shown}`;
  const expected = fields.get('state');
  if (expected !== null && expected !== digest)
    return 'The run in this link ends in another state than when the link was made. Its steps are possible, and are shown.';
  return null;
}
