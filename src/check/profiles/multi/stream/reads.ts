/** Reads that nodes answer from their own state: a log says up to which slot it went, and what clients had been told of when the read began. */
import { readIsFresh } from '../../../../../model/rules/log-rules.js';
import type { ReadEvent, ReturnedEvent } from '../../../../trace/wire/wire.js';
import type { Bench } from '../../../rules/context.js';
import { checkRule } from '../../../rules/context.js';

/** The highest slot of which a client was told, and the line that says so. */
interface Told {
  readonly slot: number;
  readonly line: number;
}

const NOTHING: Told = { slot: -1, line: 0 };

export class Reads {
  /** By node where only its own lines have an order; otherwise of all. */
  private readonly told = new Map<string, Told>();
  private readonly begun = new Map<string, { readonly line: number; readonly told: Told }>();

  /** `isInOrder`: lines of different nodes are in real order. */
  constructor(
    private readonly bench: Bench,
    private readonly isInOrder: boolean,
  ) {}

  see(event: ReadEvent | ReturnedEvent, line: number): void {
    const { at, kind, op } = event;
    const where = this.isInOrder ? '' : at;
    if (kind === 'returned') {
      if (event.slot !== undefined) this.tell(where, { slot: Number(event.slot), line });
      return;
    }
    const read = op === undefined ? `at ${at}` : `op ${op} ${where}`;
    if (event.upto === undefined) {
      this.begun.set(read, { line, told: this.told.get(where) ?? NOTHING });
      return;
    }
    const upto = Number(event.upto);
    const begun = this.begun.get(read);
    this.begun.delete(read);
    if (begun !== undefined) {
      const { slot } = begun.told;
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
          because: [begun.told.line, begun.line],
        }),
      );
    }
    // Whoever reads after this one may not find less.
    this.tell(where, { slot: upto, line });
  }

  private tell(where: string, told: Told): void {
    if (told.slot > (this.told.get(where) ?? NOTHING).slot) this.told.set(where, told);
  }
}
