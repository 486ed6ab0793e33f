/** Joins the nodes' runners with the JavaScript host, which speaks the driver protocol. */

import type { Program } from '../../../src/program.js';
import { POOLS } from '../../../src/schedule/pools.js';
import type { StepFaults } from '../../../src/trace/wire/wire.js';
import type {
  Command,
  Host,
  Layer,
  Node,
} from '../../starters/cluster/javascript/paxos-cluster/host.mjs';
import { real } from './real.js';
import { type Message, Runner } from './runner.js';
import { Machine, Start, Step } from './start.js';
import { watchCommand } from './watchdog.js';

export class Cluster implements Layer {
  private readonly runners = new Map<string, Runner>();
  private running: Runner | undefined;
  private explains = false;
  private sharesPools = false;

  constructor(
    private readonly adapter: string,
    private readonly declared: Partial<Program>,
  ) {}

  readonly createNode = (host: Host): Node => {
    const earlier = this.runners.get(host.id);
    earlier?.crash();
    // Each run has new data folders.
    const isRestart = earlier?.start.machine.dir === host.dir;
    const machine = isRestart ? earlier.start.machine : new Machine(host.dir);
    const runner = new Runner(new Start(host, machine, this.explains, this.sharesPools));
    this.runners.set(host.id, runner);
    this.running = runner;
    runner.enter(new Step());
    void runner.launch(this.adapter);
    return {
      onMessage: (sender, message) => runner.onMessage(sender, message as Message),
      onRequest: (request) => runner.onRequest(request),
    };
  };

  begin(input: Command & { faults?: StepFaults; does?: string; explain?: boolean }): boolean {
    const { command, id, node, faults, does } = input;
    if (command === 'operate' || (does === 'compare-and-set' && !this.declared.compareAndSet))
      return false;
    if (command === 'crash') this.runners.get(node)?.crash();
    if (command === 'crash' || command === 'state') return true;
    if (input.command === 'init') {
      this.explains = input.explain === true;
      this.sharesPools = input.settings?.chosen?.[POOLS.name] === POOLS.shared;
    }
    watchCommand(id);
    this.running = command === 'init' ? undefined : this.runners.get(node);
    this.running?.enter(new Step(faults));
    return true;
  }

  /** An error of the task is uncaught, as that of any callback of the event loop. */
  async runUntilIdle(task: () => unknown): Promise<void> {
    await new Promise((resolve) => {
      real.setImmediate(task);
      real.setImmediate(resolve);
    });
    await this.running?.settle();
  }

  isSilent(): boolean {
    return Object.keys(this.running!.endStep()).length === 0;
  }

  finish(): object {
    watchCommand(0);
    return this.running?.leave() ?? {};
  }
}
