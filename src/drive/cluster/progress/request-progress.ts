/** Follows the events of a run to tell whether new client requests have completed. */

import { isSameJson } from '../../../base/objects.js';
import type { ClientRequest } from '../../../trace/client-request.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { DecisionFields } from '../../adapter/profiles.js';
import { clientValueAt } from '../options/options.js';
import type { DrivenCluster } from '../run/cluster.js';
import { RequestEntries } from './request-entries.js';

/** The fields by which a decision or an answer names its request. */
interface RequestFields extends DecisionFields {
  readonly kind: string;
  readonly op?: unknown;
  readonly ops?: readonly unknown[];
}

/** How far a request has come. Nodes need not report the second stage. */
type Stage = 'decided' | 'served';

const STAGE_BY_KIND: Readonly<Partial<Record<TraceEvent['kind'], Stage>>> = {
  chosen: 'decided',
  decided: 'decided',
  applied: 'served',
  executed: 'served',
  returned: 'served',
};

/**
 * Tracks the requests to a replicated log or a register that are sent after the old events. Earlier
 * requests, no-ops and decisions that a restarted node reports again are not progress.
 */
export class RequestProgress {
  /**
   * The sets and the flag describe the events below this index. The constructor reads the old
   * events. Reading more only adds to a set, and never clears the flag.
   */
  private readEventCount = 0;
  /**
   * In canonical JSON, the values that clients proposed in the old events, and each entry that
   * `unseenEncodedEntryOf` has returned, so that it returns none twice.
   */
  private readonly oldValues = new Set<string>();
  /**
   * The values that clients have proposed since, which may overlap `oldValues`. It is empty until
   * the first new `propose` event.
   */
  private readonly newValues = new Set<string>();
  /** The `op` of each new request that has one, so it is empty while `newValues` is. */
  private readonly newOperations = new Set<unknown>();
  /** The stage and position of each report, old or new, except for a whole log's decisions. */
  private readonly reportedPositions = new Set<string>();
  /**
   * The stages that some new request has reached, so it is empty while `newValues` is. It may have
   * `served` alone. For a whole log, `entries` counts the decisions, and it never has `decided`.
   */
  private readonly stagesOfNewRequests = new Set<Stage>();
  /** True if a kind of event that shows serving is complete, or a register has reported one. */
  private reportsServing: boolean;
  private nextValueIndex = 0;
  private readonly entries: RequestEntries | undefined;

  constructor(
    private readonly cluster: DrivenCluster,
    oldEventCount = cluster.recorder.events.length,
  ) {
    // A missing event proves nothing unless its kind is complete.
    const servingKinds = cluster.profile.hasSlots
      ? ['applied', 'executed', 'returned']
      : ['returned'];
    this.reportsServing = servingKinds.some((kind) => cluster.completeKinds.includes(kind));
    if (cluster.profile.adoptsWholeLog) this.entries = new RequestEntries(cluster.completeKinds);
    this.readEvents(false, oldEventCount);
    this.entries?.restartCount();
  }

  /** Returns the request, with another value if a client has already proposed its value. */
  withUnusedValue(request: ClientRequest): ClientRequest {
    if (request.does === 'read') return request;
    const isUsed = (json: string): boolean => this.oldValues.has(json) || this.newValues.has(json);
    let { value } = request;
    while (isUsed(canonicalJson(value))) value = clientValueAt(this.nextValueIndex++);
    return { ...request, value };
  }

  /** Returns true if a new request is decided, and also served if the nodes report that. */
  hasCompletedRequest(eventCount = this.cluster.recorder.events.length): boolean {
    this.readEvents(true, eventCount);
    return this.reportsServing ? this.stagesOfNewRequests.has('served') : this.hasDecidedRequest;
  }

  /** Returns the number of events by which the first new request has completed. */
  findCompletion(): number | undefined {
    for (let count = this.readEventCount; count <= this.cluster.recorder.events.length; count++)
      if (this.hasCompletedRequest(count)) return count;
    return undefined;
  }

  /** The length of a whole log, if only its lengths can show a request. Otherwise 0. */
  get undescribedLength(): number {
    return this.reportsServing || this.hasDecidedRequest ? 0 : (this.entries?.decidedLength ?? 0);
  }

  /** True if a new request is decided, even if no node has applied or answered it. */
  get hasDecidedRequest(): boolean {
    return this.stagesOfNewRequests.has('decided') || (this.entries?.decidedCount ?? 0) > 0;
  }

  private readEvents(areNew: boolean, end: number): void {
    const { recorder, profile } = this.cluster;
    const { events } = recorder;
    for (; this.readEventCount < end; this.readEventCount++) {
      const event = events[this.readEventCount]!;
      const stage = STAGE_BY_KIND[event.kind];
      this.entries?.observe(event);
      if (stage === 'decided' && profile.adoptsWholeLog) continue;
      if (event.kind === 'propose' && !recorder.ownValues.proposals.has(event)) {
        (areNew ? this.newValues : this.oldValues).add(canonicalJson(event.value ?? null));
        if (areNew && event.op !== undefined) this.newOperations.add(event.op);
      } else if (stage !== undefined) {
        // Only an answer shows that a register's read has completed, even if answers are not complete.
        this.reportsServing ||= stage === 'served' && profile.hasMutableValue;
        const isFirstReport = this.notePosition(stage, event);
        const unseenEntry = isFirstReport ? this.unseenEncodedEntryOf(event) : undefined;
        if (unseenEntry !== undefined) this.oldValues.add(unseenEntry);
        const isNewEntry = unseenEntry !== undefined && this.mayHaveDecidedEncodedRequest;
        if (this.concernsNewRequest(event, isFirstReport) || isNewEntry)
          this.stagesOfNewRequests.add(stage);
      }
    }
  }

  /** Returns true unless this stage was reported before for the slot, or the register's ballot. */
  private notePosition(stage: Stage, event: RequestFields): boolean {
    const position = this.cluster.profile.positionOf(event);
    if (position === undefined) return true;
    const countBefore = this.reportedPositions.size;
    return this.reportedPositions.add(stage + canonicalJson(position)).size > countBefore;
  }

  /** A whole-log entry may be a digest. Returns its JSON, unless the entry is already known. */
  private unseenEncodedEntryOf({ ops, value }: RequestFields): string | undefined {
    const { header, ownValues } = this.cluster.recorder;
    if (this.entries === undefined || ops !== undefined || !value || isSameJson(value, header.noop))
      return undefined;
    const json = canonicalJson(value);
    const isKnown = this.oldValues.has(json) || ownValues.requestsBehind(value).length > 0;
    return isKnown ? undefined : json;
  }

  /** Once this holds, an entry that was never seen is taken for a new request. */
  private get mayHaveDecidedEncodedRequest(): boolean {
    return this.newValues.size > 0 && (this.entries?.decidedCount ?? 0) > 0;
  }

  private concernsNewRequest({ op, ops, value }: RequestFields, isFirstReport: boolean): boolean {
    if (this.newValues.size === 0) return false;
    const operations = op === undefined ? ops : [op];
    if (operations !== undefined && this.newOperations.size > 0)
      return operations.some((operation) => this.newOperations.has(operation));
    // A read of a register decides an old value again, and an event may omit the value.
    if (value === undefined || this.cluster.profile.hasMutableValue) return isFirstReport;
    const requests = isFirstReport ? this.cluster.recorder.ownValues.requestsBehind(value) : [];
    return [value, ...requests].some((request) => this.newValues.has(canonicalJson(request)));
  }
}
