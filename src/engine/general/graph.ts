/** Builds the explicit state graph of any protocol, for drawing and for export. */

import type { Protocol } from '../../../model/protocol.js';
import {
  type Graph,
  type GraphEdge,
  type GraphLimits,
  graphTooLarge,
  graphUnfinished,
  MAX_GRAPH_STATES,
} from './explicit-graph.js';
import { evaluate, stepTo } from './properties.js';
import { GeneralSearch } from './search.js';
import { StateFrontier } from './state-frontier.js';
import { type IdentityOptions, stateIdentityFor } from './state-identity.js';
import type { ProtocolOptions } from './types.js';

/** Records the states and steps that the search visits. */
class RecordingFrontier<S, A> extends StateFrontier<S, A> {
  readonly states: { readonly state: S; readonly level: number }[] = [];
  readonly edges: GraphEdge<A>[] = [];
  private readonly idsByFingerprint = new Map<string, number>();
  private sourceId = -1;

  override dequeue(): number {
    this.sourceId++;
    return super.dequeue();
  }

  override select(stepIndex: number): boolean {
    if (!super.select(stepIndex)) return false;
    const to = this.idsByFingerprint.get(this.fingerprint.join()) ?? this.states.length;
    this.edges.push({ from: this.sourceId, to, action: this.candidate.action });
    return true;
  }

  override enqueue(): void {
    super.enqueue();
    this.idsByFingerprint.set(this.fingerprint.join(), this.states.length);
    const level = (this.states[this.sourceId]?.level ?? -1) + 1;
    this.states.push({ state: this.candidate.next, level });
  }
}

/** The graph does not mark stuck states. Any other protocol may be a class instance, so it is kept. */
function withoutRecoverable<S, A>(protocol: Protocol<S, A>): Protocol<S, A> {
  const properties = protocol.properties.filter(({ kind }) => kind !== 'recoverable');
  return properties.length < protocol.properties.length ? { ...protocol, properties } : protocol;
}

/** Yields every few milliseconds. Throws LimitError if the graph exceeds a limit. */
export function* buildProtocolGraph<S, A>(
  protocol: Protocol<S, A>,
  {
    maxStates = MAX_GRAPH_STATES,
    ...options
  }: ProtocolOptions & IdentityOptions & GraphLimits = {},
): Generator<undefined, Graph<S, A>> {
  const { fingerprinter, reduction } = stateIdentityFor(protocol, options);
  const drawn = withoutRecoverable(protocol);
  const frontier = new RecordingFrontier(drawn, fingerprinter, reduction);
  const search = new GeneralSearch(drawn, frontier, { ...options, maxStates, exhaust: true });
  const { limit } = yield* search.run();
  if (limit !== null) throw limit === 'states' ? graphTooLarge(maxStates) : graphUnfinished(limit);
  const invariants = protocol.properties.filter(({ kind }) => kind === 'state');
  const violatedIn = (state: S): string[] =>
    invariants
      .filter((invariant) => !evaluate(invariant, state, stepTo(state)))
      .map(({ name }) => name);
  return {
    states: frontier.states.map(({ state, level }, id) => ({
      id,
      level,
      state,
      broken: violatedIn(state),
    })),
    edges: frontier.edges,
  };
}
