/** The known differences between the checker and the oracle. The specification names each. */

import type { CheckResult } from '../../../src/index.js';
import { type Event, type Run, SERVERS } from './events.js';
import { type Entry, type History, type Request, historyOf, slotOf } from './history.js';
import { type ViewedRun, citedEvent } from './views.js';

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

const isCommand = (kind: string): boolean => kind === 'executed' || kind === 'skipped';

const removedBy = ({ run: { events } }: ViewedRun, run: Run): Event[] =>
  run.events.filter((event) => !events.includes(event));

const isRetriedAfterFailure = ({ attempts }: Request): boolean =>
  attempts.length > 1 && attempts.some(({ hasFailed }) => hasFailed);

/** The answers that name a slot in which their request was skipped, each with that `skipped` event. */
function answersFromDuplicates({
  entries,
}: History): { request: Request; answer: Event; skip: Event }[] {
  return entries
    .flatMap(({ commands }) => commands)
    .flatMap(({ request, outcomes: [skip] }) =>
      skip?.kind === 'skipped' && skip.result !== undefined
        ? request.answers
            .filter(({ slot = skip.slot }) => slot === skip.slot)
            .map((answer) => ({ request, answer, skip }))
        : [],
    );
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
      // In per-node order, another node's execution may be merged after the read.
      const known = events
        .slice(0, events.indexOf(answer))
        .filter(
          ({ at, kind }) => !viewed.knowledge.isPerNode || at === answer.at || !isCommand(kind),
        );
      const starts = run.events
        .slice(0, run.events.indexOf(answer))
        .filter(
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
    // A retry makes up for a failed attempt only if it begins before the request is chosen, even
    // if the request is executed later.
    name: 'retry-after-choice',
    explains(_, { first }, run) {
      if (first?.rule !== 'failed-has-no-effect') return false;
      const { requests, entries, precedes } = historyOf(run);
      const holds = ({ commands, content, value }: Entry, request: Request): boolean =>
        content === 'by-value'
          ? value === request.value
          : commands.some((command) => command.request === request);
      const hasFailedBefore = ({ chosenBy }: Entry, { attempts }: Request): boolean =>
        attempts.every(({ start, hasFailed }) => hasFailed === true || precedes(chosenBy, start));
      return requests
        .filter(isRetriedAfterFailure)
        .some((request) =>
          entries.some((entry) => holds(entry, request) && hasFailedBefore(entry, request)),
        );
    },
  },
  {
    // A client that waits while its duplicate is skipped is taken to get that duplicate's result,
    // even if its answer names another slot.
    name: 'waiting-client',
    explains(viewed, result, run) {
      if (result.first?.rule !== 'same-commands') return false;
      const answer = citedEvent(viewed, result, result.first.line);
      // In per-node order, an answer that names the duplicate's slot is taken to follow the skip.
      if (viewed.knowledge.isPerNode)
        return answersFromDuplicates(historyOf(run)).some(
          ({ answer: each, skip }) =>
            each === answer &&
            run.events.some(
              ({ kind, op, result: original }) =>
                kind === 'executed' && op === skip.op && original !== skip.result,
            ),
        );
      const earlier = run.events
        .slice(0, run.events.indexOf(answer))
        .filter(({ op }) => op === answer.op);
      const original = earlier.find(({ kind }) => kind === 'executed')?.result;
      const kinds = earlier.map(({ kind }) => kind);
      const waitStart = kinds.indexOf('propose', kinds.lastIndexOf('returned') + 1);
      const duplicates = earlier.slice(waitStart).filter(({ kind }) => kind === 'skipped');
      return (
        answer.kind === 'returned' &&
        waitStart !== -1 &&
        duplicates.some((skip) => skip.result !== original)
      );
    },
  },
  {
    // A trace that was cut in its first slot, and does not declare `since`, is taken to be whole.
    name: 'unshown-cut',
    explains: ({ knowledge, hasUndeclaredCut, lines }, { evidence }) =>
      (hasUndeclaredCut === true && lines.map(slotOf).find((slot) => slot !== undefined) === 1) ||
      (knowledge.cutBelowSlot !== undefined &&
        evidence?.assumptions.some(({ kind }) => kind === 'run-start') === true),
  },
  {
    // A read, or a request that names its slot, is taken to begin with its first logged start.
    name: 'cut-start',
    explains(viewed, result, run) {
      if (result.first === undefined) return false;
      const { kind, op } = citedEvent(viewed, result, result.first.line);
      const starts = removedBy(viewed, run).filter((event) => op !== undefined && event.op === op);
      return starts.some((start) =>
        kind === 'read'
          ? start.kind === 'read'
          : kind === 'returned' && start.kind === 'propose' && start.slot !== undefined,
      );
    },
  },
  {
    // Without its `ops`, a batch is taken to list each request once.
    name: 'cut-batch',
    explains: (viewed, { first }, run) =>
      first?.rule === 'same-commands' &&
      removedBy(viewed, run).some(({ ops = [] }) => new Set(ops).size < ops.length),
  },
  {
    // Where no event shows a batch, each entry is taken to hold one request.
    name: 'unshown-batch',
    explains(viewed, result) {
      if (result.first?.rule !== 'reply-is-chosen') return false;
      const { at, slot, op } = citedEvent(viewed, result, result.first.line);
      const { events } = viewed.run;
      const isShared = events.some(
        (event) =>
          event.kind === 'returned' &&
          event.slot === slot &&
          (op === undefined ? event.at !== at : event.op !== op),
      );
      return isShared && events.every(({ ops }) => ops === undefined);
    },
  },
  {
    // Without votes, a success without `slot` for a request that was sent once is taken to be for
    // the slot that skips it.
    name: 'unseen-copy',
    explains(viewed, result, run) {
      if (result.first?.rule !== 'reply-is-chosen' || run.complete.includes('accepted'))
        return false;
      const { slot, op } = citedEvent(viewed, result, result.first.line);
      return (
        slot === undefined &&
        run.events.some((event) => event.kind === 'skipped' && event.op === op)
      );
    },
  },
];

export const LENIENT_LIMITS: readonly LenientLimit[] = [
  {
    // An answer without `op` that reports another value than its request's only states a decision.
    name: 'anonymous-answer',
    claims: ({ requests }) =>
      requests.flatMap(({ op, value, answers }) =>
        answers.filter(
          (answer) => op === undefined && answer.value !== undefined && answer.value !== value,
        ),
      ),
  },
  {
    // A client that names its slot may be told the value of any slot.
    name: 'competing-client',
    claims: ({ requests }) =>
      requests
        .filter(({ attempts }) => attempts.some(({ start }) => start?.slot !== undefined))
        .flatMap(({ answers }) => answers.filter(({ value }) => value !== undefined)),
  },
  {
    // In per-node order, a request is compared only with the earlier answers of its own client, and
    // not with those of a server that logs it.
    name: 'per-node-server-order',
    claims: (_, { run, knowledge }) =>
      run.events.filter(
        ({ kind, at }) => knowledge.isPerNode && kind === 'propose' && SERVERS.includes(at),
      ),
  },
  {
    // In per-node order, a retry is assumed to begin before its request takes effect.
    name: 'per-node-retry',
    claims: ({ requests }, { knowledge }) =>
      (knowledge.isPerNode ? requests : [])
        .filter(isRetriedAfterFailure)
        .flatMap(({ attempts }) => attempts.slice(1).flatMap(({ start }) => start ?? [])),
  },
  {
    // A duplicate's result is not compared if its request had succeeded and was not yet retried,
    // even if a later retry is answered with the duplicate's slot.
    name: 'late-duplicate',
    claims: (history) =>
      answersFromDuplicates(history)
        .filter(({ request: { answers, attempts }, skip }) => {
          const success = answers.filter((answer) => history.precedes(answer, skip)).at(-1);
          const isRetried = attempts.some(
            ({ start }) => history.precedes(success, start) && history.precedes(start, skip),
          );
          return success !== undefined && !isRetried;
        })
        .filter(({ answer, skip }) => history.precedes(skip, answer))
        .map(({ answer }) => answer),
  },
  {
    // If a request lies below a cut's boundary, only its `executed` events are compared with later
    // slots: not its answers there, an execution inferred from `applied`, or a duplicate's result.
    name: 'across-boundary',
    claims(history, { run, knowledge: { cutBelowSlot = 0 } }) {
      const isBelowBoundary = ({ request }: { readonly request: Request }): boolean =>
        run.events.some(
          ({ op, ops = [op], slot, upto = slot }) =>
            ops.some((each) => each === request.op) && (upto ?? Infinity) < cutBelowSlot,
        );
      const applications = history.entries
        .flatMap(({ commands }) => commands.filter(isBelowBoundary))
        .flatMap(({ outcomes }) => outcomes.filter(({ kind }) => kind === 'applied'));
      const duplicates = answersFromDuplicates(history).filter(isBelowBoundary);
      const answersBelow = run.events.filter(
        ({ kind, slot = Infinity }) => kind === 'returned' && slot < cutBelowSlot,
      );
      // A replica may have begun its first slot before the cut.
      const firstApplications = SERVERS.flatMap(
        (node) =>
          run.events.find(
            ({ at, kind, slot = 0 }) => at === node && kind === 'applied' && slot >= cutBelowSlot,
          ) ?? [],
      ).filter(() => cutBelowSlot > 0);
      return [
        ...applications,
        ...firstApplications,
        ...duplicates.map(({ answer }) => answer),
        ...answersBelow,
      ];
    },
  },
  {
    // Without `since`, the slots that a cut trace names during its first round lie below its
    // boundary, even if the result does not report one.
    name: 'inferred-boundary',
    claims(_, { run: { events }, hasUndeclaredCut, knowledge: { cutBelowSlot = 0 } }) {
      if (!hasUndeclaredCut) return [];
      const firstNew = events.map(slotOf).find((slot = 0) => slot >= cutBelowSlot);
      const roundEnd = events.findIndex(
        (event) => event.kind === 'decided' && slotOf(event) === firstNew,
      );
      const round = roundEnd === -1 ? events : events.slice(0, roundEnd);
      const lastSlot = Math.max(0, ...round.map((event) => slotOf(event) ?? 0), firstNew ?? 0);
      return events.filter((event) => (slotOf(event) ?? Infinity) <= lastSlot);
    },
  },
  {
    // The slots below the lowest proposed one are taken not to exist, so a read may cover them.
    name: 'unused-first-slots',
    claims({ reads }, { run, knowledge }) {
      const usesFirstSlot = run.events.some(({ kind, slot }) => kind === 'accept' && slot === 1);
      const showsProposals = run.profile === 'multi' && run.complete.includes('accept');
      const isWhole = knowledge.cutBelowSlot === undefined;
      if (!isWhole || !showsProposals || usesFirstSlot) return [];
      return reads.filter(({ upto }) => upto > 0).map(({ end }) => end);
    },
  },
];
