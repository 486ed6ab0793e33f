/**
 * Decides whether an event of a per-node Multi-Paxos log is ready to be merged, by testing it in
 * each slot that it affects.
 */
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { noneExercised } from '../../../rules/context.js';
import type { Floors } from '../../../ordering/trimmed-slots.js';
import type { LiveTerms } from '../slots/live-terms.js';
import { eventIn, onlySlotOf, slotsNamed, slotBeyond } from '../slots/slots.js';
import { everyRule, isReady, rulesOfSafety } from '../../../ordering/enabled.js';
import { NO_VALUES } from '../slots/slot-states.js';
import type { OwnValues, Shape, Shapes, Standing } from '../slots/slot-states.js';
import type { SlotPages } from '../slots/slot-pages.js';
import type { CheckState } from '../../../rules/state.js';
import type { Stretch } from '../slots/unnamed-slots.js';
import type { VotesUpTo } from '../slots/votes-up-to.js';

/**
 * The readiness levels, strictest first. `all` requires every rule, `most` exempts the lowest known
 * ballot from phase 1, and `safety` also requires only the safety rules.
 */
export const DEMANDS = ['all', 'most', 'safety'] as const;
export type Demand = (typeof DEMANDS)[number];

/** Tests readiness in one state. The symbol table must describe that state's slot. */
function isReadyInState(
  symbols: LiveTerms,
  state: CheckState,
  event: TraceEvent,
  level: Demand,
): boolean {
  symbols.assumed = 0;
  symbols.isStrict = level === 'all';
  // Wait for the client's proposal, because a chosen value must have one and any value may be
  // chosen later.
  if (
    level === 'all' &&
    (event.kind === 'accept' || event.kind === 'accepted') &&
    !isProposed(symbols, state, event.value)
  )
    return false;
  return isReady(
    { compiled: symbols, state, findings: [], exercised: noneExercised() },
    event,
    level === 'safety' ? rulesOfSafety : everyRule,
  );
}

function isProposed(symbols: LiveTerms, state: CheckState, value: unknown): boolean {
  if (!symbols.isComplete('propose')) return true;
  const valueIndex = symbols.valueOf(value);
  return state.proposed.includes(valueIndex) || symbols.proposed(valueIndex).length > 0;
}

/** The parts of the streaming checker's state that readiness depends on. */
interface CheckerView {
  readonly terms: LiveTerms;
  readonly upto: VotesUpTo;
  readonly pages: SlotPages;
  readonly valuesOf: (slot: number) => OwnValues;
  readonly floors: Floors;
  /** The open-ended range of slots beyond all that were named. */
  readonly last: Stretch;
  readonly shapes: Shapes;
  /** Returns a slot's current state, or undefined if the slot is no longer monitored. */
  readonly shapeOf: (slot: number) => Shape | undefined;
}

export function isReadyInLog(view: CheckerView, event: TraceEvent, level: Demand): boolean {
  const { terms, upto, shapes, last } = view;
  const slot = onlySlotOf(event);
  if (slot !== undefined) return isReadyInSlot(view, Number(slot), event, level);
  if (event.kind === 'accepted')
    return level !== 'all' || upto.reaches(terms.ranks.of(event.ballot), Number(event.upto));
  if (event.kind !== 'promise' && event.kind !== 'restart' && event.kind !== 'state') return true;
  if (event.kind === 'promise' && terms.isComplete('accepted') && !view.floors.isReady(event))
    return false;
  const isReadyInNamedSlots = slotsNamed(event).every((namedSlot) =>
    isReadyInSlot(
      view,
      namedSlot,
      { ...eventIn(event, namedSlot), slot: namedSlot } as TraceEvent,
      level,
    ),
  );
  if (!isReadyInNamedSlots) return false;
  const unnamedSlotEvent = eventIn(event, slotBeyond(event, last.from))!;
  return shapes.isReady(last, unnamedSlotEvent, NO_VALUES, DEMANDS.indexOf(level), (state) =>
    isReadyInState(terms, state, unnamedSlotEvent, level),
  );
}

function isReadyInSlot(
  { terms, pages, shapes, shapeOf, valuesOf }: CheckerView,
  slot: number,
  event: TraceEvent,
  level: Demand,
): boolean {
  const canonical = shapeOf(slot);
  if (canonical === undefined) return true;
  const slotState: Standing = { shape: canonical, own: pages.ballotsOf(slot) };
  const { event: completed, supposes } = shapes.told(slotState, event, valuesOf(slot));
  // Another node's event may still reveal the value of this ballot.
  if (supposes && (terms.isComplete('accept') || level === 'all') && event.kind !== 'accept')
    return false;
  return shapes.isReady(slotState, completed, valuesOf(slot), DEMANDS.indexOf(level), (state) =>
    isReadyInState(terms, state, eventIn(completed, slot)!, level),
  );
}
