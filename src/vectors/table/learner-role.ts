/** The conditions on a learner's decisions. */

import { majorities } from '../../../model/quorum.js';
import { range } from '../../../model/util/lists.js';
import { decisionConditions, knownVotesOf } from './decisions.js';
import { LITERAL_BALLOTS as notation, acceptorName } from './notation.js';
import type { Role } from './role.js';
import { type ClusterShape, inputsOf } from './steps.js';

export function learnerRole({ acceptors, slots }: ClusterShape): Role {
  const quorums = majorities(acceptors);
  return {
    init: {
      role: 'learner',
      profile: slots === undefined ? 'synod' : 'multi',
      node: 'l1',
      nodes: range(0, acceptors - 1).map(acceptorName),
    },
    ignored: [],
    unlisted: { decided: 'decision-has-quorum' },
    limits: {},
    notation,
    factsOf: () => [],
    conditionsOf: (testCase) =>
      decisionConditions('decided', notation, inputsOf(testCase).flatMap(knownVotesOf), quorums),
  };
}
