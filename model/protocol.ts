/**
 * What an explorer asks of a protocol, whichever it is: where it starts, what can happen, what must hold, and which names mean
 * nothing. Synod, Voting and Consensus have this form; a protocol of your own needs no more.
 */
export interface Protocol<S, A> {
  /** Plain data: numbers, text, lists and objects. Sets are lists in a fixed order, so that equal states look alike. */
  readonly initial: S;
  /** Everything that can happen in this state. A step leaves the state as it is, and makes a new one. */
  readonly next: (state: S) => readonly ProtocolStep<S, A>[];
  readonly properties: readonly Claim<S, A>[];
  /**
   * Each exchanges two names that the protocol does not tell apart, such as those of two acceptors. States that differ by such
   * exchanges only are explored once. Default: none.
   */
  readonly exchanges?: readonly ((state: S) => S)[];
}

export interface ProtocolStep<S, A> {
  readonly action: A;
  readonly next: S;
}

/** Of every state, of every step, or of at least one state: a protocol that does nothing keeps all the others. */
export type Claim<S, A> =
  | {
      readonly name: string;
      readonly kind: 'state' | 'possibility';
      readonly holds: (state: S) => boolean;
    }
  | {
      readonly name: string;
      readonly kind: 'step';
      readonly holds: (before: S, step: ProtocolStep<S, A>) => boolean;
    };
