/** Tells whether a register still completes writes. Reads can go on long after those have stopped. */
import type { ClientRequest } from '../../../trace/client-request.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { DrivenCluster } from '../cluster.js';
import { clientValueAt } from '../options.js';
import { PROGRESS } from './progress.js';
import type { LivenessProperty } from './property.js';

/** Follows the writes that are sent from now on. A compare-and-set counts even if it does not match. */
export class RegisterWrites {
  private readEventCount = 0;
  private readonly reads = new Set<unknown>();
  private readonly newWrites = new Set<unknown>();
  /** The types of operation that some node has not skipped, and the nodes that have skipped each. */
  private readonly takenTypes = new Set<unknown>();
  private readonly skips = new Set<string>();
  private readonly decidedValues = new Set<string>();
  private lastRead: { readonly value: unknown } | undefined;
  /** A missing event proves nothing if the nodes never report a write. */
  private reportsWrites: boolean;
  private hasCompleted = false;

  constructor(
    private readonly cluster: DrivenCluster,
    private readonly reachableNodes: readonly string[],
  ) {
    this.reportsWrites = ['returned', 'decided'].some((kind) =>
      cluster.completeKinds.includes(kind),
    );
    this.readEvents(false);
  }

  get isPending(): boolean {
    this.readEvents(true);
    return this.reportsWrites && !this.hasCompleted && this.operation !== undefined;
  }

  nextRequest(): ClientRequest {
    const { operation: does = 'write', cluster } = this;
    const value = clientValueAt(cluster.proposalCount);
    // One that cannot match would return without writing anything.
    const expected = this.lastRead === undefined ? cluster.lastWrittenValue : this.lastRead.value;
    return { value, does, ...(does === 'compare-and-set' && { expected }) };
  }

  /** One skip may only mean that the node is busy, or does not lead. */
  private get operation(): 'write' | 'compare-and-set' | undefined {
    const { operationTypes } = this.cluster.hosts;
    return (['write', 'compare-and-set'] as const).find(
      (type) =>
        operationTypes.has(type) &&
        (this.takenTypes.has(type) ||
          this.reachableNodes.some((node) => !this.skips.has(`${type} ${node}`))),
    );
  }

  private readEvents(areNew: boolean): void {
    const { recorder, completeKinds, skippedOperations } = this.cluster;
    for (; this.readEventCount < recorder.events.length; this.readEventCount++) {
      const event = recorder.events[this.readEventCount]!;
      if (event.kind === 'propose') {
        if (!skippedOperations.has(event.op)) this.takenTypes.add(event.does);
        else this.skips.add(`${event.does!} ${event.at}`);
        if (event.does === 'read') this.reads.add(event.op);
        else if (areNew && !skippedOperations.has(event.op)) this.newWrites.add(event.op);
      } else if (event.kind === 'returned') {
        if (!this.reads.has(event.op)) this.reportsWrites = true;
        else if (event.value !== undefined) this.lastRead = { value: event.value };
        this.hasCompleted ||= this.newWrites.has(event.op);
      } else if (event.kind === 'decided' || event.kind === 'chosen') {
        this.reportsWrites = true;
        // A read decides an old value again. So does a compare-and-set that does not match.
        const json = event.value === undefined ? undefined : canonicalJson(event.value);
        const isOld = json !== undefined && this.decidedValues.has(json);
        if (json !== undefined) this.decidedValues.add(json);
        this.hasCompleted ||=
          !completeKinds.includes('returned') &&
          this.newWrites.size > 0 &&
          !(isOld && this.operation === 'write');
      }
    }
  }
}

export const WRITES: LivenessProperty = {
  ...PROGRESS,
  name: 'write check',
  appliesTo: ({ write = false }, { profile }) => write && profile.hasMutableValue,
  watch(_check, cluster, nodes) {
    const writes = new RegisterWrites(cluster, nodes);
    return () => (writes.isPending ? { request: writes.nextRequest() } : undefined);
  },
  rank: -1,
  problem: () => 'the register completes no further write',
  advice: () =>
    'Check what a write needs that a read does not, such as phase 2 or a lock. If the register ' +
    'is read-only, answer write and compare-and-set with "skip". If it can be written only ' +
    'once by design, test it as single-decree Paxos, without the profile "register".',
  untested: () => false,
};
