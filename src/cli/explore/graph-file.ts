/** Writes the file of `explore --graph` atomically. */

import { extname } from 'node:path';
import { LimitError } from '../../base/base.js';
import { exitCodeOf } from '../../base/exit-code.js';
import {
  type GraphLimits,
  graphUnfinished,
  MAX_GRAPH_STATES,
} from '../../engine/general/explicit-graph.js';
import { nodeHeap } from '../../engine/general/heap.nodejs.js';
import { type SetupLimits, SetupStopped } from '../../engine/search-limits.js';
import type { ExploreReport } from '../../report/explore/explore-report.js';
import { type DescribedGraph, graphDot, graphNdjson } from '../../report/explore/graph-export.js';
import { printError } from '../terminal/print.js';
import { inChunks, savePieces } from '../terminal/save-text.js';
import { STATE_GRAPH } from './explore-outputs.js';
import { type SearchLimitOptions, runInterruptibly, withSearchLimits } from './search-limits.js';

export type GraphFormat = 'dot' | 'ndjson';

/** Chooses the format by extension: Graphviz for .dot and .gv, and NDJSON for anything else. */
export const graphFormatOf = (file: string): GraphFormat =>
  ['.dot', '.gv'].includes(extname(file).toLowerCase()) ? 'dot' : 'ndjson';

export interface SavedGraph {
  readonly format: GraphFormat;
  readonly states: number;
  readonly edges: number;
}

/**
 * Builds and writes the graph within the limits, in the time that the search has left. A graph
 * that exceeds a limit is not written, and the command then cannot exit with 0.
 */
export async function saveGraph<R, S, A>(
  file: string,
  { result, seconds }: ExploreReport<R>,
  options: SearchLimitOptions,
  buildGraph: (
    limits: GraphLimits & Required<SetupLimits>,
  ) => Generator<undefined, DescribedGraph<S, A>>,
): Promise<void> {
  const maxSeconds = (options.maxSeconds ?? Infinity) - seconds;
  const maxStates = Math.min(options.maxStates ?? Infinity, MAX_GRAPH_STATES);
  try {
    if (result.limit !== null) throw graphUnfinished(result.limit);
    await withSearchLimits({ ...options, maxSeconds, maxStates }, async (limits) => {
      const graph = await runInterruptibly(buildGraph({ ...limits, heap: nodeHeap }));
      writeGraph(file, graph, limits);
    });
  } catch (cause) {
    const error = cause instanceof SetupStopped ? graphUnfinished(cause.limit) : cause;
    if (!(error instanceof LimitError)) throw error;
    printError(`paxcheck: ${file} was not written. ${error.message}\n  hint: ${error.hint}`);
    if (process.exitCode === 0) process.exitCode = exitCodeOf({ verdict: 'inconclusive' });
  }
}

/**
 * Writes the graph and returns its size. An existing file is replaced only after the whole graph
 * is written. Throws UsageError if the file cannot be written, and LimitError if time runs out.
 */
export function writeGraph<S, A>(
  file: string,
  graph: DescribedGraph<S, A>,
  { interrupted }: GraphLimits = {},
): SavedGraph {
  const format = graphFormatOf(file);
  function* chunksWithinLimits(): Generator<string> {
    for (const chunk of inChunks(format === 'dot' ? graphDot(graph) : graphNdjson(graph))) {
      const limit = interrupted?.();
      if (limit) throw graphUnfinished(limit);
      yield chunk;
    }
  }
  savePieces({ ...STATE_GRAPH, file }, chunksWithinLimits());
  return { format, states: graph.states.length, edges: graph.edges.length };
}
