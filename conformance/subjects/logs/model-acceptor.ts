/** Multi-Paxos acceptors made from the model's mutants, or from single-decree acceptors. */

import type { LogMutant } from '../../../model/mutants/log-mutants.js';
import { slotOf } from '../../../model/slots.js';
import type { Reply, Vote } from '../../../model/types.js';
import { createMemoryStore } from '../../../src/drive/adapter/module/model-acceptor.js';
import type { AcceptorModule, Released } from '../../../src/drive/adapter/module/module.js';
import type { DriveReply, DriveVote } from '../../../src/trace/wire/wire.js';

const SLOT_COUNT = 20;
const VALUES_PER_SLOT = 8;
const LAYOUT = { slots: SLOT_COUNT, values: SLOT_COUNT * VALUES_PER_SLOT };

/** Wraps the acceptor of a Multi-Paxos mutant. It ignores the slots beyond the model's bounds. */
export function logMutantAcceptor(mutant: LogMutant): AcceptorModule {
  const machine = mutant.parts(LAYOUT, 1).machines![0]!;
  const store = createMemoryStore();
  const values: unknown[] = [];
  const toModelValue = (slot: number, value: unknown): number => {
    if (!values.includes(value)) values.push(value);
    return (slot - 1) * VALUES_PER_SLOT + values.indexOf(value);
  };
  const toWireVote = ({ ballot, value }: Vote): DriveVote => ({
    slot: slotOf(LAYOUT, value) + 1,
    ballot,
    value: values[value % VALUES_PER_SLOT],
  });
  // The model sends one promise per reported vote.
  const toWireReplies = (replies: readonly Reply[]): Released => {
    const [first] = replies;
    if (first?.kind === 'accepted') return { kind: 'accepted', ...toWireVote(first) };
    if (first?.kind !== 'promise') return [];
    const votes = replies.flatMap((reply) =>
      reply.kind === 'promise' && reply.vote !== null ? [toWireVote(reply.vote)] : [],
    );
    return { kind: 'promise', ballot: first.ballot, votes, floor: (first.floor ?? 0) + 1 };
  };
  return {
    profiles: ['multi'],
    // The model has room for only a few values, which all instances share.
    values: { kind: 'word' },
    disks: 'names',
    capabilities: { crash: true, decided: true, gaps: true, from: true },
    createAcceptor({ dir }) {
      const savedState = store.load(dir);
      store.save(dir, savedState === undefined ? machine.initial : machine.restart(savedState));
      return {
        deliver(message) {
          if (message.kind === 'accept' && message.slot! > SLOT_COUNT) return [];
          const ballot = Number(message.ballot);
          const { state, replies } =
            message.kind === 'prepare'
              ? machine.prepare(store.load(dir), ballot)
              : machine.accept(store.load(dir), ballot, toModelValue(message.slot!, message.value));
          store.save(dir, state);
          return toWireReplies(replies);
        },
        decided(slot, value): undefined {
          if (machine.learn)
            store.save(dir, machine.learn(store.load(dir), toModelValue(slot, value)));
        },
      };
    },
  };
}

const SEPARATE_SLOTS = [1, 2];

/** Names the slot in each vote, and promises a ballot if the acceptors of all slots promise it. */
function mergeReplies(releasedBySlot: readonly Released[]): DriveReply[] {
  const repliesBySlot = releasedBySlot.map((released) =>
    released === undefined || 'skip' in released ? [] : [released].flat(),
  );
  const promisesBySlot = repliesBySlot.map((replies) =>
    replies.filter((reply) => reply.kind === 'promise'),
  );
  const votes = repliesBySlot.flatMap((replies, index) =>
    replies.flatMap((reply) => (reply.kind === 'accepted' ? [{ ...reply, slot: index + 1 }] : [])),
  );
  const promises = promisesBySlot[0]!.flatMap(({ ballot }): DriveReply[] => {
    const parts = promisesBySlot.map((candidates) =>
      candidates.find((promise) => String(promise.ballot) === String(ballot)),
    );
    if (parts.includes(undefined)) return [];
    const reportedVotes = parts.flatMap((part, index) =>
      part!.votes.map((vote) => ({ ...vote, slot: index + 1 })),
    );
    return [{ kind: 'promise', ballot, votes: reportedVotes }];
  });
  return [...votes, ...promises];
}

/**
 * Runs one single-decree acceptor in each of two slots, and ignores the other slots. The result is
 * safe exactly if the single-decree acceptor is.
 */
export const acceptorPerSlot = (module: AcceptorModule): AcceptorModule => ({
  ...module,
  profiles: ['multi'],
  async createAcceptor(init) {
    const acceptors = await Promise.all(
      SEPARATE_SLOTS.map(async (slot) =>
        module.createAcceptor({ ...init, dir: `${init.dir}/${slot}` }),
      ),
    );
    return {
      deliver: async (message) =>
        mergeReplies(
          await Promise.all(
            acceptors.map(async (acceptor, index) =>
              message.kind === 'prepare' || message.slot === index + 1
                ? acceptor.deliver(message)
                : [],
            ),
          ),
        ),
      persist: async () =>
        mergeReplies(await Promise.all(acceptors.map(async (acceptor) => acceptor.persist?.()))),
    };
  },
});
