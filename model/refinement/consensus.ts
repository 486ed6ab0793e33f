/**
 * The specification Consensus.tla, which says only that a single value is chosen once. It is the
 * most abstract of three levels: Voting.tla implements it with votes, and Paxos.tla with messages.
 * `refinement.ts` defines the refinement mappings between the levels.
 */

import { type Guard, allows } from '../guard.js';
import type { PropertyDescription } from '../properties/properties.js';
import type { Protocol } from '../protocol.js';
import type { Names, Value } from '../types.js';

/** The state of Consensus: the chosen values, ascending and without duplicates. */
export interface Consensus {
  readonly chosen: readonly Value[];
}

export interface ConsensusAction {
  readonly kind: 'choose';
  readonly value: Value;
}

interface ChoiceContext {
  readonly state: Consensus;
  readonly value: Value;
}

export const initialConsensus: Consensus = { chosen: [] };

const formatValueSet = (values: readonly Value[], names: Names): string =>
  `{${values.map(names.value).join(', ')}}`;

/** The guard of Next in Consensus.tla: a value may be chosen only while none is. */
export const mayChoose: Guard<ChoiceContext> = {
  'nothing-chosen-yet': {
    formula: 'chosen = {}',
    holds: ({ state }) => state.chosen.length === 0,
    numbers: ({ state }, names) => `${formatValueSet(state.chosen, names)} = {}`,
  },
};

export const choose = (_state: Consensus, value: Value): Consensus => ({ chosen: [value] });

/** Next of Consensus.tla: returns one transition per value, or none once a value is chosen. */
export const consensusSuccessors = (
  values: number,
  state: Consensus,
): { action: ConsensusAction; next: Consensus }[] =>
  Array.from({ length: values }, (_, value) => value)
    .filter((value) => allows(mayChoose, { state, value }))
    .map((value) => ({ action: { kind: 'choose', value }, next: choose(state, value) }));

export const CONSENSUS_INVARIANTS: readonly (PropertyDescription & {
  readonly holds: (state: Consensus) => boolean;
})[] = [
  {
    name: 'AtMostOneChosen',
    formula: 'Cardinality(chosen) <= 1',
    sentence: 'At most one value is chosen.',
    source: 'Consensus.tla, Inv',
    holds: ({ chosen }) => chosen.length <= 1,
  },
];

/** Creates the Consensus protocol for the model checker, with the given number of values. */
export const consensusProtocol = (values: number): Protocol<Consensus, ConsensusAction> => ({
  initial: initialConsensus,
  next: (state) => consensusSuccessors(values, state),
  properties: CONSENSUS_INVARIANTS.map(({ name, holds }) => ({ name, kind: 'state', holds })),
});
