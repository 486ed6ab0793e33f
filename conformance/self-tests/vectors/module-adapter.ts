/** Runs test vectors against a module written for `paxcheck drive --module`. */

import type {
  Announced,
  LocalLeader,
  LocalLearner,
  NodeModule,
} from '../../../src/drive/adapter/module/module.js';
import type { DriveReply, InitCommand } from '../../../src/trace/wire/wire.js';
import type { Ability } from '../../../src/vectors/table/format.js';
import {
  type Adapter,
  type Message,
  type Summary,
  type VectorFile,
  run,
} from '../../vectors/typescript/runner.js';
import { startAcceptor } from './acceptor-adapter.js';

const listOf = (output: Announced): Message[] =>
  output === undefined || 'skip' in output ? [] : ([output].flat() as unknown as Message[]);

async function callLeaderOrLearner(node: LocalLearner, input: Message): Promise<Message[]> {
  const leader = node as LocalLeader;
  const output =
    input.command === 'propose'
      ? leader.propose(input.value)
      : input.command === 'timeout'
        ? leader.fire?.('retry')
        : node.deliver(input.message as DriveReply, String(input.from));
  return listOf(await output).map(({ to: _recipients, from: _firstSlot, ...message }) => message);
}

let diskCount = 0;

/** Returns an adapter for a new instance of the module. The module must keep its disks in memory. */
export async function startModule(module: NodeModule, init: Message): Promise<Adapter> {
  const command = {
    id: 1,
    command: 'init',
    quorums: { kind: 'majority' },
    ballots: { kind: 'integer' },
    dir: `disk-${++diskCount}`,
    seed: 1,
    ...init,
  } as unknown as InitCommand;
  const create = async (): Promise<Adapter> => {
    if (init.role === 'acceptor') return startAcceptor(module, command);
    const node = await (init.role === 'leader' ? module.createLeader! : module.createLearner!)(
      command,
    );
    return (input) => callLeaderOrLearner(node, input);
  };
  let instance = await create();
  return async (input) => {
    if (input.command !== 'restart') return instance(input);
    instance = await create();
    return [];
  };
}

export function abilitiesOf(module: NodeModule, role: unknown): Ability[] {
  const { capabilities = {}, ballots, values } = module;
  const isSupported: Record<Ability, boolean | undefined> = {
    restart: capabilities.crash,
    retry: capabilities.timers !== false,
    'pending-writes': capabilities.persist,
    'wide-ballots': ballots?.max === undefined,
    'any-strings': values?.kind !== 'word',
    'prepare-from': capabilities.from,
    decided: capabilities.decided,
    'decided-gaps': capabilities.gaps,
    trim: capabilities.trim === true || role === 'leader',
    install: capabilities.install,
  };
  return (Object.keys(isSupported) as Ability[]).filter((ability) => isSupported[ability]);
}

export const runModule = (file: VectorFile, module: NodeModule): Promise<Summary> =>
  run(file, (init) => startModule(module, init), abilitiesOf(module, file.init.role));
