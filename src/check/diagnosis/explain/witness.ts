/**
 * A run that explains a log, as the log that it would leave if nothing were missing: ballots and values by number. The judges
 * know it for one that keeps all rules, or the search is wrong.
 */
import type { Ballot, Names } from '../../../../model/words.js';
import { isOfSafety } from '../../../../model/rules/rules.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { asComplete } from '../../../trace/wire/fields.js';
import type {
  PromiseEvent,
  ReportedVote,
  TraceEvent,
  TraceHeader,
} from '../../../trace/wire/wire.js';
import type { Compiled } from '../../rules/compile.js';
import { compile } from '../../rules/compile.js';
import { findingsIn } from '../contradiction.js';
import type { Steps } from './steps.js';
import { isNone } from '../../rules/terms.js';

/** Of these, whatever is missing: who opens and owns ballots, and who proposed to propose, no hidden step can say. */
const NOT_ASKED: ReadonlySet<string> = new Set(['ballot-owned', 'validity', 'quorums-intersect']);

/** Fields with ballots and values of any kind of event. */
interface Fields {
  readonly ballot?: TraceEventBallot;
  readonly promised?: TraceEventBallot | [];
  readonly votes?: readonly ReportedVote[];
  readonly value?: unknown;
  readonly decided?: readonly { readonly value: unknown }[];
}
type TraceEventBallot = ReportedVote['ballot'];

export interface Witness {
  readonly trace: Trace;
  /** An event of the log in the words of the witness. */
  readonly inItsWords: (event: TraceEvent) => TraceEvent;
  /** Back to those of the log. */
  readonly names: Names;
}

/** The run. */
export function witnessOf(steps: Steps): Witness {
  const { facts } = steps;
  const { compiled } = facts;
  const known = Array.from({ length: compiled.ballots }, (_, index) => index + 1);
  const ballots = [...new Set([...known, ...steps.values.keys()])].sort(
    (one, other) => one - other,
  );
  const rankOf = (ballot: Ballot): number => ballots.indexOf(ballot) + 1;
  const inItsWords = (event: TraceEvent): TraceEvent => numbered(compiled, rankOf, event);
  const header: TraceHeader = {
    ...asComplete(compiled.header),
    ballots: { kind: 'integer' },
    order: 'total',
    linearized: false,
  };
  const events = [...stepsOf(steps, rankOf, inItsWords)].map((event, at): TracedEvent => ({
    event,
    line: at + 2,
  }));
  const nameOf = (rank: Ballot): string =>
    rank > 0 && ballots[rank - 1] !== undefined && !Number.isInteger(ballots[rank - 1])
      ? 'of no line'
      : compiled.names.ballot(ballots[rank - 1] ?? (rank === 0 ? 0 : compiled.ballots + 1));
  return {
    trace: { file: compiled.trace.file, header, headerLine: 1, events, warnings: [] },
    inItsWords,
    names: { ...compiled.names, ballot: nameOf },
  };
}

/** The lines of the log, and between them what is assumed. */
function* stepsOf(
  steps: Steps,
  rankOf: (ballot: Ballot) => number,
  inItsWords: (event: TraceEvent) => TraceEvent,
): Generator<TraceEvent> {
  const { facts } = steps;
  const { acceptors: ids, header } = facts.compiled;
  const lines = new Map(steps.lines.map((step, at) => [step, facts.lines[at]!.event]));
  const leaders = new Map(
    facts.lines.flatMap(({ event }) =>
      event.kind === 'prepare' || event.kind === 'accept'
        ? [[facts.compiled.rankOf(event.ballot), event.at] as const]
        : [],
    ),
  );
  const anyLeader = header.nodes.find(({ roles }) => roles.includes('leader'))?.id ?? ids[0]!;
  const cast = ids.map((): ReportedVote[] => []);
  const promises = byStep(
    steps.promises.flatMap((list, acceptor) => list.map((promise) => ({ ...promise, acceptor }))),
  );
  const votes = byStep(
    steps.votes.flatMap((list, acceptor) =>
      [...list.values()].map((vote) => ({ ...vote, acceptor })),
    ),
  );
  const proposals = byStep([...steps.proposals].map(([ballot, step]) => ({ ballot, step })));
  for (const step of steps.order.sorted()) {
    const line = lines.get(step);
    for (const { acceptor, ballot, highest } of promises.get(step) ?? [])
      yield promiseOf(ids[acceptor]!, rankOf(ballot), rankOf(highest), cast[acceptor]!);
    for (const { ballot } of line === undefined ? (proposals.get(step) ?? []) : [])
      yield {
        at: leaders.get(ballot) ?? anyLeader,
        kind: 'accept',
        ballot: rankOf(ballot),
        value: steps.values.get(ballot)!.value,
      };
    for (const { acceptor, ballot, value } of votes.get(step) ?? []) {
      cast[acceptor]!.push({ ballot: rankOf(ballot), value });
      if (line === undefined)
        yield { at: ids[acceptor]!, kind: 'accepted', ballot: rankOf(ballot), value };
    }
    // Lines that are lost are there by now.
    if (line !== undefined && line.kind !== 'lost') yield inItsWords(line);
  }
}

function byStep<T extends { readonly step: number }>(items: readonly T[]): Map<number, T[]> {
  const found = new Map<number, T[]>();
  for (const item of items) found.set(item.step, [...(found.get(item.step) ?? []), item]);
  return found;
}

/** A promise that is not in the log: it reports the highest vote that it may, and at least the highest below its ballot. */
function promiseOf(
  at: string,
  ballot: number,
  highest: number,
  cast: readonly ReportedVote[],
): PromiseEvent {
  const votes = cast
    .filter((vote) => Number(vote.ballot) <= highest)
    .sort((one, other) => Number(other.ballot) - Number(one.ballot));
  return { at, kind: 'promise', ballot, votes: votes.slice(0, 1) };
}

/** The event with numbers for ballots and values, and without what orders it among others. */
function numbered(
  { rankOf, valueOf }: Compiled,
  newRank: (ballot: Ballot) => number,
  event: TraceEvent,
): TraceEvent {
  const { i: _, cause: __, ...rest } = event;
  const { ballot, promised, votes, decided } = rest as Fields;
  const numberOf = (token: TraceEventBallot): number => newRank(rankOf(token));
  return {
    ...rest,
    ...(ballot !== undefined && { ballot: numberOf(ballot) }),
    ...(promised !== undefined && { promised: isNone(promised) ? [] : numberOf(promised) }),
    ...(votes !== undefined && {
      votes: votes.map((vote) => ({ ballot: numberOf(vote.ballot), value: valueOf(vote.value) })),
    }),
    ...('value' in rest && { value: valueOf(rest.value) }),
    ...(decided !== undefined && {
      decided: decided.map(({ value }) => ({ value: valueOf(value) })),
    }),
  } as unknown as TraceEvent;
}

/** What the judges say of it; nothing, if the search is right. */
export const objectionsTo = ({ trace }: Witness): string[] =>
  findingsIn(compile(trace), trace.events)
    .filter(({ severity, rule }) => isOfSafety(severity) && !NOT_ASKED.has(rule))
    .map(({ rule, line }) => `${rule} ${line}`);
