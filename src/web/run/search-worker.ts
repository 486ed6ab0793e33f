/** The worker: it is asked once, tells how far it is, and answers. To cancel it, end it. */
import type { Outcome, Question } from './shortest.js';
import { shortestRun } from './shortest.js';

export type Told =
  | { readonly kind: 'progress'; readonly states: number; readonly length: number }
  | { readonly kind: 'done'; readonly outcome: Outcome }
  | { readonly kind: 'failed'; readonly message: string };

/** Rounds of the search between two reports. */
const ROUNDS = 16;

/** What of a worker is needed here: the types of the page do not know one. */
export interface Scope {
  onmessage: ((event: { readonly data: Question }) => void) | null;
  postMessage(told: Told): void;
}

export function serveSearch(scope: Scope): void {
  scope.onmessage = ({ data }) => {
    try {
      scope.postMessage({ kind: 'done', outcome: answer(scope, data) });
    } catch (error) {
      scope.postMessage({
        kind: 'failed',
        message: error instanceof Error ? error.message : String(error),
      });
    }
  };
}

function answer(scope: Scope, question: Question): Outcome {
  let round = 0;
  const search = shortestRun(question, (states, length) => {
    if (round++ % ROUNDS === 0) scope.postMessage({ kind: 'progress', states, length });
  });
  for (;;) {
    const { done, value } = search.next();
    if (done) return value;
  }
}
