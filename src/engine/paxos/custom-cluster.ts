/**
 * Explores a cluster that a user supplied. engine.ts relies on facts that tests establish for the
 * built-in models, such as pure acceptors and symmetric learners. This file establishes each fact
 * for the given objects, or turns off the optimisation that needs it.
 */

import { type AcceptorMachine, referenceAcceptor } from '../../../model/acceptor.js';
import { referenceLeader } from '../../../model/leader.js';
import { type Learner, referenceLearner } from '../../../model/learner.js';
import { logAcceptor } from '../../../model/log.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { PROPERTIES, propertiesOf } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import { registerLearner } from '../../../model/register.js';
import { type Cluster, type Synod, type Transition, initialCluster } from '../../../model/synod.js';
import { memoizeByKey } from '../../base/memoize.js';
import { ModelError } from '../general/model-error.js';
import { toBoolean } from '../general/properties.js';
import { runToCompletion } from '../search-limits.js';
import type { StrategyOutcome } from './bfs/search.js';
import { countStates } from './count/count.js';
import { type Run, replayActions } from './counterexample/run.js';
import { copyPlainData, toCheckedAcceptor } from './custom/checked-acceptor.js';
import { AsymmetricPropertyError, createSymmetryCheck } from './custom/property-symmetry.js';
import {
  type ExplorationPlan,
  type ExploreOptions,
  type Exploration,
  buildExploration,
  planExploration,
  runStrategies,
} from './engine.js';
import type { FlaggedProtocol } from './invariants/invariants.js';
import { exploreWithSymmetryCheck } from './space/leader-acceptor-symmetry.js';

/** The learners that treat all acceptors and values alike, as custom-cluster.test.ts verifies. */
export const SYMMETRIC_LEARNERS: ReadonlySet<Learner> = new Set([
  referenceLearner,
  registerLearner,
  ...MUTANTS.flatMap(({ learner }) => learner ?? []),
]);

type PlanRunner = (plan: ExplorationPlan) => StrategyOutcome;

/**
 * Explores the cluster. Throws ModelError if it cannot be checked soundly. Tests pass `runPlan` to
 * force one strategy.
 */
export function exploreCustomCluster(
  cluster: Synod,
  options: ExploreOptions,
  runPlan: PlanRunner = (plan) =>
    runToCompletion(runStrategies(plan, options, { count: countStates })),
): Exploration {
  assertLearningIsSupported(cluster);
  const isReference = (machine: AcceptorMachine): boolean =>
    machine === referenceAcceptor || machine === logAcceptor(cluster);
  const protocol: FlaggedProtocol = {
    ...cluster,
    machines: cluster.machines.map(
      memoizeByKey((machine: AcceptorMachine) =>
        isReference(machine) ? machine : toCheckedAcceptor(machine),
      ),
    ),
    hasCustomRoles: cluster.leader !== referenceLeader || !cluster.machines.every(isReference),
  };
  const checkedOptions: ExploreOptions = {
    ...options,
    ...(options.start && { start: withPlainStates(options.start) }),
    ...(options.properties && {
      properties: options.properties.map((property) => withBooleanAnswers(cluster, property)),
    }),
    // Verifying a learner on every permutation of a state costs as much as exploring them all.
    ...(!SYMMETRIC_LEARNERS.has(cluster.learner) && { symmetry: 'none' }),
  };
  const exploration = exploreWithSymmetryCheck(protocol, (observedProtocol) =>
    exploreVerifyingProperties(observedProtocol, checkedOptions, runPlan),
  );
  // Counterexamples show the states that the user's acceptors return, not the sorted copies.
  const replay = ({ transitions }: Run): Run =>
    replayActions(
      { protocol: cluster },
      options.start ?? initialCluster(cluster),
      transitions.map(({ action }) => action),
    );
  return {
    ...exploration,
    properties: exploration.properties.map((result) =>
      result.run === undefined ? result : { ...result, run: replay(result.run) },
    ),
  };
}

/** The engine compares answers with `===`, but a property in JavaScript may return any value. */
function withBooleanAnswers(protocol: Synod, property: Property): Property {
  if (PROPERTIES.includes(property) || propertiesOf(protocol).includes(property)) return property;
  return property.kind === 'step'
    ? {
        ...property,
        holds: (before: Cluster, step: Transition) =>
          toBoolean(property.name, property.holds(before, step)),
      }
    : {
        ...property,
        holds: (model: Synod, state: Cluster) =>
          toBoolean(property.name, property.holds(model, state)),
      };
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
function exploreVerifyingProperties(
  protocol: Synod,
  options: ExploreOptions,
  runPlan: PlanRunner,
): Exploration {
  const plan = withSymmetryChecks(planExploration(protocol, options));
  try {
    return buildExploration(plan, runPlan(plan));
  } catch (error) {
    if (!(error instanceof AsymmetricPropertyError)) throw error;
    const properties = plan.requestedProperties.map((property) =>
      property === error.property ? { ...property, symmetric: error.remainingSymmetry } : property,
    );
    return exploreVerifyingProperties(protocol, { ...options, properties }, runPlan);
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
