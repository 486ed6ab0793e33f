/** Checks that each node applies the slots of the replicated log in order. */
import { appliedInOrder } from '../../../../../model/rules/log-rules.js';
import type { ApplyProgress } from '../../../../../model/rules/log-rules.js';
import type { CheckerContext } from '../../../rules/context.js';
import { isComplete, checkRule } from '../../../rules/context.js';

const INITIAL_POSITION: ApplyPosition = { next: undefined, mayRepeat: false };

interface ApplyPosition extends ApplyProgress {
  /** The line at which the node last applied a slot or loaded a snapshot. */
  readonly line?: number;
}

export class ApplyOrder {
  private readonly byNode = new Map<string, ApplyPosition>();
  /**
   * Maps the index of a finding about skipped slots to the first skipped slot, if those slots may
   * be no-ops whose votes were not logged.
   */
  readonly possibleNoOpSkips = new Map<number, number>();

  /** `areNoOps` returns true if every slot in [from, to) decided a no-op. */
  constructor(
    private readonly checkerContext: CheckerContext,
    private readonly areNoOps: (from: number, to: number, knowsVotes: boolean) => boolean,
  ) {}

  /**
   * Checks that a node applies this slot next. Snapshots and restarts that are not logged
   * completely may have happened in between.
   */
  apply(at: string, slot: number, line: number): void {
    const { checkerContext } = this;
    const previous = this.byNode.get(at) ?? INITIAL_POSITION;
    const { next } = previous;
    const mayPass =
      next !== undefined &&
      slot > next &&
      (!isComplete(checkerContext, 'applied') ||
        !isComplete(checkerContext, 'snapshot') ||
        this.areNoOps(next, slot, isComplete(checkerContext, 'accepted')));
    const applied = {
      next,
      mayRepeat:
        previous.mayRepeat ||
        (next !== undefined && slot < next && !isComplete(checkerContext, 'restart')),
    };
    // A gap proves nothing if an unlogged event may have filled it.
    const isExercised =
      next !== undefined &&
      isComplete(checkerContext, 'applied') &&
      isComplete(checkerContext, 'snapshot');
    const findingIndex = checkerContext.findings.length;
    checkRule(
      checkerContext,
      'applied-in-order',
      appliedInOrder,
      {
        applied,
        slot,
        mayPass,
      },
      isExercised,
      line,
      () => ({
        at,
        got: `applied: slot ${slot}`,
        expected: `slot ${next ?? 0}`,
        because: [previous.line],
      }),
    );
    if (
      checkerContext.findings.length > findingIndex &&
      slot > next! &&
      this.areNoOps(next!, slot, false)
    )
      this.possibleNoOpSkips.set(findingIndex, next!);
    const isAhead = applied.mayRepeat || slot >= (next ?? 0);
    this.byNode.set(at, isAhead ? { next: slot + 1, mayRepeat: false, line } : previous);
  }

  /** Resets a node's position after lost lines, in which it may have applied any slots. */
  skipGap(at: string): void {
    if (this.byNode.has(at)) this.byNode.set(at, INITIAL_POSITION);
  }

  /** Records a restart, after which the state machine may start over. */
  restart(at: string): void {
    this.byNode.set(at, { ...(this.byNode.get(at) ?? INITIAL_POSITION), mayRepeat: true });
  }

  /** Records that the state machine continues from a snapshot. */
  loadSnapshot(at: string, upto: number, line: number): void {
    const { next = 0, mayRepeat } = this.byNode.get(at) ?? INITIAL_POSITION;
    this.byNode.set(at, {
      next: mayRepeat ? upto + 1 : Math.max(next, upto + 1),
      mayRepeat: false,
      line,
    });
  }

  /**
   * The lowest slot that some applying node has yet to apply, or Infinity if no node applies slots.
   */
  get lowestUnapplied(): number {
    return Math.min(Infinity, ...[...this.byNode.values()].map(({ next = 0 }) => next));
  }
}
