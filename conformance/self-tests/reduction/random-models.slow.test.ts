import { expect, it } from 'vitest';
import { burstModel } from '../../../src/engine/testing/burst-node-model.js';
import { phasedModel } from '../../../src/engine/testing/phased-node-model.js';
import { CONSUMING_NETWORKS } from '../../../src/engine/testing/random-node-model.js';
import { compareSearches } from './compare-searches.js';

const SEED_COUNT = 400;

it('a reduced search agrees with the unreduced one on random models', () => {
  const situations = new Set<string>();
  for (let seed = 1; seed <= SEED_COUNT; seed++)
    for (const situation of compareSearches(phasedModel, seed, 'persistent'))
      situations.add(situation);
  const required = [
    ['fewer states', 'repeated pass'],
    ['conforms', 'deviates', 'unsafe'],
    ['symmetry none', 'symmetry verified'],
    ['Safe', 'Possible', 'Recovers'].flatMap((name) => [`${name} true`, `${name} false`]),
    ['restart', 'scan', 'timeOut', 'ignored message'],
  ];
  expect(required.flat().filter((situation) => !situations.has(situation))).toEqual([]);
});

it.each(CONSUMING_NETWORKS)('they also agree on the network %j', (network) => {
  const situations: string[] = [];
  for (let seed = 1; seed <= SEED_COUNT / 2; seed++) {
    situations.push(...compareSearches(burstModel, seed, network));
    if (seed <= SEED_COUNT / 8) situations.push(...compareSearches(phasedModel, seed, network));
  }
  const required = [
    ['fewer states', 'repeated pass', 'conforms', 'unsafe', 'symmetry verified', 'restart', 'scan'],
    network.loss ? ['Recovers true', 'Recovers false'] : [],
    network.reordering ? [] : ['detour'],
  ];
  expect(required.flat().filter((situation) => !situations.includes(situation))).toEqual([]);
});
