/** Writes the runs of exceptions.ts as trace files, in each of their profiles and in both orders. */

import { eventsOf } from '../../../src/trace-generator/notation.js';
import { filesOf, textOf } from '../erasure/cases.js';
import { type Order, type Run, type RunEvent, ORDERS } from '../erasure/run.js';
import type { Subject } from './subject.js';

export interface Script {
  /** The events, separated by semicolons. */
  readonly run: string;
  /** Fields that replace those of the header. */
  readonly header?: object;
  /** The kinds of event that the nodes do not log. */
  readonly omits?: readonly string[];
  /** Why correct nodes can write the same trace, and what would expose the bug. */
  readonly passesBecause?: string;
  /** The only order in which that holds, if it does not in both. */
  readonly passesIn?: Order;
}

export interface Exception {
  /** The id under which a pass names it, or else a description. */
  readonly name: string;
  /** The verdict of the correct run, if that is not `conforms`. */
  readonly verdict?: 'deviates';
  readonly profiles: readonly string[];
  readonly header?: object;
  /** The default is both orders. */
  readonly orders?: readonly Order[];
  /** Set if each node has a file that may end early. There is then no total order. */
  readonly hasOpenEnds?: true;
  /** A run of correct nodes that needs the exception. */
  readonly correct: string;
  /** Further correct runs, by the evidence that they give for it. */
  readonly variants?: Readonly<Record<string, string | Script>>;
  /** Similar runs, by the bug that was planted in their nodes. */
  readonly twins: Readonly<Record<string, string | Script>>;
}

export interface ScriptedSubject extends Subject {
  readonly files: readonly string[];
  readonly title: string;
  readonly order: Order;
  readonly passesBecause: string | undefined;
}

export const PAXOS_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided', 'restart'];

export const nodesOf = (ids: string, roles = ['leader', 'acceptor', 'learner']): object[] =>
  ids.split(' ').map((id) => ({ id, roles }));

function runOf(profile: string, { run, header, omits = [] }: Script, sharedHeader?: object): Run {
  const dropSlot = (key: string, value: unknown): unknown =>
    key === 'slot' && profile !== 'multi' ? undefined : value;
  const events =
    profile === 'whole-log'
      ? eventsOf(profile, run)
      : (JSON.parse(JSON.stringify(eventsOf('multi', run), dropSlot)) as RunEvent[]);
  return {
    header: {
      format: 'paxos-trace',
      version: '1.7',
      profile,
      nodes: nodesOf('n1 n2 n3'),
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      complete: PAXOS_KINDS.filter((kind) => !omits.includes(kind)),
      durable: 'before-send',
      source: { implementation: 'script' },
      since: 0,
      ...sharedHeader,
      ...header,
    },
    events: events.filter(({ kind }) => !omits.includes(kind)),
  } as unknown as Run;
}

export function subjectsOf(exception: Exception): ScriptedSubject[] {
  const { name, profiles, header, correct, variants, twins, hasOpenEnds = false } = exception;
  const { orders = hasOpenEnds ? (['per-node'] as const) : ORDERS } = exception;
  return Object.entries({ correct, ...variants, ...twins }).flatMap(([title, entry]) => {
    const script: Script = typeof entry === 'string' ? { run: entry } : entry;
    const reasonIn = (order: Order): string | undefined =>
      (script.passesIn ?? order) === order ? script.passesBecause : undefined;
    const subjectOf = (profile: string, order: Order): ScriptedSubject => ({
      group: title in twins ? 'twins of exceptions' : 'exceptions',
      name: `${name}, ${title}, ${profile}, ${order}`,
      bug: title in twins ? 'safety' : undefined,
      rightVerdict: title in twins ? undefined : exception.verdict,
      mayShowTooLittle: reasonIn(order) !== undefined,
      title,
      files: filesOf({
        run: runOf(profile, script, header),
        order,
        erasures: [],
        hasFilePerNode: hasOpenEnds,
        isCounted: !hasOpenEnds,
      }).map(textOf),
      order,
      passesBecause: reasonIn(order),
    });
    return profiles.flatMap((profile) => orders.map((order) => subjectOf(profile, order)));
  });
}
