/** Looks in sets of states for a violation of an invariant, or a witness of a possibility. */

import { randomBelow, randomSequence } from '../../../../base/random.js';
import { isFatal } from '../../model-error.js';
import { evaluate, notDeterministic, stepTo } from '../../properties.js';
import { answerOf, areAlike, outcomeOf } from '../lazy-evaluation.js';
import type { CallLog, RecordedCall } from '../orders/recorded-call.js';
import { MAX_KEPT_EVALUATIONS, type ClusterProperty } from '../properties.js';
import type { Diagram } from './diagrams.js';
import { guideTo, type Guide } from './guide.js';
import { CRASH_LEVEL } from './layout.js';
import type { Pass } from './pass.js';
import { Projection } from './projection.js';
import type { Scope } from './scope.js';
import { COSTS } from './work.js';

/** This many first evaluations are repeated to detect nondeterminism, and then one in this many. */
const SAMPLE_INTERVAL = 128;

interface Evaluation {
  readonly ids: readonly number[];
  readonly crashes: number;
  readonly answer: boolean;
}

/** Repeats an evaluation that gave false. It outlives the sets, so it must not refer to them. */
function violatingCall(
  { subject, args }: RecordedCall,
  property: ClusterProperty,
  scope: Scope,
  crashes: number,
): RecordedCall {
  const { version } = scope;
  return {
    subject,
    args,
    hasSameResult: (values) =>
      scope.version === version && scope.evaluate(property, values, crashes) === false,
  };
}

export class SetProperty implements CallLog {
  /** The projection's vector that is a violation or a witness. */
  private found: Int32Array | undefined;
  private projection: Projection;
  private evaluations: Evaluation[] = [];
  private evaluationCount = 0;
  private readonly random = randomSequence(1);
  private readonly subject: string;

  constructor(
    private readonly pass: Pass,
    readonly property: ClusterProperty,
    readonly index: number,
    private readonly scope: Scope,
  ) {
    this.projection = new Projection(pass, scope);
    this.subject = `Property ${property.name}`;
  }

  get isFound(): boolean {
    return this.found !== undefined;
  }

  /** Yields after each slice of work. */
  *search(states: Diagram): Generator<undefined, void> {
    if (this.isFound) return;
    for (const row of this.projection.takeNewVectors(states)) {
      const answer = this.evaluateAt(row);
      if (answer === undefined) return yield* this.searchAfresh(states);
      if (answer === (this.property.kind === 'possibility')) {
        this.found = row;
        return;
      }
      if (this.pass.meter.shouldYield()) yield;
    }
  }

  /** Makes the recorded calls cover the key orders that are known now. Returns true if they change. */
  *coverKeyOrders(states: Diagram): Generator<undefined, boolean> {
    if (!this.projection.missesKeyOrders) return false;
    yield* this.searchAfresh(states);
    return true;
  }

  get isSample(): boolean {
    return this.evaluationCount > this.evaluations.length;
  }

  get callCount(): number {
    return this.evaluations.length;
  }

  readsInbox(): boolean {
    return this.projection.inputs.some(({ kind }) => kind === 'inbox');
  }

  callAt(index: number): RecordedCall {
    const { locals, inboxes } = this.pass.memo;
    const { ids, crashes, answer } = this.evaluations[index]!;
    const { inputs } = this.projection;
    return {
      subject: this.subject,
      args: inputs.map(({ kind, node }, position) =>
        (kind === 'local' ? locals[node]! : inboxes).argumentOf(ids[position]!),
      ),
      hasSameResult: (values) => !this.hasLeftScope && this.answerFor(values, crashes) === answer,
    };
  }

  /** Returns the evaluation that has violated the invariant. */
  violation(): RecordedCall {
    const last = this.callCount - 1;
    const { crashes } = this.evaluations[last]!;
    return violatingCall(this.callAt(last), this.property, this.scope, crashes);
  }

  /** Returns a guide to the violation, given the states in which it was found. */
  guideWithin(states: Diagram): Guide {
    return guideTo(this.pass, this.projection.earliestStateBehind(this.found!, states));
  }

  /** True if the property has read outside the scope with which the states were searched. */
  get hasLeftScope(): boolean {
    return this.scope.version !== this.projection.scopeVersion;
  }

  private *searchAfresh(states: Diagram): Generator<undefined, void> {
    this.projection = new Projection(this.pass, this.scope);
    this.evaluations = [];
    this.evaluationCount = 0;
    this.found = undefined;
    yield* this.search(states);
  }

  /** Returns undefined if the scope was too narrow. */
  private evaluateAt(row: Int32Array): boolean | undefined {
    const { memo, layout, usage } = this.pass;
    const { inputs } = this.projection;
    const ids = this.projection.idsIn(row);
    const crashes = layout.levels[CRASH_LEVEL]!.cells[row[CRASH_LEVEL]!]!.local;
    const values = inputs.map(({ kind, node }, position) =>
      kind === 'local'
        ? memo.locals[node]!.values[ids[position]!]
        : memo.inboxes.lend(ids[position]!),
    );
    const answer = this.confirmedAnswerFor(ids, values, crashes);
    if (answer === undefined) return undefined;
    usage.noteEvaluation(this.index, () => this.scope.paddedState(values, crashes));
    this.keep({ ids, crashes, answer });
    return answer;
  }

  private assertIntact(ids: readonly number[]): void {
    const { locals, inboxes } = this.pass.memo;
    for (const [position, { kind, node }] of this.projection.inputs.entries())
      if (kind === 'local') locals[node]!.assertIntact(ids[position]!, this.subject);
    inboxes.assertIntact(this.subject);
  }

  /** An answer on single fields counts only if the local states themselves give it too. */
  private confirmedAnswerFor(
    ids: readonly number[],
    values: readonly unknown[],
    crashes: number,
  ): boolean | undefined {
    const { scope, evaluationCount: count } = this;
    const assertIntact = (): void => this.assertIntact(ids);
    const ask = () => outcomeOf(() => this.answerFor(values, crashes, assertIntact) === true);
    const outcome = ask();
    if (this.hasLeftScope) return undefined;
    if (typeof outcome === 'object' && isFatal(outcome.error)) throw outcome.error;
    const isWhole = scope.coversWhole(values);
    if (isWhole && count >= SAMPLE_INTERVAL && count % SAMPLE_INTERVAL !== 0)
      return answerOf(outcome);
    const state = scope.paddedState(values, crashes);
    this.pass.meter.work += COSTS.call;
    const plainOutcome = outcomeOf(() => evaluate(this.property, state, stepTo(state)));
    assertIntact();
    if (areAlike(outcome, plainOutcome)) return answerOf(plainOutcome);
    if (isWhole || !areAlike(outcome, ask()))
      throw notDeterministic(`${this.subject} behaved differently on equal values`);
    scope.includeAllFields();
    return undefined;
  }

  private answerFor(
    values: readonly unknown[],
    crashes: number,
    assertIntact?: () => void,
  ): boolean | undefined {
    this.pass.meter.work += COSTS.call;
    return this.scope.evaluate(this.property, values, crashes, assertIntact);
  }

  /** Reservoir sampling, except that a witness or a violation is always kept, as the last. */
  private keep(evaluation: Evaluation): void {
    const count = ++this.evaluationCount;
    const isDecisive = evaluation.answer === (this.property.kind === 'possibility');
    if (count <= MAX_KEPT_EVALUATIONS || isDecisive) {
      this.evaluations.push(evaluation);
      return;
    }
    const place = randomBelow(this.random, count);
    if (place < MAX_KEPT_EVALUATIONS) this.evaluations[place] = evaluation;
  }
}
