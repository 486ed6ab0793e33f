/** The interface between the breadth-first search (search.ts) and a representation of states. */

/**
 * A queue of unexpanded states. The search never sees a state: it dequeues a *source* state, selects
 * each successor in turn as the *candidate*, and enqueues the candidate if its fingerprint is new.
 */
export interface Frontier {
  /**
   * The candidate's 64-bit fingerprint as two words, both uniformly distributed. Under symmetry
   * reduction, symmetric states have the same fingerprint.
   */
  readonly fingerprint: Int32Array;
  /**
   * True if the frontier knows that the candidate was visited, and so need not compute its
   * fingerprint. The frontier may rely on the search selecting every step, in order.
   */
  readonly isCandidateVisited: boolean;
  /** The memory that the frontier holds outside the JavaScript heap. */
  readonly bufferBytes: number;
  /** Makes the initial state the candidate. */
  selectInitial(): void;
  /** Makes the oldest queued state the source, and returns its number of steps. */
  dequeue(): number;
  /**
   * Makes the target of `protocol.next(source)[stepIndex]` the candidate.
   * Returns false if the step leaves the source unchanged.
   */
  select(stepIndex: number): boolean;
  enqueue(): void;
  /**
   * Evaluates `protocol.properties[propertyIndex]`. The search evaluates a step invariant after every
   * `select`, and any other property after `enqueue`.
   */
  holds(propertyIndex: number): boolean;
}
