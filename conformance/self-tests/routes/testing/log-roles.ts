/** Adapts the Multi-Paxos test node to the tests of one role. Its events become its messages. */

import type { NodeModule as RoleModule } from '../../../../src/drive/adapter/module/module.js';
import type { Effects, NodeModule } from '../../../../src/drive/adapter/module/node.js';
import type { DriveDecision, DriveReply, InitCommand } from '../../../../src/trace/wire/wire.js';
import type { LogDesign } from '../../../subjects/log-designs.js';
import { logModule } from '../../../subjects/log-node.js';
import type { Adapter, Message } from '../../../vectors/typescript/runner.js';

const NOOP = 'noop';

/** These tests prepare all slots at once, and never deliver a node's messages to itself. */
const nodeModuleFor = (design: LogDesign): NodeModule =>
  logModule({ ...design, callsItself: true, preparesEachSlot: false }, NOOP);

function outputsOf(effects: Effects, role: string, request: Message | undefined): Message[] {
  if (effects === undefined || 'skip' in effects) return [];
  const { events = [], out = [] } = effects;
  const promises = out
    .map(({ message }) => message as Message)
    .filter(({ kind }) => kind === 'promise');
  const others = (events as readonly Message[]).flatMap((event): Message[] => {
    const { kind, ballot, slot, value } = event;
    if (kind === 'prepare') return [{ kind, ballot }];
    if (kind === 'accept') return [{ kind, ballot, slot, value }];
    if (kind === 'decided') return role === 'acceptor' ? [] : [{ kind: 'chosen', slot, value }];
    const answersRival = request?.kind === 'prepare' || request?.kind === 'accept';
    return answersRival && (kind === 'accepted' || kind === 'nack') ? [event] : [];
  });
  return [...promises, ...others];
}

async function startRole(module: NodeModule, init: InitCommand): Promise<Adapter> {
  let node = await module.createNode(init);
  async function perform({ command, message, from, slot, value, upto }: Message): Promise<Effects> {
    const sender = typeof from === 'string' ? from : 'leader';
    switch (command) {
      case 'restart':
        node = await module.createNode(init);
        return undefined;
      case 'propose':
        return node.propose(value);
      case 'timeout':
        await node.fire!('lease');
        return node.fire!('retry');
      case 'decided':
        return node.deliver({ kind: 'decide', slot, value }, sender);
      case 'trim':
      case 'install':
        return node.deliver({ kind: 'snapshot', upto }, sender);
      default:
        return node.deliver(message, sender);
    }
  }
  return async (input) =>
    outputsOf(await perform(input), init.role, input.message as Message | undefined);
}

/** Unlike `startModule`, this adapter passes promises on just as the node wrote them. */
export const startLogVectors = (design: LogDesign, init: Message): Promise<Adapter> =>
  startRole(nodeModuleFor(design), { dir: 'disk', ...init } as unknown as InitCommand);

export function logRoleModule(
  design: LogDesign,
  role: string,
): Required<Pick<RoleModule, 'createAcceptor'>> & RoleModule {
  const module = nodeModuleFor(design);
  async function create(init: InitCommand) {
    const adapter = await startRole(module, init);
    let decisions: DriveDecision[] = [];
    async function give(input: Message): Promise<DriveReply[]> {
      const outputs = await adapter(input);
      decisions = outputs.flatMap(({ decided = [] }) => decided as DriveDecision[]);
      return outputs.map(
        ({ decided: _decided, from: _from, ...output }) => output as unknown as DriveReply,
      );
    }
    return {
      propose: (value: unknown) => give({ command: 'propose', value }),
      fire: () => give({ command: 'timeout' }),
      deliver: (message: unknown, from?: string) => give({ command: 'deliver', message, from }),
      decided: (slot: number, value: unknown) => give({ command: 'decided', slot, value }),
      trim: (upto: number) => give({ command: 'trim', upto }),
      install: (upto: number) => give({ command: 'install', upto }),
      tells: () => decisions,
    };
  }
  const trim = design.trimsOwnDecisions === true;
  return {
    profiles: ['multi'],
    noop: NOOP,
    disks: 'names',
    capabilities: {
      crash: true,
      ...(role === 'colocated' && { colocated: true }),
      ...(role === 'acceptor' && { from: true, decided: true, gaps: true, trim, install: trim }),
    },
    createAcceptor: create,
    createLeader: create,
  };
}
