/**
 * A table of the report wording that differs between protocol families. Reports read this table
 * instead of comparing profile names. The module imports only types, because it is bundled into the
 * teaching page.
 */

import type { ModelProfileId } from '../../../model/profiles.js';
import type { Names } from '../../../model/types.js';

export interface ProfileWording {
  /**
   * The family's name in the `protocol` field of JSON reports. It is undefined for single-decree
   * Paxos, whose reports omit the field.
   */
  readonly jsonName?: string;
  /**
   * The `--protocol` argument that selects this protocol family. It is undefined if other
   * command-line options already imply the family.
   */
  readonly protocolOption?: string;
  /**
   * The suffix of the ID given to a counterexample trace. If it is undefined, the ID ends with the
   * numbers of slots and values instead.
   */
  readonly idSuffix?: string;
  /**
   * A legend that explains how reports write this protocol family's values. It is undefined if the
   * values are plain names.
   */
  readonly valueLegend?: string;
  /** The phrase which reports that the protocol family's safety guarantee holds. */
  readonly safetyHoldsText: string;
  /**
   * The report phrase for random walks that violated some invariants but not the protocol's main
   * safety property.
   */
  readonly safeDespiteViolationsText: string;
  /** The legend text for the red (unsafe) states in an exported state graph. */
  readonly unsafeStateLegend: string;
  /** Describes, as a clause, the safety failure of a counterexample that violates the named property. */
  readonly describeFailure: (violatedProperty?: string) => string;
  /**
   * Describes a learner's decision. For a replicated register, the `decision` parameter is a ballot
   * number instead of a value.
   */
  readonly describeDecision: (decision: number, names: Names) => string;
}

const CONSENSUS_WORDING: ProfileWording = {
  safetyHoldsText: 'agreement holds',
  safeDespiteViolationsText: 'a lemma is violated, but no run violated agreement',
  unsafeStateLegend: 'agreement or validity is violated',
  describeFailure: (violatedProperty) =>
    violatedProperty === 'Validity'
      ? 'a value that nobody proposed is chosen'
      : 'two different values are chosen or decided',
  describeDecision: (value, names) => `a learner decides ${names.value(value)}`,
};

const WORDING: Readonly<Record<ModelProfileId, ProfileWording>> = {
  synod: CONSENSUS_WORDING,
  bit: { ...CONSENSUS_WORDING, jsonName: 'bit' },
  multi: { ...CONSENSUS_WORDING, jsonName: 'multi' },
  fast: { ...CONSENSUS_WORDING, jsonName: 'fast', protocolOption: 'fast' },
  register: {
    jsonName: 'register',
    protocolOption: 'register',
    idSuffix: '-register',
    valueLegend: 'v0 is the initial value. f(v1) is an update applied to the value of ballot 1.',
    safetyHoldsText: 'no update is lost',
    safeDespiteViolationsText: 'a lemma is violated, but no run lost an update',
    unsafeStateLegend: 'an update is lost, or applied twice',
    describeFailure: (violatedProperty) =>
      violatedProperty === 'AppliedOnce' ? 'an update is applied twice' : 'an update is lost',
    describeDecision: (ballot, names) =>
      `a client can read the value of ballot ${names.ballot(ballot)}`,
  },
};

/** Returns the wording for a protocol's family. The default is single-decree Paxos. */
export const wordingOf = ({
  profile = 'synod',
}: {
  readonly profile?: ModelProfileId;
}): ProfileWording => WORDING[profile];

/** The families that `paxcheck prove` supports. */
type ProvableProfileId = Extract<ModelProfileId, 'synod' | 'register' | 'multi'>;

export interface ProofWording {
  /**
   * The text that precedes the name of the reference protocol or mutant on the `subject` line of a
   * proof report.
   */
  readonly subjectPrefix: string;
  /** The statement that a successful proof establishes, as printed in the report. */
  readonly theorem: string;
}

const PROOF_WORDING: Readonly<Record<ProvableProfileId, ProofWording>> = {
  synod: {
    subjectPrefix: '',
    theorem: 'agreement and validity hold for any number of acceptors, ballots and values',
  },
  register: {
    subjectPrefix: 'register, ',
    theorem: 'no update is lost, for any number of acceptors and ballots',
  },
  multi: {
    subjectPrefix: 'one arbitrary slot of Multi-Paxos, ',
    theorem:
      'agreement and validity hold in every slot, for any number of slots, acceptors, ballots and values',
  },
};

/** Returns the wording for a proof about a family. The default is single-decree Paxos. */
export const proofWordingOf = ({
  profile = 'synod',
}: {
  readonly profile?: ProvableProfileId;
}): ProofWording => PROOF_WORDING[profile];
