/** The frontier for any `Protocol`: it queues the states themselves and calls `next` on each. */

import type { Protocol, ProtocolStep } from '../../../model/protocol.js';
import type { Coverage } from './coverage/coverage.js';
import { type StepCounter, stepCounterFor } from './coverage/step-counter.js';
import type { FieldOptions } from './fields/field-watch.js';
import type { FieldUse } from './fields/missing-fields.js';
import { StateFields } from './fields/state-fields.js';
import type { Fingerprinter } from './fingerprint.js';
import type { Frontier } from './frontier.js';
import { ModelError } from './model-error.js';
import { canonicalText, quoteState } from './plain-data.js';
import { evaluate, notDeterministic, stepsFrom, stepTo } from './properties.js';
import type { SymmetryReduction } from './symmetry.js';

/** Holds queued states, each with the fingerprint that it had when it was queued. */
interface Batch<S> {
  readonly states: (S | undefined)[];
  readonly words: number[];
}

export class StateFrontier<S, A> implements Frontier {
  readonly fingerprint = new Int32Array(2);
  readonly isCandidateVisited = false;
  protected candidate: ProtocolStep<S, A>;
  private candidateLow = 0;
  private candidateHigh = 0;
  source: S;
  private sourceLow = 0;
  private sourceHigh = 0;
  steps: readonly ProtocolStep<S, A>[] = [];
  private wasSourceReadAgain = false;
  private dequeuedCount = 0;
  private reading: Batch<S> = { states: [], words: [] };
  private readPosition = 0;
  private readonly retraced: { state: S; steps?: readonly ProtocolStep<S, A>[] }[] = [];
  private writing: Batch<S> = { states: [], words: [] };
  private readonly counter: StepCounter<S, A>;
  private readonly fields: StateFields<S, A> | undefined;

  constructor(
    private readonly protocol: Protocol<S, A>,
    private readonly fingerprinter: Fingerprinter,
    private readonly symmetry?: SymmetryReduction<S, A>,
    { watchesFields = false }: FieldOptions = {},
  ) {
    this.fields = watchesFields ? new StateFields(protocol) : undefined;
    this.counter = stepCounterFor(protocol);
    this.source = protocol.initial;
    this.candidate = stepTo(protocol.initial);
  }

  get bufferBytes(): number {
    return this.symmetry?.bufferBytes ?? 0;
  }

  selectInitial(): void {
    this.fingerprinter.setBase(this.protocol.initial);
    this.setCandidate(stepTo(this.protocol.initial));
    this.classifyCandidate();
  }

  dequeue(): number {
    this.takeSource();
    this.steps = stepsFrom(this.protocol, this.source);
    // Freezing states would also reveal modifications, but it slows V8's array methods, and code
    // outside strict mode ignores a write to a frozen object.
    this.assertSourceUnchanged();
    if (isSampled(this.dequeuedCount++)) this.assertDeterministic();
    this.symmetry?.verifySteps(this.source, this.steps, this.assertSourceUnchanged);
    this.counter.noteSource?.(this.source);
    this.fields?.noteExpansion(this.source, this.steps);
    return this.steps.length;
  }

  select(stepIndex: number): boolean {
    this.setCandidate(this.steps[stepIndex]!);
    const changesState =
      this.candidateLow !== this.sourceLow || this.candidateHigh !== this.sourceHigh;
    this.counter.count(this.source, this.candidate, changesState);
    if (!changesState) return false;
    this.classifyCandidate();
    return true;
  }

  enqueue(): void {
    this.fields?.noteState(this.candidate.next);
    this.writing.states.push(this.candidate.next);
    this.writing.words.push(this.candidateLow, this.candidateHigh);
    this.symmetry?.verifyProperties(this.candidate.next);
  }

  discard(): void {
    this.takeSource();
    this.assertSourceUnchanged();
    this.setCandidate(stepTo(this.source));
    this.classifyCandidate();
  }

  retrace(position: number, stepIndex: number): boolean {
    const from = (this.retraced[position] ??= { state: this.protocol.initial });
    const step = (from.steps ??= stepsFrom(this.protocol, from.state))[stepIndex];
    if (step === undefined) return false;
    this.retraced[position + 1] = { state: step.next };
    this.setCandidate(step);
    this.classifyCandidate();
    return true;
  }

  holds(propertyIndex: number): boolean {
    const property = this.protocol.properties[propertyIndex]!;
    this.wasSourceReadAgain ||= property.kind === 'step';
    const answer = evaluate(property, this.source, this.candidate);
    this.fields?.noteEvaluation(propertyIndex, this.source, this.candidate);
    return answer;
  }

  coverage(): Coverage {
    return this.counter.coverage();
  }

  fieldUses(): FieldUse[] {
    return this.fields === undefined ? [] : [this.fields.watch.use()];
  }

  private setCandidate(step: ProtocolStep<S, A>): void {
    const { fingerprinter } = this;
    fingerprinter.fingerprint(step.next);
    this.candidate = step;
    this.candidateLow = fingerprinter.words[0]!;
    this.candidateHigh = fingerprinter.words[1]!;
  }

  private classifyCandidate(): void {
    this.fingerprint[0] = this.candidateLow;
    this.fingerprint[1] = this.candidateHigh;
    this.symmetry?.replaceByClass(this.candidate.next, this.fingerprint);
  }

  private takeSource(): void {
    if (this.wasSourceReadAgain) this.assertSourceUnchanged();
    this.wasSourceReadAgain = false;
    if (this.readPosition === this.reading.states.length) {
      this.reading = this.writing;
      this.writing = { states: [], words: [] };
      this.readPosition = 0;
    }
    const { states, words } = this.reading;
    const position = this.readPosition++;
    this.source = states[position] as S;
    this.sourceLow = words[2 * position]!;
    this.sourceHigh = words[2 * position + 1]!;
    // Lets the garbage collector free the state before its level ends.
    states[position] = undefined;
  }

  /** Also makes the source the fingerprinter's base. */
  private readonly assertSourceUnchanged = (): void => {
    const { fingerprinter } = this;
    fingerprinter.setBase(this.source);
    if (fingerprinter.words[0] === this.sourceLow && fingerprinter.words[1] === this.sourceHigh)
      return;
    throw new ModelError(
      'STATE_MODIFIED',
      `The model modified a state in place. The state is now ${quoteState(this.source)}.`,
      'Copy every array and object that a step or property changes, as in ' +
        '{ ...state, list: state.list.with(index, value) }. Note that sort, reverse and push modify their array.',
    );
  };

  /** `canonicalText` also refuses fields that the hash cannot see, such as symbol keys. */
  private assertDeterministic(): void {
    const targetsOf = (steps: readonly ProtocolStep<S, A>[]): string =>
      steps.map(({ next }) => canonicalText(next)).join();
    const firstTargets = targetsOf(this.steps);
    const secondTargets = targetsOf(stepsFrom(this.protocol, this.source));
    this.assertSourceUnchanged();
    if (firstTargets !== secondTargets)
      throw notDeterministic(
        `Two evaluations gave different steps from ${quoteState(this.source)}`,
      );
  }
}

/** Selects the states that also get the checks that are too slow for every state. */
export const isSampled = (stateNumber: number): boolean =>
  stateNumber < 200 || stateNumber % 8192 === 0;
