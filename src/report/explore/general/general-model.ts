/** What the reports of the general model checker need to know about a model. */
import type { Protocol } from '../../../../model/protocol.js';
import type { Verdict } from '../../../../model/rules/rules.js';
import type { ProtocolRun } from '../../../engine/protocol.js';

export interface GeneralModel<S, A> {
  readonly protocol: Protocol<S, A>;
  /** The model's name in the headline, such as `mutant M14`. */
  readonly name: string;
  /** The bounds or parameters as a phrase. Empty if the model has none. */
  readonly boundsText: string;
  /** The lines that describe the model below the headline. */
  readonly setupLines: readonly string[];
  /** The JSON fields that identify the model. */
  readonly identityJson: object;
  /** The headline of a complete search without a violation. */
  readonly safeText: string;
  /** Returns the headline, and the meaning of the violated invariant if it is known. */
  readonly describeViolation: (invariant: string) => { headline: string; sentence?: string };
  /** Returns the numbered steps of a counterexample. */
  readonly counterexampleLines: (run: ProtocolRun<S, A>, verbose: boolean) => string[];
  /** Returns the fields of `violation` that hold the counterexample. */
  readonly counterexampleJson: (run: ProtocolRun<S, A>) => object;
  /** Converts a run to trace lines. Absent if the trace format cannot express the model's runs. */
  readonly traceOf?: (run: ProtocolRun<S, A>) => readonly object[];
  /** The `merged` field of a built-in model's JSON report. */
  readonly merged?: { readonly acceptors: boolean; readonly values: boolean };
  /** Returns advice if a mutant's bug needs larger bounds. */
  readonly hintFor?: (verdict: Verdict) => string | undefined;
}
