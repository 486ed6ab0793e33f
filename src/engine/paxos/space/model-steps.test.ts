import { expect, it } from 'vitest';
import { initialCluster, successors } from '../../../../model/synod.js';
import { randomBelow, randomNumbers } from '../../../base/random.js';
import { type ModelConfig, buildProtocol } from '../model-config.js';
import { ModelSteps } from './model-steps.js';

it.each<Partial<ModelConfig>>([
  {},
  { mutant: 'P8' },
  { mutant: 'P10' },
  { mutant: 'D3' },
  { protocol: 'multi', mutant: 'M8', slots: 2 },
  { protocol: 'fast' },
])(
  "gives the model's successors along random walks of %j (A=2 B=2 V=2)",
  { tags: 'long' },
  (config) => {
    const protocol = buildProtocol({ acceptors: 2, ballots: 2, values: 2, ...config });
    const steps = new ModelSteps(protocol);
    const start = initialCluster(protocol);
    for (let walk = 1; walk <= 5; walk++) {
      const random = randomNumbers(1, walk);
      for (let length = 0, cluster = start; length < 60; length++) {
        const transitions = steps.from(cluster);
        expect(JSON.stringify(transitions)).toBe(JSON.stringify(successors(protocol, cluster)));
        cluster = transitions[randomBelow(random, transitions.length)]!.next;
      }
    }
  },
);
