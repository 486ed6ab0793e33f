/**
 * Repeats each recorded call on the other key orders of its arguments that have occurred. A repeated
 * call can produce further orders, so the comparison goes on until it finds no new value.
 */
import { randomBelow, randomSequence } from '../../../base/random.js';
import type { OrderFindings } from '../../general/frontier.js';
import { visitPaced } from '../../general/pacer.js';
import type { CallLog, RecordedCall } from './recorded-call.js';
import { behavesAlike, callsOf, repeatsPerCall } from './recorded-call.js';

const MIN_REPEATS = 2;
const MAX_REPEATS = 1000;

const combinationsOf = ({ args }: RecordedCall): number =>
  args
    .flatMap(({ parts }) => parts)
    .reduce((product, { variants }) => product * variants.length, 1);

/** `choose` picks one of `count` variants for each part in turn. */
const valuesFor = ({ args }: RecordedCall, choose: (count: number) => number): unknown[] =>
  args.map((argument) =>
    argument.assemble(argument.parts.map(({ variants }) => variants[choose(variants.length)])),
  );

/** Returns the digits of `index`, each in the base that the caller gives. */
function digitsOf(index: number): (base: number) => number {
  let rest = index;
  return (base) => {
    const digit = rest % base;
    rest = Math.floor(rest / base);
    return digit;
  };
}

export class KeyOrders {
  private result: OrderFindings['keyOrder'] = 'compared';
  /** For each call, the number of combinations that it had when it was last compared. */
  private readonly comparedCounts: number[] = [];
  private readonly random = randomSequence(1);

  constructor(
    private readonly logs: readonly CallLog[],
    private readonly countValues: () => number,
  ) {}

  *compare(): Generator<undefined, OrderFindings['keyOrder']> {
    let callCount = 0;
    yield* visitPaced(callsOf(this.logs), (call) => {
      if (combinationsOf(call) > 1) callCount++;
    });
    const repeats = Math.min(MAX_REPEATS, repeatsPerCall(callCount, MIN_REPEATS));
    if (this.result === 'compared' && this.logs.some(({ isSample }) => isSample))
      this.result = 'sampled';
    for (let valueCount = 0; this.result !== 'matters' && valueCount < this.countValues();) {
      valueCount = this.countValues();
      let index = 0;
      yield* visitPaced(callsOf(this.logs), (call) => this.compareCall(call, index++, repeats));
    }
    return this.result;
  }

  private compareCall(call: RecordedCall, index: number, repeats: number): void {
    if (this.result === 'matters') return;
    const combinations = combinationsOf(call);
    const comparedCount = this.comparedCounts[index] ?? 1;
    this.comparedCounts[index] = combinations;
    // A call that has had its sample gets no second one, so that the comparison ends.
    if (combinations === comparedCount || comparedCount > repeats) return;
    const isSampled = combinations > repeats;
    if (isSampled) this.result = 'sampled';
    // The arguments are built first, because a call can add to the lists of variants.
    const argumentLists = Array.from({ length: Math.min(combinations, repeats) }, (_, repeat) =>
      valuesFor(call, isSampled ? (count) => randomBelow(this.random, count) : digitsOf(repeat)),
    );
    if (!argumentLists.every((values) => behavesAlike(call, values))) this.result = 'matters';
  }
}
