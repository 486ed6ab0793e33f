/**
 * Gathers what a run's lines say about its requests, reads and replicated log, following
 * spec/multi.md. It judges nothing.
 */

import { type Event, type Run, type Value, CLIENTS, QUORUM_SIZE } from './events.js';

export interface Attempt {
  /** Undefined if it may have begun at any time. */
  readonly start: Event | undefined;
  end?: Event;
  hasFailed?: boolean;
  isForwarded?: boolean;
}

export interface Request {
  readonly op: string | undefined;
  value?: Value | undefined;
  /** The slot that its client competes for. */
  namedSlot?: number | undefined;
  readonly attempts: Attempt[];
  /** Its `returned` events. */
  readonly answers: Event[];
}

export interface Read {
  /** Undefined if it may have begun at any time. */
  readonly start: Event | undefined;
  readonly end: Event;
  readonly upto: number;
}

export interface Command {
  readonly request: Request;
  /** The replicas' `executed` and `skipped` events or, if they log neither, `applied`. */
  readonly outcomes: readonly Event[];
}

/** A slot that is chosen, or may be. */
export interface Entry {
  readonly slot: number;
  /** The vote that completed its quorum, if that is known. */
  readonly choice: Event | undefined;
  /** The first event that shows it to be chosen. */
  readonly chosenBy: Event | undefined;
  readonly value: Value | undefined;
  readonly commands: readonly Command[];
  /** It holds only `commands`, or one request that has its `value`, or any further requests. */
  readonly content: 'listed' | 'by-value' | 'unknown';
}

export interface History {
  readonly requests: readonly Request[];
  readonly reads: readonly Read[];
  readonly entries: readonly Entry[];
  /** If so, a chosen request takes effect only once it is executed. */
  readonly logsCommands: boolean;
  /** If so, a value may belong to a request of which no line is left. */
  readonly isCut: boolean;
  /** Whether the first event is known to have happened before the second. */
  readonly precedes: (first: Event | undefined, second: Event | undefined) => boolean;
}

/** How much of a run is known. By default, all of it. */
export interface Knowledge {
  /** Only the events of one node are ordered. */
  readonly isPerNode?: boolean;
  /** Earlier events are missing, but none about this slot or a later one. */
  readonly cutBelowSlot?: number;
  /** These events claim nothing. */
  readonly withdrawn?: ReadonlySet<Event>;
}

const isOutcome = ({ kind }: Event): boolean => kind === 'executed' || kind === 'skipped';

/** The slot that an event of the protocol or of a replica is about. */
export const slotOf = (event: Event): number | undefined => event.slot ?? event.upto;

function requestsOf({ profile, events }: Run, { cutBelowSlot, withdrawn }: Knowledge): Request[] {
  const requests: Request[] = [];
  const waitingWithoutOp = new Map<string, Request>();
  const add = (op: string | undefined): Request => {
    const attempts = cutBelowSlot === undefined ? [] : [{ start: undefined }];
    const request = { op, attempts, answers: [] };
    requests.push(request);
    return request;
  };
  const withOp = (op: string): Request => requests.find((each) => each.op === op) ?? add(op);

  function begin(event: Event): void {
    const { op, at } = event;
    const request = op === undefined ? (waitingWithoutOp.get(at) ?? add(op)) : withOp(op);
    if (op === undefined) waitingWithoutOp.set(at, request);
    request.value = event.value;
    if (profile === 'multi') request.namedSlot = event.slot;
    const latest = request.attempts.at(-1);
    const isAtClient = CLIENTS.includes(latest?.start?.at ?? '');
    if (latest && isAtClient && !CLIENTS.includes(at) && !latest.isForwarded && !latest.end)
      latest.isForwarded = true;
    else request.attempts.push({ start: withdrawn?.has(event) ? undefined : event });
  }

  function end(event: Event): void {
    const { op, at } = event;
    const request = op === undefined ? waitingWithoutOp.get(at) : withOp(op);
    if (request === undefined) return;
    waitingWithoutOp.delete(at);
    const kind = withdrawn?.has(event) ? 'unknown' : event.kind;
    if (kind === 'returned') request.answers.push(event);
    const attempt = request.attempts.filter((each) => each.end === undefined).at(-1);
    if (attempt === undefined) return;
    attempt.end = event;
    attempt.hasFailed =
      kind === 'failed' && (cutBelowSlot === undefined || attempt.start !== undefined);
  }

  for (const event of events) {
    if (event.kind === 'propose') begin(event);
    else if (['returned', 'failed', 'unknown'].includes(event.kind)) end(event);
    else if (isOutcome(event)) withOp(event.op!);
    else for (const op of event.ops ?? []) withOp(op);
  }
  return requests;
}

function readsOf({ events }: Run, { cutBelowSlot, withdrawn }: Knowledge): Read[] {
  const reads: Read[] = [];
  const firstStarts = new Map<string, Event>();
  for (const event of events.filter(({ kind }) => kind === 'read')) {
    const key = event.op ?? event.at;
    if (event.upto === undefined) {
      if (!firstStarts.has(key)) firstStarts.set(key, event);
      continue;
    }
    const mayBeRetry = cutBelowSlot !== undefined && event.op !== undefined;
    const start = mayBeRetry ? undefined : firstStarts.get(key);
    firstStarts.delete(key);
    if (!withdrawn?.has(event)) reads.push({ start, end: event, upto: event.upto });
  }
  return reads;
}

/** The events about a slot's last proposal, without those of a proposal that was overwritten. */
function eventsOfEntry({ events }: Run, slot: number): Event[] {
  const about = events.filter(
    (event) => slotOf(event) === slot && event.kind !== 'read' && event.kind !== 'returned',
  );
  const decision = about.findIndex(({ kind }) => kind === 'decided');
  const beforeDecision = decision === -1 ? about : about.slice(0, decision);
  const proposal = beforeDecision.map(({ kind }) => kind).lastIndexOf('accept');
  return about.slice(Math.max(proposal, 0));
}

/** The ids of an entry's requests, if the lines give them all. */
function listedOps(run: Run, slot: number, about: readonly Event[]): readonly string[] | undefined {
  const listed = about.find(({ ops }) => ops !== undefined)?.ops;
  if (listed !== undefined) return listed;
  if (about.some(({ value }) => value === null)) return [];
  const outcomes = about.filter(isOutcome);
  const isPassed = run.events.some((event) => isOutcome(event) && event.slot! > slot);
  if (outcomes.length > 0 || isPassed)
    return outcomes.filter(({ at }) => at === outcomes[0]!.at).map(({ op }) => op!);
  // Without `accept`, a leader's `propose` may be about an entry that was overwritten.
  if (run.profile === 'multi' || about[0]?.kind !== 'accept') return undefined;
  const recorded = about.find(({ kind }) => kind === 'propose');
  return recorded && [recorded.op!];
}

function entryOf(
  run: Run,
  slot: number,
  requests: readonly Request[],
  knowledge: Knowledge,
): Entry | undefined {
  const isCut = slot < (knowledge.cutBelowSlot ?? 0);
  const about = eventsOfEntry(run, slot);
  const showsVotes = run.complete.includes('accepted') && !isCut;
  const votes = about.filter(({ kind }) => kind === 'accepted');
  if (showsVotes && votes.length < QUORUM_SIZE) return undefined;
  // In per-node order, any of the votes may have completed the quorum.
  const choice = showsVotes && !knowledge.isPerNode ? votes[QUORUM_SIZE - 1] : undefined;
  const chosenBy = choice ?? about.find(({ kind }) => kind === 'decided');
  const value = about.find((event) => event.kind !== 'propose' && event.value !== undefined)?.value;
  const entry = { slot, choice, chosenBy, value };
  const requestOf = (op: string): Request => requests.find((request) => request.op === op)!;
  const isClaimed = (event: Event): boolean => !knowledge.withdrawn?.has(event);

  if (isCut) {
    const executions = about.filter(({ kind }) => kind === 'executed').filter(isClaimed);
    const commands = [...new Set(executions.map(({ op }) => op!))].map((op) => ({
      request: requestOf(op),
      outcomes: executions.filter((execution) => execution.op === op).slice(0, 1),
    }));
    return { ...entry, commands, content: 'unknown' };
  }

  const ops = listedOps(run, slot, about);
  if (ops === undefined)
    return { ...entry, commands: [], content: value === undefined ? 'unknown' : 'by-value' };
  const appliesAll = !run.complete.includes('executed') && about.some((event) => event.ops);
  const replicas = [...new Set(about.filter(isOutcome).map(({ at }) => at))];
  const outcomesOf = (index: number): Event[] =>
    appliesAll
      ? about.filter(({ kind }) => kind === 'applied')
      : replicas.map((at) => about.filter((event) => isOutcome(event) && event.at === at)[index]!);
  const commands = ops.map((op, index) => ({
    request: requestOf(op),
    outcomes: outcomesOf(index).filter(isClaimed),
  }));
  return { ...entry, commands, content: 'listed' };
}

export function historyOf(run: Run, knowledge: Knowledge = {}): History {
  const { isPerNode = false, cutBelowSlot } = knowledge;
  const requests = requestsOf(run, knowledge);
  // Where votes are not logged, one more slot stands for all that no line names.
  const lastSlot =
    1 + Math.max(cutBelowSlot ?? 0, ...run.events.map((event) => slotOf(event) ?? 0));
  const entries = Array.from({ length: lastSlot }, (_, index) => index + 1).flatMap(
    (slot) => entryOf(run, slot, requests, knowledge) ?? [],
  );
  const positions = new Map(run.events.map((event, position) => [event, position]));
  return {
    requests,
    reads: readsOf(run, knowledge),
    entries,
    logsCommands: run.complete.includes('executed'),
    isCut: cutBelowSlot !== undefined,
    precedes: (first, second) =>
      first !== undefined &&
      second !== undefined &&
      (!isPerNode || first.at === second.at) &&
      positions.get(first)! < positions.get(second)!,
  };
}
