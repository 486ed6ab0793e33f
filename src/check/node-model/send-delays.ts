/** Judges by a node's other sends whether a missing one can still have been queued when it stopped. */

import { isSameJson } from '../../base/objects.js';
import type { Candidate } from './candidates.js';
import { findOwedSends, type SendRules } from './sends.js';
import type { ModelSend } from './types.js';

/** A send may take this many times as long as the slowest one that was seen. */
const DELAY_MARGIN = 2;

export class SendDelays {
  private longestInLines = 0;
  /** Until the node has caught up, an omitted send can look like a late one. */
  private hasCaughtUp = false;

  /** Takes the likeliest candidate after the line at `position`. */
  note({ move, late }: Candidate, position: number): void {
    if (late.length > 0)
      this.longestInLines = Math.max(this.longestInLines, late.at(-1)!.position - position);
    else this.hasCaughtUp ||= move.kind === 'send';
  }

  possiblyQueued(
    candidate: Candidate,
    rules: SendRules,
    isComplete: boolean,
  ): ModelSend | undefined {
    const { lines } = rules;
    const { late, missing } = findOwedSends(candidate, rules);
    const sendsLate =
      this.hasCaughtUp ||
      late.some(({ send }) => !missing.some((other) => isSameJson(send, other)));
    const linesLeft = lines.countUntilStop;
    if (!sendsLate || (isComplete && linesLeft === lines.size)) return undefined;
    const longest = Math.max(this.longestInLines, (late.at(-1)?.position ?? 0) - lines.position);
    const isOvertaken = lines.freeSends(late).next().done !== true;
    return !isOvertaken || linesLeft < DELAY_MARGIN * longest ? missing[0] : undefined;
  }
}
