import { describe, expect, it } from 'vitest';
import { initialCluster, take } from '../../../model/synod.js';
import { listChoices } from './choices.js';
import {
  type ClusterConfig,
  DEFAULT_CONFIG,
  availableMutants,
  namesOfConfig,
  normalizeConfig,
  protocolOf,
} from './config.js';
import { REASON_BY_CONJUNCT } from './reasons.js';

const CONFIGS = [{}, { isRegister: true as const }, { slots: 2 }].flatMap((family) =>
  [[], ...availableMutants(family).map(({ id }) => [id])].map((mutants) =>
    normalizeConfig({ ...DEFAULT_CONFIG, ...family, acceptors: 2, ballots: 2, mutants }),
  ),
);

/** Returns the false conditions along a run that takes arbitrary available actions. */
function conjunctsOnWalk(config: ClusterConfig): string[] {
  const protocol = protocolOf(config);
  let cluster = initialCluster(protocol);
  return Array.from({ length: 20 }, (_, step) => {
    const choices = listChoices(protocol, cluster, config, namesOfConfig(config)).flatMap(
      (group) => group.choices,
    );
    const enabled = choices.filter(({ kind, action }) => kind === 'new' && action.kind !== 'crash');
    const choice = enabled[(step * 7) % enabled.length];
    if (choice !== undefined) cluster = take(protocol, cluster, choice.action).next;
    return choices.flatMap(({ falseConjuncts }) => falseConjuncts.map(({ conjunct }) => conjunct));
  }).flat();
}

describe('reasons', () => {
  it(
    'has words for each condition that a protocol or mutant of the page reports',
    { tags: 'long' },
    () => {
      const reported = new Set(CONFIGS.flatMap(conjunctsOnWalk));
      expect([...reported].filter((name) => !(name in REASON_BY_CONJUNCT))).toEqual([]);
      expect(reported.size).toBeGreaterThanOrEqual(12);
    },
  );
});
