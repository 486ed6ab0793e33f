/** Writes the file of `explore --graph` atomically. */
import { closeSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { LimitError } from '../../base/base.js';
import { exitCodeOf } from '../../base/exit-code.js';
import type { GraphLimits } from '../../engine/general/explicit-graph.js';
import { graphUnfinished, MAX_GRAPH_STATES } from '../../engine/general/explicit-graph.js';
import { nodeHeap } from '../../engine/general/heap.nodejs.js';
import type { SetupLimits } from '../../engine/search-limits.js';
import { SetupStopped } from '../../engine/search-limits.js';
import type { ExploreReport } from '../../report/explore/explore-report.js';
import type { DescribedGraph } from '../../report/explore/graph-export.js';
import { graphDot, graphNdjson } from '../../report/explore/graph-export.js';
import { inChunks } from '../terminal/save-text.js';
import { closeQuietly, resolveOutputPaths } from '../terminal/target-file.js';
import { fileGuard } from '../../base/usage-error.js';
import type { SearchLimitOptions } from './search-limits.js';
import { runInterruptibly, withSearchLimits } from './search-limits.js';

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
    console.error(`paxcheck: ${file} was not written. ${error.message}\n  hint: ${error.hint}`);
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
  return writeAtomically(file, (write) => {
    const format = graphFormatOf(file);
    const lines = format === 'dot' ? graphDot(graph) : graphNdjson(graph);
    for (const chunk of inChunks(lines)) {
      const limit = interrupted?.();
      if (limit) throw graphUnfinished(limit);
      write(chunk);
    }
    return { format, states: graph.states.length, edges: graph.edges.length };
  });
}

/**
 * Calls `writeContents` with a function that writes text. The file is replaced with that text only
 * when `writeContents` returns.
 */
function writeAtomically<T>(file: string, writeContents: (write: (text: string) => void) => T): T {
  const guard = fileGuard(
    ({ code }) => `Cannot write the graph to ${file} (${code}).`,
    'Pass --graph a file in an existing, writable folder.',
  );
  const { target, writePath } = guard(() => resolveOutputPaths(file));
  const descriptor = guard(() => openSync(writePath, writePath === target ? 'w' : 'wx'));
  try {
    const result = writeContents((text) => guard(() => writeFileSync(descriptor, text)));
    closeSync(descriptor);
    if (writePath !== target) guard(() => renameSync(writePath, target));
    return result;
  } catch (error) {
    closeQuietly(descriptor);
    if (writePath !== target) rmSync(writePath, { force: true });
    throw error;
  }
}
