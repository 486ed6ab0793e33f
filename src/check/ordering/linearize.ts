/**
 * An order for the events of logs that have none between nodes. Messages that were sent stay sent, so there is no need to
 * search: an event whose messages are there may come next, and takes nothing from any other. If no event may come next, no
 * order explains the log; then one event comes anyway (see `forcedHead`), and the check says what is wrong with it.
 * Low ballots first: a leader that went by promises which were not logged heard of all lower votes that it could hear of.
 */
import type { Vote } from '../../../model/words.js';
import type { PartEvent, Parts } from '../../trace/parts.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import type { Bench } from '../rules/context.js';
import { benchFor, noneExercised } from '../rules/context.js';
import { compile } from '../rules/compile.js';
import { judge, judgeDecision } from '../rules/judge.js';
import type { Matters } from './enabled.js';
import { areReady, everyRule, isReady, rulesOfSafety } from './enabled.js';
import { swallowedVotes } from './swallowed-votes.js';
import type { Visibility } from '../diagnosis/classify.js';
import { Classifier } from '../diagnosis/classify.js';
import type { Resolution } from '../evidence/resolution.js';
import type { Finding } from '../rules/finding.js';
import { isUnknownVotes } from '../rules/hidden-votes.js';
import type { Prerequisite } from '../rules/prerequisites.js';
import { LOOKAHEAD_EVENTS, needsEvent, rootCauses } from './root-causes.js';

/** A trace in which every event has a place. */
export interface Linearized {
  /** Its lines are numbers in the order found, from one on; `places` says where they come from. */
  readonly trace: Trace;
  /** Lines that came although what they need was not there, and why; the first MAX_TOLD of them. */
  readonly unexplained: ReadonlyMap<number, Wait>;
}

/** Why an event could not come: each of these either is needed by the one before, or comes before it at the same node. Empty if what the event needs is in no log. */
export type Wait = readonly {
  readonly how: 'needed' | 'earlier';
  readonly file: string;
  readonly line: number;
  readonly kind: string;
}[];

/** For so many lines it is looked for, in all logs, what they wait for. */
const MAX_TOLD = 50;

/** The events of a node, and which of them comes next. */
interface Head {
  readonly node: string;
  readonly events: readonly PartEvent[];
  /** The index of its last line, of whatever kind. */
  readonly last: number | string;
  /** By the stop that must have swallowed them: votes that are announced nowhere, and come to light later. */
  readonly swallowed: ReadonlyMap<TraceEvent, readonly Vote[]>;
  next: number;
}

/** Finds the order. Without `visibility`, the logs are taken to have no blind spots. */
export function linearize(parts: Parts, visibility?: Visibility): Linearized {
  const all = [...parts.byNode.values()].flat();
  const compiled = compile(traceOf(parts, all));
  const isTold = compiled.isComplete('accepted');
  const heads = [...parts.byNode].map(([node, events]): Head => ({
    node,
    events,
    last: parts.lastOf.get(node)!,
    swallowed: isTold
      ? swallowedVotes(
          compiled,
          events.map(({ event }) => event),
        )
      : new Map(),
    next: 0,
  }));
  const bench = benchFor(compiled);
  const classifier =
    visibility?.spots.mayExist === true ? new Classifier(compiled, visibility) : undefined;
  const order: PartEvent[] = [];
  const unexplained = new Map<number, Wait>();
  const rankOf = (event: TraceEvent & Named): number =>
    event.ballot === undefined ? 0 : compiled.rankOf(event.ballot);
  while (order.length < all.length) {
    const open = heads
      .filter(({ events, next }) => next < events.length)
      .sort(
        (one, other) =>
          rankOf(one.events[one.next]!.event) - rankOf(other.events[other.next]!.event),
      );
    const ready = open.find((head) => isNext(bench, heads, head, everyRule));
    const looks = unexplained.size < MAX_TOLD;
    const chosen = ready ?? forcedHead(bench, heads, open, classifier);
    if (ready === undefined && looks) unexplained.set(order.length + 1, waitOf(heads, chosen));
    const event = chosen.events[chosen.next++]!;
    order.push(event);
    judge(bench, event.event, order.length);
  }
  return { trace: traceOf(parts, order), unexplained };
}

/** The events in this order as one trace. Votes for unknown values may have been cast at any time. */
function traceOf({ header, first, warnings }: Parts, events: readonly PartEvent[]): Trace {
  const hasUnknownVotes = events.some(({ event }) => isUnknownVotes(event));
  const places = [first, ...events.map(({ file, line }) => ({ file, line }))];
  return {
    file: first.file,
    header: {
      ...header,
      order: 'total',
      linearized: true,
      complete: header.complete.filter((kind) => kind !== 'accepted' || !hasUnknownVotes),
    },
    headerLine: 0,
    events: events.map(({ event }, at): TracedEvent => ({ event, line: at + 1 })),
    warnings,
    places,
  };
}

/** The next event of this node may come now. */
function isNext(
  bench: Bench,
  heads: readonly Head[],
  { events, next, swallowed }: Head,
  matters: Matters,
): boolean {
  const { event } = events[next]!;
  return (
    isCaused(event, heads) &&
    isReady(bench, event, matters) &&
    areReady(bench, event.at, swallowed.get(event) ?? [], matters)
  );
}

/**
 * Chooses the node whose event comes although no event is ready. An event whose prerequisite may be
 * in a blind spot goes first: taking it may let other logs run to their ends, which are blind spots
 * too. So an event is blamed only when every node is blocked by a definite violation.
 */
function forcedHead(
  bench: Bench,
  heads: readonly Head[],
  open: readonly Head[],
  classifier: Classifier | undefined,
): Head {
  if (open.length === 1) return open[0]!;
  const trials = new Map(
    classifier === undefined
      ? []
      : open.map((head) => [head, trial(bench, open, head, classifier)]),
  );
  const withAll = (holds: (resolution: Resolution) => boolean): Head | undefined =>
    open.find((head) => {
      const resolutions = trials.get(head) ?? [];
      return (
        resolutions.length > 0 && resolutions.every((each) => each !== undefined && holds(each))
      );
    });
  const unresolved =
    withAll(({ excuse }) => excuse !== undefined) ??
    withAll(({ assumesRepeat }) => assumesRepeat !== true);
  if (unresolved !== undefined) return unresolved;

  const needsLater = ({ events, next }: Head, other: Head): boolean =>
    other.events
      .slice(other.next, other.next + LOOKAHEAD_EVENTS)
      .some(({ event }) => needsEvent(events[next]!.event, event));
  const roots = rootCauses(open, needsLater);
  return (
    roots.find((head) => trials.get(head)?.length === 0) ??
    withAll(() => true) ??
    roots.find((head) => isNext(bench, heads, head, rulesOfSafety)) ??
    roots.find((head) => !open.some((other) => needsLater(head, other))) ??
    // No node can answer a message before it is sent.
    roots.find(({ events, next }) => {
      const { kind, cause } = events[next]!.event;
      return kind !== 'accepted' && cause === undefined;
    }) ??
    roots[0]!
  );
}

/** Classifies each finding that the head's event would cause if it came now. Undefined stands for a definite one. */
function trial(
  bench: Bench,
  open: readonly Head[],
  head: Head,
  classifier: Classifier,
): (Resolution | undefined)[] {
  const traced = head.events[head.next]!;
  const hasEnded = (node: string): boolean => !open.some((other) => other.node === node);
  const resolutions: (Resolution | undefined)[] = [];
  const onFinding = ({ severity }: Finding, needs: readonly Prerequisite[]): void => {
    // Only a missing prerequisite depends on the order between nodes.
    if (severity === 'warning' || needs.every(({ nodes }) => nodes.length === 0)) return;
    resolutions.push(classifier.classifyAt(traced, needs, hasEnded));
  };
  judgeDecision(
    { ...bench, state: bench.state.copy(), findings: [], exercised: noneExercised(), onFinding },
    traced.event,
    0,
  );
  return resolutions;
}

/** What events of many kinds name. */
interface Named {
  readonly ballot?: BallotToken;
  readonly value?: unknown;
}

/** What the head waits for, and what that waits for, as far as the logs have it, until it comes round. */
function waitOf(heads: readonly Head[], from: Head): Wait {
  const wait: Wait[number][] = [];
  const add = (how: 'needed' | 'earlier', { file, line, event: { kind } }: PartEvent): number =>
    wait.push({ how, file, line, kind });
  const seen = new Set<Head>();
  for (let head = from; !seen.has(head);) {
    seen.add(head);
    const waiting: TraceEvent = head.events[head.next]!.event;
    const owner: Head | undefined = heads.find((other) =>
      other.events
        .slice(other.next + (other === head ? 1 : 0))
        .some((later) => needsEvent(waiting, later.event)),
    );
    if (owner === undefined) break;
    const needed = owner.events.findIndex(
      (later, at) =>
        at >= owner.next && later.event !== waiting && needsEvent(waiting, later.event),
    );
    add('needed', owner.events[needed]!);
    if (needed !== owner.next) add('earlier', owner.events[owner.next]!);
    head = owner;
  }
  return wait;
}

/** What it names as its cause has come: all events of that node up to it. */
function isCaused({ cause }: TraceEvent, heads: readonly Head[]): boolean {
  if (cause === undefined) return true;
  const head = heads.find(({ node }) => node === cause.at);
  if (head === undefined) return false;
  const next = head.events[head.next];
  return next === undefined
    ? BigInt(cause.i) <= BigInt(head.last)
    : BigInt(cause.i) < BigInt(next.event.i!);
}
