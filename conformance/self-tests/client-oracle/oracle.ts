/**
 * Decides by brute force whether a history is linearizable. It tries every request for each entry
 * that shows only a value, every place at which each request can have taken effect, and every order
 * of the operations. It shares no code with the checker or the model.
 */

import type { Event } from './events.js';
import type { Command, Entry, History, Request } from './history.js';

/** Each condition of the definition bears the name of the rule that should enforce it. */
export const RULES = [
  'reply-is-chosen',
  'failed-has-no-effect',
  'write-follows-reply',
  'read-is-fresh',
  'executed-once',
  'same-commands',
  'snapshot-is-chosen',
] as const;
export type Rule = (typeof RULES)[number];

type Requires = (rule: Rule) => boolean;

/** Where a request may stand in the replicated log. */
interface Place {
  readonly entry: Entry;
  /** Undefined in an entry of unknown content, whose requests may be in any order. */
  readonly command: Command | undefined;
}

interface Operation {
  readonly kind: 'write' | 'read';
  /** A write's slot, or the last slot that a read reflects. */
  readonly slot: number;
  /** A write's position in its batch. */
  readonly index: number;
  readonly start: Event | undefined;
  readonly ends: readonly Event[];
}

/** Yields every way to pick one item of each list. */
export function* combinations<Item>(lists: readonly (readonly Item[])[]): Generator<Item[]> {
  const [first, ...others] = lists;
  if (first === undefined) yield [];
  else for (const rest of combinations(others)) for (const item of first) yield [item, ...rest];
}

/** The entry, with each request that its value can have come from. */
function readingsOf(entry: Entry, { requests, isCut, precedes }: History): Entry[] {
  if (entry.content !== 'by-value') return [entry];
  const sources = requests.filter(
    ({ value, attempts }) =>
      (value === undefined || value === entry.value) &&
      !precedes(entry.chosenBy, attempts[0]?.start),
  );
  const readings = sources.map((request) => ({ ...entry, commands: [{ request, outcomes: [] }] }));
  return isCut ? [...readings, entry] : readings;
}

function placesOf(request: Request, { entries, precedes }: History): Place[] {
  return entries.flatMap((entry): Place[] => {
    const commands = entry.commands.filter((command) => command.request === request);
    const places = commands.map((command) => ({ entry, command }));
    const mayHide =
      entry.content === 'unknown' && !precedes(entry.chosenBy, request.attempts[0]?.start);
    return mayHide ? [...places, { entry, command: undefined }] : places;
  });
}

const outcomeAt = (place: Place | undefined): Event | undefined => place?.command?.outcomes[0];
const isSkipped = (place: Place): boolean => outcomeAt(place)?.kind === 'skipped';
const isExecuted = (place: Place): boolean => outcomeAt(place) !== undefined && !isSkipped(place);

/** Whether the answer only tells a client which other value won the slot that it named. */
function reportsWinner(request: Request, answer: Event, { entries }: History): boolean {
  const entry = entries.find(({ slot }) => slot === answer.slot && slot === request.namedSlot);
  return (
    entry !== undefined &&
    answer.value !== undefined &&
    entry.commands.every((command) => command.request !== request)
  );
}

/** The places at which the request can have taken effect. Undefined stands for none. */
function possibleEffects(places: readonly Place[], history: History): (Place | undefined)[] {
  const execution = places.find(isExecuted);
  if (execution !== undefined) return [execution];
  if (history.logsCommands) return [undefined, ...places.filter((place) => !isSkipped(place))];
  // Otherwise a request takes effect in its first slot, and the state machine ignores duplicates.
  const first = places.findIndex(({ command }) => command !== undefined);
  return first === -1 ? [undefined, ...places] : places.slice(0, first + 1);
}

/** The places of which an answer can speak: those in its slot that were chosen by then. */
function placesBehind(answer: Event, places: readonly Place[], { precedes }: History): Place[] {
  return places.filter(
    ({ entry }) => (answer.slot ?? entry.slot) === entry.slot && !precedes(answer, entry.choice),
  );
}

function isTruthful(
  request: Request,
  answer: Event,
  effect: Place | undefined,
  history: History,
): boolean {
  const named = history.entries.find(({ slot }) => slot === answer.slot);
  if (reportsWinner(request, answer, history)) return !history.precedes(answer, named?.choice);
  if (
    answer.slot !== request.namedSlot &&
    answer.value !== undefined &&
    answer.value !== (request.value ?? answer.value)
  )
    return false;
  return (
    effect !== undefined &&
    placesBehind(answer, placesOf(request, history), history).some(
      ({ entry }) => effect.entry.slot <= entry.slot,
    )
  );
}

/** Whether the answer can have carried the result of the request's execution. */
function hasRightResult(
  request: Request,
  answer: Event,
  effect: Place | undefined,
  history: History,
): boolean {
  const original = outcomeAt(effect)?.result;
  const places = placesBehind(answer, placesOf(request, history), history);
  const known = places.filter((place) =>
    place.command?.outcomes.some((outcome) => history.precedes(outcome, answer)),
  );
  // An answer without a slot passes on the latest result.
  const sources = answer.slot === undefined ? known.slice(-1) : known;
  return (
    original === undefined ||
    sources.length === 0 ||
    sources.some((place) => (outcomeAt(place)?.result ?? original) === original)
  );
}

/** Each write that explains the request's own lines. Undefined stands for no effect. */
function possibleWrites(
  request: Request,
  history: History,
  requires: Requires,
): (Operation | undefined)[] {
  const places = placesOf(request, history);
  if (requires('executed-once') && places.filter(isExecuted).length > 1) return [];
  const explainsAnswers = (effect: Place | undefined): boolean =>
    request.answers.every(
      (answer) =>
        (!requires('reply-is-chosen') || isTruthful(request, answer, effect, history)) &&
        (!requires('same-commands') || hasRightResult(request, answer, effect, history)),
    );
  return possibleEffects(places, history)
    .filter(explainsAnswers)
    .flatMap((effect) => (effect ? writesAt(effect, request, history, requires) : [undefined]));
}

/** The write at this place, as caused by each attempt that can have caused it. */
function writesAt(
  effect: Place,
  request: Request,
  history: History,
  requires: Requires,
): Operation[] {
  const { entry, command } = effect;
  const moment = history.logsCommands ? outcomeAt(effect) : entry.chosenBy;
  const causes = request.attempts.filter(
    ({ start, hasFailed }) =>
      !(hasFailed && requires('failed-has-no-effect')) && !history.precedes(moment, start),
  );
  const successes = request.answers.filter((answer) => !reportsWinner(request, answer, history));
  const reports = history.requests.flatMap((rival) =>
    rival.answers.filter(
      (answer) => reportsWinner(rival, answer, history) && answer.slot === entry.slot,
    ),
  );
  return causes.map(({ start }) => ({
    kind: 'write',
    slot: entry.slot,
    index: command === undefined ? 0 : entry.commands.indexOf(command),
    // A client that names its slot has asked for that position, whatever was answered before.
    start: request.namedSlot === undefined ? start : undefined,
    ends: [...successes, ...reports],
  }));
}

/** Whether a sequential replicated log can perform `first` and then `second`. */
function isInLogOrder(first: Operation, second: Operation): boolean {
  if (first.kind === 'read') return second.kind === 'read' || first.slot < second.slot;
  if (second.kind === 'read' || first.slot !== second.slot) return first.slot <= second.slot;
  return first.index <= second.index;
}

function hasLinearization(
  pending: readonly Operation[],
  history: History,
  requires: Requires,
): boolean {
  const mustWaitFor = (next: Operation, other: Operation): boolean =>
    requires(next.kind === 'read' ? 'read-is-fresh' : 'write-follows-reply') &&
    other.ends.some((end) => history.precedes(end, next.start));
  return (
    pending.length === 0 ||
    pending.some((next) => {
      const others = pending.filter((other) => other !== next);
      return (
        !mustWaitFor(next, next) &&
        others.every((other) => isInLogOrder(next, other) && !mustWaitFor(next, other)) &&
        hasLinearization(others, history, requires)
      );
    })
  );
}

function replicasAgree({ entries }: History): boolean {
  return entries.every(({ commands }) =>
    commands.every(({ outcomes }) =>
      outcomes.every(
        ({ kind, result }) => kind === outcomes[0]!.kind && result === outcomes[0]!.result,
      ),
    ),
  );
}

function readsOnlyChosenSlots({ reads, entries, precedes }: History): boolean {
  return reads.every(
    ({ upto, end }) =>
      entries.filter(({ slot, choice }) => slot <= upto && !precedes(end, choice)).length === upto,
  );
}

/** Whether some linearization explains the history, if the conditions of `waived` rules are dropped. */
export function isLinearizable(history: History, waived: readonly string[] = []): boolean {
  const requires: Requires = (rule) => !waived.includes(rule);
  if (requires('same-commands') && !replicasAgree(history)) return false;
  if (requires('snapshot-is-chosen') && !readsOnlyChosenSlots(history)) return false;
  const reads = history.reads.map(({ start, end, upto }): Operation => ({
    kind: 'read',
    slot: upto,
    index: 0,
    start,
    ends: [end],
  }));
  for (const entries of combinations(history.entries.map((entry) => readingsOf(entry, history)))) {
    const reading = { ...history, entries };
    const choices = history.requests.map((request) => possibleWrites(request, reading, requires));
    for (const writes of combinations(choices)) {
      const operations = [...writes.filter((write) => write !== undefined), ...reads];
      if (hasLinearization(operations, reading, requires)) return true;
    }
  }
  return false;
}
