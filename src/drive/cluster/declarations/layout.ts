/**
 * Says which nodes lead, vote, learn and take requests. Unless `nodeRoles` is declared, every node
 * does all of that.
 *
 * The search plays out leaderships within *groups*: a leader and some acceptors. A leader that takes
 * no requests, or learns no decisions, has *companions* that do so for it.
 */

import { membersOf } from '../../../../model/quorum.js';
import { quorumsOf } from '../../../check/rules/compile.js';
import type { HelloAnswer, Role } from '../../../trace/wire/wire.js';

export const ALL_ROLES: readonly Role[] = ['acceptor', 'leader', 'learner'];

export class Layout {
  readonly isDeclared: boolean;
  readonly leaders: readonly string[];
  readonly acceptors: readonly string[];
  readonly learners: readonly string[];
  /** The nodes that get requests: those with the role `client`, or else the leaders. */
  readonly clients: readonly string[];
  /** The nodes without a role, through which the others may talk. */
  readonly relays: readonly string[];
  /** Of the acceptors. */
  readonly majority: number;
  /** True if every leader is an acceptor. */
  readonly leadersVote: boolean;
  /** Only for the leaders that have any. */
  private readonly companions = new Map<string, readonly string[]>();
  private knownBystanders: readonly string[] | undefined;

  constructor(
    private readonly hello: HelloAnswer,
    private readonly nodes: readonly string[],
  ) {
    this.isDeclared = hello.nodeRoles !== undefined;
    const having = (role: Role): string[] => nodes.filter((node) => this.has(node, role));
    this.leaders = having('leader');
    this.acceptors = having('acceptor');
    this.learners = having('learner');
    this.clients = having('client').length > 0 ? having('client') : this.leaders;
    this.relays = nodes.filter((node) => this.rolesOf(node).length === 0);
    this.majority = Math.floor(this.acceptors.length / 2) + 1;
    this.leadersVote = this.leaders.every((node) => this.votes(node));
    for (const leader of this.leaders) {
      const companions = new Set([this.clientFor(leader), this.learnerFor(leader)]);
      companions.delete(leader);
      if (companions.size > 0) this.companions.set(leader, [...companions]);
    }
  }

  private has(node: string, role: Role): boolean {
    return (this.hello.nodeRoles?.[node] ?? ALL_ROLES).includes(role);
  }

  rolesOf(node: string): Role[] {
    return [...(this.hello.nodeRoles?.[node] ?? ALL_ROLES)];
  }

  leads(node: string): boolean {
    return this.has(node, 'leader');
  }

  votes(node: string): boolean {
    return this.has(node, 'acceptor');
  }

  learns(node: string): boolean {
    return this.has(node, 'learner');
  }

  /** Returns the node that gets a request that is meant for this one. */
  clientFor(node: string): string {
    return this.deputyOf(node, this.clients);
  }

  /** Returns the node that learns this one's decisions. Without any learner, that is the node itself. */
  learnerFor(node: string): string {
    return this.deputyOf(node, this.learners);
  }

  /** If possible, each leader has a deputy of its own, so that two leaders can be seen to disagree. */
  private deputyOf(node: string, candidates: readonly string[]): string {
    if (candidates.includes(node) || candidates.length === 0) return node;
    const peers = this.leads(node) ? this.leaders : this.nodes;
    return candidates[peers.indexOf(node) % candidates.length]!;
  }

  companionsOf(node: string): readonly string[] {
    return this.companions.get(node) ?? [];
  }

  /** Leaves out the companions that lead or vote, because they would make it another group. */
  withCompanions(group: readonly string[]): readonly string[] {
    if (this.companions.size === 0) return group;
    const companions = group
      .flatMap((node) => this.companionsOf(node))
      .filter((node) => !this.leads(node) && !this.votes(node));
    return [...new Set([...group, ...companions])];
  }

  /** Returns true if what a node reports during a leadership can be credited to that leader. */
  speaksFor(node: string, leader: string): boolean {
    return node === leader || !this.leads(node);
  }

  /** Returns true if a leader addresses the acceptors, as it does in each phase. */
  isBroadcast(node: string, sent: readonly { readonly to: string }[]): boolean {
    const fewest = this.acceptors.length === 1 && !this.votes(node) ? 1 : 2;
    if (sent.length < fewest || !this.leads(node)) return false;
    return sent.filter(({ to }) => this.votes(to)).length >= fewest;
  }

  leadersAmong(nodes: readonly string[]): string[] {
    return nodes.filter((node) => this.leads(node));
  }

  /** Returns the first of the nodes that can lead, or else the cluster's first leader. */
  leaderAmong(nodes: readonly string[]): string {
    return nodes.find((node) => this.leads(node)) ?? this.leaders[0]!;
  }

  withLeader(nodes: readonly string[]): readonly string[] {
    const leader = this.leaderAmong(nodes);
    return nodes.includes(leader) ? nodes : [leader, ...nodes];
  }

  /** Lists each acceptor once. */
  votersAmong(nodes: Iterable<string>): string[] {
    return [...new Set(nodes)].filter((node) => this.votes(node));
  }

  countVoters(nodes: Iterable<string>): number {
    return this.votersAmong(nodes).length;
  }

  /** Returns the list's first leader, and then its first acceptors, so that `size` nodes vote. */
  groupOf(order: readonly string[], size: number): string[] {
    const leader = this.leaderAmong(order);
    return [...new Set([leader, ...this.votersAmong([leader, ...order]).slice(0, size)])];
  }

  /** Returns true if the other members include a leader, and a majority of all that vote. */
  canReplace(leader: string, members = this.nodes): boolean {
    const others = members.filter((node) => node !== leader);
    return (
      others.some((node) => this.leads(node)) &&
      2 * this.countVoters(others) > this.countVoters(members)
    );
  }

  /**
   * Returns true if the cluster must work without these nodes, as long as its acceptors have quorums.
   * Half of each other role must remain, because three leaders may well elect one by a majority.
   */
  worksWithout(absent: readonly string[]): boolean {
    if (this.bystanders.some((node) => absent.includes(node))) return false;
    if (!this.isDeclared) return true;
    return [this.clients, this.leaders, this.learners].every(
      (nodes) => 2 * nodes.filter((id) => absent.includes(id)).length <= nodes.length,
    );
  }

  /** The nodes without a role, or else in no declared quorum. The cluster may need each of them. */
  private get bystanders(): readonly string[] {
    const { nodes, hello } = this;
    if (this.isDeclared) return this.relays;
    // An operator may make them members.
    if (hello.quorums === undefined || (hello.commands ?? []).length > 0) return [];
    if (this.knownBystanders === undefined) {
      const { phase1, phase2 } = quorumsOf(hello.quorums, nodes);
      const voters = new Set([...phase1, ...phase2].flatMap(membersOf));
      this.knownBystanders = nodes.filter((_, index) => !voters.has(index));
    }
    return this.knownBystanders;
  }
}
