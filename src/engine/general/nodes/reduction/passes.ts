/** Repeats a search that drops dead messages, until a pass refutes none of its drops. */
import { clusterBehind } from '../../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../../model/protocol.js';
import type { Frontier } from '../../frontier.js';
import { ModelError } from '../../model-error.js';
import type { GeneralSearchOptions, SearchOutcome } from '../../search.js';
import { GeneralSearch } from '../../search.js';
import { NodeFrontier } from '../node-frontier.js';
import { markDetour } from './unreduced-run.js';

/** These damage the memo, or are found by sampling, so another pass might not raise them again. */
const isFatal = (error: unknown): boolean =>
  error instanceof ModelError && ['STATE_MODIFIED', 'NOT_DETERMINISTIC'].includes(error.code);

/** The protocol must have no `obstacleToReduction`. */
export function* searchInPasses<S, A>(
  protocol: Protocol<S, A>,
  createFrontier: () => Frontier,
  options: GeneralSearchOptions,
): Generator<undefined, SearchOutcome<S, A>> {
  const cluster = clusterBehind(protocol)!;
  const { nodes } = cluster;
  // The inbox of a node that cannot receive exists to be read, perhaps only by a recovery.
  const keepsInbox = nodes.map(({ receive }) => receive === undefined);
  const newFrontier = (): NodeFrontier<unknown, unknown> => {
    const created = createFrontier();
    if (created instanceof NodeFrontier) return created;
    throw new Error('Only the frontier of a node model can drop messages.');
  };
  let frontier = newFrontier();
  let deadMessages = frontier.dropDeadMessages(keepsInbox);
  const passOptions: GeneralSearchOptions = {
    ...options,
    helpers: undefined,
    heapBytesAtStart: options.heap?.usedBytes(),
    onFailure(stepIndices) {
      if (!frontier.isRefuted) options.onFailure?.(frontier.protocolStepsOf(stepIndices));
    },
  };
  for (let passes = 1; ; passes++) {
    const outcome = yield* runPass(protocol, frontier, passOptions);
    if (deadMessages.hasMisledModel) {
      frontier = newFrontier();
      deadMessages = frontier.dropDeadMessages(keepsInbox);
    } else if (outcome === undefined) {
      frontier.startNextPass();
    } else {
      const wholeInboxes = nodes.filter((_, node) => keepsInbox[node]).map(({ name }) => name);
      const properties = outcome.properties.map((property) => markDetour(cluster, property));
      return { ...outcome, properties, reduction: { applied: true, passes, wholeInboxes } };
    }
  }
}

/** Returns undefined if the pass must be repeated. */
function* runPass<S, A>(
  protocol: Protocol<S, A>,
  frontier: Frontier,
  options: GeneralSearchOptions,
): Generator<undefined, SearchOutcome<S, A> | undefined> {
  try {
    const search = new GeneralSearch(protocol, frontier, options);
    const limit = yield* search.explore();
    // Each pass may visit `maxStates`, but all share the time and the memory.
    if (frontier.isRefuted === true && (limit === null || limit === 'states')) return undefined;
    return yield* search.conclude();
  } catch (error) {
    // A refuted pass checks no property, so the search may be meant to end before this error.
    if (frontier.isRefuted === true && !isFatal(error)) return undefined;
    throw error;
  }
}
