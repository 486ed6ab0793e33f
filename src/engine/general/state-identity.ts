/** Chooses the fingerprints and the symmetry reduction that the options ask for. */

import { hasProvenSymmetry } from '../../../model/properties/proven-symmetry.js';
import type { Protocol } from '../../../model/protocol.js';
import type { FieldOptions } from './fields/field-watch.js';
import { type Fingerprinter, ExactFingerprinter, HashFingerprinter } from './fingerprint.js';
import { SymmetryReduction } from './symmetry.js';
import type { ProtocolOptions } from './types.js';

/** The number of classes that are verified even if the user asks to assume the symmetry. */
const SAMPLED_CLASSES = 200;

export interface IdentityOptions extends Pick<ProtocolOptions, 'exact' | 'symmetry'>, FieldOptions {
  /** Whether objects that differ only in the order of their keys are different states. */
  readonly keepsKeyOrder?: boolean;
}

export interface StateIdentity<S, A> {
  readonly fingerprinter: Fingerprinter;
  readonly reduction: SymmetryReduction<S, A> | undefined;
}

export function stateIdentityFor<S, A>(
  protocol: Protocol<S, A>,
  { exact, symmetry = 'verify', keepsKeyOrder }: IdentityOptions,
): StateIdentity<S, A> {
  const fingerprinter =
    exact === true ? new ExactFingerprinter(keepsKeyOrder) : new HashFingerprinter(keepsKeyOrder);
  const { exchanges = [] } = protocol;
  if (symmetry === 'none' || exchanges.length === 0) return { fingerprinter, reduction: undefined };
  const requestedClasses = symmetry === 'assume' ? SAMPLED_CLASSES : Infinity;
  const verifiedClasses = hasProvenSymmetry(protocol) ? 0 : requestedClasses;
  return {
    fingerprinter,
    reduction: new SymmetryReduction(protocol, exchanges, fingerprinter, verifiedClasses),
  };
}
