import { describe, expect, it } from 'vitest';
import { referenceAcceptor } from '../../../../model/acceptor.js';
import { referenceLeader } from '../../../../model/leader.js';
import { RETRY_POLICIES } from '../../../../model/liveness/dueling-leaders.js';
import { synodWith } from '../../../../model/mutants/mutant.js';
import { mutantNamed } from '../../../../model/mutants/mutants.js';
import { grid } from '../../../../model/quorum.js';
import { sampleOf } from '../../../testing/sample.js';
import { buildDuelGraph } from './duel-graph.js';
import { whyUnsupportedForLiveness } from './duel-rules.js';

describe.each([2, 3])('the liveness model with %i acceptors', (acceptors) => {
  const reasonFor = (id: string) =>
    whyUnsupportedForLiveness(synodWith(mutantNamed(id)!, acceptors, 1, 2));

  it.each([
    ['H6', 'ballot numbers'],
    ['P6', 'ballot numbers'],
    ['P14', 'ballot numbers'],
    ['P8', 'abandoned ballots'],
    ['P10', 'several values'],
    ['P11', 'refusals'],
    ['L1', 'learners'],
  ])('refuses %s, because it does not keep %s', (id, reason) => {
    expect(reasonFor(id)).toContain(reason);
  });

  it.each(sampleOf(1, ['A1', 'A23', 'H8', 'P1', 'P9', 'P12', 'Q1']))('accepts %s', (id) => {
    expect(reasonFor(id)).toBeUndefined();
  });
});

it('tells the rows, columns and diagonals of a grid apart', () => {
  const duel = {
    leaders: 1,
    values: 1,
    quorums: grid(2, 2),
    machine: referenceAcceptor,
    leader: referenceLeader,
    retry: RETRY_POLICIES.never,
  };
  const environment = {
    leaders: [0],
    alive: 0b1111,
    retriesOnlyWhenRefused: false,
    allowsCrashes: false,
  };
  const promisers = buildDuelGraph(duel, environment, true)
    .states.filter(({ attempts }) => attempts[0]!.value === null)
    .map(({ acceptors }) => acceptors.map(({ promised }) => promised).join(''));
  expect(promisers).toEqual(expect.arrayContaining(['1100', '1010', '1001']));
});
