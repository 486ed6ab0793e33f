/** Gives any leader the pace of a production one, and leaves its decisions as they are. */

import type { Announced, NodeModule } from '../../../src/drive/adapter/module/module.js';
import type { InitCommand } from '../../../src/trace/wire/wire.js';
import type { Adapter, Message } from '../../vectors/typescript/runner.js';
import { startModule } from './module-adapter.js';

export type Pacing = (adapter: Adapter, init: Message) => Adapter;

const TICKS_PER_TIMEOUT = 10;

/** The timer starts again whenever the leader sends something. */
export const countingTicks: Pacing = (adapter) => {
  let ticks = 0;
  return async (input) => {
    if (input.command === 'timeout' && ++ticks < TICKS_PER_TIMEOUT) return [];
    const outputs = await adapter(input);
    if (outputs.length > 0 || ['timeout', 'restart'].includes(String(input.command))) ticks = 0;
    return outputs;
  };
};

/** The timer starts again whenever the leader receives a message. */
export const restartingTimer: Pacing = (adapter) => {
  let ticks = 0;
  return (input) => {
    if (input.command === 'timeout' && ++ticks < TICKS_PER_TIMEOUT) return [];
    if (input.command !== 'propose') ticks = 0;
    return adapter(input);
  };
};

/** The leader's proposals wait for its next timeout, which then does nothing else. */
export const proposingOnTimer: Pacing = (adapter) => {
  const proposals: Message[] = [];
  return async (input) => {
    if (input.command === 'timeout' && proposals.length > 0) return proposals.splice(0);
    const outputs = await adapter(input);
    proposals.push(...outputs.filter(({ kind }) => kind === 'accept'));
    return outputs.filter(({ kind }) => kind !== 'accept');
  };
};

const renamed = <T>(json: T, names: ReadonlyMap<unknown, unknown>): T =>
  JSON.parse(JSON.stringify(json), (key, value: unknown) =>
    key === 'value' && names.has(value) ? names.get(value) : value,
  ) as T;

/**
 * Many of our leaders campaign only for a request. This one gives them a blank request instead, and
 * holds back its proposal until a real request, made while they lead, fills in the value.
 */
class RequestDropper {
  private hasBlank = false;
  private blankCount = 0;
  private ballot: unknown;
  private hasProposed = false;
  private heldProposals: Message[] = [];
  private readonly promisers = new Set<unknown>();
  private readonly valueByBlank = new Map<unknown, unknown>();

  constructor(
    private readonly adapter: Adapter,
    private readonly acceptorCount: number,
  ) {}

  async give(input: Message): Promise<Message[]> {
    const { kind, ballot } = (input.message ?? {}) as Message;
    if (kind === 'promise' && ballot === this.ballot) this.promisers.add(input.from);
    if (input.command === 'propose') return this.takeRequest(input);
    if (input.command === 'restart') {
      this.hasBlank = false;
      this.beginBallot(undefined);
    }
    const outputs = await this.pass(input);
    const needsRequest = input.command === 'timeout' && this.ballot === undefined;
    return needsRequest ? [...outputs, ...(await this.giveBlank())] : outputs;
  }

  private async takeRequest(input: Message): Promise<Message[]> {
    const hasQuorum = 2 * this.promisers.size > this.acceptorCount;
    // A faulty leader may believe that it leads, and shows that by proposing at once.
    const outputs = hasQuorum || this.ballot === undefined ? [] : await this.giveBlank();
    if (!hasQuorum && !this.hasProposed) return outputs;
    if (this.heldProposals.length === 0) return [...outputs, ...(await this.pass(input))];
    this.valueByBlank.set(this.heldProposals[0]!.value, input.value);
    return [...outputs, ...this.released(this.heldProposals.splice(0))];
  }

  private async giveBlank(): Promise<Message[]> {
    if (this.hasBlank) return [];
    this.hasBlank = true;
    return this.pass({ command: 'propose', value: `blank ${++this.blankCount}` });
  }

  private async pass(input: Message): Promise<Message[]> {
    const blankByValue = new Map([...this.valueByBlank].map(([blank, value]) => [value, blank]));
    const outputs = await this.adapter(renamed(input, blankByValue));
    for (const { kind, ballot } of outputs) {
      if (kind === 'prepare' && ballot !== this.ballot) this.beginBallot(ballot);
      this.hasProposed ||= kind === 'accept';
    }
    return this.released(outputs);
  }

  private released(outputs: Message[]): Message[] {
    const isBlank = ({ value }: Message): boolean => String(value).startsWith('blank ');
    const messages = renamed(outputs, this.valueByBlank);
    this.heldProposals.push(...messages.filter((sent) => isBlank(sent) && sent.kind === 'accept'));
    return messages.filter((sent) => !isBlank(sent));
  }

  private beginBallot(ballot: unknown): void {
    this.ballot = ballot;
    this.hasProposed = false;
    this.heldProposals = [];
    this.promisers.clear();
  }
}

export const droppingRequests: Pacing = (adapter, { nodes }) => {
  const dropper = new RequestDropper(adapter, (nodes as unknown[]).length);
  return (input) => dropper.give(input);
};

export const PACINGS = {
  'needs ten ticks for each timeout': countingTicks,
  'drops requests until it leads': droppingRequests,
  'does both': (adapter, init) => countingTicks(droppingRequests(adapter, init), init),
} as const satisfies Readonly<Record<string, Pacing>>;

/** Returns the paced leader as a module for `drive`, which restarts it by reusing its `dir`. */
export function pacedModule(module: NodeModule, pace: Pacing): NodeModule {
  const adapterByDisk = new Map<string, Adapter>();
  async function start({ dir, ...fields }: InitCommand): Promise<Adapter> {
    const init = fields as unknown as Message;
    const known = adapterByDisk.get(dir);
    await known?.({ command: 'restart' });
    const adapter = known ?? pace(await startModule(module, init), init);
    adapterByDisk.set(dir, adapter);
    return adapter;
  }
  return {
    ...module,
    async createLeader(init) {
      const adapter = await start(init);
      const give = async (input: Message): Promise<Announced> =>
        (await adapter(input)) as unknown as Announced;
      return {
        propose: (value) => give({ command: 'propose', value }),
        fire: () => give({ command: 'timeout' }),
        deliver: (message, from) => give({ command: 'deliver', message, from }),
      };
    },
  };
}
