/**
 * An acceptor with group commit. It keeps receiving requests while a disk write is pending, and
 * answers all of them when the write completes.
 */

import type { AcceptorModule } from '../../src/drive/adapter/module/module.js';
import type { DriveReply, DriveVote } from '../../src/trace/wire/wire.js';

interface State {
  readonly promised: number;
  readonly votes: readonly DriveVote[];
}

/**
 * Creates the group-commit acceptor. `updateTime` sets when a request's state change becomes
 * visible to later requests. `at once` is correct. `when written` is a bug: requests that wait for
 * the same write do not see each other.
 */
export function groupCommit(updateTime: 'at once' | 'when written'): AcceptorModule {
  const disks = new Map<string, State>();
  return {
    capabilities: { crash: true, persist: true },
    disks: 'names',
    createAcceptor({ dir }) {
      let visibleState = disks.get(dir) ?? { promised: 0, votes: [] };
      let pendingState = visibleState;
      let pendingReplies: DriveReply[] = [];
      const replyTo = (message: {
        kind: 'prepare' | 'accept';
        ballot: number;
        value?: unknown;
      }): DriveReply => {
        const { kind, ballot, value } = message;
        if (kind === 'prepare' ? ballot <= visibleState.promised : ballot < visibleState.promised)
          return { kind: 'nack', ballot, of: kind };
        pendingState = {
          promised: Math.max(pendingState.promised, ballot),
          votes: kind === 'accept' ? [{ ballot, value }] : pendingState.votes,
        };
        return kind === 'accept'
          ? { kind: 'accepted', ballot, value }
          : { kind: 'promise', ballot, votes: [...visibleState.votes] };
      };
      return {
        deliver(message) {
          pendingReplies.push(replyTo(message as Parameters<typeof replyTo>[0]));
          if (updateTime === 'at once') visibleState = pendingState;
          return undefined;
        },
        persist() {
          disks.set(dir, (visibleState = pendingState));
          const answers = pendingReplies;
          pendingReplies = [];
          return answers;
        },
      };
    },
  };
}
