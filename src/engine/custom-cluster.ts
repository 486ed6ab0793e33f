/**
 * Explores a cluster that a user supplied. engine.ts relies on facts that tests establish for the
 * built-in models, such as pure acceptors and symmetric learners. This file establishes each fact
 * for the given objects, or turns off the optimisation that needs it.
 */
import type { AcceptorMachine } from '../../model/acceptor.js';
import { referenceAcceptor } from '../../model/acceptor.js';
import { referenceLeader } from '../../model/leader.js';
import type { Learner } from '../../model/learner.js';
import { referenceLearner } from '../../model/learner.js';
import { MUTANTS } from '../../model/mutants/mutants.js';
import { propertiesOf } from '../../model/properties/invariants.js';
import type { Property } from '../../model/properties/properties.js';
import { registerLearner } from '../../model/register.js';
import type { Cluster, Synod } from '../../model/synod.js';
import { memoizeByKey } from '../base/memoize.js';
import { runToCompletion } from './bfs/search.js';
import { countStates } from './count/count.js';
import { copyPlainData, toCheckedAcceptor } from './custom/checked-acceptor.js';
import { AsymmetricPropertyError, createSymmetryCheck } from './custom/property-symmetry.js';
import type { ExplorationPlan, ExploreOptions, Exploration } from './engine.js';
import { buildExploration, planExploration, runStrategies } from './engine.js';
import { ModelError } from './general/model-error.js';
import type { FlaggedProtocol } from './invariants/invariants.js';
import { exploreWithSymmetryCheck } from './space/leader-acceptor-symmetry.js';

/** The learners that treat all acceptors and values alike, as custom-cluster.test.ts verifies. */
export const SYMMETRIC_LEARNERS: ReadonlySet<Learner> = new Set([
  referenceLearner,
  registerLearner,
  ...MUTANTS.flatMap(({ learner }) => learner ?? []),
]);

/** Explores the cluster. Throws ModelError if it cannot be checked soundly. */
export function exploreCustomCluster(cluster: Synod, options: ExploreOptions): Exploration {
  assertLearningIsSupported(cluster);
  const protocol: FlaggedProtocol = {
    ...cluster,
    machines: cluster.machines.map(
      memoizeByKey((machine: AcceptorMachine) =>
        machine === referenceAcceptor ? machine : toCheckedAcceptor(machine),
      ),
    ),
    hasCustomLeader: cluster.leader !== referenceLeader,
  };
  const checkedOptions: ExploreOptions = {
    ...options,
    ...(options.start && { start: withPlainStates(options.start) }),
    // Verifying a learner on every permutation of a state costs as much as exploring them all.
    ...(!SYMMETRIC_LEARNERS.has(cluster.learner) && { symmetry: 'none' }),
  };
  return exploreWithSymmetryCheck(protocol, (observedProtocol) =>
    exploreVerifyingProperties(observedProtocol, checkedOptions),
  );
}

/** The engine enables `learn` by the fixed phase 2 quorums alone (see space/learning.ts). */
function assertLearningIsSupported({ machines, quorums }: Synod): void {
  if (machines.some(({ learn }) => learn) && (quorums.fast ?? quorums.inForce) !== undefined)
    throw new ModelError(
      'LEARNING_NOT_SUPPORTED',
      'An acceptor has a learn step, which explore cannot combine with fast or changing quorums.',
      'Remove the learn step, or model the protocol with exploreProtocol.',
    );
}

const withPlainStates = (start: Cluster): Cluster => ({
  ...start,
  acceptors: start.acceptors.map(({ state, history }, index) => ({
    state: copyPlainData(state, `start.acceptors[${index}].state`),
    history,
  })),
});

/** Explores the protocol, and starts again whenever a declared symmetry turns out to be false. */
function exploreVerifyingProperties(protocol: Synod, options: ExploreOptions): Exploration {
  const plan = withSymmetryChecks(planExploration(protocol, options));
  try {
    return buildExploration(
      plan,
      runToCompletion(runStrategies(plan, options, { count: countStates })),
    );
  } catch (error) {
    if (!(error instanceof AsymmetricPropertyError)) throw error;
    const properties = plan.requestedProperties.map((property) =>
      property === error.property ? { ...property, symmetric: error.remainingSymmetry } : property,
    );
    return exploreVerifyingProperties(protocol, { ...options, properties });
  }
}

function withSymmetryChecks(plan: ExplorationPlan): ExplorationPlan {
  const { space, goal, requestedProperties } = plan;
  const merged = space.canonicalizer.appliedSymmetries;
  if (!merged.acceptors && !merged.values) return plan;
  const withCheck = (property: Property): Property => {
    if (property.kind === 'step' || propertiesOf(space.protocol).includes(property))
      return property;
    const assertSymmetric = createSymmetryCheck(
      space.protocol,
      merged,
      requestedProperties.find(({ name }) => name === property.name)!,
    );
    return {
      ...property,
      holds: (protocol: Synod, cluster: Cluster) => {
        const outcome = property.holds(protocol, cluster);
        assertSymmetric(cluster, outcome);
        return outcome;
      },
    };
  };
  return { ...plan, goal: { ...goal, properties: goal.properties.map(withCheck) } };
}
