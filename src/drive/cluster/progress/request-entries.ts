/** Estimates how many client requests whole-log nodes have decided. Their events give only lengths. */

import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';

export class RequestEntries {
  decidedLength = 0;
  /** The decided entries, without those that may be a new leader's no-op. */
  decidedCount = 0;
  /** For each ballot, the length after which further entries are new requests. */
  private readonly lengthsByBallot = new Map<string, number>();
  /** The latest election, until its leader appends or a request arrives. */
  private election: { ballot: string; upto: number } | undefined;
  /** The number of entries in each undecided append, by the length that it ends at. */
  private readonly appends = new Map<number, number>();
  /** If false, no-ops cannot be told from requests, and every entry counts. */
  private readonly showsAppends: boolean;

  constructor(completeKinds: readonly string[]) {
    this.showsAppends = completeKinds.includes('accept');
  }

  observe(event: TraceEvent): void {
    if (event.kind === 'propose') this.expectRequest();
    if (event.kind === 'accept') this.append(canonicalJson(event.ballot), Number(event.upto));
    if (event.kind === 'chosen' || event.kind === 'decided') this.decide(Number(event.upto));
    if (event.kind === 'applied' || event.kind === 'executed') this.decide(Number(event.slot));
  }

  /** From now on, only later appends count. */
  restartCount(): void {
    this.decidedCount = 0;
    this.appends.clear();
  }

  /** A leader appends its no-op at once, so by now it has none, or had it in its first accept. */
  private expectRequest(): void {
    if (this.election) this.lengthsByBallot.set(this.election.ballot, this.election.upto);
    this.election = undefined;
  }

  private append(ballot: string, upto: number): void {
    if (ballot === this.election?.ballot && upto > this.election.upto) this.election = undefined;
    const length = this.lengthsByBallot.get(ballot);
    if (length === undefined) {
      // The first accept of a ballot is the election, which discards what the leader lacks.
      this.lengthsByBallot.set(ballot, upto + 1);
      this.election = { ballot, upto };
      for (const end of this.appends.keys()) if (end > upto) this.appends.delete(end);
    } else if (upto > length) {
      this.lengthsByBallot.set(ballot, upto);
      if (upto > this.decidedLength) this.appends.set(upto, upto - length);
    }
  }

  private decide(upto: number): void {
    if (upto <= this.decidedLength) return;
    if (this.showsAppends) {
      for (const [end, entryCount] of this.appends)
        if (end <= upto && this.appends.delete(end)) this.decidedCount += entryCount;
    } else this.decidedCount += upto - this.decidedLength;
    this.decidedLength = upto;
  }
}
