/**
 * Repeats each recorded call on the other key orders of its arguments that have occurred. A repeated
 * call can produce further orders, so the comparison goes on until it finds no new value.
 */

import { randomBelow, randomSequence } from '../../../../base/random.js';
import type { OrderFindings } from '../../frontier.js';
import { visitPaced } from '../../pacer.js';
import { type CallLog, type RecordedCall, behavesAlike, callsOf } from './recorded-call.js';

/** The number of repeated calls in a comparison. The first covers every order of six keys. */
const BUDGET = 100_000;
const EXACT_BUDGET = 2_000_000;
/** Every call gets this many repeats, even if the budget is spent. */
const MIN_REPEATS = 2;
/** For a kind of call whose arguments get a second key order only during the comparison. */
const LATE_REPEATS = 120;

/** Calls are of one kind if they pass equally many keys to one handler or property. */
const kindOf = ({ subject, args }: RecordedCall): string =>
  `${subject} ${args.flatMap(({ parts }) => parts).reduce((sum, part) => sum + part.keyCount, 0)}`;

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
  /** For each kind of call, how often one call may be repeated. */
  private repeatsByKind: ReadonlyMap<string, number> | undefined;

  constructor(
    private readonly logs: readonly CallLog[],
    private readonly countValues: () => number,
    private readonly isExact: boolean,
  ) {}

  *compare(): Generator<undefined, OrderFindings['keyOrder']> {
    this.repeatsByKind ??= yield* this.divideBudget();
    if (this.result === 'compared' && this.logs.some(({ isSample }) => isSample))
      this.result = 'sampled';
    for (let valueCount = 0; this.result !== 'matters' && valueCount < this.countValues();) {
      valueCount = this.countValues();
      let index = 0;
      yield* visitPaced(callsOf(this.logs), (call) => this.compareCall(call, index++));
    }
    return this.result;
  }

  /**
   * Each kind of call gets an equal share. A leader has many calls that collect some of the votes,
   * and few that act on all of them. An equal share for each call would leave too little for those.
   */
  private *divideBudget(): Generator<undefined, Map<string, number>> {
    const callCounts = new Map<string, number>();
    yield* visitPaced(callsOf(this.logs), (call) => {
      if (combinationsOf(call) === 1) return;
      const kind = kindOf(call);
      callCounts.set(kind, (callCounts.get(kind) ?? 0) + 1);
    });
    const share = (this.isExact ? EXACT_BUDGET : BUDGET) / callCounts.size;
    return new Map([...callCounts].map(([kind, count]) => [kind, Math.floor(share / count)]));
  }

  private compareCall(call: RecordedCall, index: number): void {
    if (this.result === 'matters') return;
    const combinations = combinationsOf(call);
    const comparedCount = this.comparedCounts[index] ?? 1;
    this.comparedCounts[index] = combinations;
    if (combinations === comparedCount) return;
    const repeats = Math.max(MIN_REPEATS, this.repeatsByKind!.get(kindOf(call)) ?? LATE_REPEATS);
    // A call that has had its sample gets no second one, so that the comparison ends.
    if (comparedCount > repeats) return;
    const isSampled = combinations > repeats;
    if (isSampled) this.result = 'sampled';
    // The arguments are built first, because a call can add to the lists of variants.
    const argumentLists = Array.from({ length: Math.min(combinations, repeats) }, (_, repeat) =>
      valuesFor(call, isSampled ? (count) => randomBelow(this.random, count) : digitsOf(repeat)),
    );
    if (!argumentLists.every((values) => behavesAlike(call, values))) this.result = 'matters';
  }
}
