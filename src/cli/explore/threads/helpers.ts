/** Starts and stops the worker threads of `explore --module`. */

import type { ProtocolOptions } from '../../../engine/general/protocol.js';
import { type SearchHelpers, NeedsOneThread } from '../../../engine/general/shares/tasks.js';
import { WorkerHelpers } from '../../../engine/threads/general.nodejs.js';
import { maxUsableThreads } from '../../terminal/options.js';
import { printError } from '../../terminal/print.js';
import type { ExploreOptions } from '../explore-options.js';

export interface ModuleSearch extends Pick<ExploreOptions, 'param' | 'invariant'> {
  readonly file: string;
  /** A model may read `process.argv`, which a worker does not inherit. */
  readonly argv: string[];
  readonly searchOptions: ProtocolOptions;
}

/** Calls `search` with helper threads, unless the search must use one thread. */
export async function withHelpers<T>(
  { module: file, param, invariant, threads, exact }: ExploreOptions,
  searchOptions: ProtocolOptions,
  search: (helpers?: SearchHelpers) => Promise<T>,
): Promise<T> {
  const threadCount = threads ?? maxUsableThreads();
  if (file === undefined || exact === true || threadCount === 1) return search();
  const helpers = new WorkerHelpers(
    { file, param, invariant, argv: process.argv, searchOptions } satisfies ModuleSearch,
    new URL('./worker.js', import.meta.url),
    threadCount,
  );
  // Without `--threads`, the helpers start themselves once that is expected to save time.
  if (threads !== undefined) helpers.start();
  try {
    return await search(helpers);
  } catch (error) {
    if (!(error instanceof NeedsOneThread)) throw error;
    printError(`paxcheck: ${error.message} Repeating the search on one thread.`);
  } finally {
    await helpers.terminate();
  }
  return search();
}
