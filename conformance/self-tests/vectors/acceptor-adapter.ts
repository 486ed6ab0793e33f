/** Translates between the test vectors and an acceptor written for `paxcheck drive --module`. */

import type {
  LocalAcceptor,
  NodeModule,
  Released,
} from '../../../src/drive/adapter/module/module.js';
import type {
  BallotToken,
  DriveDecision,
  DriveReply,
  DriveRequest,
  InitCommand,
} from '../../../src/trace/wire/wire.js';
import type { Adapter, Message } from '../../vectors/typescript/runner.js';

/** The owners of the ballots 1, 2 and 3, for an acceptor whose ballots are (counter, owner) pairs. */
const OWNERS = ['p1', 'p2', 'p3'];

type Request = Message & { readonly ballot: number; readonly from?: number };
type Vote = { readonly slot?: number; readonly ballot: number };

const toPair = (ballot: number): BallotToken => [
  Math.ceil(ballot / OWNERS.length),
  OWNERS[(ballot - 1) % OWNERS.length]!,
];

const toInteger = (ballot: unknown): number =>
  Array.isArray(ballot)
    ? (Number(ballot[0]) - 1) * OWNERS.length + OWNERS.indexOf(String(ballot[1])) + 1
    : Number(ballot);

const repliesOf = (released: Released): DriveReply[] =>
  released === undefined || 'skip' in released ? [] : [released].flat();

const bySlot = (a: { slot?: number }, b: { slot?: number }): number =>
  (a.slot ?? 0) - (b.slot ?? 0);

/** Brings a promise into a form that spec/vectors.md allows. */
function toVectorPromise(
  promise: Extract<DriveReply, { kind: 'promise' }>,
  from: number | undefined,
  decisions: readonly DriveDecision[],
): Message {
  const { floor = 1 } = promise;
  const isReported = ({ slot }: { slot?: number }): boolean =>
    slot === undefined || slot >= Math.max(floor, from ?? 1);
  const decided = decisions.filter(isReported).sort(bySlot);
  const votes = promise.votes
    .map((vote): Vote => ({ ...vote, ballot: toInteger(vote.ballot) }))
    .filter((vote) => isReported(vote) && !decided.some(({ slot }) => slot === vote.slot));
  return {
    kind: 'promise',
    ballot: toInteger(promise.ballot),
    votes,
    ...(from !== undefined && { from }),
    ...(floor > 1 && { floor }),
    ...(decided.length > 0 && { decided }),
  };
}

class AcceptorAdapter {
  /** A pending write can delay a promise, which must still repeat the `from` of its prepare. */
  private readonly fromByBallot = new Map<number, number | undefined>();

  constructor(
    private readonly module: NodeModule,
    private readonly acceptor: LocalAcceptor,
  ) {}

  async give(input: Message): Promise<Message[]> {
    const { acceptor } = this;
    const { command, slot, value, upto } = input;
    const messages =
      command === 'deliver'
        ? await this.deliver(input.message as Request)
        : this.translate(
            await (command === 'decided'
              ? acceptor.decided!(Number(slot), value)
              : acceptor[command as 'trim' | 'install']!(Number(upto))),
          );
    if (input.hold === true || !this.module.capabilities?.persist) return messages;
    return [...messages, ...this.translate(await acceptor.persist!(), acceptor.tells?.())];
  }

  private async deliver(request: Request): Promise<Message[]> {
    const { kind, max = Infinity } = this.module.ballots ?? {};
    if (request.ballot > Number(max)) return [];
    if (request.kind === 'prepare') this.fromByBallot.set(request.ballot, request.from);
    const ballot = kind === 'pair' ? toPair(request.ballot) : request.ballot;
    const message = { ...request, ballot } as DriveRequest;
    const released = await this.acceptor.deliver(message);
    // Some acceptors refuse with a promise or vote that names their own, higher ballot.
    const replies = repliesOf(released).filter(
      (reply) => toInteger(reply.ballot) <= request.ballot,
    );
    return this.translate(replies, this.acceptor.tells?.(message));
  }

  private translate(released: Released, decisions: readonly DriveDecision[] = []): Message[] {
    const messages = repliesOf(released).map((reply) => {
      const ballot = toInteger(reply.ballot);
      return reply.kind === 'promise'
        ? toVectorPromise(reply, this.fromByBallot.get(ballot), decisions)
        : { ...reply, ballot };
    });
    return [...messages, ...decisions.map((decision) => ({ kind: 'decided', ...decision }))];
  }
}

export async function startAcceptor(module: NodeModule, init: InitCommand): Promise<Adapter> {
  const acceptor = await module.createAcceptor!(
    module.ballots?.kind === 'pair' ? { ...init, ballots: { kind: 'pair', owners: OWNERS } } : init,
  );
  const adapter = new AcceptorAdapter(module, acceptor);
  return (input) => adapter.give(input);
}
