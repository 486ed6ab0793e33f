/**
 * The search worker. It receives one request, posts progress messages and then the result. The page
 * cancels a search by terminating the worker.
 */

import { type SearchOutcome, type SearchRequest, findShortestRun } from './shortest.js';

export type WorkerMessage =
  | { readonly kind: 'progress'; readonly states: number; readonly length: number }
  | { readonly kind: 'done'; readonly outcome: SearchOutcome }
  | { readonly kind: 'failed'; readonly message: string };

/**
 * The number of search progress callbacks per progress message that the worker posts to the page.
 */
const ROUNDS_PER_PROGRESS_MESSAGE = 16;

/**
 * The members of the web worker's global scope that the search worker uses. They are declared here
 * because the page is compiled with DOM types, which lack the worker scope.
 */
export interface WorkerScope {
  onmessage: ((event: { readonly data: SearchRequest }) => void) | null;
  postMessage(message: WorkerMessage): void;
}

export function serveSearch(scope: WorkerScope): void {
  scope.onmessage = ({ data }) => {
    try {
      scope.postMessage({ kind: 'done', outcome: runSearch(scope, data) });
    } catch (error) {
      scope.postMessage({
        kind: 'failed',
        message: error instanceof Error ? error.message : String(error),
      });
    }
  };
}

function runSearch(scope: WorkerScope, request: SearchRequest): SearchOutcome {
  let round = 0;
  const search = findShortestRun(request, (states, length) => {
    if (round++ % ROUNDS_PER_PROGRESS_MESSAGE === 0)
      scope.postMessage({ kind: 'progress', states, length });
  });
  for (;;) {
    const { done, value } = search.next();
    if (done) return value;
  }
}
