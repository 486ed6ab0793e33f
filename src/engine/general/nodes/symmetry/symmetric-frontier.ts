/**
 * Symmetry reduction for node models, with memoisation. The queue holds the states that runs really
 * reach; only the fingerprint is that of the class. symmetric-frontier.test.ts compares this frontier
 * with a search that renames whole states.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { areExchangesOf } from '../../../../../model/nodes/exchanges.js';
import { clusterBehind } from '../../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../../model/protocol.js';
import type { IdentityOptions } from '../../state-identity.js';
import type { ReductionFacts } from '../../symmetry.js';
import { NodeFrontier } from '../node-frontier.js';
import type { ClusterProperty } from '../properties.js';
import type { DeadMessages } from '../reduction/dead-messages.js';
import { CRASHES, MOVES } from '../views.js';
import { CanonicalRow } from './canonical-row.js';
import { Images } from './images.js';
import { MoveCheck } from './move-check.js';
import { PropertyCheck } from './property-check.js';

export class SymmetricFrontier<S, A> extends NodeFrontier<S, A> implements ReductionFacts {
  override readonly mergesRenamings = true;
  private readonly images: Images;
  private readonly canonicalRow: CanonicalRow;
  private readonly moveCheck: MoveCheck;
  private readonly propertyCheck: PropertyCheck;
  private readonly isStepInvariant: readonly boolean[];
  private enqueuedCount = 0;
  private expandedCount = 0;

  /** The first `verifiedClasses` classes are checked against the conditions for soundness. */
  constructor(
    protocol: Protocol<S, A>,
    cluster: Cluster,
    options: IdentityOptions,
    private readonly verifiedClasses: number,
  ) {
    super(protocol, cluster, options);
    const { views, source, candidate } = this;
    const properties = protocol.properties as readonly ClusterProperty[];
    this.isStepInvariant = properties.map(({ kind }) => kind === 'step');
    this.images = new Images(cluster, views);
    this.canonicalRow = new CanonicalRow(cluster, views, this.images, candidate.length);
    this.moveCheck = new MoveCheck(
      cluster,
      views,
      this.images,
      this.isStepInvariant.includes(true),
    );
    this.propertyCheck = new PropertyCheck(
      properties,
      this.properties,
      { source, candidate },
      this.images,
      this.moveCheck,
    );
    // `dequeue` skips a move in favour of a later node, in a state that the search may know only
    // under other names. The nodes of a symmetric group must therefore share one rank.
    for (const { index } of this.images.pairs) this.ranks[index + 1] = this.ranks[index]!;
  }

  get hasSkippedVerification(): boolean {
    return this.enqueuedCount > this.verifiedClasses;
  }

  get largestOrbit(): number {
    return this.canonicalRow.largestTie;
  }

  override get bufferBytes(): number {
    const parts = [this.images, this.canonicalRow, this.moveCheck, this.propertyCheck];
    return parts.reduce((sum, { bytes }) => sum + bytes, super.bufferBytes);
  }

  override dropDeadMessages(keepsInbox: boolean[]): DeadMessages {
    return super.dropDeadMessages(keepsInbox, this.images);
  }

  override startNextPass(): void {
    super.startNextPass();
    this.enqueuedCount = this.expandedCount = 0;
  }

  override dequeue(): number {
    const stepCount = super.dequeue();
    if (++this.expandedCount > this.verifiedClasses || this.isRefuted) return stepCount;
    const { source, nodeCount, moveCheck } = this;
    const canCrash = source[nodeCount]! < this.cluster.maxCrashes;
    for (let node = 0; node < nodeCount; node++) {
      moveCheck.verify(source[node]!, MOVES);
      if (canCrash) moveCheck.verify(source[node]!, CRASHES);
    }
    return stepCount;
  }

  override enqueue(): void {
    this.enqueuedCount++;
    super.enqueue();
  }

  override holds(propertyIndex: number): boolean {
    const classCount = this.isStepInvariant[propertyIndex]!
      ? this.expandedCount
      : this.enqueuedCount;
    if (classCount <= this.verifiedClasses)
      this.propertyCheck.verify(propertyIndex, this.candidate[this.nodeCount + 1]!);
    return super.holds(propertyIndex);
  }

  protected override fingerprintCandidate(): void {
    this.fingerprintRow(this.canonicalRow.of(this.candidate));
  }
}

/** Returns the frontier if the protocol has the transitions and the exchanges of a node model. */
export function symmetricFrontierOf<S, A>(
  protocol: Protocol<S, A>,
  options: IdentityOptions,
  verifiedClasses: number,
): SymmetricFrontier<S, A> | undefined {
  const cluster = clusterBehind(protocol);
  if (cluster === undefined || !areExchangesOf(cluster, protocol.exchanges ?? [])) return undefined;
  return new SymmetricFrontier(protocol, cluster, options, verifiedClasses);
}
