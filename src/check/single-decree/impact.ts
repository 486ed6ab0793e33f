/** Searches for the safety impact of each definite violation in one decision, as the violations are found. */
import type { Explorations } from '../types/result.js';
import { MAX_CONSEQUENCES } from '../types/result.js';
import type { ClassifyingBench } from '../diagnosis/classify.js';
import type { Consequence } from '../diagnosis/cost.js';
import { consequenceOf, GRAVITY } from '../diagnosis/cost.js';
import type { Compiled } from '../rules/compile.js';
import type { Bench } from '../rules/context.js';
import { benchFor } from '../rules/context.js';
import type { Finding } from '../rules/finding.js';
import { isSerious } from '../rules/finding.js';
import { judge } from '../rules/judge.js';
import { madeUpValues } from '../rules/learner.js';
import { AMNESIA } from '../diagnosis/amnesia.js';

const BELOW_PROMISE_RULES: ReadonlySet<string> = new Set(['promise-kept', 'promise-monotone']);

export class ImpactSearch {
  /** The violation with the worst impact so far. The earliest one wins a tie. */
  worst: { readonly finding: Finding; readonly consequence: Consequence } | undefined;
  private seen = 0;

  constructor(
    private readonly bench: ClassifyingBench,
    private readonly explorations: Explorations,
  ) {}

  /**
   * Processes the new findings. Call it after each event; one search covers all violations of that
   * event.
   */
  update(): void {
    const { findings, resolutions } = this.bench;
    if (findings.length === this.seen) return;
    const newFindings = findings.slice(this.seen).filter((finding) => !resolutions.has(finding));
    this.seen = findings.length;
    const safetyFindings = newFindings.filter(isSerious);
    if (safetyFindings[0] !== undefined && this.needsSearch(safetyFindings))
      this.note(safetyFindings[0], this.search(safetyFindings[0]));
    const amnesiaFinding = newFindings.find((finding) => this.followsBlindRestart(finding));
    if (amnesiaFinding !== undefined) this.note(amnesiaFinding, AMNESIA);
  }

  private needsSearch(safetyFindings: readonly Finding[]): boolean {
    if (this.worst === undefined) return true;
    const isCounterexample = safetyFindings.some(({ severity }) => severity === 'consensus');
    return !isCounterexample && this.worst.consequence.kind !== 'disagreement';
  }

  private note(finding: Finding, consequence: Consequence): void {
    if (
      this.worst === undefined ||
      GRAVITY[consequence.kind] > GRAVITY[this.worst.consequence.kind]
    )
      this.worst = { finding, consequence };
  }

  private search(finding: Finding): Consequence {
    if (this.explorations.left-- <= 0) {
      const reason =
        this.worst === undefined
          ? 'it was not explored, as other wrong lines go first'
          : `only the first ${MAX_CONSEQUENCES} wrong lines are explored`;
      return { kind: 'unknown', reason };
    }
    const consequence = this.searchFrom(this.bench);
    const isProven = consequence.kind !== 'disagreement' || finding.severity === 'consensus';
    if (isProven || !this.wasUnsafeBefore(finding)) return consequence;
    return {
      kind: 'unknown',
      reason:
        'earlier events are missing, and the counterexample that was found depends on their absence',
    };
  }

  /**
   * Returns true if a counterexample already existed before the finding. Unresolved findings leave
   * a state that no correct run reaches, which may be unsafe by itself.
   */
  private wasUnsafeBefore({ line }: Finding): boolean {
    const { compiled, resolutions } = this.bench;
    if (
      ![...resolutions.keys()].some(
        (earlierFinding) => isSerious(earlierFinding) && earlierFinding.line < line,
      )
    )
      return false;
    const priorChecker = benchFor(compiled);
    for (const traced of compiled.trace.events)
      if (traced.line < line) judge(priorChecker, traced.event, traced.line);
    return this.searchFrom(priorChecker).kind === 'disagreement';
  }

  private searchFrom(checker: Bench<Compiled>): Consequence {
    const { state } = checker;
    const chosenOrDecided = [...state.chosen, ...state.decided];
    return consequenceOf(checker.compiled, {
      cluster: state.cluster,
      decided: chosenOrDecided,
      begunAgain: state.begunAgain,
      // A value that is already chosen violates validity without any search.
      madeUp: madeUpValues(checker).filter((value) => !chosenOrDecided.includes(value)),
      limits: this.explorations,
    });
  }

  /** True if an acceptor falls below its promise after a restart that does not log the recovered promise. */
  private followsBlindRestart({ rule, at, line, because: [promiseLine = 0] }: Finding): boolean {
    const { header, events } = this.bench.compiled.trace;
    if (!BELOW_PROMISE_RULES.has(rule) || header.durable === 'none') return false;
    const crashesAndRestarts = events.filter(
      (traced) =>
        traced.line > promiseLine &&
        traced.line < line &&
        traced.event.at === at &&
        (traced.event.kind === 'restart' || traced.event.kind === 'crash'),
    );
    const lastEvent = crashesAndRestarts.at(-1)?.event;
    return lastEvent !== undefined && !('promised' in lastEvent);
  }
}
