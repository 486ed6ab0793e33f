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

const BELOW_PROMISE: ReadonlySet<string> = new Set(['promise-kept', 'promise-monotone']);

export class ImpactSearch {
  /** The violation with the worst impact so far; the first of several equal ones. */
  worst: { readonly finding: Finding; readonly consequence: Consequence } | undefined;
  private seen = 0;

  constructor(
    private readonly bench: ClassifyingBench,
    private readonly explorations: Explorations,
  ) {}

  /** Call after each event. One search covers all violations of the event. */
  update(): void {
    const { findings, resolutions } = this.bench;
    if (findings.length === this.seen) return;
    const fresh = findings.slice(this.seen).filter((finding) => !resolutions.has(finding));
    this.seen = findings.length;
    const serious = fresh.filter(isSerious);
    if (serious[0] !== undefined && this.needsSearch(serious))
      this.note(serious[0], this.search(serious[0]));
    const forgetful = fresh.find((finding) => this.followsBlindRestart(finding));
    if (forgetful !== undefined) this.note(forgetful, AMNESIA);
  }

  private needsSearch(serious: readonly Finding[]): boolean {
    if (this.worst === undefined) return true;
    const isCounterexample = serious.some(({ severity }) => severity === 'consensus');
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

  /** Unresolved findings leave a state that no correct run has, and that may be unsafe by itself. */
  private wasUnsafeBefore({ line }: Finding): boolean {
    const { compiled, resolutions } = this.bench;
    if (![...resolutions.keys()].some((earlier) => isSerious(earlier) && earlier.line < line))
      return false;
    const before = benchFor(compiled);
    for (const traced of compiled.trace.events)
      if (traced.line < line) judge(before, traced.event, traced.line);
    return this.searchFrom(before).kind === 'disagreement';
  }

  private searchFrom(bench: Bench<Compiled>): Consequence {
    const { state } = bench;
    const settled = [...state.chosen, ...state.decided];
    return consequenceOf(bench.compiled, {
      cluster: state.cluster,
      decided: settled,
      begunAgain: state.begunAgain,
      // A value that is already chosen violates validity without any search.
      madeUp: madeUpValues(bench).filter((value) => !settled.includes(value)),
      limits: this.explorations,
    });
  }

  /** True if an acceptor falls below its promise after a restart that does not log the recovered promise. */
  private followsBlindRestart({ rule, at, line, because: [promiseLine = 0] }: Finding): boolean {
    const { header, events } = this.bench.compiled.trace;
    if (!BELOW_PROMISE.has(rule) || header.durable === 'none') return false;
    const stops = events.filter(
      (each) =>
        each.line > promiseLine &&
        each.line < line &&
        each.event.at === at &&
        (each.event.kind === 'restart' || each.event.kind === 'crash'),
    );
    const last = stops.at(-1)?.event;
    return last !== undefined && !('promised' in last);
  }
}
