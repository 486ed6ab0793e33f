/**
 * Memoises a property by the fields of the local states that it reads. Without dead messages, most
 * states have a new combination of local states, so a memo of whole local states rarely hits.
 * field-memo.test.ts compares the results with those of the unreduced search.
 */
import { isRecord } from '../../fields/place.js';
import { orderedText } from '../../plain-data.js';
import { behavesAlike } from '../orders/recorded-call.js';
import type { RecordedCall } from '../orders/recorded-call.js';
import { ReadTree } from '../read-tree.js';
import type { NumberedInputs } from '../read-tree.js';

/** A miss costs a second evaluation, so the memo gives up at this many more misses than hits. */
const MAX_EXTRA_MISSES = 512;

/** The ways to use an object that involve more than the value of one field. */
const OTHER_TRAPS = [
  'has',
  'ownKeys',
  'getOwnPropertyDescriptor',
  'set',
  'deleteProperty',
  'defineProperty',
];

type Local = Readonly<Record<string, unknown>>;

/** Also tells 0 from -0, as the property could if the local states differ in another field. */
const textOf = (value: unknown): string =>
  orderedText(value) +
  JSON.stringify(value, (_, item: unknown) => (Object.is(item, -0) ? '-0' : item));

export class FieldMemo implements NumberedInputs {
  isUsable = true;
  private extraMisses = 0;
  private tree: ReadTree;
  private readonly fields = new Set<string>();
  private readonly idByLocal = new Map<unknown, number>();
  private readonly idByText = new Map<string, number>();
  private readonly watcher: ProxyHandler<Local> = {
    ...Object.fromEntries(OTHER_TRAPS.map((trap) => [trap, () => this.giveUp()])),
    get: (local, key) => {
      if (typeof key === 'symbol' || key in Object.prototype) this.giveUp();
      this.fields.add(key);
      return local[key];
    },
  };

  constructor(
    private readonly name: string,
    private readonly read: (input: number) => unknown,
  ) {
    this.tree = new ReadTree(name, this);
  }

  /** If the answer is known, this has read the same inputs as the property would. */
  lookUp(): boolean | undefined {
    if (!this.isUsable) return undefined;
    const answer = this.tree.lookUp();
    this.extraMisses += answer === undefined ? 1 : -1;
    this.isUsable = this.extraMisses < MAX_EXTRA_MISSES;
    return answer;
  }

  /** Repeats an evaluation on the current inputs, to see which fields it reads. */
  record(
    inputs: readonly number[],
    answer: boolean,
    call: Pick<RecordedCall, 'hasSameResult'>,
  ): void {
    const fieldCount = this.fields.size;
    const watched = inputs
      .map(this.read)
      .map((value) => (isRecord(value) ? this.watch(value) : value));
    this.isUsable = behavesAlike(call, watched) && this.isUsable;
    if (this.fields.size > fieldCount) {
      this.tree = new ReadTree(this.name, this);
      this.idByLocal.clear();
    }
    if (this.isUsable) this.tree.record(inputs, answer);
  }

  valueIdOf(input: number): number {
    const local = this.read(input);
    const known = this.idByLocal.get(local);
    if (known !== undefined) return known;
    const text = textOf(
      isRecord(local)
        ? Object.fromEntries([...this.fields].map((key) => [key, local[key]]))
        : local,
    );
    const id = this.idByText.get(text) ?? this.idByText.size;
    this.idByText.set(text, id);
    this.idByLocal.set(local, id);
    return id;
  }

  /** Node's `inspect` bypasses the traps, but calls this hook on the proxy's target. */
  private watch(local: Local): Local {
    const hook = Symbol.for('nodejs.util.inspect.custom');
    return new Proxy<Local>({ ...local, [hook]: () => this.giveUp() }, this.watcher);
  }

  /** Sets the flag too, because the property may catch the exception. */
  private giveUp(): never {
    this.isUsable = false;
    throw new Error('The property uses more than single fields.');
  }
}
