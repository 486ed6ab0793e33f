/** What a check comes to. */
import type { Evidence } from '../evidence/types.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { RULES, isOfSafety } from '../../../model/rules/rules.js';
import type { WholeAction, WholeRules, WholeState } from '../../../model/whole-log/cluster.js';
import type { Names } from '../../../model/words.js';
import type { ProtocolRun } from '../../engine/protocol.js';
import type { Trace } from '../../trace/trace.js';
import type { Consequence, CostLimits } from '../diagnosis/cost.js';
import type { Finding } from '../rules/finding.js';
import type { Linearized } from '../ordering/linearize.js';

export interface CheckResult {
  /** Its events may have been left out; `events` counts them. */
  readonly trace: Trace;
  readonly events: number;
  readonly verdict: Verdict;
  /** What was read and assumed, what could not be checked, and why. */
  readonly evidence?: Evidence;
  /** The first line that breaks a rule that matters for safety, others that do not follow from it, deviations before it, and where consensus broke. By line. */
  readonly findings: readonly Finding[];
  /** The finding that decides the verdict, if there is one. */
  readonly first: Finding | undefined;
  /** What the serious findings can cost, the worst of them; undefined if there is none. */
  readonly consequence:
    { readonly finding: Finding; readonly consequence: Consequence } | undefined;
  /** False if no rule that matters was exercised: then nothing is claimed. */
  readonly tested: boolean;
  /** How often each rule was exercised, rules never exercised included. */
  readonly exercised: Readonly<Record<string, number>>;
  readonly notTested: readonly string[];
  /** Of these, what the log would have put to the test if it were complete in these kinds of event. */
  readonly lacking: readonly { readonly rule: string; readonly kinds: readonly string[] }[];
  /** Lines that the log says are missing. */
  readonly lost: number;
  /** Kinds of which lines may be missing, so that only decisions were judged: of logs with fast ballots. */
  readonly unseen?: readonly string[];
  /** Kinds that the header calls complete and of which there is no line. */
  readonly unlogged: readonly string[];
  /** Of these, the kinds that could hold a missing prerequisite, if there is no definite violation. */
  readonly missed?: readonly string[];
  /** Of replicated logs with an open start: the first slot after those that it excuses. */
  readonly since?: number;
  /** @deprecated Never set. `evidence` says which slots were checked. */
  readonly apart?: Pick<CheckResult, 'verdict' | 'exercised'>;
  /** @deprecated Never set. `evidence` says which slots were excused. */
  readonly begun?: CheckResult;
  /** Of logs in one order that contradicts itself, where another explains them: then they are judged in that. */
  readonly clocks?: ClocksOff;
  /** It is a register, judged as one decision for each of its updates; and the ballot whose update is or can be lost. */
  readonly register?: true;
  readonly update?: string;
  /** There was no time left to find out whether the operations of its clients are linearizable. */
  readonly spentOnClients?: true;
  /** Logged as one decision, and its value changed after it was decided: judged as a register, nothing is wrong. The report then suggests that profile. */
  readonly changes?: true;
  /** Values are known by their size only: two of one size may differ, and nothing is claimed of agreement. */
  readonly bySize?: boolean;
  /** Lines that tell something only in part. `supposes`: of some ballot no line says what it proposed, and nothing is claimed of values. */
  readonly untold?: { readonly lines: number; readonly supposes: boolean };
  /** Of logs without an order between nodes: lines that no order explains, and why. */
  readonly unexplained: Linearized['unexplained'];
  /** Of logs that leave kinds of event out, and in which no line by itself is wrong: whether some run explains them. */
  readonly explanation?: Explanation;
  /** Of logs of many decisions. */
  readonly log?: LogCounts;
  /** Of the same: the lines of slots in which something is wrong, each as a trace of one decision. */
  readonly slots?: ReadonlyMap<number, Trace>;
  /** Of logs that are adopted as a whole, in place of `consequence`: the worst that a wrong line can cost. */
  readonly whole?: { readonly finding: Finding; readonly cost: WholeCost };
}

/** What a wrong line can cost in logs that are adopted as a whole. `none`: whatever follows, chosen logs agree. */
export type WholeCost =
  | { readonly kind: 'none' }
  | {
      readonly kind: 'disagreement';
      readonly run: ProtocolRun<WholeState, WholeAction>;
      readonly rules: WholeRules;
      readonly names: Names;
    }
  | { readonly kind: 'unknown'; readonly reason: string };

/** Clocks that put lines into an order which cannot be. */
export interface ClocksOff {
  /** Uses a message so many lines before it is sent. */
  readonly line: number;
  readonly lines: number;
  /** One, if all that comes too early or too late is its; else those among which it is. */
  readonly nodes: readonly string[];
}

export interface Explanation {
  /** A run was found; there is none; the budget was spent. */
  readonly outcome: 'found' | 'none' | 'spent';
  /** What was looked at. */
  readonly steps: number;
  /** The kinds that may be missing from the log. */
  readonly hidden: readonly string[];
  /** If the budget was spent: the lines up to this one have an explanation. */
  readonly line?: number | undefined;
  /** Of logs of many decisions: the slot for which there is no run, or the budget was spent. */
  readonly slot?: number;
}

export interface LogCounts {
  /** The slots of which something was said. */
  readonly slots: number;
  /** Those in which something is wrong; `unexplored`: so many of them were not looked into. */
  readonly wrongSlots: number;
  readonly unexplored: number;
  /** Those that may leave steps out which are inferred line by line only: no run was searched for that explains them. */
  readonly unsearched: number;
  /** Events about slots that everybody had trimmed before: they were not judged. */
  readonly notJudged: number;
  /** Slots that began before the log did, as its header says: their lines were not judged. Absent if there are none. */
  readonly begunBefore?: number;
}

export interface CheckOptions {
  /** How many errors that do not follow from each other are told; default 10. */
  readonly maxErrors?: number;
  /** How much is looked at for a run that explains what the log leaves out; default 500,000. */
  readonly maxSteps?: number;
  /** How many wrong lines are still followed to what they can cost, in all traces that share this; default 5 for each trace. */
  readonly explorations?: Explorations;
}

/** Counts down. With none left, what further lines can cost is not known. */
export interface Explorations extends CostLimits {
  left: number;
}

export const MAX_ERRORS = 10;

/** Steps and orders of steps that are looked at for an explanation: seconds. */
export const MAX_STEPS = 500_000;

/** So many serious findings are followed to their consequence; with more of them harmless, the outcome is not known. */
export const MAX_CONSEQUENCES = 5;

export const newExplorations = (): Explorations => ({ left: MAX_CONSEQUENCES });

/** A rule that matters was put to the test. */
export const isTested = (exercised: CheckResult['exercised']): boolean =>
  RULES.some(
    ({ id, severity }) => isOfSafety(severity) && id !== 'quorums-intersect' && exercised[id]! > 0,
  );

export const notTestedOf = (exercised: CheckResult['exercised']): string[] =>
  RULES.map(({ id }) => id).filter((id) => exercised[id] === 0);
