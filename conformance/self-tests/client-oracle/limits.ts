/** The known differences between the checker and the oracle. The specification names each. */
import type { CheckResult } from '../../../src/index.js';
import type { Event, Run } from './events.js';
import { SERVERS } from './events.js';
import type { History } from './history.js';
import { slotOf } from './history.js';
import type { ViewedRun } from './views.js';
import { citedEvent } from './views.js';

/** A reason for which the checker may blame a correct run. */
export interface StrictLimit {
  readonly name: string;
  readonly explains: (viewed: ViewedRun, result: CheckResult, run: Run) => boolean;
}

/** A claim that the checker may pass without saying that it did not judge it. */
export interface LenientLimit {
  readonly name: string;
  /** The events that make such a claim. */
  readonly claims: (history: History, viewed: ViewedRun) => readonly Event[];
}

/** Whether the events show that the slot holds a no-op, or only duplicates that were skipped. */
function isShownIdle(slot: number, events: readonly Event[]): boolean {
  const about = events.filter((event) => slotOf(event) === slot && event.kind !== 'read');
  const has = (kind: string): boolean => about.some((event) => event.kind === kind);
  const proposal = about.filter(({ kind }) => kind === 'accept' || kind === 'decided').at(-1);
  return (
    about.filter(({ ops }) => ops !== undefined).at(-1)?.ops?.length === 0 ||
    proposal?.value === null ||
    (has('skipped') && !has('executed'))
  );
}

/** The highest slot whose effect a client has seen through this event, as far as the events show. */
function slotSeenIn(event: Event, events: readonly Event[]): number {
  if (event.kind !== 'returned' && event.kind !== 'read') return 0;
  const execution = events.find(({ kind, op }) => kind === 'executed' && op === event.op);
  let slot = Math.min(slotOf(event) ?? 0, execution?.slot ?? Infinity);
  while (slot > 0 && isShownIdle(slot, events)) slot--;
  return slot;
}

export const STRICT_LIMITS: readonly StrictLimit[] = [
  {
    // A read must cover every slot that an earlier answer or read names, unless the trace has shown
    // by then that the slot holds only a no-op or skipped duplicates.
    name: 'unshown-idle-slot',
    explains(viewed, result, run) {
      if (result.first?.rule !== 'read-is-fresh') return false;
      const { events } = viewed.run;
      const answer = citedEvent(viewed, result, result.first.line);
      const known = events.slice(0, events.indexOf(answer));
      const starts = run.events.slice(0, run.events.indexOf(answer)).filter(
        ({ kind, at, op, upto }) =>
          kind === 'read' && upto === undefined && op === answer.op && at === answer.at,
      );
      const start = starts.at(answer.op === undefined ? -1 : 0);
      // Nothing in the trace precedes a start that was cut.
      const earlier = known.slice(0, Math.max(known.indexOf(start!), 0));
      return earlier.some((event) => slotSeenIn(event, known) > answer.upto!);
    },
  },
  {
    // A trace that was cut in its first slot, and does not declare `since`, is taken to be whole.
    name: 'unshown-cut',
    explains: ({ knowledge }, { evidence }) =>
      knowledge.cutBelowSlot !== undefined &&
      evidence?.assumptions.some(({ kind }) => kind === 'run-start') === true,
  },
];

export const LENIENT_LIMITS: readonly LenientLimit[] = [
  {
    // An answer without `op` that reports another value than its request's only states a decision.
    name: 'anonymous-answer',
    claims: ({ requests }) =>
      requests.flatMap(({ op, value, answers }) =>
        answers.filter((answer) => op === undefined && answer.value !== undefined && answer.value !== value),
      ),
  },
  {
    // In per-node order, a request is compared only with the earlier answers of its own client, and
    // not with those of a server that logs it.
    name: 'per-node-server-order',
    claims: (_, { run, knowledge }) =>
      run.events.filter(({ kind, at }) => knowledge.isPerNode && kind === 'propose' && SERVERS.includes(at)),
  },
  {
    // In per-node order, a retry is assumed to begin before its request takes effect.
    name: 'per-node-retry',
    claims: ({ requests }, { knowledge }) =>
      requests
        .filter(({ attempts }) => knowledge.isPerNode && attempts.some(({ hasFailed }) => hasFailed))
        .flatMap(({ attempts }) => attempts.slice(1).flatMap(({ start }) => start ?? [])),
  },
  {
    // An execution that is only inferred from `applied` is not compared across the boundary.
    name: 'applied-across-boundary',
    claims({ entries }, { run, knowledge: { cutBelowSlot = 0 } }) {
      const isBelowBoundary = (op: string | undefined): boolean =>
        run.events.some((event) => event.op === op && (event.slot ?? Infinity) < cutBelowSlot);
      return entries
        .flatMap(({ commands }) => commands.filter(({ request }) => isBelowBoundary(request.op)))
        .flatMap(({ outcomes }) => outcomes.filter(({ kind }) => kind === 'applied'));
    },
  },
];
