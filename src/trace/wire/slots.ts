/**
 * Validates the slot fields of events. A "multi" trace has one consensus instance per slot; the
 * other profiles have no slots.
 */

import { type SourcePosition, type TraceError, profileHints, traceError } from '../parse/errors.js';
import { type FieldPath, showJson, showPath } from '../parse/show.js';
import type {
  ConfigureEvent,
  Index,
  PromiseEvent,
  PromiseVote,
  ReportedDecision,
  TraceEvent,
} from './wire.js';

/** The event kinds that are valid only in a trace with slots. */
const SLOT_ONLY_KINDS: ReadonlySet<string> = new Set([
  'applied',
  'executed',
  'skipped',
  'configure',
  'trim',
  'snapshot',
  'read',
]);
const SLOT_FIELDS = ['slot', 'from', 'floor', 'upto'] as const;
const SLOT_ONLY_FIELDS = [...SLOT_FIELDS, 'ops'];

/** The event kinds that must name a slot in a trace with slots. */
export const SLOT_KINDS: ReadonlySet<string> = new Set([
  'accept',
  'accepted',
  'chosen',
  'decided',
  'applied',
]);

/** The fields that refer to slots. Each event kind has only some of them. */
interface SlotFields {
  readonly slot?: Index;
  readonly from?: Index;
  readonly floor?: Index;
  readonly upto?: Index;
  readonly value?: unknown;
  readonly ops?: readonly string[];
}

/** The lists within an event whose items may name slots. */
interface NestedLists {
  readonly votes?: readonly PromiseVote[];
  readonly decided?: readonly ReportedDecision[];
}

/**
 * Validates an event of a trace without slots. Throws TraceSchemaError NOT_IN_PROFILE for slot
 * fields and slot-only kinds, and MISSING_FIELD for a decision with neither value nor ballot.
 */
export function checkSlotlessEvent(
  event: TraceEvent & SlotFields,
  position: SourcePosition,
  profile: string,
  hasMultiSlotForm = false,
): void {
  const profileName = `the profile ${showJson(profile)}`;
  const problem = `${profileName} has no slots.`;
  const remedy =
    event.kind === 'configure'
      ? 'Its acceptors are fixed, so check each membership in a trace of its own'
      : 'Remove this, or prefix its name with "x-" so that paxcheck ignores it';
  const hints = hasMultiSlotForm
    ? profileHints(`${problem} For Multi-Paxos, write`, 'multi')
    : { hint: `${problem} ${remedy}` };
  if (SLOT_ONLY_KINDS.has(event.kind)) {
    throw traceError(
      'NOT_IN_PROFILE',
      { ...position, field: 'kind' },
      { expected: `an event kind of ${profileName}`, got: showJson(event.kind), ...hints },
    );
  }
  for (const [part, path] of slotBearingObjectsOf(event)) {
    const field = SLOT_ONLY_FIELDS.find((name) => Object.hasOwn(part, name));
    if (field !== undefined)
      throw traceError(
        'NOT_IN_PROFILE',
        { ...position, field: showPath([...path, field]) },
        { expected: `no such field in ${profileName}`, got: 'one', ...hints },
      );
  }
  checkDecisionValue(event, position);
}

/**
 * Validates an event of a trace with slots. Throws TraceSchemaError MISSING_FIELD, BAD_VALUE or
 * LIMIT if its slots are missing, ambiguous or too large.
 */
export function checkSlottedEvent(event: TraceEvent & SlotFields, position: SourcePosition): void {
  if (event.kind === 'configure') checkEpochConfiguration(event, position);
  const parts = slotBearingObjectsOf(event);
  for (const [part, path] of parts)
    for (const name of SLOT_FIELDS) checkSafeInteger(part[name], [...path, name], position);
  const hasSlot = event.slot !== undefined;
  if (!hasSlot && SLOT_KINDS.has(event.kind) && event.upto === undefined)
    throw missingFieldError(
      ['slot'],
      'add "slot" to the event. For single-decree Paxos, write "profile":"synod" in the header instead',
      position,
    );
  const hint =
    event.kind === 'promise'
      ? 'if the promise covers later slots too, write "from" instead of its "slot"'
      : undefined;
  if (hasSlot)
    rejectFields(
      event,
      ['from', 'floor', 'upto'],
      [],
      'no slot range in an event that has a "slot"',
      position,
      hint,
    );
  for (const [part, path] of parts.slice(1)) {
    if (hasSlot && Number(part.slot) !== Number(event.slot))
      rejectFields(
        part,
        ['slot'],
        path,
        `the event's slot ${event.slot}, or no slot`,
        position,
        hint,
      );
    if (!hasSlot && part.slot === undefined)
      throw missingFieldError(
        [...path, 'slot'],
        'add "slot" to this entry or to the event',
        position,
      );
  }
  if (event.kind === 'accepted' && event.upto !== undefined)
    rejectFields(event, ['value', 'ops'], [], 'no "value" or "ops" together with "upto"', position);
  if (event.kind === 'promise') checkPageEnd(event, position);
  checkDecisionValue(event, position);
}

/** Checks that a page of a promise includes its first slot and every slot that it reports. */
function checkPageEnd(
  { from = 0, upto, votes = [] }: PromiseEvent,
  position: SourcePosition,
): void {
  if (upto === undefined) return;
  const highestSlot = votes.reduce(
    (highest, { slot }) => Math.max(highest, Number(slot)),
    Number(from),
  );
  if (Number(upto) < highestSlot)
    throw traceError(
      'BAD_VALUE',
      { ...position, field: 'upto' },
      {
        expected: `at least ${highestSlot}, because the promise names that slot`,
        got: showJson(upto),
        hint: 'give the last slot that this page covers, and omit "upto" on the last page',
      },
    );
}

/** The fields that a `configure` event needs in a trace with slots. */
export const EPOCH_FIELDS = ['epoch', 'members', 'quorums', 'from'] as const;

/** A `configure` event of a trace with slots, which validation requires to have these fields. */
export type EpochConfigureEvent = ConfigureEvent &
  Required<Pick<ConfigureEvent, (typeof EPOCH_FIELDS)[number]>>;

function checkEpochConfiguration(event: ConfigureEvent, position: SourcePosition): void {
  const missingField = EPOCH_FIELDS.find((name) => event[name] === undefined);
  if (missingField !== undefined)
    throw missingFieldError(
      [missingField],
      'in Multi-Paxos, "configure" needs "epoch", "members", "quorums" and "from"',
      position,
    );
  checkSafeInteger(event.epoch, ['epoch'], position);
}

/** Returns the event and its nested votes and decisions, each with its path. */
function slotBearingObjectsOf(event: SlotFields): [SlotFields, FieldPath][] {
  const { votes = [], decided = [] } = event as NestedLists;
  const parts: [SlotFields, FieldPath][] = [[event, []]];
  for (const [index, vote] of votes.entries()) parts.push([vote, ['votes', index]]);
  for (const [index, decision] of decided.entries()) parts.push([decision, ['decided', index]]);
  return parts;
}

/** Checks that a decision is identified by its value or by the ballot that proposed it. */
function checkDecisionValue(event: TraceEvent & SlotFields, position: SourcePosition): void {
  if (
    (event.kind === 'chosen' || event.kind === 'decided') &&
    event.ballot === undefined &&
    !Object.hasOwn(event, 'value')
  )
    throw missingFieldError(
      ['value'],
      'add the decided "value", or at least its "ballot"',
      position,
    );
}

/** Throws TraceSchemaError LIMIT unless a slot or epoch can be represented exactly as a number. */
export function checkSafeInteger(
  index: Index | undefined,
  path: FieldPath,
  position: SourcePosition,
): void {
  if (index === undefined || typeof index === 'number' || Number(index) <= Number.MAX_SAFE_INTEGER)
    return;
  throw traceError(
    'LIMIT',
    { ...position, field: showPath(path) },
    {
      expected: 'a number of at most 9007199254740991 (2^53 - 1)',
      got: showJson(index),
      hint: 'start numbering slots and epochs at a lower number',
    },
  );
}

function rejectFields(
  part: SlotFields,
  names: readonly (keyof SlotFields)[],
  path: FieldPath,
  expected: string,
  position: SourcePosition,
  hint = 'remove one of the two conflicting fields',
): void {
  const forbiddenField = names.find((name) => Object.hasOwn(part, name));
  if (forbiddenField !== undefined)
    throw traceError(
      'BAD_VALUE',
      { ...position, field: showPath([...path, forbiddenField]) },
      {
        expected,
        got: showJson(part[forbiddenField]),
        hint,
      },
    );
}

const missingFieldError = (path: FieldPath, hint: string, position: SourcePosition): TraceError =>
  traceError(
    'MISSING_FIELD',
    { ...position, field: showPath(path) },
    { expected: 'a value', got: 'no such field', hint },
  );
