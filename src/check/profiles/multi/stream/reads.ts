/**
 * Checks local reads for staleness. A read must include every slot that a client had observed
 * before the read began.
 */
import { readIsFresh } from '../../../../../model/rules/log-rules.js';
import type { ReadEvent, ReturnedEvent } from '../../../../trace/wire/wire.js';
import type { Bench } from '../../../rules/context.js';
import { checkRule } from '../../../rules/context.js';

/** The highest slot that a client has observed, and the line that shows it. */
interface ObservedSlot {
  readonly slot: number;
  readonly line: number;
}

const NOTHING_OBSERVED: ObservedSlot = { slot: -1, line: 0 };

export class Reads {
  /** Keyed by node in per-node traces, and by the empty string in totally ordered ones. */
  private readonly told = new Map<string, ObservedSlot>();
  private readonly begun = new Map<
    string,
    { readonly line: number; readonly told: ObservedSlot }
  >();

  /** `isInOrder` is true if events of different nodes are in real-time order. */
  constructor(
    private readonly bench: Bench,
    private readonly isInOrder: boolean,
  ) {}

  see(event: ReadEvent | ReturnedEvent, line: number): void {
    const { at, kind, op } = event;
    const scope = this.isInOrder ? '' : at;
    if (kind === 'returned') {
      if (event.slot !== undefined) this.tell(scope, { slot: Number(event.slot), line });
      return;
    }
    const readKey = op === undefined ? `at ${at}` : `op ${op} ${scope}`;
    if (event.upto === undefined) {
      this.begun.set(readKey, { line, told: this.told.get(scope) ?? NOTHING_OBSERVED });
      return;
    }
    const upto = Number(event.upto);
    const pendingRead = this.begun.get(readKey);
    this.begun.delete(readKey);
    if (pendingRead !== undefined) {
      const { slot } = pendingRead.told;
      checkRule(
        this.bench,
        'read-is-fresh',
        readIsFresh,
        { upto, told: slot },
        slot >= 0,
        line,
        () => ({
          at,
          got: `read: the state after slot ${upto}`,
          expected: `slot ${slot} as well`,
          because: [pendingRead.told.line, pendingRead.line],
        }),
      );
    }
    // Later reads must not return an older state than this one.
    this.tell(scope, { slot: upto, line });
  }

  private tell(scope: string, observed: ObservedSlot): void {
    if (observed.slot > (this.told.get(scope) ?? NOTHING_OBSERVED).slot)
      this.told.set(scope, observed);
  }
}
