/** Follows the configurations that the nodes of a run report, for the liveness check. */

import { includesQuorum, setOf } from '../../../../model/quorum.js';
import { isSameJson } from '../../../base/objects.js';
import { isDecisionKind } from '../../../check/clients/verbatim.js';
import { quorumsOf } from '../../../check/rules/compile.js';
import type { ConfigureEvent, QuorumRule, TraceEvent } from '../../../trace/wire/wire.js';
import type { TraceRecorder } from '../recording/trace-recorder.js';

interface Configuration {
  readonly members: readonly string[];
  readonly outgoing?: readonly string[] | undefined;
  readonly quorums?: QuorumRule | undefined;
  /** Its place in the log, and its place among the configurations. */
  readonly position: number;
  readonly rank: number;
}

/** What a node has reported last. */
interface NodeView {
  ballot?: unknown;
  position: number;
  rank: number;
  latest?: Configuration;
  /** A change that is settled once the node decides it in the same ballot. */
  change?: Configuration | undefined;
}

const votersOf = ({ members, outgoing = [] }: Configuration): string[] => [...members, ...outgoing];

function hasQuorums(voters: readonly string[], rule: QuorumRule, down: readonly string[]): boolean {
  const { phase1, phase2 } = quorumsOf(rule, voters);
  const up = setOf([...voters.keys()].filter((index) => !down.includes(voters[index]!)));
  return includesQuorum(phase1, up) && includesQuorum(phase2, up);
}

export class Membership {
  /** The latest configuration that is known to be decided, and later ones that may be in use. */
  private settled: Configuration;
  private open: Configuration[] = [];
  private readonly views = new Map<string, NodeView>();
  private readEventCount = 0;
  private settledCount = 0;
  private settledAt = 0;
  private addedMembers: readonly string[] = [];

  constructor(
    private readonly recorder: Pick<TraceRecorder, 'events' | 'header' | 'profile'>,
    members: readonly string[],
    quorums?: QuorumRule,
  ) {
    this.settled = { members, quorums, position: 0, rank: 0 };
  }

  get changeCount(): number {
    this.readEvents();
    return this.settledCount;
  }

  /** The number of events by which the current configuration was decided. */
  get eventCountAtChange(): number {
    this.readEvents();
    return this.settledAt;
  }

  /** The position from which the current configuration holds. */
  get position(): number {
    return this.candidates[0]!.position;
  }

  /** The members that were added or promoted last. */
  get newcomers(): string[] {
    this.readEvents();
    return this.addedMembers.filter((node) => this.isMember(node));
  }

  isMember(node: string): boolean {
    return this.candidates.every(({ members }) => members.includes(node));
  }

  mayBeMember(node: string): boolean {
    return this.candidates.some((candidate) => votersOf(candidate).includes(node));
  }

  /** Returns true if the other nodes still have quorums, and know of their configuration. */
  tolerates(down: readonly string[]): boolean {
    const settled = this.candidates[0]!;
    // A whole-log node that has caught up holds every change, and need not report it.
    const isKnown =
      this.recorder.profile.adoptsWholeLog ||
      settled.members.every((node) => this.viewOf(node).rank >= settled.rank);
    return isKnown && this.hasQuorumsWithout(down);
  }

  hasQuorumsWithout(down: readonly string[]): boolean {
    const majority = { kind: 'majority' } as const;
    return this.candidates.every(
      ({ members, outgoing = [], quorums = majority }) =>
        hasQuorums(members, quorums, down) &&
        (outgoing.length === 0 || hasQuorums(outgoing, majority, down)),
    );
  }

  private get candidates(): Configuration[] {
    this.readEvents();
    return [this.settled, ...this.open];
  }

  private viewOf(node: string): NodeView {
    if (!this.views.has(node)) this.views.set(node, { position: 0, rank: 0 });
    return this.views.get(node)!;
  }

  private readEvents(): void {
    const { events } = this.recorder;
    while (this.readEventCount < events.length) this.observe(events[this.readEventCount++]!);
  }

  private observe(event: TraceEvent): void {
    const view = this.viewOf(event.at);
    const { kind } = event;
    if (kind === 'configure') this.configure(event, view);
    const {
      ballot,
      slot,
      upto = slot,
    } = event as { ballot?: unknown; slot?: unknown; upto?: unknown };
    const hasNewBallot =
      ballot !== undefined && kind !== 'nack' && !isSameJson(ballot, view.ballot);
    if (hasNewBallot) view.ballot = ballot;
    if (hasNewBallot || kind === 'restart' || (kind === 'snapshot' && event.installed === true))
      view.change = undefined;
    if (upto === undefined || kind === 'trim' || kind === 'read') return;
    view.position = Number(upto);
    if (
      isDecisionKind(kind) &&
      view.change &&
      view.change.position <= view.position &&
      (view.ballot !== undefined || this.isHeldByQuorum(view.change))
    )
      this.settle(view.change);
  }

  /** Without ballots, nothing else shows that a later leader has not replaced the entry. */
  private isHeldByQuorum(change: Configuration): boolean {
    const others = change.members.filter((node) => !isSameJson(this.viewOf(node).latest, change));
    return hasQuorums(change.members, change.quorums ?? { kind: 'majority' }, others);
  }

  private configure(
    { members, outgoing, quorums, from, epoch, pending }: ConfigureEvent,
    view: NodeView,
  ): void {
    if (members === undefined || pending === true) return;
    const { activation = 'append' } = this.recorder.header;
    const isWholeLog = this.recorder.profile.adoptsWholeLog;
    const position = Number(from ?? view.position);
    view.rank = isWholeLog ? position : Number(epoch);
    const configuration = { members, outgoing, quorums, position, rank: view.rank };
    view.latest = configuration;
    // A node that returns to an earlier configuration has truncated its change.
    view.change = undefined;
    if (view.rank < this.settled.rank) return;
    if (!isWholeLog || activation !== 'append' || position === 0) this.settle(configuration);
    else if (view.rank > this.settled.rank) this.open.push((view.change = configuration));
  }

  private settle(configuration: Configuration): void {
    const { rank } = configuration;
    if (rank < this.settled.rank) return;
    if (
      rank > this.settled.rank &&
      !isSameJson(votersOf(configuration).sort(), votersOf(this.settled).sort())
    )
      this.settledCount++;
    if (rank > this.settled.rank) this.settledAt = this.readEventCount;
    const added = configuration.members.filter((node) => !this.settled.members.includes(node));
    if (rank > this.settled.rank && added.length > 0) this.addedMembers = added;
    this.settled = configuration;
    this.open = this.open.filter((other) => other.rank > rank);
  }
}
