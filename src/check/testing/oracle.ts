/**
 * Decides by brute force whether unlogged events can be added to a log so that it becomes a correct
 * run. It shares no code with the checker.
 *
 * The answer `exists` is always right: the completed run obeys every rule, including those that
 * safety does not require. The answer `none` is reliable only for logs from the simulator. The
 * search uses ballots 1 to 3, and omits some behaviour that the rules allow but the simulator never
 * shows, such as reporting several votes in one slot.
 */

import { OracleBlindSpots } from './blind-spots.js';
import {
  type CompletionOutcome,
  type CompletionRules,
  searchCompletions,
} from './completion-search.js';
import type { GeneratedLog } from './log.js';
import { type SlotState, SlotRules } from './slot-rules.js';
import { WholeLogRules } from './whole-log-rules.js';

export function findCompletion(log: GeneratedLog, maxStates: number): CompletionOutcome {
  const blindSpots = new OracleBlindSpots(log);
  if (log.profile === 'whole-log')
    return searchCompletions(blindSpots, new WholeLogRules(log, blindSpots), maxStates);

  const slots = slotsOf(log).map((slot) => new SlotRules(log, blindSpots, slot));
  const slotOutcomes = slots.map((rules) => searchCompletions(blindSpots, rules, maxStates));
  if (slotOutcomes.includes('none')) return 'none';
  if (slotOutcomes.includes('unknown')) return 'unknown';
  // At this point, each slot taken alone can be completed to a correct run. Slots constrain each
  // other only through the order of events between nodes, so no joint search is needed if the log
  // fixes that order.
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
