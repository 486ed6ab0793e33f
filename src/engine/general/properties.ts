/** Evaluates a protocol's properties, and turns the runs that decide them into results. */

import { displayOf } from '../../../model/nodes/text.js';
import type { Protocol, ProtocolProperty, ProtocolStep } from '../../../model/protocol.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { Frontier } from './frontier.js';
import { ModelError } from './model-error.js';
import { RecoveryQueue, type Unresolved } from './recovery-queue.js';
import type { ProtocolPropertyResult, ProtocolRun } from './types.js';

/** Evaluates a step invariant on `step` from `source`, and any other property on `step.next`. */
export function evaluate<S, A>(
  property: ProtocolProperty<S, A>,
  source: S,
  step: ProtocolStep<S, A>,
): boolean {
  const answer: unknown =
    property.kind === 'step' ? property.holds(source, step) : property.holds(step.next);
  return toBoolean(property.name, answer);
}

/**
 * Returns a property's answer, and refuses anything but a boolean. A promise, an array of booleans
 * and an error message are all truthy, so an invariant that returns one would always pass.
 */
export function toBoolean(propertyName: string, answer: unknown): boolean {
  if (typeof answer === 'boolean') return answer;
  if (answer instanceof Promise)
    throw new ModelError(
      'ASYNCHRONOUS_PROPERTY',
      `The property ${propertyName} returned a promise instead of true or false.`,
      'Remove "async" from its holds function.',
    );
  if (typeof answer === 'function' || isGenerator(answer))
    throw new ModelError(
      'UNEVALUATED_PROPERTY',
      `The property ${propertyName} returned a ${isGenerator(answer) ? 'generator' : 'function'} ` +
        'instead of true or false.',
      'Let its holds function perform the check and return the result.',
    );
  throw new ModelError(
    'NON_BOOLEAN_PROPERTY',
    `The property ${propertyName} returned ${quoteAnswer(answer)} instead of true or false.`,
    hintFor(answer),
  );
}

const MAX_ANSWER_CHARACTERS = 100;

function quoteAnswer(answer: unknown): string {
  try {
    const text = displayOf(answer);
    return text.length > MAX_ANSWER_CHARACTERS
      ? `${text.slice(0, MAX_ANSWER_CHARACTERS)}...`
      : text;
  } catch {
    // A circular reference overflows the stack.
    return 'an object';
  }
}

function hintFor(answer: unknown): string {
  if (Array.isArray(answer))
    return 'Use "every" or "some" instead of "map" or "filter", or compare the length of the array.';
  if (answer === undefined)
    return (
      'Check for a missing "return" or a misspelled field, and use "every" instead of "forEach". ' +
      'After "find" or "?.", compare the result, as in "x !== undefined".'
    );
  if (typeof answer === 'string')
    return 'Return false instead of an error message, or compare the string with "===".';
  if (typeof answer === 'number') return 'Compare the number, as in "count > 0".';
  return 'Compare the value, as in "x !== null". Note that "a && b" and "a || b" return a or b.';
}

const isGenerator = (value: unknown): boolean =>
  Object.prototype.toString.call(value).endsWith('Generator]');

/** Presents a state as the target of a step, for a property that is not a step invariant. */
export const stepTo = <S, A>(state: S): ProtocolStep<S, A> => ({
  action: undefined as A,
  next: state,
});

const isListOfSteps = (value: unknown): boolean => Array.isArray(value) && value.every(isStep);

/** Returns the protocol's steps from `state`. */
export function stepsFrom<S, A>(protocol: Protocol<S, A>, state: S): readonly ProtocolStep<S, A>[] {
  const steps = protocol.next(state);
  if (isListOfSteps(steps)) return steps;
  throw new ModelError(
    'INVALID_STEPS',
    'The function next must return an array of steps, each of the form { action, next }.',
    'Return [] if no step is enabled, and leave disabled steps out of the array.',
  );
}

const isStep = (step: { readonly next: unknown } | null | undefined): boolean =>
  step?.next !== undefined;

const notReplayed = (name: string): ModelError => new ReplayError(`The run that decides ${name}`);

/** Tracks which properties still lack a counterexample or, for reachability, a witness. */
export class Findings<S, A> {
  /** The indices of the undecided step invariants, and of the other undecided properties. */
  stepProperties: readonly number[];
  stateProperties: readonly number[];
  hasViolation = false;
  readonly recoveries: RecoveryQueue;
  readonly stepIndicesByProperty = new Map<number, readonly number[]>();

  constructor(
    private readonly protocol: Protocol<S, A>,
    private readonly frontier: Pick<Frontier, 'holds' | 'recoveryFor' | 'confirmStuckRun'>,
  ) {
    const indices = protocol.properties.map((_, index) => index);
    this.stepProperties = indices.filter((index) => protocol.properties[index]!.kind === 'step');
    this.stateProperties = indices.filter((index) => !this.stepProperties.includes(index));
    this.recoveries = new RecoveryQueue(
      protocol.properties.map((property) =>
        property.kind === 'recoverable'
          ? (frontier.recoveryFor?.(property) ?? refuseRecoverable(property.name))
          : undefined,
      ),
      (index, stepIndices) => this.add(index, stepIndices, false),
    );
  }

  /** Evaluates these properties on the frontier's candidate, which `stepIndices` leads to. */
  check(properties: readonly number[], stepIndices: () => readonly number[]): void {
    for (let position = 0; position < properties.length; position++) {
      const index = properties[position]!;
      const { kind } = this.protocol.properties[index]!;
      const isReachability = kind === 'possibility';
      // A goal is evaluated here too, so that it gets the frontier's checks for modelling mistakes.
      const holds = this.frontier.holds(index);
      if (kind === 'recoverable') this.recoveries.check(index, stepIndices);
      else if (holds === isReachability) this.add(index, stepIndices(), isReachability);
    }
  }

  /** Takes another thread's runs for the properties that are still undecided. */
  merge(runs: ReadonlyMap<number, readonly number[]>): void {
    for (const [index, stepIndices] of runs)
      if (!this.stepIndicesByProperty.has(index))
        this.add(index, stepIndices, this.protocol.properties[index]!.kind === 'possibility');
  }

  private add(index: number, stepIndices: readonly number[], isReachability: boolean): void {
    this.stepIndicesByProperty.set(index, stepIndices);
    this.stepProperties = this.stepProperties.filter((other) => other !== index);
    this.stateProperties = this.stateProperties.filter((other) => other !== index);
    this.recoveries.cancel(index);
    this.hasViolation ||= !isReachability;
  }

  results(
    isComplete: boolean,
    unresolved?: Unresolved,
  ): {
    readonly verdict: Verdict;
    readonly properties: readonly ProtocolPropertyResult<S, A>[];
  } {
    const properties = this.protocol.properties.map((property, index) => {
      const { name, kind } = property;
      const stepIndices = this.stepIndicesByProperty.get(index);
      if (stepIndices === undefined && unresolved?.propertyIndex === index) {
        const run = this.follow(name, unresolved.stepIndices);
        return { name, kind, holds: null, unresolved: { ...run, down: unresolved.down } };
      }
      if (stepIndices === undefined)
        return { name, kind, holds: isComplete ? kind !== 'possibility' : null };
      return { name, kind, holds: kind === 'possibility', run: this.replay(property, stepIndices) };
    });
    if (this.hasViolation) return { verdict: 'unsafe', properties };
    if (!isComplete) return { verdict: 'inconclusive', properties };
    const isUnreachable = properties.some(({ holds }) => holds === false);
    return { verdict: isUnreachable ? 'deviates' : 'conforms', properties };
  }

  private follow(name: string, stepIndices: readonly number[]): ProtocolRun<S, A> {
    const { initial } = this.protocol;
    const transitions: ProtocolStep<S, A>[] = [];
    let state = initial;
    for (const stepIndex of stepIndices) {
      const step = stepsFrom(this.protocol, state)[stepIndex];
      if (step === undefined) throw notReplayed(name);
      transitions.push(step);
      state = step.next;
    }
    return { start: initial, transitions };
  }

  /** Confirms a run with the protocol's own functions, without any fingerprint or cache. */
  private replay(
    property: ProtocolProperty<S, A>,
    stepIndices: readonly number[],
  ): ProtocolRun<S, A> {
    const run = this.follow(property.name, stepIndices);
    const firstStep = stepTo<S, A>(run.start);
    const lastStep = run.transitions.at(-1) ?? firstStep;
    const source = (run.transitions.at(-2) ?? firstStep).next;
    if (property.kind === 'recoverable') {
      this.frontier.confirmStuckRun!(property, run);
      const index = this.protocol.properties.indexOf(property);
      const outage = this.recoveries.outageAt(index, lastStep.next);
      if (outage === undefined) throw notReplayed(property.name);
      return { ...run, ...outage };
    }
    if (evaluate(property, source, lastStep) !== (property.kind === 'possibility'))
      throw notReplayed(property.name);
    return run;
  }
}

function refuseRecoverable(name: string): never {
  throw new ModelError(
    'RECOVERABLE_UNSUPPORTED',
    `The property ${name} has the kind "recoverable", which needs an exhaustive search of a node model.`,
    'Build the model with nodeProtocol, keep its initial, next and exchanges, and do not use --random. ' +
      'To check only the other properties, name them with --invariant.',
  );
}

export const notDeterministic = (observation: string): ModelError =>
  new ModelError(
    'NOT_DETERMINISTIC',
    `${observation}, so the model is not deterministic.`,
    'Let the steps and properties depend only on the state: no Math.random, clock or outer variable. ' +
      'Return one step for each possible outcome.',
  );

export class ReplayError extends ModelError {
  constructor(run: string) {
    const { code, message, hint } = notDeterministic(`${run} could not be replayed`);
    super(code, message, hint);
  }
}
