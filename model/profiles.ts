/**
 * The protocol families of the model and their capabilities. Code asks this table instead of
 * comparing `Synod.profile` with a literal. The teaching page bundles it, so it imports nothing.
 */

export type ModelProfileId = 'synod' | 'register' | 'bit' | 'multi' | 'fast';

export interface ModelProfile {
  /** Whether the protocol is a replicated log, with one consensus instance per slot. */
  readonly hasSlots: boolean;
  /**
   * Whether a leader can send the Fast Paxos "any" value, which lets clients propose directly. That
   * value has the highest value index.
   */
  readonly hasFastBallots: boolean;
  /**
   * Whether each proposal updates the value of an earlier ballot, as in CASPaxos. The model then
   * represents a value by that earlier ballot's number, so values are not symmetric and the number
   * of values depends on the number of ballots.
   */
  readonly hasDerivedValues: boolean;
  /**
   * Whether later ballots may choose different values, as in a register. Safety then means that no
   * update is lost.
   */
  readonly allowsUpdates: boolean;
  /** The value of the `profile` header field in traces of this protocol. */
  readonly traceProfile: 'synod' | 'register' | 'multi' | 'fast';
}

const SINGLE_DECREE: ModelProfile = {
  hasSlots: false,
  hasFastBallots: false,
  hasDerivedValues: false,
  allowsUpdates: false,
  traceProfile: 'synod',
};

const MODEL_PROFILES: Readonly<Record<ModelProfileId, ModelProfile>> = {
  synod: SINGLE_DECREE,
  register: {
    ...SINGLE_DECREE,
    hasDerivedValues: true,
    allowsUpdates: true,
    traceProfile: 'register',
  },
  bit: { ...SINGLE_DECREE, allowsUpdates: true, traceProfile: 'register' },
  multi: { ...SINGLE_DECREE, hasSlots: true, traceProfile: 'multi' },
  fast: { ...SINGLE_DECREE, hasFastBallots: true, traceProfile: 'fast' },
};

/** Returns the capabilities of a protocol's family. The default is single-decree Paxos. */
export const modelProfileOf = ({
  profile = 'synod',
}: {
  readonly profile?: ModelProfileId;
}): ModelProfile => MODEL_PROFILES[profile];
