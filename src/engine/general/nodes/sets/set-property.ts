/** Looks in sets of states for a violation of an invariant, or a witness of a possibility. */
import { randomBelow, randomSequence } from '../../../../base/random.js';
import { evaluate, notDeterministic, stepTo } from '../../properties.js';
import { tryOnProxies } from '../lazy-records.js';
import type { CallLog, RecordedCall } from '../orders/recorded-call.js';
import { MAX_KEPT_EVALUATIONS } from '../properties.js';
import type { ClusterProperty } from '../properties.js';
import type { Diagram } from './diagrams.js';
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
const violatingCall = (
  { subject, args }: RecordedCall,
  property: ClusterProperty,
  makeState: Projection['makeState'],
  crashes: number,
): RecordedCall => ({
  subject,
  args,
  hasSameResult(values) {
    const state = makeState(values, crashes);
    return !evaluate(property, state, stepTo(state));
  },
});

export class SetProperty implements CallLog {
  /** True once a violation or a witness has been found. */
  isFound = false;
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

  /** Yields after each slice of work. */
  *search(states: Diagram): Generator<undefined, void> {
    if (this.isFound) return;
    for (const row of this.projection.takeNewVectors(states)) {
      const answer = this.evaluateAt(row);
      if (answer === undefined) return yield* this.searchAfresh(states);
      this.isFound = answer === (this.property.kind === 'possibility');
      if (this.isFound) return;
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
      hasSameResult: (values) => this.answerFor(this.fenced(values), crashes) === answer,
    };
  }

  /** Returns the evaluation that has violated the invariant. */
  violation(): RecordedCall {
    const last = this.callCount - 1;
    const { crashes } = this.evaluations[last]!;
    return violatingCall(this.callAt(last), this.property, this.projection.makeState, crashes);
  }

  /** True if the property has read outside the scope with which the states were searched. */
  get hasLeftScope(): boolean {
    return this.scope.version !== this.projection.scopeVersion;
  }

  private *searchAfresh(states: Diagram): Generator<undefined, void> {
    this.projection = new Projection(this.pass, this.scope);
    this.evaluations = [];
    this.evaluationCount = 0;
    this.isFound = false;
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
    const answer = this.confirmedAnswerFor(values, crashes);
    for (const [position, { kind, node }] of inputs.entries())
      if (kind === 'local') memo.locals[node]!.assertIntact(ids[position]!, this.subject);
    memo.inboxes.assertIntact(this.subject);
    if (answer === undefined || this.hasLeftScope) return undefined;
    usage.noteEvaluation(this.index, () => this.scope.paddedState(values, crashes));
    this.keep({ ids, crashes, answer });
    return answer;
  }

  /** An answer on proxies counts only if the plain values give it too. */
  private confirmedAnswerFor(values: readonly unknown[], crashes: number): boolean | undefined {
    const fenced = this.fenced(values);
    const hasProxy = fenced.some((value, position) => value !== values[position]);
    const count = this.evaluationCount;
    const isRepeated = hasProxy || count < SAMPLE_INTERVAL || count % SAMPLE_INTERVAL === 0;
    try {
      const answer = this.answerFor(fenced, crashes);
      if (this.hasLeftScope) return undefined;
      if (!isRepeated || this.answerFor(values, crashes) === answer) return answer;
      throw notDeterministic(`${this.subject} behaved differently on equal values`);
    } catch (error) {
      if (this.hasLeftScope) return undefined;
      if (!hasProxy) throw error;
      this.scope.makePlainer();
      return undefined;
    }
  }

  private fenced(values: readonly unknown[]): unknown[] {
    return this.projection.inputs.map((input, position) =>
      this.scope.fence(input, values[position]),
    );
  }

  private answerFor(values: readonly unknown[], crashes: number): boolean | undefined {
    this.pass.meter.work += COSTS.call;
    const state = this.projection.makeState(values, crashes);
    const evaluateOnce = (): boolean => evaluate(this.property, state, stepTo(state));
    const answer = tryOnProxies(evaluateOnce);
    if (answer !== undefined || this.hasLeftScope) return answer;
    return this.scope.makePlainer() ? undefined : evaluateOnce();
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
