/**
 * Logs of single nodes in one order. No search is needed, for what was sent stays sent: a line waits for what it goes by, and whatever may
 * come may come at once.
 */
import { sizeOf } from '../../../../model/quorum.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { Parts, PartEvent } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { acceptorsOf, quorumsOf } from '../../rules/compile.js';

/** What was said so far, as far as others go by it. */
class Said {
  /** By ballot, whoever promised it. */
  readonly promised = new Map<string, Set<string>>();
  readonly opened = new Set<string>();
  readonly lengths = new Map<string, number>();
  readonly votes = new Map<string, Map<string, number>>();
  decided = 0;

  constructor(private readonly most: number) {}

  votersOf(ballot: string, upto: number): number {
    return [...(this.votes.get(ballot)?.values() ?? [])].filter((length) => length >= upto).length;
  }

  add(event: TraceEvent): void {
    const ballot = ballotIn(event);
    if (event.kind === 'prepare') this.opened.add(`${ballot} ${event.at}`);
    if (event.kind === 'promise')
      this.promised.set(ballot, (this.promised.get(ballot) ?? new Set()).add(event.at));
    if (event.kind === 'accept')
      this.lengths.set(ballot, Math.max(this.lengths.get(ballot) ?? 0, Number(event.upto)));
    if (event.kind === 'chosen') this.decided = Math.max(this.decided, Number(event.upto));
    if (event.kind !== 'accepted') return;
    const votes = this.votes.get(ballot) ?? new Map<string, number>();
    this.votes.set(
      ballot,
      votes.set(event.at, Math.max(votes.get(event.at) ?? 0, Number(event.upto))),
    );
    if (Number(event.upto) > this.decided && this.votersOf(ballot, Number(event.upto)) >= this.most)
      this.decided = Number(event.upto);
  }
}

const ballotIn = (event: TraceEvent): string =>
  'ballot' in event ? canonicalJson(event.ballot) : '';

/** What the line goes by was said, or is in none of the logs: then it waits for nothing. */
function isReady(event: TraceEvent, said: Said, all: Said, most: number): boolean {
  const ballot = ballotIn(event);
  switch (event.kind) {
    case 'promise':
      return said.opened.has(`${ballot} ${event.to}`) || !all.opened.has(`${ballot} ${event.to}`);
    case 'accept': {
      if (said.lengths.has(ballot)) return true;
      const [promised, ever] = [said.promised.get(ballot), all.promised.get(ballot)];
      return event.quorum === undefined
        ? (promised?.size ?? 0) >= Math.min(most, ever?.size ?? 0)
        : event.quorum.every((id) => promised?.has(id) === true || ever?.has(id) !== true);
    }
    case 'accepted':
      return (
        (said.lengths.get(ballot) ?? -1) >=
        Math.min(Number(event.upto), all.lengths.get(ballot) ?? -1)
      );
    case 'chosen':
      return (
        event.ballot === undefined ||
        said.votersOf(ballot, Number(event.upto)) >=
          Math.min(most, all.votersOf(ballot, Number(event.upto)))
      );
    case 'decided':
      return said.decided >= Math.min(Number(event.upto), all.decided);
    default:
      return true;
  }
}

/** Where nothing can come, something is wrong, and the next line comes nevertheless. */
export function inOrder({ header, first, byNode, warnings }: Parts): Trace {
  const queues = [...byNode.values()].map((events) => ({ events, next: 0 }));
  const most = Math.min(...quorumsOf(header.quorums, acceptorsOf(header)).phase2.map(sizeOf));
  const [said, all] = [new Said(most), new Said(most)];
  for (const { events } of queues) for (const { event } of events) all.add(event);
  const ordered: PartEvent[] = [];
  for (;;) {
    const open = queues.filter(({ events, next }) => next < events.length);
    const queue =
      open.find(({ events, next }) => isReady(events[next]!.event, said, all, most)) ?? open[0];
    if (queue === undefined) break;
    const part = queue.events[queue.next++]!;
    said.add(part.event);
    ordered.push(part);
  }
  const places = [first, ...ordered.map(({ file, line }) => ({ file, line }))];
  return {
    file: first.file,
    header: { ...header, order: 'total', linearized: true },
    headerLine: 0,
    events: ordered.map(({ event }, index) => ({ event, line: index + 1 })),
    warnings,
    places,
  };
}
