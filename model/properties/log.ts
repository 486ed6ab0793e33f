/** What must hold of one decision, asked of every slot of a log. */
import { referenceLearner } from '../learner.js';
import { historyIn, namesIn, repliesIn, slotOf, slotsOf, valuesInSlot, votesIn } from '../slots.js';
import type { Cluster, Synod, Transition } from '../synod.js';
import { saidIn } from '../synod.js';
import type { Slots } from '../words.js';
import { PLAIN_NAMES } from '../words.js';
import type { Property, StateInvariant, StepInvariant } from './properties.js';

const acceptorsIn = (all: Slots, { acceptors }: Cluster, slot: number): Cluster['acceptors'] =>
  acceptors.map(({ history }) => ({ state: null, history: historyIn(all, history, slot) }));

/** One slot of the cluster, as a cluster with one decision. */
export const clusterIn = (all: Slots, cluster: Cluster, slot: number): Cluster => ({
  prepares: cluster.prepares,
  accepts: votesIn(all, cluster.accepts, slot),
  acceptors: acceptorsIn(all, cluster, slot),
});

/** Step invariants see nothing of a cluster but what acceptors have said. */
const saidBefore = (all: Slots, cluster: Cluster, slot: number): Cluster => ({
  prepares: [],
  accepts: [],
  acceptors: acceptorsIn(all, cluster, slot),
});

export function protocolIn(protocol: Synod, cluster: Cluster, slot: number): Synod {
  const { slots: _slots, profile: _profile, ...one } = protocol;
  const decided = (): number[] =>
    protocol
      .learner(saidIn(protocol, cluster))
      .filter((value) => slotOf(protocol, value) === slot)
      .map((value) => value % valuesInSlot(protocol));
  const quorums =
    protocol.quorums.inForce?.(saidIn(protocol, cluster), slot * valuesInSlot(protocol)) ??
    protocol.quorums;
  return {
    ...one,
    quorums,
    values: valuesInSlot(protocol),
    learner: protocol.learner === referenceLearner ? referenceLearner : decided,
  };
}

const stepIn = (all: Slots, transition: Transition, slot: number): Transition => ({
  ...transition,
  replies: repliesIn(all, transition.replies, slot),
});

function everyState(property: StateInvariant): StateInvariant {
  const brokenIn = (protocol: Synod, cluster: Cluster): number | undefined =>
    slotsOf(protocol).find(
      (slot) =>
        !property.holds(protocolIn(protocol, cluster, slot), clusterIn(protocol, cluster, slot)),
    );
  return {
    ...property,
    symmetric: true,
    holds: (protocol, cluster) => brokenIn(protocol, cluster) === undefined,
    because: (protocol, cluster, names = PLAIN_NAMES) => {
      const slot = brokenIn(protocol, cluster)!;
      return property.because(
        protocolIn(protocol, cluster, slot),
        clusterIn(protocol, cluster, slot),
        namesIn(protocol, names, slot),
      );
    },
  };
}

function everyStep(property: StepInvariant, all: Slots): StepInvariant {
  const slots = slotsOf(all);
  const brokenIn = (before: Cluster, transition: Transition): number | undefined =>
    slots.find(
      (slot) => !property.holds(saidBefore(all, before, slot), stepIn(all, transition, slot)),
    );
  return {
    ...property,
    symmetric: true,
    holds: (before, transition) => brokenIn(before, transition) === undefined,
    because: (before, transition, names = PLAIN_NAMES) => {
      const slot = brokenIn(before, transition)!;
      return property.because(
        saidBefore(all, before, slot),
        stepIn(all, transition, slot),
        namesIn(all, names, slot),
      );
    },
  };
}

/** These look at the whole cluster, and know of slots. */
const OF_ALL_SLOTS = new Set(['QuorumsIntersect', 'FreshBallotDecides']);

/** The same property, of every slot of a log with so many slots and values. */
export function inEverySlot(property: Property, all: Slots): Property {
  if (property.kind === 'possibility' || OF_ALL_SLOTS.has(property.name)) return property;
  return property.kind === 'state' ? everyState(property) : everyStep(property, all);
}
