/** Checks `snapshots-agree`. Memory is bounded by a window of recent snapshots. */

import { snapshotsAgree } from '../../../model/rules/log-rules.js';
import { shortenWithDigest } from '../../trace/parse/show.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { SnapshotEvent } from '../../trace/wire/wire.js';
import { RecentMap } from '../clients/recent-map.js';
import type { PassedOverLines } from '../evidence/passed-over.js';
import { type CheckerContext, checkRule } from '../rules/context.js';

interface FirstSnapshot {
  readonly at: string;
  readonly line: number;
  readonly upto: number;
  /** The state as text. A long state is cut short and ends with a digest. */
  readonly state: string;
}

export class SnapshotStates {
  private readonly firstSnapshots: RecentMap<number, FirstSnapshot>;
  private highestForgottenSlot = -1;

  constructor(
    private readonly checkerContext: CheckerContext,
    private readonly passedOver: PassedOverLines,
    window: number,
  ) {
    this.firstSnapshots = new RecentMap(window, ({ upto }) => {
      this.highestForgottenSlot = Math.max(this.highestForgottenSlot, upto);
    });
  }

  checkEvent(event: SnapshotEvent, line: number): void {
    if (event.value === undefined) return;
    const { at } = event;
    const upto = Number(event.upto);
    const state = shortenWithDigest(canonicalJson(event.value));
    const first = this.firstSnapshots.get(upto);
    if (first === undefined) {
      if (upto <= this.highestForgottenSlot) this.passedOver.add('too-old', { event, line });
      this.firstSnapshots.set(upto, { at, line, upto, state });
      return;
    }
    const context = { state, earlierState: first.state };
    checkRule(this.checkerContext, {
      rule: 'snapshots-agree',
      guard: snapshotsAgree,
      context,
      line,
      describeViolation: () => ({
        at,
        got: `a snapshot up to slot ${upto} with the state ${state}`,
        expected: `the state ${first.state}, as in the snapshot of ${first.at}`,
        because: [first.line],
      }),
    });
  }
}
