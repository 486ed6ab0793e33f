/**
 * Verifies that a property has the same value on all renamings of a state or step. It tries only the
 * renamings that differ in the inputs that the property reads, and remembers their values: any other
 * state with the same values in those inputs needs no check.
 */

import { hashOfPair } from '../../fingerprint.js';
import type { ModelError } from '../../model-error.js';
import { assertOrbitFits, keyOf, notInterchangeable } from '../../symmetry.js';
import { ABSENT, PairMap } from '../../tables.js';
import { movedInput, wholeOf } from '../inputs.js';
import type { ClusterProperty, MemoisedProperties } from '../properties.js';
import { ReadTree } from '../read-tree.js';
import type { Images } from './images.js';
import type { MoveCheck } from './move-check.js';

/** A property that reads the whole state would otherwise need memory for every renaming. */
const MAX_REMEMBERED = 1 << 20;

/** With more exchanges, it costs too much to tell equal nodes apart by which of their fields were read. */
const MAX_EXCHANGES_FOR_SINGLE_FIELDS = 4;

/** Everything that a property can read. Only a step invariant reads `source` and `move`. */
interface Step {
  readonly source: Int32Array;
  readonly candidate: Int32Array;
  readonly move: number;
}

/** A renaming of the step under test. */
interface Image extends Step {
  /** For each node, the node that it has become. */
  readonly nodes: readonly number[];
}

/** `PairMap` needs words of 31 bits. */
const wordsOf = (key: number): [number, number] => [Math.floor(key / 2 ** 30), key % 2 ** 30];

export class PropertyCheck {
  /** The check is itself a predicate, which reads what the property reads in any renaming. */
  private readonly trees: ReadTree[];
  /** The keys of all renamings of the inputs and values that have passed. */
  private readonly verified = new PairMap();
  private lostCount = 0;

  /** `rows` are those that `memo` reads. The check overwrites them, and restores them at its end. */
  constructor(
    private readonly properties: readonly ClusterProperty[],
    private readonly memo: MemoisedProperties,
    private readonly rows: Omit<Step, 'move'>,
    private readonly images: Images,
    private readonly moves: MoveCheck,
  ) {
    this.trees = properties.map(({ name }) => new ReadTree(name, memo.byFields));
  }

  get bytes(): number {
    return this.trees.reduce((sum, { bytes }) => sum + bytes, this.verified.bytes);
  }

  /** Throws unless all renamings agree with the candidate, which `move` has reached. */
  verify(propertyIndex: number, move: number): void {
    this.memo.move = move;
    const tree = this.trees[propertyIndex]!;
    if (tree.lookUp() === true) return;
    const { source, candidate } = this.rows;
    const start: Image = {
      source: source.slice(),
      candidate: candidate.slice(),
      move,
      nodes: [...candidate.keys()],
    };
    const inputs = new Set<number>();
    const answer = this.evaluate(propertyIndex, start, inputs);
    // A renaming may lead the property to a further input, and then more renamings differ.
    while (!this.compareOrbit(propertyIndex, start, inputs, answer));
    this.load(start);
    const { lostCount } = this.memo.byFields;
    if (lostCount === this.lostCount) tree.record(inputs, true);
    else for (const outdated of this.trees) outdated.clear();
    this.lostCount = lostCount;
  }

  /** Returns false if it has added to `inputs`, and so may have skipped a renaming that differs. */
  private compareOrbit(
    propertyIndex: number,
    start: Image,
    inputs: Set<number>,
    answer: boolean,
  ): boolean {
    const { verified } = this;
    const known = [...inputs];
    const startKey = this.loadAndHash(propertyIndex, start, known);
    if (verified.get(...wordsOf(startKey)) !== ABSENT) return true;
    const orbit = new Map([[startKey, start]]);
    // `orbit` grows during the iteration.
    for (const step of orbit.values()) {
      for (let exchange = 0; exchange < this.images.pairs.length; exchange++) {
        const image = this.imageOf(propertyIndex, step, exchange);
        const key = this.loadAndHash(propertyIndex, image, known);
        if (orbit.has(key)) continue;
        assertOrbitFits(orbit.set(key, image).size);
        if (this.evaluate(propertyIndex, image, inputs) !== answer)
          throw this.refusal(propertyIndex, step, exchange);
        if (inputs.size > known.length) return false;
      }
    }
    if (verified.size >= MAX_REMEMBERED) verified.clear();
    for (const key of orbit.keys()) verified.add(...wordsOf(key), 1);
    return true;
  }

  /** Evaluates the loaded image, and adds what it reads to `inputs`, under the original names. */
  private evaluate(propertyIndex: number, { move, nodes }: Image, inputs: Set<number>): boolean {
    const reads: number[] = [];
    const answer = this.memo.holdsAndReads(propertyIndex, move, reads);
    const originOf = (node: number): number => nodes.indexOf(node);
    for (const read of reads) this.addInput(inputs, movedInput(read, originOf));
    return answer;
  }

  /** Adds the same input of every other node in the group too, unless it is a single field. */
  private addInput(inputs: Set<number>, input: number): void {
    if (inputs.has(input)) return;
    inputs.add(input);
    const { images } = this;
    if (input !== wholeOf(input) && images.pairs.length <= MAX_EXCHANGES_FOR_SINGLE_FIELDS) return;
    for (const exchange of images.pairs.keys())
      this.addInput(
        inputs,
        movedInput(input, (node) => images.ofNode(node, exchange)),
      );
  }

  private imageOf(propertyIndex: number, step: Image, exchange: number): Image {
    const candidate = step.candidate.slice();
    this.images.exchangeRow(candidate, exchange);
    const nodes = step.nodes.map((node) => this.images.ofNode(node, exchange));
    if (this.properties[propertyIndex]!.kind !== 'step')
      return { source: step.source, candidate, move: step.move, nodes };
    const source = step.source.slice();
    this.images.exchangeRow(source, exchange);
    return { source, candidate, move: this.moves.imageOf(step.move, exchange), nodes };
  }

  private load({ source, candidate, move }: Step): void {
    this.rows.source.set(source);
    this.rows.candidate.set(candidate);
    this.memo.move = move;
  }

  /** Hashes the renamed inputs and their values, in any order. It stays in one thread, so it can use ids. */
  private loadAndHash(propertyIndex: number, image: Image, inputs: readonly number[]): number {
    this.load(image);
    const moveNode = (node: number): number => image.nodes[node]!;
    let [low, high] = [propertyIndex, 0];
    for (const original of inputs) {
      const input = movedInput(original, moveNode);
      const value = this.memo.byFields.valueIdOf(input);
      const term = hashOfPair({ low: input, high: propertyIndex }, { low: value, high: 0 });
      low = (low + term.low) | 0;
      high = (high + term.high) | 0;
    }
    return keyOf(low >>> 0, high);
  }

  private refusal(propertyIndex: number, step: Step, exchange: number): ModelError {
    const { name, kind } = this.properties[propertyIndex]!;
    this.load(step);
    const reads: number[] = [];
    const answer = this.memo.holdsAndReads(propertyIndex, step.move, reads);
    const values = [...new Set(reads.map(wholeOf))].map((input) =>
      this.memo.describeInput(input, kind === 'step'),
    );
    return notInterchangeable(
      this.images.pairs[exchange]!,
      `Property ${name} is ${answer} if ${values.join(', ')}. ` +
        `With the two names exchanged, it is ${!answer}.`,
    );
  }
}
