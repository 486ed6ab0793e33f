/**
 * Decides by brute force whether a log has a correct completion. It shares no code with the checker.
 *
 * `exists` is always right: the completion obeys every rule, deviations included. `none` is right
 * only for the simulator's logs. The search uses ballots 1 to 3, and it omits some freedoms that
 * the rules grant but the simulator never uses, such as reporting several votes in one slot.
 */
import { OracleBlindSpots } from './blind-spots.js';
import type { CompletionOutcome, CompletionRules } from './completion-search.js';
import { searchCompletions } from './completion-search.js';
import type { GeneratedLog } from './log.js';
import type { SlotState } from './slot-rules.js';
import { SlotRules } from './slot-rules.js';
import { WholeLogRules } from './whole-log-rules.js';

export function findCompletion(log: GeneratedLog, maxStates: number): CompletionOutcome {
  const blindSpots = new OracleBlindSpots(log);
  if (log.profile === 'whole-log')
    return searchCompletions(blindSpots, new WholeLogRules(log, blindSpots), maxStates);

  const slots = slotsOf(log).map((slot) => new SlotRules(log, blindSpots, slot));
  const slotOutcomes = slots.map((rules) => searchCompletions(blindSpots, rules, maxStates));
  if (slotOutcomes.includes('none')) return 'none';
  if (slotOutcomes.includes('unknown')) return 'unknown';
  // Each slot has a completion on its own. Slots constrain each other only through the order of
  // events between nodes, so no joint search is needed if the log fixes that order.
  if (log.order === 'total' || slots.length === 1) return 'exists';
  return searchCompletions(blindSpots, allSlots(slots), maxStates);
}

function slotsOf({ profile, events }: GeneratedLog): (number | undefined)[] {
  if (profile !== 'multi') return [undefined];
  const mentions = events.flatMap((event) => [event, ...(event.votes ?? [])]);
  const slots = [...mentions.map(({ slot }) => slot), ...events.map(({ from }) => from)];
  return [...new Set(slots)].filter((slot) => slot !== undefined);
}

/**
 * Combines the rules of all slots, so that one interleaving must satisfy them all. Each unlogged
 * event affects a single slot.
 */
function allSlots(slots: readonly SlotRules[]): CompletionRules<SlotState[]> {
  return {
    initial: slots.map(({ initial }) => initial),
    applyLogged: (states, event) =>
      slots.reduce<SlotState[][]>(
        (partialStates, rules, index) =>
          rules
            .applyLogged(states[index]!, event)
            .flatMap((nextState) =>
              partialStates.map((earlierSlotStates) => [...earlierSlotStates, nextState]),
            ),
        [[]],
      ),
    applyUnlogged: (states, progress) =>
      slots.flatMap((rules, index) =>
        rules
          .applyUnlogged(states[index]!, progress)
          .map((nextState) =>
            states.map((state, position) => (position === index ? nextState : state)),
          ),
      ),
  };
}
