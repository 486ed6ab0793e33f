/**
 * Verifies that a property has the same value on all renamings of a state or step. It tries only the
 * renamings that differ in the inputs that the property reads, and remembers their values: any other
 * state with the same values in those inputs needs no check.
 */
import { hashOfPair } from '../../fingerprint.js';
import type { Hash } from '../../fingerprint.js';
import type { ModelError } from '../../model-error.js';
import { assertOrbitFits, keyOf, notInterchangeable } from '../../symmetry.js';
import { movedInput } from '../properties.js';
import type { ClusterProperty, MemoisedProperties } from '../properties.js';
import { ABSENT, PairMap } from '../tables.js';
import type { Images } from './images.js';
import type { MoveCheck } from './move-check.js';

/** A property that reads the whole state would otherwise need memory for every renaming. */
const MAX_REMEMBERED = 1 << 20;

/** Everything that a property can read. Only a step invariant reads `source` and `move`. */
interface Step {
  readonly source: Int32Array;
  readonly candidate: Int32Array;
  readonly move: number;
}

/**
 * Inputs that renaming maps to each other, and hashes of values of theirs. In all renamings of each
 * of those values, the property reads only these inputs and gives the same answer.
 */
interface Scope {
  readonly inputs: readonly number[];
  readonly verified: PairMap;
}

export class PropertyCheck {
  private readonly scopes: Scope[][];

  /** `rows` are those that `memo` reads. The check overwrites them, and restores them at its end. */
  constructor(
    private readonly properties: readonly ClusterProperty[],
    private readonly memo: MemoisedProperties,
    private readonly rows: Omit<Step, 'move'>,
    private readonly images: Images,
    private readonly moves: MoveCheck,
  ) {
    this.scopes = properties.map(() => []);
  }

  get bytes(): number {
    return this.scopes.flat().reduce((sum, { verified }) => sum + verified.bytes, 0);
  }

  /** Throws unless all renamings agree with the candidate, which `move` has reached. */
  verify(propertyIndex: number, move: number): void {
    this.memo.move = move;
    for (const { inputs, verified } of this.scopes[propertyIndex]!) {
      const { low, high } = this.hashOfInputs(inputs);
      if (verified.get(low, high) !== ABSENT) return;
    }
    const { source, candidate } = this.rows;
    const start: Step = { source: source.slice(), candidate: candidate.slice(), move };
    // A renaming may lead the property to a further input, and then more renamings differ.
    const reads = new Set<number>();
    let inputs: number[] = [];
    let orbit: Map<number, Step> | undefined;
    while ((orbit = this.compareOrbit(propertyIndex, start, inputs, reads)) === undefined) {
      inputs = this.withRenamedInputs(reads);
      for (const input of inputs) reads.add(input);
    }
    this.remember(propertyIndex, inputs, orbit.values());
    this.load(start);
  }

  /** Returns undefined as soon as the property adds an input to `reads`, which holds `inputs`. */
  private compareOrbit(
    propertyIndex: number,
    start: Step,
    inputs: readonly number[],
    reads: Set<number>,
  ): Map<number, Step> | undefined {
    const orbit = new Map([[this.loadAndHash(start, inputs), start]]);
    const answer = this.memo.holdsAndReads(propertyIndex, start.move, reads);
    // `orbit` grows during the iteration.
    for (const step of orbit.values()) {
      if (reads.size > inputs.length) return undefined;
      for (let exchange = 0; exchange < this.images.pairs.length; exchange++) {
        const image = this.imageOf(propertyIndex, step, exchange);
        const key = this.loadAndHash(image, inputs);
        if (orbit.has(key)) continue;
        assertOrbitFits(orbit.set(key, image).size);
        if (this.memo.holdsAndReads(propertyIndex, image.move, reads) !== answer)
          throw this.refusal(propertyIndex, step, exchange);
      }
    }
    return orbit;
  }

  private imageOf(propertyIndex: number, step: Step, exchange: number): Step {
    const candidate = step.candidate.slice();
    this.images.exchangeRow(candidate, exchange);
    if (this.properties[propertyIndex]!.kind !== 'step') return { ...step, candidate };
    const source = step.source.slice();
    this.images.exchangeRow(source, exchange);
    return { source, candidate, move: this.moves.imageOf(step.move, exchange) };
  }

  /** Adds the same part of every other node in the group, for each part of a symmetric node. */
  private withRenamedInputs(reads: ReadonlySet<number>): number[] {
    const inputs = new Set(reads);
    // `inputs` grows during the iteration.
    for (const input of inputs)
      for (const exchange of this.images.pairs.keys())
        inputs.add(movedInput(input, (node) => this.images.ofNode(node, exchange)));
    return [...inputs].sort((left, right) => left - right);
  }

  private remember(propertyIndex: number, inputs: readonly number[], orbit: Iterable<Step>): void {
    const scopes = this.scopes[propertyIndex]!;
    let scope = scopes.find((known) => known.inputs.join() === inputs.join());
    if (scope === undefined) scopes.push((scope = { inputs, verified: new PairMap() }));
    const { verified } = scope;
    if (verified.size >= MAX_REMEMBERED) verified.clear();
    for (const step of orbit) {
      this.load(step);
      const { low, high } = this.hashOfInputs(inputs);
      if (verified.get(low, high) === ABSENT) verified.add(low, high, 1);
    }
  }

  private load({ source, candidate, move }: Step): void {
    this.rows.source.set(source);
    this.rows.candidate.set(candidate);
    this.memo.move = move;
  }

  private loadAndHash(step: Step, inputs: readonly number[]): number {
    this.load(step);
    const { low, high } = this.hashOfInputs(inputs);
    return keyOf(low, high << 1);
  }

  /** The hash stays within one thread, so it can use ids. `PairMap` needs words of 31 bits. */
  private hashOfInputs(inputs: readonly number[]): Hash {
    let hash: Hash = { low: 0, high: 0 };
    for (const input of inputs)
      hash = hashOfPair(hash, { low: this.memo.valueIdOf(input), high: 0 });
    return { low: hash.low >>> 1, high: hash.high >>> 1 };
  }

  private refusal(propertyIndex: number, step: Step, exchange: number): ModelError {
    const { name, kind } = this.properties[propertyIndex]!;
    this.load(step);
    const reads = new Set<number>();
    const answer = this.memo.holdsAndReads(propertyIndex, step.move, reads);
    const values = [...reads].map((input) => this.memo.describeInput(input, kind === 'step'));
    return notInterchangeable(
      this.images.pairs[exchange]!,
      `Property ${name} is ${answer} if ${values.join(', ')}. ` +
        `With the two names exchanged, it is ${!answer}.`,
    );
  }
}
