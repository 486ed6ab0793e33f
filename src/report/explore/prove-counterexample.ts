/**
 * Describes a counterexample to a proof obligation in terms of the Paxos model: the state before
 * the transition, the transition, and the violated invariant clause.
 */

import type { AcceptorState } from '../../../model/acceptor.js';
import { namesOf } from '../../../model/names.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { membersOf } from '../../../model/quorum.js';
import type { Acceptor, Cluster } from '../../../model/synod.js';
import { type Names, PLAIN_NAMES, showVote } from '../../../model/types.js';
import { plural } from '../../base/base.js';
import type { Counterexample } from '../../prove/counterexample.js';
import { type Sort, show } from '../../prove/formula/formula.js';
import { elementsOf } from '../../prove/formula/ground.js';
import type { ObligationResult } from '../../prove/prove.js';
import { atomsOf, clusterOf, splitUniversalPrefix } from '../../prove/system/structure.js';
import type { Move, System } from '../../prove/system/system.js';

const { acceptor: acceptorName, value: valueName } = PLAIN_NAMES;

/**
 * Returns the display name of an element of a logical sort (acceptor, ballot, value or quorum). In
 * register formulas, a value is identified by the ballot that produced it.
 */
export const nameOfElement = (
  sort: Sort,
  element: number,
  { scope }: Pick<Counterexample, 'scope'>,
  system: System,
): string => {
  switch (sort === 'value' && modelProfileOf(system).hasDerivedValues ? 'ballot' : sort) {
    case 'acceptor':
      return acceptorName(element);
    case 'ballot':
      return element === 0 ? 'none' : String(element);
    case 'value':
      return valueName(element);
    default:
      return `{${membersOf((sort === 'quorum1' ? scope.phase1 : scope.phase2)[element]!)
        .map(acceptorName)
        .join(', ')}}`;
  }
};

const formatSentMessages = ({ prepares, accepts }: Cluster, names: Names): string =>
  [
    ...prepares.map((ballot) => `prepare(${ballot})`),
    ...accepts.map(({ ballot, value }) => `accept(${ballot}, ${names.value(value)})`),
  ].join(', ') || 'nothing';

function describeAcceptor({ state, history }: Acceptor, names: Names): string {
  const { promised, vote } = state as AcceptorState;
  const replies = [
    ...history.promises.map(
      (promise) => `promised ${promise.ballot}, reporting ${showVote(promise.vote, names)}`,
    ),
    ...history.votes.map((castVote) => `voted for ${showVote(castVote, names)}`),
  ];
  return (
    `stores ${promised === 0 ? 'no promise' : `promise ${promised}`} and ` +
    `${showVote(vote, names)}; replies sent: ${replies.join('; ') || 'none'}`
  );
}

const CLUSTER_RELATIONS = new Set([
  'prepared',
  'promised',
  'quiet',
  'reported',
  'proposed',
  'voted',
  'left',
  'barred',
  'never',
  'stored',
  'contains',
]);

/**
 * Lists the facts about a counterexample's starting state that the standard cluster description
 * omits. They are the logical relations that only a particular protocol variant defines.
 */
function extraRelations(system: System, { scope, stateBefore }: Counterexample): string[] {
  const trueAtoms = [...atomsOf(system, scope)].filter(
    ({ relation, args }) => !CLUSTER_RELATIONS.has(relation) && stateBefore(relation, args),
  );
  return trueAtoms.map(
    ({ relation, args }) =>
      `${relation}(` +
      args
        .map((arg, index) =>
          nameOfElement(system.relations[relation]!.sorts[index]!, arg, { scope }, system),
        )
        .join(', ') +
      ')',
  );
}

export const describeMove = (
  system: System,
  { name, parameters }: Move,
  counterexample: Counterexample,
): string =>
  `${name}: ` +
  parameters
    .map(
      (parameter) =>
        `${parameter.name} = ` +
        nameOfElement(
          parameter.sort,
          counterexample.moveArguments[parameter.name]!,
          counterexample,
          system,
        ),
    )
    .join(', ');

const clusterLines = (cluster: Cluster, names: Names): string[] => [
  `sent  ${formatSentMessages(cluster, names)}`,
  ...cluster.acceptors.map(
    (acceptor, index) => `${acceptorName(index).padEnd(5)} ${describeAcceptor(acceptor, names)}`,
  ),
];

/** Returns the lines of the cluster description that differ after a transition. */
function changedLines(clusterBefore: Cluster, clusterAfter: Cluster, names: Names): string[] {
  const linesAfter = clusterLines(clusterAfter, names);
  return clusterLines(clusterBefore, names).flatMap((line, index) =>
    line === linesAfter[index] ? [] : [linesAfter[index]!],
  );
}

/** Describes the counterexample to an obligation as unindented lines. */
export function describeProofCounterexample(
  system: System,
  { obligation: { clause, move }, counterexample }: ObligationResult,
): string[] {
  if (!counterexample)
    return [
      'No counterexample exists within 3 acceptors, 4 ballots and 2 values.',
      "Z3's counterexample is larger, or does not correspond to a state of the model.",
    ];
  const { scope, quorums, stateBefore, stateAfter, falsifyingAssignment } = counterexample;
  const [clusterBefore, clusterAfter] = [
    clusterOf(scope, stateBefore),
    clusterOf(scope, stateAfter),
  ];
  const names = namesOf(system);
  const extraFacts = extraRelations(system, counterexample);
  const quantifiedClause = clause && splitUniversalPrefix(clause.formula);
  const witness =
    falsifyingAssignment === null
      ? ''
      : (quantifiedClause?.variables ?? [])
          .map(
            (variable) =>
              `${variable.name} = ` +
              nameOfElement(
                variable.sort,
                falsifyingAssignment[variable.name]!,
                counterexample,
                system,
              ),
          )
          .join(', ');
  return [
    `State with ${plural(elementsOf(scope, 'acceptor').length, 'acceptor')} (quorums: ` +
      `${quorums.name}) that ` +
      'satisfies the invariant:',
    ...clusterLines(clusterBefore, names).map((line) => `  ${line}`),
    ...(extraFacts.length > 0 ? [`  also  ${extraFacts.join(', ')}`] : []),
    ...(move === null
      ? []
      : [
          `Transition ${describeMove(system, move, counterexample)}`,
          ...changedLines(clusterBefore, clusterAfter, names).map((line) => `  ${line}`),
        ]),
    ...(quantifiedClause === null
      ? []
      : [
          `Violates ${clause!.name}: ${clause!.sentence}`,
          `  ${show(quantifiedClause.of)}${witness && `   [${witness}]`}`,
        ]),
  ];
}
