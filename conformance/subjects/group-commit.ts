/** An acceptor that takes any number of messages while a write is under way, and answers all of them when it has ended. */
import type { DriveReply, DriveVote } from '../../src/trace/wire/wire.js';
import type { AcceptorModule } from '../../src/drive/module/module.js';

interface State {
  readonly promised: number;
  readonly votes: readonly DriveVote[];
}

/** `changes`: when a message changes what the next one is compared with. Correct is `at once`; `when written`, all that wait are answered as if they were alone. */
export function groupCommit(changes: 'at once' | 'when written'): AcceptorModule {
  const disks = new Map<string, State>();
  return {
    capabilities: { crash: true, persist: true },
    disks: 'names',
    createAcceptor({ dir }) {
      let known = disks.get(dir) ?? { promised: 0, votes: [] };
      let next = known;
      let waiting: DriveReply[] = [];
      const answer = (message: {
        kind: 'prepare' | 'accept';
        ballot: number;
        value?: unknown;
      }): DriveReply => {
        const { kind, ballot, value } = message;
        if (kind === 'prepare' ? ballot <= known.promised : ballot < known.promised)
          return { kind: 'nack', ballot, of: kind };
        next = {
          promised: Math.max(next.promised, ballot),
          votes: kind === 'accept' ? [{ ballot, value }] : next.votes,
        };
        return kind === 'accept'
          ? { kind: 'accepted', ballot, value }
          : { kind: 'promise', ballot, votes: [...known.votes] };
      };
      return {
        deliver(message) {
          waiting.push(answer(message as Parameters<typeof answer>[0]));
          if (changes === 'at once') known = next;
          return undefined;
        },
        persist() {
          disks.set(dir, (known = next));
          const answers = waiting;
          waiting = [];
          return answers;
        },
      };
    },
  };
}
