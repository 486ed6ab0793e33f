/** Writes the file of `explore --graph` atomically. */
import { closeSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import type { Synod } from '../../../model/synod.js';
import { buildStateGraph } from '../../engine/state-graph.js';
import { buildStateSpace } from '../../engine/space/space.js';
import type { Symmetry } from '../../engine/space/symmetry.js';
import type { DescribedGraph } from '../../report/explore/graph-export.js';
import { graphDot, graphNdjson } from '../../report/explore/graph-export.js';
import { describeSynodGraph } from '../../report/explore/synod-graph.js';
import { inChunks } from '../terminal/save-text.js';
import { closeQuietly, resolveOutputPaths } from '../terminal/target-file.js';
import { fileGuard } from '../terminal/usage-error.js';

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
 * Writes the state graph to the file and returns its size. An existing file is replaced only after
 * the whole graph is written. Throws UsageError if the file cannot be written, and LimitError if
 * the graph is too large.
 */
export function saveGraph(
  protocol: Synod,
  symmetry: Symmetry,
  file: string,
  mutantId?: string,
  limits: { readonly maxStates?: number } = {},
): SavedGraph {
  return writeGraph(file, () =>
    describeSynodGraph(buildStateGraph(buildStateSpace(protocol, symmetry, []), limits), mutantId),
  );
}

/** Does the work of `saveGraph` for any kind of graph. */
export function writeGraph<S, A>(file: string, buildGraph: () => DescribedGraph<S, A>): SavedGraph {
  return writeAtomically(file, (write) => {
    const graph = buildGraph();
    const format = graphFormatOf(file);
    const lines = format === 'dot' ? graphDot(graph) : graphNdjson(graph);
    for (const chunk of inChunks(lines)) write(chunk);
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
  // Open the file first, so that a bad path fails before the graph is built.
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
