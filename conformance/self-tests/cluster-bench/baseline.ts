/**
 * The simulator that an author of a node might write in an afternoon, as a baseline for speed and
 * for finding bugs. It neither copies, validates nor records anything. A run fails only if a slot
 * gets two values, or if a register's history is not linearizable. The nodes must answer at once,
 * and get no real folders.
 */

import { isSameJson } from '../../../src/base/objects.js';
import { RandomChoices } from '../../../src/base/random-choices.js';
import type { Effects, LocalNode, NodeModule } from '../../../src/drive/adapter/module/node.js';
import { Agenda } from '../../../src/drive/cluster/simulation/agenda.js';
import { nodeIds } from '../../../src/schedule/schedule.js';
import type { NodeEvent, NodeOutAnswer } from '../../../src/trace/wire/wire.js';
import { type Operation, isLinearizable } from './baseline-history.js';

const MAX_STEPS = 1000;
const MAX_MS = 100_000;
const MAX_REQUESTS = 60;
const LATE_MS = 600;

/** Each run draws one value of each setting. Times are means. */
const SETTINGS = {
  nodeCount: [3, 3, 5],
  latencyMs: [2, 15, 60],
  lossRate: [0, 0.05, 0.3],
  duplicateRate: [0, 0.05, 0.2],
  lateRate: [0, 0.05, 0.2],
  holdRate: [0, 0.5, 1],
  downMs: [1, 100, 600],
  requestIntervalMs: [40, 150, 500],
  partitionIntervalMs: [200, 600, Infinity],
  crashIntervalMs: [150, 800, Infinity],
  earlyTimerIntervalMs: [100, 600, Infinity],
};

type Task = () => void;

interface Host {
  readonly name: string;
  readonly dir: string;
  readonly memory: Record<string, unknown>;
  /** The pending timers. A task in the agenda that is no longer listed here does nothing. */
  readonly timers: Map<string, Task>;
  /** The nodes whose messages do not arrive here. */
  unheard: readonly Host[];
  /** Undefined while the node is down. */
  node: LocalNode | undefined;
}

/** A module may use the folder's name as the key of its saved state, so no name is used twice. */
let folderCount = 0;

export class BaselineRun {
  private readonly random: RandomChoices;
  private readonly settings: Record<keyof typeof SETTINGS, number>;
  private readonly hosts: readonly Host[];
  private readonly isRegister: boolean;
  private readonly agenda = new Agenda<Task>();
  private readonly heldDeliveries: Task[] = [];
  private readonly decisions = new Map<unknown, unknown>();
  private readonly operations = new Map<unknown, Operation>();
  private lastKnownValue: unknown = null;
  private historyLength = 0;
  private requestCount = 0;
  private nowMs = 0;
  private steps = 0;
  private hasDisagreement = false;

  constructor(
    private readonly module: NodeModule,
    seed: number,
    runNumber: number,
  ) {
    this.random = new RandomChoices(seed, runNumber);
    this.settings = this.random.pickEach(SETTINGS);
    this.isRegister = module.profiles?.includes('register') === true;
    this.hosts = nodeIds(this.settings.nodeCount).map((name) => ({
      name,
      dir: `baseline/${++folderCount}`,
      memory: {},
      timers: new Map(),
      unheard: [],
      node: undefined,
    }));
  }

  perform(): { readonly steps: number; readonly hasFailed: boolean } {
    const { agenda, hosts, random, settings } = this;
    for (const host of hosts) this.boot(host);
    this.repeat(settings.requestIntervalMs, () => this.sendRequest(random.pick(hosts)));
    this.repeat(settings.crashIntervalMs, () => this.crash(random.pick(hosts)));
    this.repeat(settings.partitionIntervalMs, () => this.changePartition());
    this.repeat(settings.earlyTimerIntervalMs, () => this.fireEarly(random.pick(hosts)));
    while (!this.hasDisagreement && this.steps < MAX_STEPS && this.nowMs < MAX_MS) {
      this.nowMs = agenda.nextTime;
      agenda.takeNext()!();
    }
    const hasFailed = this.hasDisagreement || !isLinearizable([...this.operations.values()]);
    return { steps: this.steps, hasFailed };
  }

  private schedule(meanMs: number, task: Task): void {
    this.agenda.add(this.nowMs + this.random.exponential(meanMs), task);
  }

  private repeat(meanMs: number, task: Task): void {
    if (meanMs === Infinity) return;
    this.schedule(meanMs, () => {
      task();
      this.repeat(meanMs, task);
    });
  }

  private boot(host: Host): void {
    host.node = this.module.createNode({
      id: 1,
      command: 'init',
      role: 'node',
      node: host.name,
      nodes: this.hosts.map(({ name }) => name) as [string, ...string[]],
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      dir: host.dir,
      memory: host.memory,
      seed: this.random.below(100_000),
    }) as LocalNode;
    this.finishStep(host, host.node.start?.());
  }

  private sendRequest(host: Host): void {
    if (host.node === undefined || this.requestCount >= MAX_REQUESTS) return;
    const op = `v${++this.requestCount}`;
    if (!this.isRegister) {
      this.finishStep(host, host.node.propose(op));
      return;
    }
    const does = this.random.pick(['read', 'write', 'compare-and-set'] as const);
    const value = does === 'read' ? null : op;
    const expected = this.lastKnownValue;
    const start = this.historyLength++;
    this.operations.set(op, { does, value, expected, start, end: Infinity, observed: undefined });
    this.finishStep(host, host.node.propose(value, { op, does, expected }));
  }

  private crash(host: Host): void {
    if (host.node === undefined || this.module.capabilities?.crash !== true) return;
    host.node = undefined;
    host.timers.clear();
    this.schedule(this.settings.downMs, () => this.boot(host));
  }

  private changePartition(): void {
    const { hosts, random } = this;
    const shape = random.pick(['healed', 'one node', 'two sides', 'single links'] as const);
    const side =
      shape === 'one node'
        ? [random.pick(hosts)]
        : hosts.filter(() => shape === 'two sides' && random.chance(0.5));
    for (const host of hosts)
      host.unheard = hosts.filter((other) =>
        shape === 'single links'
          ? other !== host && random.chance(0.4)
          : side.includes(other) !== side.includes(host),
      );
    for (const delivery of this.heldDeliveries.splice(0)) this.transmit(delivery);
  }

  private fireEarly({ timers }: Host): void {
    if (timers.size > 0) this.random.pick([...timers.values()])();
  }

  private finishStep(host: Host, effects: Effects | Promise<Effects>): void {
    const { out = [], events = [], timers = [] } = (effects ?? {}) as Partial<NodeOutAnswer>;
    this.steps++;
    for (const { to, message } of out) this.send(host, to, message);
    for (const { id, after = 100 } of timers) this.setTimer(host, id, after);
    for (const event of events) this.observe(event);
  }

  private send(sender: Host, to: string, message: unknown): void {
    const { random, settings } = this;
    const receiver = this.hosts.find(({ name }) => name === to)!;
    const delivery = (): void => {
      if (receiver.unheard.includes(sender)) {
        if (random.chance(settings.holdRate)) this.heldDeliveries.push(delivery);
      } else if (receiver.node !== undefined)
        this.finishStep(receiver, receiver.node.deliver(message, sender.name));
    };
    if (!random.chance(settings.lossRate)) this.transmit(delivery);
    if (random.chance(settings.duplicateRate)) this.transmit(delivery);
  }

  private transmit(delivery: Task): void {
    const { lateRate, latencyMs } = this.settings;
    this.schedule(this.random.chance(lateRate) ? LATE_MS : latencyMs, delivery);
  }

  private setTimer(host: Host, id: string, afterMs: number): void {
    const fire = (): void => {
      if (host.timers.get(id) !== fire) return;
      host.timers.delete(id);
      this.finishStep(host, host.node!.fire?.(id));
    };
    host.timers.set(id, fire);
    this.agenda.add(this.nowMs + afterMs, fire);
  }

  private observe(event: NodeEvent): void {
    if (this.isRegister && event.kind === 'returned') {
      const operation = this.operations.get(event.op)!;
      const hasWritten =
        operation.does === 'write' || (event.applied ?? event.value === undefined) === true;
      operation.end = this.historyLength++;
      if (!hasWritten) operation.observed = event.value;
      this.lastKnownValue = hasWritten ? operation.value : event.value;
    } else if (!this.isRegister && event.kind === 'decided') {
      if (!this.decisions.has(event.slot)) this.decisions.set(event.slot, event.value);
      this.hasDisagreement ||= !isSameJson(this.decisions.get(event.slot), event.value);
    }
  }
}
