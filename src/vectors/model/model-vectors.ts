/** Checks a user's node model, and generates a vector file for each of its nodes. */
import { isFifo } from '../../../model/nodes/network.js';
import { clusterBehind } from '../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../model/protocol.js';
import { randomSequence } from '../../base/random.js';
import { ModelError } from '../../engine/general/model-error.js';
import type { GeneralSearchOptions } from '../../engine/general/search.js';
import { addRandomRuns } from '../../engine/general/nodes/projection/random-runs.js';
import type { RecordedRuns } from '../../engine/general/nodes/projection/run-recorder.js';
import { RunRecorder } from '../../engine/general/nodes/projection/run-recorder.js';
import type { ProtocolSearchResult } from '../../engine/general/protocol.js';
import { searchProtocol } from '../../engine/general/protocol.js';
import type { JsonObject, VectorFile } from '../table/format.js';
import type { NodeCoverage } from './node-cases.js';
import { NodeCaseBuilder } from './node-cases.js';
import { buildNodeFile } from './node-file.js';

export const DEFAULT_MAX_FILE_BYTES = 4 * 2 ** 20;

export interface ModelVectorOptions {
  readonly seed?: number | undefined;
  /** The size above which a file covers only a sample of the transitions. */
  readonly maxBytes?: number | undefined;
  /** The model's parameters, which the adapter receives. */
  readonly params?: JsonObject;
  readonly search?: Omit<GeneralSearchOptions, 'helpers'>;
  /** Is called every few milliseconds after the search. It may throw to stop the generation. */
  readonly onProgress?: (node: string) => void;
}

export interface NodeVectors extends NodeCoverage {
  readonly node: string;
  readonly group: string;
  /** Absent if no case would fail a node that never sends a message. */
  readonly file: VectorFile | undefined;
}

export interface ModelVectors<S, A> {
  readonly search: ProtocolSearchResult<S, A>;
  /** Empty if the model is unsafe, or if a limit ended the search. */
  readonly nodes: readonly NodeVectors[];
}

/** A name can hold any text, and some file systems ignore the case of letters. */
function fileIdsOf(names: readonly string[]): string[] {
  const taken = new Set<string>();
  return names.map((name) => {
    let id = name.replace(/[^\w-]/g, '_').slice(0, 100) || '_';
    while (taken.has(id.toLowerCase())) id += '_';
    taken.add(id.toLowerCase());
    return id;
  });
}

function* vectorsOf(
  runs: RecordedRuns,
  { seed = 1, maxBytes = DEFAULT_MAX_FILE_BYTES, params = {}, onProgress }: ModelVectorOptions,
): Generator<undefined, NodeVectors[]> {
  const { nodes, network } = runs.cluster;
  const names = nodes.map(({ name }) => name);
  const ids = fileIdsOf(names);
  const vectors: NodeVectors[] = [];
  addRandomRuns(runs, randomSequence(seed));
  for (const [index, { name: node, group }] of nodes.entries()) {
    const work = new NodeCaseBuilder(runs, index, seed).build(maxBytes);
    let step = work.next();
    for (; step.done !== true; step = work.next()) {
      onProgress?.(node);
      yield;
    }
    const { table, cases, coverage } = step.value;
    const init = { role: group, profile: 'model', node, nodes: names, params };
    const mustSend = cases.some((steps) => table.firstStepThatMustSend(steps) >= 0);
    const file = mustSend
      ? buildNodeFile(ids[index]!, init, isFifo(network), step.value)
      : undefined;
    vectors.push({ node, group, file, ...coverage });
  }
  return vectors;
}

/** Yields every few milliseconds. Throws ModelError if the protocol is not a node model. */
export function* generateModelVectors<S, A>(
  protocol: Protocol<S, A>,
  options: ModelVectorOptions = {},
): Generator<undefined, ModelVectors<S, A>> {
  const cluster = clusterBehind(protocol);
  if (cluster === undefined)
    throw new ModelError(
      'NOT_A_NODE_MODEL',
      'Test vectors need a node model, but this is a plain Protocol, which does not say what each node receives and sends.',
      'Write the model with nodeProtocol, and export its result unchanged. See docs/guides/custom-models.md.',
    );
  const recorders: RunRecorder<S, A>[] = [];
  // Symmetry reduction would hide the transitions of all but one node of a group.
  const search = yield* searchProtocol(protocol, { ...options.search }, (_, identity) => {
    recorders.push(new RunRecorder(protocol, cluster, identity));
    return { frontier: recorders.at(-1)!, reduction: undefined };
  });
  if (!search.complete || search.verdict === 'unsafe') return { search, nodes: [] };
  return { search, nodes: yield* vectorsOf(recorders.at(-1)!.runs, options) };
}
