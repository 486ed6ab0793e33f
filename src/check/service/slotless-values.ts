/** Tracks the values of a replicated log that belong to no slot: client proposals and the no-op. */

import { LimitError } from '../../base/base.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { type Limits, limitOf, memoryLimitHint } from '../evidence/limits.js';
import { keyOfValue } from '../symbols/streaming-symbols.js';
import { isDigestKey } from '../symbols/value-digests.js';

/**
 * The maximum number of skipped slots that `areNoOps` scans when votes are not logged completely.
 */
const MAX_SCANNED_SLOTS = 100_000;

export class ProposedValues {
  /** The key of the no-op value, if the header names one. */
  readonly noopKey: string | undefined;
  private readonly proposedValueKeys = new Set<string>();
  /** The batches whose requests were all proposed. */
  private readonly batchKeys = new Set<string>();
  /** The batches that appeared before one of their requests, by value key. */
  private readonly earlyBatches = new Map<string, () => void>();

  constructor(
    { noop }: Pick<TraceHeader, 'noop'>,
    private readonly limits?: Limits,
  ) {
    this.noopKey = noop === undefined ? undefined : keyOfValue(noop);
  }

  /**
   * Returns true if a client proposed the value, or if it is the no-op, which needs no proposal.
   * The value behind a digest was checked before its slot was trimmed.
   */
  readonly wasProposedAlone = (key: string): boolean =>
    key === this.noopKey || this.proposedValueKeys.has(key) || isDigestKey(key);

  /** Also accepts a batch of proposed requests. */
  readonly wasProposed = (key: string): boolean =>
    this.wasProposedAlone(key) || this.batchKeys.has(key);

  /**
   * Returns true if every slot in [from, to) decided a no-op or is exempt. If `areVotesComplete` is false, a
   * slot with no known decision counts as a no-op too. Dropped slots and slots with unknown values
   * are ignored.
   */
  areNoOps(
    from: number,
    to: number,
    droppedUpTo: number,
    areVotesComplete: boolean,
    settledValuesIn: (slot: number) => readonly string[] | null,
    isExempt: (slot: number) => boolean,
    onNoOp: () => void,
  ): boolean {
    const { noopKey } = this;
    const end = areVotesComplete ? to : Math.min(to, from + MAX_SCANNED_SLOTS);
    for (let slot = Math.max(from, droppedUpTo + 1); slot < end; slot++) {
      if (isExempt(slot)) continue;
      if (noopKey === undefined) return false;
      const settledValues = settledValuesIn(slot);
      if (
        settledValues !== null &&
        (settledValues.length === 0 ? areVotesComplete : !settledValues.includes(noopKey))
      )
        return false;
      onNoOp();
    }
    return true;
  }

  /** Records a batch, which counts as proposed once clients have proposed all of its requests. */
  proposeBatch(value: unknown, areRequestsProposed: () => boolean): void {
    const key = keyOfValue(value);
    const review = (): void => {
      if (!areRequestsProposed()) return;
      this.earlyBatches.delete(key);
      this.add(this.batchKeys, key);
    };
    if (this.wasProposed(key)) return;
    this.earlyBatches.set(key, review);
    review();
  }

  /** Catches up on batches that are never logged again, because their ballot was overtaken. */
  reviewBatches(): void {
    for (const review of this.earlyBatches.values()) review();
  }

  /** Records a client's proposal. Throws LimitError if there are too many. */
  propose(value: unknown): void {
    this.add(this.proposedValueKeys, keyOfValue(value));
  }

  private add(keys: Set<string>, key: string): void {
    keys.add(key);
    const maxValues = limitOf(this.limits, 'proposed-values');
    if (this.proposedValueKeys.size + this.batchKeys.size > maxValues)
      throw new LimitError(
        'TOO_MANY_PROPOSED',
        `more than ${maxValues} distinct proposed values`,
        `add "slot" to each "propose" event, ${memoryLimitHint('proposed-values')}`,
      );
  }
}
