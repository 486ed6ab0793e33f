/**
 * Memoises properties by the single fields of local states that they read. Most states of a reduced
 * search, and most renamings, have a new combination of local states but not of those fields.
 * field-memo.test.ts compares the results with those of the plain search.
 */

import { isRecord } from '../fields/place.js';
import { ABSENT } from '../tables.js';
import {
  COLUMN_SHIFT,
  FIELD_SHIFT,
  KIND_MASK,
  LOCAL_INPUT,
  MAX_FIELDS,
  wholeOf,
} from './inputs.js';
import { LazyLocals } from './lazy-locals.js';
import { ReadTree, type NumberedInputs } from './read-tree.js';
import type { ValueIds } from './values.js';

/** A miss costs a second evaluation, so the memo gives up at this many more misses than hits. */
const MAX_EXTRA_MISSES = 512;

/** Also tells 0 from -0, as the property could if the local states differ in another field. */
export function textOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join()}]`;
  if (typeof value === 'object' && value !== null) return `{${textOf(Object.entries(value))}}`;
  return Object.is(value, -0) ? '-0' : String(value);
}

/** Every read of a local state starts with this field. It holds a record's keys, or any other state. */
const SHAPE = 1;

interface Field {
  readonly key: string;
  readonly idByText: Map<string, number>;
  /** By node, and then by local state. */
  readonly ids: number[][];
}

/** Returns what the property gets in place of an input's value. */
export type Watcher = (input: number, value: unknown) => unknown;

export class FieldMemo implements NumberedInputs {
  /** Grows when the memo gives up on a property, which then reads whole local states. */
  lostCount = 0;
  private readonly trees: (ReadTree | undefined)[];
  private readonly extraMisses: number[];
  private readonly fields: Field[] = [];
  private readonly numberByKey = new Map<string, number>();
  private readonly lazyLocalsByInput = new Map<number, LazyLocals>();

  constructor(
    names: readonly string[],
    private readonly nodeNames: ReadonlyMap<string, number>,
    private readonly locals: readonly ValueIds<unknown>[],
    private readonly wholes: NumberedInputs,
  ) {
    this.trees = names.map((name) => new ReadTree(name, this));
    this.extraMisses = names.map(() => 0);
    while (this.fields.length <= SHAPE) this.addField('');
  }

  get bytes(): number {
    return this.trees.reduce((sum, tree) => sum + (tree?.bytes ?? 0), 0);
  }

  /** If the answer is known, this has appended to `reads` what the property would read. */
  lookUp(propertyIndex: number, reads: number[]): boolean | undefined {
    const tree = this.trees[propertyIndex];
    if (tree === undefined) return undefined;
    const answer = tree.trace(reads);
    this.extraMisses[propertyIndex]! += answer === undefined ? 1 : -1;
    if (this.extraMisses[propertyIndex]! >= MAX_EXTRA_MISSES) this.giveUp(propertyIndex);
    return answer;
  }

  /** Repeats an evaluation that gave `answer`. Returns what it reads, unless fields cannot express that. */
  record(
    propertyIndex: number,
    answer: boolean,
    evaluate: (watcher: Watcher) => boolean,
  ): number[] | undefined {
    if (this.trees[propertyIndex] === undefined) return undefined;
    const reads = new Set<number>();
    try {
      if (evaluate(this.watcherFor(reads)) !== answer) this.giveUp(propertyIndex);
      // This throws if the property tells equal fields apart, as a cache by identity does.
      this.trees.at(propertyIndex)?.record(reads, answer);
    } catch {
      this.giveUp(propertyIndex);
    }
    return this.trees.at(propertyIndex) && [...reads];
  }

  valueIdOf(input: number): number {
    const number = input >> FIELD_SHIFT;
    if (number === 0) return this.wholes.valueIdOf(input);
    const local = this.wholes.valueIdOf(wholeOf(input));
    const node = wholeOf(input) >> COLUMN_SHIFT;
    const ids = this.fields[number]!.ids[node]!;
    while (ids.length <= local) ids.push(ABSENT);
    if (ids[local] === ABSENT) ids[local] = this.idOf(number, this.locals[node]!.values[local]);
    return ids[local]!;
  }

  private idOf(number: number, local: unknown): number {
    const { key, idByText } = this.fields[number]!;
    const text = isRecord(local)
      ? textOf(number === SHAPE ? Object.keys(local) : local[key])
      : `whole ${textOf(local)}`;
    if (!idByText.has(text)) idByText.set(text, idByText.size);
    return idByText.get(text)!;
  }

  private addField(key: string): number {
    return this.fields.push({ key, idByText: new Map(), ids: this.locals.map(() => []) }) - 1;
  }

  /** A field that is named after a node moves in a renaming, so it counts as the whole state. */
  private numberKey(key: string): number {
    const isWhole = this.nodeNames.has(key) || this.fields.length === MAX_FIELDS;
    const number = isWhole ? 0 : this.addField(key);
    this.numberByKey.set(key, number);
    return number;
  }

  private watcherFor(reads: Set<number>): Watcher {
    return (input, value) => {
      const isLocal = (input & KIND_MASK) === LOCAL_INPUT;
      reads.add(isLocal ? input | (SHAPE << FIELD_SHIFT) : input);
      if (!isLocal || !isRecord(value)) return value;
      const lazyLocals = this.lazyLocalsByInput.get(input) ?? new LazyLocals();
      this.lazyLocalsByInput.set(input, lazyLocals);
      return lazyLocals.watch(value, (key) => {
        reads.add(input | ((this.numberByKey.get(key) ?? this.numberKey(key)) << FIELD_SHIFT));
      });
    };
  }

  private giveUp(propertyIndex: number): void {
    this.trees[propertyIndex] = undefined;
    this.lostCount++;
  }
}
