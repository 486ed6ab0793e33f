/** Compares the search on sets of states with the ordinary reduced search. */

import { expect } from 'vitest';
import type { ClusterState } from '../../../model/nodes/exchanges.js';
import { keepsOneCopy } from '../../../model/nodes/network.js';
import { clusterBehind, nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeAction, NodeGroup, NodeNetwork } from '../../../model/nodes/types.js';
import type { Protocol } from '../../../model/protocol.js';
import {
  exploreProtocol,
  type ProtocolSearchResult,
} from '../../../src/engine/general/protocol.js';
import { burstModel } from '../../../src/engine/testing/burst-node-model.js';
import { phasedModel } from '../../../src/engine/testing/phased-node-model.js';
import {
  CONSUMING_NETWORKS,
  diceFor,
  randomModel,
} from '../../../src/engine/testing/random-node-model.js';
import { expectRealRuns } from './compare-searches.js';

type Model = Protocol<ClusterState, NodeAction<unknown>>;

export const NETWORKS: readonly NodeNetwork[] = ['persistent', ...CONSUMING_NETWORKS];

/** Like the sets, it counts the states before and after a send-only step. */
export const ORDINARY = {
  reduce: true,
  symmetry: 'none',
  setsAfter: Infinity,
  sendsEagerly: false,
} as const;
/** The state limit keeps the ordinary search from covering up for the sets. */
export const ONLY_SETS = { reduce: true, setsAfter: 0, maxStates: 1, maxBytes: 2 ** 28 } as const;
/** The ordinary search ends as soon as a guided one has a run. */
export const GUIDED = { reduce: true, setsAfter: 0, statesForShortest: 0 } as const;

/** Three unlike nodes that all talk to each other, so that messages pass the levels both ways. */
function triangleModel(seed: number, network: NodeNetwork) {
  const names = ['x', 'y', 'z'];
  const groupOf = (name: string): NodeGroup<number, number> => {
    const dice = (...situation: unknown[]) => diceFor(seed, name, situation);
    // Only a step to a higher pair of states sends, and a node can go in circles within a pair.
    const outcomeOf = (local: number, ...cause: unknown[]) => {
      const roll = dice('outcome', local, cause);
      const state = Math.min(5, local - (local % 2) + roll(5));
      const length = state >> 1 > local >> 1 || network === 'persistent' ? roll(3) : 0;
      return {
        state,
        send: Array.from({ length }, () => ({ to: names[roll(3)]!, message: roll(2) })),
      };
    };
    return {
      names: [name],
      initial: 0,
      steps: {
        go: (local) => (local === 0 || dice('go', local)(3) === 0 ? outcomeOf(local) : []),
        scan: (local, context) =>
          dice('scan')(12) === local && context.inbox.length % 2 === 0
            ? outcomeOf(local, context.inbox.length)
            : [],
      },
      receive: (local, message, { from }) =>
        dice('receive', local, message)(3) === 0 ? outcomeOf(local, message, from) : [],
      restart: (local) => Math.max(0, local - dice('restart', local)(3)),
    };
  };
  const nodes = { x: groupOf('x'), y: groupOf('y'), z: groupOf('z') };
  const isRare = (salt: number, state: ClusterState): boolean =>
    diceFor(
      seed,
      salt,
      state.nodes,
      state.crashes,
      seed % 3 === 0 && state.inboxes.y!.length,
    )(60) === 0;
  return nodeProtocol({
    nodes,
    network,
    crashes: diceFor(seed)(2),
    properties: [
      { name: 'Safe', kind: 'state', holds: (state) => !isRare(0, state) },
      { name: 'Possible', kind: 'possibility', holds: (state) => isRare(1, state) },
    ],
  });
}

const GENERATORS = [
  triangleModel,
  burstModel,
  phasedModel,
  (seed: number, network: NodeNetwork) => randomModel(seed, network, 'none'),
];

/** What a complete search must report alike in both ways. */
export const factsOf = <S, A>(result: ProtocolSearchResult<S, A>) => ({
  verdict: result.verdict,
  distinct: result.distinct,
  wholeInboxes: result.reduction?.applied === true && result.reduction.wholeInboxes,
  // Sets may lose a dead message before they drop it. No warning depends on that.
  coverage: result.coverage
    .filter(({ kind }) => kind !== 'lose')
    .map((row) => ({ ...row, taken: 0, effective: row.effective > 0 })),
  missingFields: result.missingFields,
});

/** Compares the searches on one model of each generator, and returns the situations that occurred. */
export const compareSets = (seed: number, network: NodeNetwork, maxStates: number): string[] =>
  GENERATORS.flatMap((modelOf, index) =>
    compareOn(
      modelOf(seed, network) as unknown as Model,
      maxStates,
      `generator ${index}, seed ${seed}`,
    ),
  );

function compareOn(model: Model, maxStates: number, label: string): string[] {
  const bare = { ...model, properties: [] };
  const ordinary = exploreProtocol(bare, { ...ORDINARY, maxStates });
  if (!ordinary.complete || ordinary.distinct < 4) return [];
  // Sets give up on a model that piles up copies of a message.
  const hasGivenUp = (verdict: string): boolean =>
    verdict === 'inconclusive' &&
    !keepsOneCopy(clusterBehind(model)!.network) &&
    !exploreProtocol(bare, { maxStates: 4 * maxStates }).complete;
  const onSets = exploreProtocol(bare, ONLY_SETS);
  if (hasGivenUp(onSets.verdict)) return ['given up'];
  expect.soft(factsOf(onSets), label).toEqual(factsOf(ordinary));
  const takenOver = exploreProtocol(bare, { ...ORDINARY, setsAfter: ordinary.distinct >> 2 });
  expect.soft(factsOf(takenOver), `${label}, taken over`).toEqual(factsOf(ordinary));

  const situations = ordinary.coverage.flatMap(({ kind, name, effective }) =>
    effective > 0 ? [kind === 'step' ? name! : kind] : [],
  );
  if (ordinary.reduction?.applied === true && ordinary.reduction.passes > 1)
    situations.push('repeated pass');
  for (const property of model.properties) {
    if (property.kind !== 'state' && property.kind !== 'possibility') continue;
    const single = { ...model, properties: [property] };
    const expected = exploreProtocol(single, { ...ORDINARY, maxStates });
    if (expected.verdict === 'inconclusive') continue;
    const actual = exploreProtocol(single, ONLY_SETS);
    if (hasGivenUp(verdictOfSets(actual))) continue;
    expect.soft(verdictOfSets(actual), `${label}, ${property.name}`).toBe(expected.verdict);
    // Which inboxes a property reads before it is decided depends on the order of the states.
    if (expected.properties[0]!.run === undefined)
      expect.soft(factsOf(actual), `${label}, ${property.name}`).toEqual(factsOf(expected));
    situations.push(expected.verdict);
    if (expected.verdict === 'unsafe' && actual.verdict === 'inconclusive')
      situations.push(expectGuidedRun(single, `${label}, ${property.name}, guided`));
  }
  return ['compared', ...situations];
}

/** The model's only property must be an invariant whose violation the sets reach. */
function expectGuidedRun(model: Model, label: string): string {
  const result = exploreProtocol(model, GUIDED);
  const properties = [{ holds: false, run: { shorterMayExist: true } }];
  expect.soft(result, label).toMatchObject({ verdict: 'unsafe', complete: false, properties });
  expectRealRuns(model, result, label);
  return result.symmetry === 'none' ? 'guided' : 'guided, symmetric';
}

export const verdictOfSets = <S, A>({ verdict, reduction }: ProtocolSearchResult<S, A>): string =>
  reduction?.applied === true && reduction.violatedBeyondLimit !== undefined ? 'unsafe' : verdict;
