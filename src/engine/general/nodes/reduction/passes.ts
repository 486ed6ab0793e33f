/** Repeats a search that drops dead messages, until a pass refutes none of its drops. */

import { clusterBehind } from '../../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../../model/protocol.js';
import type { Frontier } from '../../frontier.js';
import { isFatal } from '../../model-error.js';
import { ReplayError } from '../../properties.js';
import { type GeneralSearchOptions, type SearchOutcome, GeneralSearch } from '../../search.js';
import type { MessageReduction } from '../../types.js';
import { NodeFrontier } from '../node-frontier.js';
import type { ClusterProperty } from '../properties.js';
import { withProof, withViolation } from '../sets/outcome.js';
import { Pursuit } from '../sets/pursuit.js';
import { Turns } from '../sets/turns.js';
import type { DeadMessages } from './dead-messages.js';
import type { EagerSends } from './eager-sends.js';
import { SeesDeadMessages } from './obstacle.js';
import { markDetour } from './unreduced-run.js';

/**
 * What successive passes share. All of it rests on the model's memoized answers, so it is replaced
 * as a whole once a dropped message has misled the model.
 */
interface Attempt<S, A> {
  readonly frontier: NodeFrontier<unknown, unknown>;
  readonly deadMessages: DeadMessages;
  readonly eagerSends: EagerSends | undefined;
  readonly turns: Turns;
  readonly pursuit: Pursuit<S, A>;
}

/**
 * The protocol must have no `obstacleToReduction`. Returns undefined if the search has merged
 * symmetric states, and has missed a violation that the sets reached.
 */
export function* searchInPasses<S, A>(
  protocol: Protocol<S, A>,
  createFrontier: () => Frontier,
  options: GeneralSearchOptions,
): Generator<undefined, SearchOutcome<S, A> | undefined> {
  const cluster = clusterBehind(protocol)!;
  const { nodes } = cluster;
  // The inbox of a node that cannot receive exists to be read, perhaps only by a recovery.
  const keepsInbox = nodes.map(({ receive }) => receive === undefined);
  let { sendsEagerly = true } = options;
  const newAttempt = (): Attempt<S, A> => {
    const frontier = createFrontier();
    if (!(frontier instanceof NodeFrontier))
      throw new Error('Only the frontier of a node model can drop messages.');
    return {
      frontier,
      deadMessages: frontier.dropDeadMessages(keepsInbox),
      eagerSends: sendsEagerly ? frontier.sendEagerly() : undefined,
      turns: new Turns(
        cluster,
        protocol.properties as readonly ClusterProperty[],
        frontier,
        options,
      ),
      pursuit: new Pursuit<S, A>(protocol, options, searchInPasses),
    };
  };
  let attempt = newAttempt();
  const passOptions: GeneralSearchOptions = {
    ...options,
    helpers: undefined,
    heapBytesAtStart: options.heap?.usedBytes(),
    progress(progress) {
      const { result } = attempt.turns;
      const isViolated = result?.kind === 'violation';
      options.progress?.(isViolated ? { ...progress, violated: result.violated } : progress);
    },
  };
  for (let passes = 1; ; passes++) {
    const { frontier, deadMessages, eagerSends, turns, pursuit } = attempt;
    const outcome = yield* runPass(protocol, attempt, passOptions);
    if (eagerSends?.hasGivenUp === true) sendsEagerly = false;
    if (deadMessages.hasMisledModel) {
      attempt = newAttempt();
    } else if (outcome === undefined) {
      frontier.startNextPass();
    } else {
      const { result } = turns;
      const hasMissedViolation =
        result?.kind === 'violation' && outcome.properties[result.index]!.holds === true;
      if (hasMissedViolation && frontier.mergesRenamings) return undefined;
      const proof = result?.kind === 'proof' ? result : undefined;
      const pursued = pursuit.withRun(outcome);
      const isCutShort = pursued.verdict === 'inconclusive';
      const isWhole = proof?.keepsInbox ?? keepsInbox;
      const reduction: MessageReduction = {
        applied: true,
        passes,
        wholeInboxes: nodes.filter((_, node) => isWhole[node]).map(({ name }) => name),
        ...(proof && { sets: { ordinaryStates: outcome.distinct } }),
        ...(result?.kind === 'exception' && isCutShort && { thrownBeyondLimit: result.message }),
      };
      const properties = pursued.properties.map((property) =>
        markDetour(cluster, eagerSends, property),
      );
      const ordinary = { ...pursued, properties, reduction };
      if (result?.kind === 'violation' && isCutShort)
        return yield* withViolation(ordinary, cluster.network, frontier.views, result);
      return proof === undefined ? ordinary : withProof(ordinary, frontier, proof);
    }
  }
}

/** Returns undefined if the pass must be repeated. */
function* runPass<S, A>(
  protocol: Protocol<S, A>,
  { frontier, eagerSends, turns, pursuit }: Attempt<S, A>,
  options: GeneralSearchOptions,
): Generator<undefined, SearchOutcome<S, A> | undefined> {
  let failedRun: readonly number[] | undefined;
  const onFailure = (run: readonly number[]): void => void (failedRun = run);
  try {
    const search = new GeneralSearch(protocol, frontier, { ...options, onFailure });
    yield* turns.explore(search);
    const { result } = turns;
    const hasRun = result?.kind === 'violation' && (yield* pursuit.explore(search, result));
    if (hasRun || result?.kind === 'proof') return yield* search.conclude();
    const limit = yield* search.explore();
    // Each pass may visit `maxStates`, but all share the time and the memory.
    if (frontier.isRefuted && (limit === null || limit === 'states')) return undefined;
    return yield* search.conclude();
  } catch (error) {
    // A refuted pass checks no property, so the search may be meant to end before this error.
    if (frontier.isRefuted && !isFatal(error)) return undefined;
    // The run to an exception lacks the eager sends of the step that threw. A replay omits some
    // too, and may then deliver a message with another order of keys.
    const hasModelThrown =
      failedRun !== undefined && !isFatal(error) && !(error instanceof SeesDeadMessages);
    if ((hasModelThrown || error instanceof ReplayError) && eagerSends?.giveUp() === true)
      return undefined;
    if (failedRun !== undefined && !frontier.isRefuted)
      options.onFailure?.(frontier.protocolStepsOf(failedRun));
    throw error;
  }
}
