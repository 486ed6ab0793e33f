/** Compares the reduced search of a seeded random model with the unreduced one. */

import { expect } from 'vitest';
import type { ClusterState } from '../../../model/nodes/exchanges.js';
import { isFifo } from '../../../model/nodes/network.js';
import { literalOf } from '../../../model/nodes/text.js';
import type { NodeAction, NodeNetwork } from '../../../model/nodes/types.js';
import type { Protocol } from '../../../model/protocol.js';
import {
  exploreProtocol,
  type ProtocolOptions,
  type ProtocolSearchResult,
} from '../../../src/engine/general/protocol.js';
import { coverageWarnings } from '../../../src/report/explore/action-coverage.js';
import { moduleModel } from '../../../src/report/explore/general/module-report.js';

type Model = Protocol<ClusterState, NodeAction<unknown>>;
type State = Model['initial'];

const MAX_STATES = 1500;
const MAX_NODES = 5;

const isSmall = (model: Model): boolean =>
  Object.keys(model.initial.inboxes).length <= MAX_NODES &&
  exploreProtocol(model, { symmetry: 'none', maxStates: MAX_STATES, exhaust: true }).complete;

/** Returns the model with a property that records each combination of local states. */
function withRecorder(model: Model) {
  const combinations = new Set<string>();
  const record = ({ nodes }: State): true => {
    const text = literalOf(nodes);
    if (combinations.has(text)) return true;
    combinations.add(text);
    // A search with symmetry visits only one state of each class.
    for (const exchange of model.exchanges ?? []) record(exchange({ ...model.initial, nodes }));
    return true;
  };
  const recorder = { name: 'Recorder', kind: 'state' as const, holds: record };
  return { protocol: { ...model, properties: [...model.properties, recorder] }, combinations };
}

/** Returns the result, and the facts about it that a reduction must preserve. */
function search(model: Model, options: ProtocolOptions) {
  const { protocol, combinations } = withRecorder(model);
  const result = exploreProtocol(protocol, { ...options, exhaust: true });
  const facts = {
    verdict: result.verdict,
    properties: result.properties.map(({ name, holds }) => [name, holds]),
    combinations: [...combinations].sort(),
    // A report omits the warnings after a violation, but this search went on to the end.
    warnings: coverageWarnings({
      model: moduleModel(model, 'model.ts', {}),
      result: { ...result, verdict: 'conforms' },
      seconds: 0,
    }),
  };
  return { result, facts };
}

type Result = ReturnType<typeof search>['result'];

const shortestViolationOf = ({ properties }: Result): number =>
  Math.min(
    ...properties.map(({ holds, run }) =>
      holds === false && run ? run.transitions.length : Infinity,
    ),
  );

/** Compares the verdicts and the reachable local states of a model that may be too large for more. */
export function expectSameFacts<S, A>(protocol: Protocol<S, A>): void {
  const model = protocol as unknown as Model;
  const reduced = search(model, { reduce: true });
  expect(reduced.facts).toEqual(search(model, {}).facts);
  expectRealRuns(model, reduced.result, 'a reduced run');
}

export function expectRealRuns<S, A>(
  model: Protocol<S, A>,
  { properties }: ProtocolSearchResult<S, A>,
  label: string,
): void {
  for (const { run } of properties) {
    let state = model.initial;
    for (const step of run?.transitions ?? []) {
      expect(model.next(state), label).toContainEqual(step);
      state = step.next;
    }
  }
}

type Run = NonNullable<Result['properties'][number]['run']>;

const hasSendOnlyStep = ({ start, transitions }: Run): boolean =>
  transitions.some(
    ({ action, next }, index) =>
      action.sent.length > 0 &&
      literalOf(next.nodes) === literalOf((transitions[index - 1]?.next ?? start).nodes),
  );

function expectShortestRuns(
  reduced: Result,
  full: Result,
  network: NodeNetwork,
  label: string,
): void {
  for (const [index, { run }] of reduced.properties.entries()) {
    if (run === undefined) continue;
    const { length } = full.properties[index]!.run!.transitions;
    const mayBeLonger = network === 'persistent' ? hasSendOnlyStep(run) : isFifo(network);
    if (run.shorterMayExist === true) expect(mayBeLonger, label).toBe(true);
    else expect(run.transitions, label).toHaveLength(length);
  }
}

const hasDetour = ({ properties }: Result): boolean =>
  properties.some(({ run }) => run?.shorterMayExist === true);

/** Compares the searches, and returns the situations that occurred, if a message was dropped. */
export function compareSearches<S, A>(
  modelOf: (seed: number, network: NodeNetwork) => Protocol<S, A>,
  seed: number,
  network: NodeNetwork,
): string[] {
  const model = modelOf(seed, network) as unknown as Model;
  const options = { symmetry: seed % 3 === 0 ? 'none' : 'verify', exact: seed % 4 === 0 } as const;
  const label = `seed ${seed}`;
  if (!isSmall(model)) return [];
  const full = search(model, options);
  const reduced = search(model, { ...options, reduce: true });
  expect(reduced.facts, label).toEqual(full.facts);
  expectRealRuns(model, reduced.result, label);
  expectShortestRuns(reduced.result, full.result, network, label);

  const stopped = exploreProtocol(model, { ...options, reduce: true });
  expect(stopped.verdict, label).toBe(full.result.verdict);
  expectShortestRuns(stopped, full.result, network, label);
  if (!hasDetour(stopped))
    expect(shortestViolationOf(stopped), label).toBe(shortestViolationOf(full.result));

  const maxStates = 1 + (seed % reduced.result.distinct);
  const limited = exploreProtocol(model, { ...options, reduce: true, maxStates });
  if (limited.verdict === 'inconclusive')
    expect(limited.exploredLength, label).toBeLessThan(
      Math.max(1, shortestViolationOf(full.result)),
    );
  else expect(limited.verdict, label).toBe(full.result.verdict);

  const { distinct, verdict, symmetry, properties, coverage, reduction } = reduced.result;
  const signsOfDrops = [
    ...(distinct < full.result.distinct ? ['fewer states'] : []),
    ...(reduction?.applied === true && reduction.passes > 1 ? ['repeated pass'] : []),
  ];
  if (signsOfDrops.length === 0) return [];
  return [
    ...signsOfDrops,
    ...(hasDetour(reduced.result) ? ['detour'] : []),
    verdict,
    `symmetry ${symmetry}`,
    ...properties.map(({ name, holds }) => `${name} ${holds}`),
    ...coverage.filter(({ effective }) => effective > 0).map(({ kind, name }) => name ?? kind),
    ...full.facts.warnings
      .filter((text) => text.includes('always ignored'))
      .map(() => 'ignored message'),
  ];
}
