/**
 * Symmetry reduction for any protocol. A state's class is its orbit: the states that the protocol's
 * `exchanges` lead to. The search expands one state of each class, which is sound if all states of a
 * class satisfy the same properties and have steps to the same classes.
 */

import { pairBehind, type NodePair } from '../../../model/nodes/exchanges.js';
import type { Protocol, ProtocolProperty, ProtocolStep } from '../../../model/protocol.js';
import { count } from '../../base/base.js';
import { ClassCache } from './class-cache.js';
import type { Fingerprinter } from './fingerprint.js';
import { ModelError } from './model-error.js';
import { quoteState } from './plain-data.js';
import { evaluate, stepsFrom, stepTo } from './properties.js';

/** More than the 9! permutations of nine nodes. */
const MAX_ORBIT_STATES = 400_000;

interface Image<S> {
  readonly state: S;
  readonly low: number;
  readonly high: number;
  /** The earlier image that this one was derived from, and the index of the exchange. */
  readonly origin?: { readonly state: S; readonly exchange: number };
}

/** Packs 53 bits of a fingerprint into a number, to tell apart the states of one small set. */
export const keyOf = (low: number, high: number): number => low * 2 ** 21 + (high >>> 11);

const keyOfWords = (words: Int32Array): number => keyOf(words[0]!, words[1]!);

/** What a report says about any symmetry reduction. */
export interface ReductionFacts {
  /** The most states of one class whose fingerprints were compared. */
  readonly largestOrbit: number;
  /** True once the search has used a class that was not verified. */
  readonly hasSkippedVerification: boolean;
}

export class SymmetryReduction<S, A> implements ReductionFacts {
  largestOrbit = 1;
  hasSkippedVerification = false;
  private readonly cache = new ClassCache();
  private readonly classWords = new Int32Array(2);
  private enqueuedCount = 0;
  private expandedCount = 0;

  /** The first `verifiedClasses` classes are checked against the conditions for soundness. */
  constructor(
    private readonly protocol: Protocol<S, A>,
    private readonly exchanges: readonly ((state: S) => S)[],
    private readonly fingerprinter: Fingerprinter,
    readonly verifiedClasses: number,
  ) {}

  get bufferBytes(): number {
    return this.cache.bytes;
  }

  /** Replaces the state's fingerprint in `words` by the smallest fingerprint in its orbit. */
  replaceByClass(state: S, words: Int32Array): void {
    if (this.cache.replace(words)) return;
    const orbit = this.orbitOf(state);
    const smallest = orbit.reduce((a, b) => ((a.high - b.high || a.low - b.low) < 0 ? a : b));
    for (const { low, high } of orbit) this.cache.set(low, high, smallest.low, smallest.high);
    words[0] = smallest.low;
    words[1] = smallest.high;
  }

  /** Throws unless the state and reachability properties have the same value on the whole orbit. */
  verifyProperties(state: S): void {
    if (this.enqueuedCount++ >= this.verifiedClasses) {
      this.hasSkippedVerification = true;
      return;
    }
    const images = this.orbitOf(state).slice(1);
    for (const property of this.protocol.properties) {
      if (property.kind === 'step') continue;
      const holds = evaluate(property, state, stepTo(state));
      for (const image of images)
        if (evaluate(property, image.state, stepTo(image.state)) !== holds)
          throw this.notASymmetry(image, property.name);
    }
  }

  /** Throws unless the whole orbit has the same successor classes and step invariants. */
  verifySteps(state: S, steps: readonly ProtocolStep<S, A>[], assertUnchanged: () => void): void {
    if (this.expandedCount++ >= this.verifiedClasses) return;
    for (const exchange of this.exchanges) {
      exchange(state);
      assertUnchanged();
    }
    const classes = this.successorClasses(steps);
    const invariants = this.protocol.properties.filter(({ kind }) => kind === 'step');
    const answers = invariants.map((invariant) => holdsOnAll(invariant, state, steps));
    for (const image of this.orbitOf(state).slice(1)) {
      const imageSteps = stepsFrom(this.protocol, image.state);
      const differing = invariants.find(
        (invariant, index) => holdsOnAll(invariant, image.state, imageSteps) !== answers[index],
      );
      if (differing !== undefined) throw this.notASymmetry(image, differing.name);
      const imageClasses = this.successorClasses(imageSteps);
      if (imageClasses.size !== classes.size || [...imageClasses].some((key) => !classes.has(key)))
        throw this.notASymmetry(image, 'the set of successor states');
    }
    assertUnchanged();
  }

  private successorClasses(steps: readonly ProtocolStep<S, A>[]): Set<number> {
    const { fingerprinter, classWords } = this;
    const classes = new Set<number>();
    for (const { next } of steps) {
      fingerprinter.fingerprint(next);
      classWords[0] = fingerprinter.words[0]!;
      classWords[1] = fingerprinter.words[1]!;
      this.replaceByClass(next, classWords);
      classes.add(keyOfWords(classWords));
    }
    return classes;
  }

  /** Returns the orbit, starting with `state`. Throws unless each exchange permutes the orbit. */
  private orbitOf(state: S): Image<S>[] {
    const { fingerprinter, exchanges } = this;
    const { words } = fingerprinter;
    fingerprinter.fingerprint(state);
    const orbit: Image<S>[] = [{ state, low: words[0]!, high: words[1]! }];
    const positions = new Map<number, number>().set(keyOfWords(words), 0);
    /** Indexed by the position of an image and by an exchange. */
    const hasPreimage: boolean[] = exchanges.map(() => false);
    // `orbit` grows during the iteration.
    for (const source of orbit) {
      for (let exchange = 0; exchange < exchanges.length; exchange++) {
        const image = exchanges[exchange]!(source.state);
        fingerprinter.fingerprint(image);
        let position = positions.get(keyOfWords(words));
        if (position === undefined) {
          position = orbit.length;
          if (position === MAX_ORBIT_STATES) throw orbitTooLarge(state);
          positions.set(keyOfWords(words), position);
          const origin = { state: source.state, exchange };
          orbit.push({ state: image, low: words[0]!, high: words[1]!, origin });
          for (let index = 0; index < exchanges.length; index++) hasPreimage.push(false);
        }
        const index = position * exchanges.length + exchange;
        if (hasPreimage[index]!) throw notAPermutation(exchange, image);
        hasPreimage[index] = true;
      }
    }
    this.largestOrbit = Math.max(this.largestOrbit, orbit.length);
    return orbit;
  }

  /** Images are checked in order, so the image's origin still agreed with the first state. */
  private notASymmetry({ state, origin }: Image<S>, difference: string): ModelError {
    const { exchange } = origin!;
    const evidence = `differs between ${quoteState(origin!.state)} and ${quoteState(state)}.`;
    const pair = pairBehind(this.exchanges[exchange]!);
    if (pair !== undefined)
      return notInterchangeable(pair, `For example, ${difference} ${evidence}`);
    return new ModelError(
      'NOT_A_SYMMETRY',
      `exchanges[${exchange}] is not a symmetry: ${difference} ${evidence}`,
      REMOVE_HINT,
    );
  }
}

const holdsOnAll = <S, A>(
  invariant: ProtocolProperty<S, A>,
  state: S,
  steps: readonly ProtocolStep<S, A>[],
): boolean => steps.every((step) => evaluate(invariant, state, step));

const REMOVE_HINT = 'Correct or remove the exchange, or turn symmetry reduction off.';

/** The refusal for a node model, whose author wrote `symmetric: true` and no `exchanges`. */
export const notInterchangeable = ({ first, second }: NodePair, evidence: string): ModelError =>
  new ModelError(
    'NOT_A_SYMMETRY',
    `The group ${first.group} has symmetric: true, but ${first.name} and ${second.name} ` +
      `are not interchangeable. ${evidence}`,
    'Remove symmetric: true, or treat the nodes alike: do not single out or compare their names, ' +
      'keep sets of nodes as objects instead of arrays, and do not rely on the order of keys or of inbox.',
  );

/** Limits the renamings of one part of a node model's state. */
export function assertOrbitFits(size: number): void {
  if (size <= MAX_ORBIT_STATES) return;
  throw new ModelError(
    'ORBIT_TOO_LARGE',
    `Renaming the symmetric nodes turns one state into more than ${count(MAX_ORBIT_STATES)} states.`,
    'Use fewer nodes, or remove symmetric: true from a group.',
  );
}

const notAPermutation = (exchange: number, image: unknown): ModelError =>
  new ModelError(
    'NOT_A_SYMMETRY',
    `exchanges[${exchange}] is not a symmetry: it maps two different states to ${quoteState(image)}.`,
    REMOVE_HINT,
  );

const orbitTooLarge = (state: unknown): ModelError =>
  new ModelError(
    'ORBIT_TOO_LARGE',
    `The exchanges lead from ${quoteState(state)} to more than ${count(MAX_ORBIT_STATES)} states.`,
    'Declare fewer exchanges. Each exchange should swap two names.',
  );
