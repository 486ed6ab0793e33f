/** Lifts single-decree properties to Multi-Paxos by checking them in every slot. */

import { referenceLearner } from '../learner.js';
import { historyIn, namesIn, repliesIn, slotOf, slotsOf, valuesInSlot, votesIn } from '../slots.js';
import { type Cluster, type Synod, type Transition, messageHistoryOf } from '../synod.js';
import { type Slots, PLAIN_NAMES } from '../types.js';
import type { Property, StateInvariant, StepInvariant } from './properties.js';

const acceptorsInSlot = (
  layout: Slots,
  { acceptors }: Cluster,
  slot: number,
): Cluster['acceptors'] =>
  acceptors.map(({ history }) => ({ state: null, history: historyIn(layout, history, slot) }));

/** Projects the cluster onto one slot, giving a single-decree cluster. */
export const clusterInSlot = (layout: Slots, cluster: Cluster, slot: number): Cluster => ({
  prepares: cluster.prepares,
  accepts: votesIn(layout, cluster.accepts, slot),
  acceptors: acceptorsInSlot(layout, cluster, slot),
});

/**
 * Restricts the acceptors' message histories to one slot. The rest of the state is not converted,
 * because invariants over transitions read only the histories.
 */
const historiesInSlot = (layout: Slots, cluster: Cluster, slot: number): Cluster => ({
  prepares: [],
  accepts: [],
  acceptors: acceptorsInSlot(layout, cluster, slot),
});

export function protocolInSlot(protocol: Synod, cluster: Cluster, slot: number): Synod {
  const { slots: _slots, profile: _profile, ...singleDecree } = protocol;
  const slotLearner = (): number[] =>
    protocol
      .learner(messageHistoryOf(protocol, cluster))
      .filter((value) => slotOf(protocol, value) === slot)
      .map((value) => value % valuesInSlot(protocol));
  const quorums =
    protocol.quorums.inForce?.(
      messageHistoryOf(protocol, cluster),
      slot * valuesInSlot(protocol),
    ) ?? protocol.quorums;
  return {
    ...singleDecree,
    quorums,
    values: valuesInSlot(protocol),
    learner: protocol.learner === referenceLearner ? referenceLearner : slotLearner,
  };
}

const transitionInSlot = (layout: Slots, transition: Transition, slot: number): Transition => ({
  ...transition,
  replies: repliesIn(layout, transition.replies, slot),
});

function liftStateInvariant(property: StateInvariant): StateInvariant {
  const findViolatingSlot = (protocol: Synod, cluster: Cluster): number | undefined =>
    slotsOf(protocol).find(
      (slot) =>
        !property.holds(
          protocolInSlot(protocol, cluster, slot),
          clusterInSlot(protocol, cluster, slot),
        ),
    );
  return {
    ...property,
    symmetric: true,
    holds: (protocol, cluster) => findViolatingSlot(protocol, cluster) === undefined,
    because: (protocol, cluster, names = PLAIN_NAMES) => {
      const slot = findViolatingSlot(protocol, cluster)!;
      return property.because(
        protocolInSlot(protocol, cluster, slot),
        clusterInSlot(protocol, cluster, slot),
        namesIn(protocol, names, slot),
      );
    },
  };
}

function liftStepInvariant(property: StepInvariant, layout: Slots): StepInvariant {
  const slots = slotsOf(layout);
  const findViolatingSlot = (stateBefore: Cluster, transition: Transition): number | undefined =>
    slots.find(
      (slot) =>
        !property.holds(
          historiesInSlot(layout, stateBefore, slot),
          transitionInSlot(layout, transition, slot),
        ),
    );
  return {
    ...property,
    symmetric: true,
    holds: (stateBefore, transition) => findViolatingSlot(stateBefore, transition) === undefined,
    because: (stateBefore, transition, names = PLAIN_NAMES) => {
      const slot = findViolatingSlot(stateBefore, transition)!;
      return property.because(
        historiesInSlot(layout, stateBefore, slot),
        transitionInSlot(layout, transition, slot),
        namesIn(layout, names, slot),
      );
    },
  };
}

/** Properties that handle slots themselves and must see the whole cluster. */
const SLOT_AWARE_PROPERTIES = new Set(['QuorumsIntersect', 'FreshBallotDecides']);

/** Returns a property that holds if `property` holds in every slot. */
export function inEverySlot(property: Property, layout: Slots): Property {
  if (property.kind === 'possibility' || SLOT_AWARE_PROPERTIES.has(property.name)) return property;
  return property.kind === 'state'
    ? liftStateInvariant(property)
    : liftStepInvariant(property, layout);
}
