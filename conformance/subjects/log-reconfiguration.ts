/**
 * Lets the node of log-node.ts change its members, as in "Paxos Made Simple": a change is a value in
 * the log, and takes effect ALPHA slots later. All nodes vote and learn, but only members count.
 */

import { createMemoryStore } from '../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, NodeModule } from '../../src/drive/adapter/module/node.js';
import type { LogBug } from './log-designs.js';
import { type Configuration, type Message, type Report, LogNode, logModule } from './log-node.js';

const ALPHA = 2;
const MIN_MEMBERS = 2;

/** A promise with a floor is a snapshot too. */
type WithSnapshot = Message & { readonly configurations?: readonly Configuration[] };

const isMajorityOf = (members: readonly string[], count: number): boolean =>
  2 * count > members.length;

class ReconfiguringNode extends LogNode {
  operate(name: string, target: string): Effects {
    const current = this.configurations.at(-1)!.members;
    const members = this.init.nodes.filter((node) =>
      node === target ? name === 'add' : current.includes(node),
    );
    const { leaderState } = this;
    if (leaderState === null || members.length === current.length || members.length < MIN_MEMBERS)
      return { refused: true };
    return this.runStep(() => {
      this.logEvent({ kind: 'propose', value: { members } });
      leaderState.waiting.push({ members });
      this.proposeWaiting();
    });
  }

  private get configurations(): readonly Configuration[] {
    return this.disk.configurations ?? [{ from: 1, members: this.init.members ?? this.init.nodes }];
  }

  private configurationsUpto(slot: number): Configuration[] {
    return this.configurations.filter(({ from }) => from <= slot);
  }

  private adopt({ from, members }: Configuration): void {
    const { configurations } = this;
    if (from <= configurations.at(-1)!.from) return;
    this.disk.configurations = [...configurations, { from, members }];
    const epoch = configurations.length;
    this.logEvent({ kind: 'configure', epoch, from, members, quorums: { kind: 'majority' } });
  }

  private adoptDecidedChanges(): void {
    const delay = this.design.bug === 'changes-too-early' ? 1 : ALPHA;
    for (let slot = 1, end = this.firstGap; slot < end; slot++) {
      const { members } = (this.decided.get(slot) ?? {}) as Partial<Configuration>;
      if (members !== undefined) this.adopt({ from: slot + delay, members });
    }
  }

  protected override send(to: string, message: Message): void {
    const isSnapshot = message.kind === 'snapshot' || 'floor' in message;
    const addsConfigurations = isSnapshot && this.design.bug !== 'snapshot-lacks-configuration';
    super.send(to, {
      ...message,
      ...(addsConfigurations && { configurations: this.configurations }),
    });
  }

  protected override receive(message: WithSnapshot, from: string): void {
    for (const configuration of message.configurations ?? []) this.adopt(configuration);
    if (message.kind === 'missing' && message.upto < this.trimmedUpto)
      this.send(from, { kind: 'snapshot', upto: this.trimmedUpto });
    super.receive(message, from);
    this.adoptDecidedChanges();
    this.proposeWhatIsSafe();
  }

  /** A later configuration may need further promises, so phase 1 never ends. */
  protected override onPromise({ ballot, votes, floor = 1 }: Report, from: string): void {
    if (this.leaderState?.ballot !== ballot) return;
    this.installSnapshot(floor - 1);
    this.leaderState.promises.set(from, votes);
  }

  protected override proposeWaiting(): void {
    this.proposeWhatIsSafe();
    this.retryAfter();
  }

  private proposeWhatIsSafe(): void {
    const { leaderState: leader, firstGap } = this;
    if (leader === null) return;
    leader.nextSlot = Math.max(leader.nextSlot, firstGap);
    while (leader.nextSlot < firstGap + ALPHA) {
      const slot = leader.nextSlot;
      const { members } = this.configurationsUpto(slot).at(-1)!;
      const promiseCount = members.filter((node) => leader.promises.has(node)).length;
      const trustsOldPromises = this.design.bug === 'keeps-phase-1' && leader.proposals !== null;
      if (!trustsOldPromises && !isMajorityOf(members, promiseCount)) return;
      leader.proposals ??= new Map();
      const votes = [...leader.promises.values()].flat().filter((vote) => vote.slot >= slot);
      if (votes.length + leader.waiting.length === 0) return;
      const [highest] = votes
        .filter((vote) => vote.slot === slot)
        .sort((a, b) => b.ballot - a.ballot);
      this.proposeNext(leader, highest ? highest.value : (leader.waiting.shift() ?? this.noop));
      this.retryAfter();
    }
  }

  protected override isQuorum(voters: ReadonlySet<string>, slot: number): boolean {
    const history = this.configurationsUpto(slot);
    const counted = history.slice(this.design.bug === 'counts-removed-votes' ? 0 : -1);
    const votes = [...voters].filter((node) =>
      counted.some(({ members }) => members.includes(node)),
    );
    return isMajorityOf(history.at(-1)!.members, votes.length);
  }
}

export function reconfiguringModule(bug?: LogBug): NodeModule {
  const design = { trimsOwnDecisions: true, trimInterval: 4, catchesUp: true, ...(bug && { bug }) };
  const disks = createMemoryStore();
  const module = logModule(design);
  return {
    ...module,
    complete: [...module.complete!, 'configure'],
    commands: ['add', 'remove'],
    spares: 1,
    createNode: (init) => new ReconfiguringNode(init, disks, design, null),
  };
}
