/** The types of a `paxos-vectors` file. spec/vectors.md is normative. */

export const VECTORS_FORMAT = 'paxos-vectors';
export const VECTORS_VERSION = 1;

export type JsonObject = Readonly<Record<string, unknown>>;

/** The optional abilities that a group of cases can require. */
export type Ability =
  | 'restart'
  | 'retry'
  | 'pending-writes'
  | 'wide-ballots'
  | 'any-strings'
  | 'prepare-from'
  | 'decided'
  | 'decided-gaps'
  | 'trim'
  | 'install';

/** A property that the user declares like an ability, but that removes cases. */
export type Assumption = 'matched-replies';

export interface InputEntry {
  readonly text?: string;
  readonly input: JsonObject;
  readonly facts: readonly string[];
  /** The lists of outputs that the input may cause. After one with `ends`, the case is ended. */
  readonly outcomes?: readonly { readonly sent: readonly string[]; readonly ends?: true }[];
}

/** A condition that holds if all names of at least one list in `anyOf` have been seen. */
export interface Requirement {
  readonly rule: string;
  readonly anyOf: readonly (readonly string[])[];
}

/** A condition that holds if none of the names, or else all names of a list in `unless`, are seen. */
export interface Prohibition {
  readonly rule: string;
  readonly names: readonly string[];
  readonly unless?: readonly (readonly string[])[];
}

export interface OutputEntry {
  readonly message: JsonObject;
  readonly facts: readonly string[];
  readonly needs: readonly Requirement[];
  readonly notAfter: readonly Prohibition[];
}

export interface WaitEntry {
  readonly text?: string;
  readonly until: readonly string[];
  readonly retry: readonly string[];
  readonly times: number;
}

export interface GroupEntry {
  readonly id: string;
  readonly about: string;
  /** `choices` is built into every runner that knows `outcomes`. */
  readonly requires: readonly (Ability | 'choices')[];
  readonly unless?: readonly Assumption[];
  readonly progress: boolean;
  readonly cases: readonly string[];
}

export interface VectorFile {
  readonly format: typeof VECTORS_FORMAT;
  readonly version: typeof VECTORS_VERSION;
  readonly id: string;
  readonly init: JsonObject;
  readonly ownBallots?: {
    readonly multipleOf: number;
    readonly count: number;
    readonly rule: string;
    readonly replyKinds?: readonly string[];
  };
  readonly promiseSlots?: number;
  readonly fifo?: true;
  readonly limits: Readonly<Record<string, number>>;
  readonly ignored: readonly string[];
  readonly unlisted: Readonly<Record<string, string>>;
  readonly rules: Readonly<Record<string, string>>;
  readonly abilities?: Readonly<Record<string, string>>;
  readonly inputs: Readonly<Record<string, InputEntry>>;
  readonly outputs: Readonly<Record<string, OutputEntry>>;
  readonly waits: Readonly<Record<string, WaitEntry>>;
  readonly groups: readonly GroupEntry[];
}
