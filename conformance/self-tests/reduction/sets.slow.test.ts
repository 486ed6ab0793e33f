import { expect, it } from 'vitest';
import { compareSets, NETWORKS } from './compare-sets.js';

const SEEDS_PER_NETWORK = 40;

it.each(NETWORKS)('sets agree with the ordinary search on the network %j', (network) => {
  const firstSeed = SEEDS_PER_NETWORK * NETWORKS.indexOf(network);
  const situations: string[] = [];
  for (let seed = firstSeed; seed < firstSeed + SEEDS_PER_NETWORK; seed++)
    situations.push(...compareSets(seed, network, 800));
  const required = [
    'conforms',
    'deviates',
    'unsafe',
    'repeated pass',
    'restart',
    'scan',
    'guided',
    'guided, symmetric',
  ];
  expect(required.filter((situation) => !situations.includes(situation))).toEqual([]);
  expect(situations.filter((situation) => situation === 'given up').length).toBeLessThan(10);
});
