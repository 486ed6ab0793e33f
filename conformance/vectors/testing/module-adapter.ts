/** Runs test vectors against a module written for `paxcheck drive --module`. */
import type {
  Announced,
  LocalAcceptor,
  LocalLeader,
  LocalLearner,
  NodeModule,
  Released,
} from '../../../src/drive/module/module.js';
import type {
  DriveDecision,
  DriveReply,
  DriveRequest,
  DriveVote,
  InitCommand,
} from '../../../src/trace/wire/wire.js';
import type { Ability } from '../../../src/vectors/table/format.js';
import type { Adapter, Message, Summary, VectorFile } from '../typescript/runner.js';
import { run } from '../typescript/runner.js';

const listOf = <T extends Released | Announced>(output: T): Message[] =>
  output === undefined || 'skip' in output ? [] : ([output].flat() as unknown as Message[]);

const bySlot = (a: { slot?: number }, b: { slot?: number }): number =>
  (a.slot ?? 0) - (b.slot ?? 0);

/** Brings a promise into the one form that spec/vectors.md allows. */
function toVectorPromise(
  promise: Message,
  from: number | undefined,
  decisions: readonly DriveDecision[],
): Message {
  const floor = (promise.floor as number | undefined) ?? 1;
  const isReported = ({ slot }: { slot?: number }): boolean =>
    slot === undefined || slot >= Math.max(floor, from ?? 1);
  const decided = decisions.filter(isReported).sort(bySlot);
  const highestVotes = new Map(
    [...(promise.votes as DriveVote[])]
      .sort((a, b) => Number(a.ballot) - Number(b.ballot))
      .map((vote) => [vote.slot, vote]),
  );
  for (const { slot } of decided) highestVotes.delete(slot);
  return {
    kind: 'promise',
    ballot: promise.ballot,
    votes: [...highestVotes.values()].filter(isReported).sort(bySlot),
    ...(from !== undefined && { from }),
    ...(floor > 1 && { floor }),
    ...(decided.length > 0 && { decided }),
  };
}

async function callAcceptor(acceptor: LocalAcceptor, input: Message): Promise<Message[]> {
  const { command, slot, value, upto } = input;
  if (command === 'decided') return listOf(await acceptor.decided!(Number(slot), value));
  if (command === 'trim' || command === 'install')
    return listOf(await acceptor[command]!(Number(upto)));
  const request = input.message as DriveRequest;
  const replies = listOf(await acceptor.deliver(request));
  const decisions = [...(acceptor.tells?.(request) ?? [])];
  if (input.hold !== true && acceptor.persist) {
    replies.push(...listOf(await acceptor.persist()));
    decisions.push(...(acceptor.tells?.() ?? []));
  }
  const isRefusal = ({ ballot }: Message): boolean =>
    acceptor.persist === undefined && Number(ballot) > Number(request.ballot);
  const from = request.kind === 'prepare' ? request.from : undefined;
  return [
    ...replies
      .filter((reply) => !isRefusal(reply))
      .map((reply) => (reply.kind === 'promise' ? toVectorPromise(reply, from, decisions) : reply)),
    ...decisions.map((decision) => ({ kind: 'decided', ...decision })),
  ];
}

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
    if (init.role === 'acceptor') {
      const acceptor = await module.createAcceptor!(command);
      return (input) => callAcceptor(acceptor, input);
    }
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
