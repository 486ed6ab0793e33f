/**
 * The report layer's table of protocol families: the wording that differs between them. Reports
 * read it instead of comparing profile names. The teaching page bundles it, so it imports only types.
 */
import type { ModelProfileId } from '../../../model/profiles.js';
import type { Names } from '../../../model/types.js';

export interface ProfileWording {
  /** The `protocol` field of JSON reports. Single-decree Paxos has none. */
  readonly jsonName?: string;
  /** The value of `--protocol`, if the other options do not already select the family. */
  readonly protocolOption?: string;
  /** Replaces the slot and value bounds at the end of a counterexample's ID. */
  readonly idSuffix?: string;
  /** Explains the notation for values, if they are not plain names. */
  readonly valueLegend?: string;
  /** States that the family's safety guarantee holds. */
  readonly safe: string;
  /** States that random walks violated other properties, but not the safety guarantee. */
  readonly safeDespiteViolations: string;
  /** Explains the red states of a state graph. */
  readonly unsafeStateLegend: string;
  /** Describes the safety failure of a counterexample that violates the named property. */
  readonly describeFailure: (violatedProperty?: string) => string;
  /** Describes a learner's decision. For a register, `decision` is a ballot instead of a value. */
  readonly describeDecision: (decision: number, names: Names) => string;
}

const CONSENSUS_WORDING: ProfileWording = {
  safe: 'agreement holds',
  safeDespiteViolations: 'properties are broken, agreement was not',
  unsafeStateLegend: 'agreement or validity is broken',
  describeFailure: () => 'breaks consensus',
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
    valueLegend:
      'f(v1) is the change of a ballot, applied to the value of ballot 1; v0 is the initial value',
    safe: 'no update is lost',
    safeDespiteViolations: 'properties are broken, and no update is lost',
    unsafeStateLegend: 'an update is lost, or applied twice',
    describeFailure: (violatedProperty) =>
      violatedProperty === 'AppliedOnce' ? 'applies a change twice' : 'loses an update',
    describeDecision: (ballot, names) =>
      `a client can be given the value of ballot ${names.ballot(ballot)}`,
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
  /** Precedes the name of the reference or mutant in a proof's `subject` line. */
  readonly subjectPrefix: string;
  /** States what a successful proof establishes. */
  readonly theorem: string;
}

const PROOF_WORDING: Readonly<Record<ProvableProfileId, ProofWording>> = {
  synod: {
    subjectPrefix: '',
    theorem: 'agreement and validity, for any number of acceptors, ballots and values',
  },
  register: {
    subjectPrefix: 'a register, ',
    theorem: 'no update is lost, for any number of acceptors and ballots',
  },
  multi: {
    subjectPrefix: 'a log, seen from any of its slots, ',
    theorem:
      'agreement and validity in every slot, for any number of slots, acceptors, ballots and values',
  },
};

/** Returns the wording for a proof about a family. The default is single-decree Paxos. */
export const proofWordingOf = ({
  profile = 'synod',
}: {
  readonly profile?: ProvableProfileId;
}): ProofWording => PROOF_WORDING[profile];
