/** In which order the nodes of a log apply its slots. */
import { appliedInOrder } from '../../../../../model/rules/log-rules.js';
import type { Applied } from '../../../../../model/rules/log-rules.js';
import type { Bench } from '../../../rules/context.js';
import { isComplete, checkRule } from '../../../rules/context.js';

const NOTHING: Known = { next: undefined, mayRepeat: false };

interface Known extends Applied {
  /** The line in which it applied its last slot, or loaded a snapshot. */
  readonly line?: number;
}

export class ApplyOrder {
  private readonly byNode = new Map<string, Known>();
  /** For findings about skipped slots that may be no-ops, because no value is known to be chosen there: the first such slot. By position among the findings. */
  readonly unsettledSkips = new Map<number, number>();

  /** `isNothing`: what is decided in the slots from the first to the one before the second is to do nothing. */
  constructor(
    private readonly bench: Bench,
    private readonly isNothing: (from: number, to: number, knowsVotes: boolean) => boolean,
  ) {}

  /** What was not logged without exception may have happened in between: a snapshot, a restart. */
  apply(at: string, slot: number, line: number): void {
    const { bench } = this;
    const known = this.byNode.get(at) ?? NOTHING;
    const { next } = known;
    const mayPass =
      next !== undefined &&
      slot > next &&
      (!isComplete(bench, 'applied') ||
        !isComplete(bench, 'snapshot') ||
        this.isNothing(next, slot, isComplete(bench, 'accepted')));
    const applied = {
      next,
      mayRepeat:
        known.mayRepeat || (next !== undefined && slot < next && !isComplete(bench, 'restart')),
    };
    // A gap proves nothing where a snapshot may have filled it.
    const isAsked =
      next !== undefined && isComplete(bench, 'applied') && isComplete(bench, 'snapshot');
    const position = bench.findings.length;
    checkRule(
      bench,
      'applied-in-order',
      appliedInOrder,
      {
        applied,
        slot,
        mayPass,
      },
      isAsked,
      line,
      () => ({
        at,
        got: `applied: slot ${slot}`,
        expected: `slot ${next ?? 0}`,
        because: [known.line],
      }),
    );
    if (bench.findings.length > position && slot > next! && this.isNothing(next!, slot, false))
      this.unsettledSkips.set(position, next!);
    const isAhead = applied.mayRepeat || slot >= (next ?? 0);
    this.byNode.set(at, isAhead ? { next: slot + 1, mayRepeat: false, line } : known);
  }

  /** The node may have applied any slots in a gap of its log. */
  skipGap(at: string): void {
    if (this.byNode.has(at)) this.byNode.set(at, NOTHING);
  }

  /** The state machine may begin anew. */
  restart(at: string): void {
    this.byNode.set(at, { ...(this.byNode.get(at) ?? NOTHING), mayRepeat: true });
  }

  /** The state machine goes on from what a snapshot holds. */
  load(at: string, upto: number, line: number): void {
    const { next = 0, mayRepeat } = this.byNode.get(at) ?? NOTHING;
    this.byNode.set(at, {
      next: mayRepeat ? upto + 1 : Math.max(next, upto + 1),
      mayRepeat: false,
      line,
    });
  }

  /** The lowest slot that a node that applies has yet to apply; Infinity if none does. */
  get lowest(): number {
    return Math.min(Infinity, ...[...this.byNode.values()].map(({ next = 0 }) => next));
  }
}
