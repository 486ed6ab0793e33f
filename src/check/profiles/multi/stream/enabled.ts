/** Whether an event of a log without an order between nodes may come now, slot by slot. */
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { noneExercised } from '../../../rules/context.js';
import type { Floors } from '../../../ordering/trimmed-slots.js';
import type { LiveTerms } from '../slots/live-terms.js';
import { eventIn, onlySlotOf, slotsNamed, slotBeyond } from '../slots/slots.js';
import { everyRule, isReady, rulesOfSafety } from '../../../ordering/enabled.js';
import { NO_VALUES } from '../slots/slot-states.js';
import type { OwnValues, Shape, Shapes } from '../slots/slot-states.js';
import type { SlotPages } from '../slots/slot-pages.js';
import type { CheckState } from '../../../rules/state.js';
import type { Stretch } from '../slots/unnamed-slots.js';
import type { VotesUpTo } from '../slots/votes-up-to.js';

/** How much is asked for: what every rule asks for, of the lowest ballot too; not of the lowest ballot known; what matters for safety. */
export const DEMANDS = ['all', 'most', 'safety'] as const;
export type Demand = (typeof DEMANDS)[number];

/** The terms speak of the decision that has this state. */
function isReadyIn(
  terms: LiveTerms,
  state: CheckState,
  event: TraceEvent,
  demand: Demand,
): boolean {
  terms.assumed = 0;
  terms.isStrict = demand === 'all';
  // What is chosen must have been proposed, and it is not known what will be.
  if (
    demand === 'all' &&
    (event.kind === 'accept' || event.kind === 'accepted') &&
    !isProposed(terms, state, event.value)
  )
    return false;
  return isReady(
    { compiled: terms, state, findings: [], exercised: noneExercised() },
    event,
    demand === 'safety' ? rulesOfSafety : everyRule,
  );
}

function isProposed(terms: LiveTerms, state: CheckState, value: unknown): boolean {
  if (!terms.isComplete('propose')) return true;
  const known = terms.valueOf(value);
  return state.proposed.includes(known) || terms.proposed(known).length > 0;
}

/** A log as it stands. */
interface LogStanding {
  readonly terms: LiveTerms;
  readonly upto: VotesUpTo;
  readonly pages: SlotPages;
  readonly valuesOf: (slot: number) => OwnValues;
  readonly floors: Floors;
  /** The slots of which nothing was said, from the last on that was named. */
  readonly last: Stretch;
  readonly shapes: Shapes;
  /** Undefined for a slot that is not judged any further. */
  readonly shapeOf: (slot: number) => Shape | undefined;
}

export function isReadyInLog(log: LogStanding, event: TraceEvent, demand: Demand): boolean {
  const { terms, upto, shapes, last } = log;
  const slot = onlySlotOf(event);
  if (slot !== undefined) return isReadyAt(log, Number(slot), event, demand);
  if (event.kind === 'accepted')
    return demand !== 'all' || upto.reaches(terms.ranks.of(event.ballot), Number(event.upto));
  if (event.kind !== 'promise' && event.kind !== 'restart' && event.kind !== 'state') return true;
  if (event.kind === 'promise' && terms.isComplete('accepted') && !log.floors.isReady(event))
    return false;
  const named = slotsNamed(event).every((each) =>
    isReadyAt(log, each, { ...eventIn(event, each), slot: each } as TraceEvent, demand),
  );
  if (!named) return false;
  const beyond = eventIn(event, slotBeyond(event, last.from))!;
  return shapes.isReady(last, beyond, NO_VALUES, DEMANDS.indexOf(demand), (state) =>
    isReadyIn(terms, state, beyond, demand),
  );
}

function isReadyAt(
  { terms, pages, shapes, shapeOf, valuesOf }: LogStanding,
  slot: number,
  event: TraceEvent,
  demand: Demand,
): boolean {
  const shape = shapeOf(slot);
  if (shape === undefined) return true;
  const before = { shape, own: pages.ballotsOf(slot) };
  const { event: told, supposes } = shapes.told(before, event, valuesOf(slot));
  // What its ballot proposes may be said by a line of another node.
  if (supposes && (terms.isComplete('accept') || demand === 'all') && event.kind !== 'accept')
    return false;
  return shapes.isReady(before, told, valuesOf(slot), DEMANDS.indexOf(demand), (state) =>
    isReadyIn(terms, state, eventIn(told, slot)!, demand),
  );
}
