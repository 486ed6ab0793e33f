/** Checks a user's node model, and generates a vector file for each of its nodes. */

import { withSpare } from '../../../model/nodes/cluster.js';
import { isFifo } from '../../../model/nodes/network.js';
import { clusterBehind } from '../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../model/protocol.js';
import { randomSequence } from '../../base/random.js';
import { ModelError } from '../../engine/general/model-error.js';
import { NodeMachine } from '../../engine/general/nodes/projection/node-machine.js';
import {
  type LargerRuns,
  addRandomRuns,
  SPARE,
  takeLargerRuns,
} from '../../engine/general/nodes/projection/random-runs.js';
import {
  type RecordedRuns,
  RunRecorder,
} from '../../engine/general/nodes/projection/run-recorder.js';
import { type ProtocolSearchResult, searchProtocol } from '../../engine/general/protocol.js';
import type { GeneralSearchOptions } from '../../engine/general/search.js';
import type { JsonObject, VectorFile } from '../table/format.js';
import { type NodeCases, type NodeCoverage, NodeCaseBuilder } from './node-cases.js';
import { buildNodeFile } from './node-file.js';
import { casesOfRuns } from './run-cases.js';
import { type CaseSet, StepTable } from './step-table.js';

export const DEFAULT_MAX_FILE_BYTES = 4 * 2 ** 20;
/** The share of a file that is reserved for the runs at larger bounds. */
const LARGER_SHARE = 1 / 4;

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
  /** The limits of `within` that the node met in the search, in ascending order. */
  readonly limits: readonly number[];
  /** The number of cases from random runs at larger bounds. */
  readonly largerCases: number;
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

function* withProgress<T>(
  work: Generator<undefined, T>,
  report: () => void,
): Generator<undefined, T> {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    report();
    yield;
  }
}

function* largerRunsOf(
  { cluster }: RecordedRuns,
  seed: number,
): Generator<undefined, LargerRuns | undefined> {
  if (cluster.nodes.every(({ bounds }) => bounds.timesMet === 0)) return undefined;
  try {
    return yield* takeLargerRuns(cluster, randomSequence(seed));
  } catch (error) {
    throw new ModelError(
      'MODEL_THREW',
      `The model failed in a random run with each limit of within() raised by ${SPARE}: ${String(error)}`,
      'To see the run, raise the limits and use paxcheck explore --random. If the model cannot exceed a limit, test that limit with <= instead.',
    );
  }
}

function* casesOf(
  runs: RecordedRuns,
  largerRuns: LargerRuns | undefined,
  node: number,
  seed: number,
  maxBytes: number,
): Generator<undefined, { searched: NodeCases; larger: CaseSet | undefined }> {
  const allViews = largerRuns ? [runs.views, largerRuns.views] : [runs.views];
  const contentByName = new Map<string, string>();
  const tableOf = ({ cluster, views }: RecordedRuns): StepTable =>
    new StepTable(new NodeMachine(cluster, views, node, allViews), contentByName);
  const largerBytes = largerRuns ? LARGER_SHARE * maxBytes : 0;
  const searched = yield* new NodeCaseBuilder(runs, tableOf(runs), seed).build(
    maxBytes - largerBytes,
  );
  if (!largerRuns) return { searched, larger: undefined };
  const larger = yield* casesOfRuns(
    largerRuns,
    tableOf(largerRuns),
    randomSequence(seed),
    largerBytes,
  );
  return { searched, larger };
}

const mustSend = ({ table, cases }: CaseSet): boolean =>
  cases.some((steps) => table.firstStepThatMustSend(steps) >= 0);

function* vectorsOf(
  runs: RecordedRuns,
  { seed = 1, maxBytes = DEFAULT_MAX_FILE_BYTES, params = {}, onProgress }: ModelVectorOptions,
): Generator<undefined, NodeVectors[]> {
  const { nodes, network } = runs.cluster;
  const names = nodes.map(({ name }) => name);
  const ids = fileIdsOf(names);
  const vectors: NodeVectors[] = [];
  addRandomRuns(runs, randomSequence(seed));
  const largerRuns = yield* withProgress(largerRunsOf(runs, seed), () => onProgress?.(names[0]!));
  for (const [index, { name: node, group, bounds }] of nodes.entries()) {
    const limits = [...bounds.limitsMet].sort((a, b) => a - b);
    const work = casesOf(runs, largerRuns, index, seed, maxBytes);
    const { searched, larger } = yield* withProgress(work, () => onProgress?.(node));
    const init = { role: group, profile: 'model', node, nodes: names, params };
    const file =
      mustSend(searched) || (larger !== undefined && mustSend(larger))
        ? buildNodeFile(ids[index]!, init, isFifo(network), searched, larger)
        : undefined;
    const largerCases = file && larger ? larger.cases.length : 0;
    vectors.push({ node, group, file, limits, largerCases, ...searched.coverage });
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
    // The copy records only the bounds that this search meets.
    recorders.push(new RunRecorder(protocol, withSpare(cluster, 0), identity));
    return { frontier: recorders.at(-1)!, reduction: undefined };
  });
  if (!search.complete || search.verdict === 'unsafe') return { search, nodes: [] };
  return { search, nodes: yield* vectorsOf(recorders.at(-1)!.runs, options) };
}
