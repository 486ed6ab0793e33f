/** Going on from somebody's trace: a cluster that starts in the state after one of its lines, with everybody correct from then on. */
import type { Quorums } from '../../../model/quorum.js';
import type { Action, Cluster, Synod } from '../../../model/synod.js';
import type { Names, Value } from '../../../model/words.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Bench } from '../../check/rules/context.js';
import { isComplete } from '../../check/rules/context.js';
import type { Compiled } from '../../check/rules/compile.js';
import { correctFrom } from '../../check/diagnosis/correct.js';
import type { Bounds } from '../../check/diagnosis/correct.js';
import type { Ground } from '../../check/diagnosis/cost.js';
import { groundOf } from '../../check/diagnosis/cost.js';
import { printable } from '../../trace/parse/show.js';
import type { TraceEvent } from '../../trace/wire/wire.js';

/** Plain data, for the worker. */
export interface Origin {
  /** `line 15 of run.ndjson`. */
  readonly title: string;
  readonly start: Cluster;
  /** Rules that were broken before, in the trace: what they did is in the state, and can still cost agreement. */
  readonly broken?: readonly string[];
  readonly decided: readonly Value[];
  readonly bounds: Bounds;
  readonly quorums: Quorums;
  /** The names of acceptors, of ballots from 1 on, and of values. */
  readonly named: {
    readonly acceptors: readonly string[];
    readonly ballots: readonly string[];
    readonly values: readonly string[];
  };
  readonly leaders: readonly string[];
  /** For each ballot from 1 on the leader that it belongs to. */
  readonly leads: readonly number[];
}

export const protocolFrom = (origin: Origin): Synod => correctFrom(origin);

export const namesFrom = ({ named }: Origin): Names => ({
  acceptor: (index) => named.acceptors[index]!,
  ballot: (ballot) => (ballot === 0 ? 'none' : named.ballots[ballot - 1]!),
  value: (value) => named.values[value]!,
});

/** Without these nobody knows what an acceptor had, or what was under way. A prepare can be sent again. */
const NEEDED: readonly TraceEvent['kind'][] = ['promise', 'accept', 'accepted'];

/** Why no run can go on from here, whatever the state; null if one can. */
function leftOut(bench: Bench<Compiled>): string | null {
  const missing = NEEDED.filter((kind) => !isComplete(bench, kind));
  if (missing.length === 0) return null;
  return `The log may leave out lines of the kind ${missing.join(', ')}, so that nobody knows for certain what its nodes had at this line. If none is missing, say so in its header: "complete": ${JSON.stringify(NEEDED)}.`;
}

/** The state after the last line that the bench has seen, which `title` names; a string says why no run can go on from it. */
export function originOf(bench: Bench<Compiled>, title: string): Origin | string {
  const { compiled, state } = bench;
  const why = leftOut(bench);
  if (why !== null) return why;
  const ground = groundOf(compiled, {
    cluster: state.cluster,
    decided: [...state.chosen, ...state.decided],
  });
  if (ground === null)
    return 'Too much is under way at this line: a run can go on with up to 5 acceptors, 6 ballots in which something can still happen, and 3 values.';
  const { start, decided, bounds, quorums } = ground;
  const list = (count: number, name: (index: number) => string): string[] =>
    Array.from({ length: count }, (_, index) => name(index));
  const value = (index: number): string => unquoted(ground.names.value(index));
  return {
    title,
    start,
    decided,
    bounds,
    quorums,
    named: {
      acceptors: list(bounds.acceptors, ground.names.acceptor),
      ballots: list(bounds.ballots, (index) => ground.names.ballot(index + 1)),
      values: list(bounds.values, value),
    },
    ...leadersOf(bench, ground),
  };
}

/** The nodes that lead; those of ballots that nobody has begun take turns. */
function leadersOf(
  { compiled, state }: Bench<Compiled>,
  { ballots }: Ground,
): Pick<Origin, 'leaders' | 'leads'> {
  const owners = ballots.map((ballot) => state.owners.find((owner) => owner.ballot === ballot)?.at);
  const known = compiled.header.nodes
    .filter(({ roles }) => roles.includes('leader'))
    .map(({ id }) => id);
  const all = [...new Set([...owners.flatMap((owner) => owner ?? []), ...known])];
  const leaders = all.length === 0 ? ['leader'] : all;
  return {
    leaders,
    leads: owners.map((owner, index) =>
      owner === undefined ? index % leaders.length : leaders.indexOf(owner),
    ),
  };
}

/** The run from the state after the wrong line to what it can cost, with everybody correct from there on; null if none was found, or if it came to that in the log itself. */
export function runOfCost(
  { finding, consequence }: NonNullable<CheckResult['consequence']>,
  place: string,
): { readonly origin: Origin; readonly acts: readonly Action[] } | null {
  if (consequence.kind !== 'disagreement' || consequence.run.transitions.length === 0) return null;
  const { run, protocol, names, bounds } = consequence;
  const list = (count: number, name: (index: number) => string): string[] =>
    Array.from({ length: count }, (_, index) => name(index));
  const named = {
    acceptors: list(bounds.acceptors, names.acceptor),
    ballots: list(bounds.ballots, (index) => names.ballot(index + 1)),
    values: list(bounds.values, (index) => unquoted(names.value(index))),
  };
  const origin: Origin = {
    title: place,
    start: run.start,
    broken: [finding.rule],
    decided: [],
    bounds,
    quorums: protocol.quorums,
    named,
    leaders: ['leader'],
    leads: list(bounds.ballots, () => '').map(() => 0),
  };
  return { origin, acts: run.transitions.map(({ action }) => action) };
}

/** Strings without their quotes. */
const unquoted = (text: string): string => printable(text).replace(/^"(.+)"$/, '$1');
