import { describe, expect, test } from 'vitest';
import type { DriveReply, DriveRequest } from '../trace/wire/wire.js';
import type { AcceptorModule, LocalAcceptor } from './adapter/module/module.js';
import { type AcceptorReport, type DriveOptions, driveModule } from './drive.js';

interface DurableState {
  readonly promised: number;
  readonly votes: readonly { readonly ballot: number; readonly value: unknown }[];
}

/**
 * An acceptor that holds its replies until the next `persist`. With `answersBeforeWrite`, it
 * answers a duplicate prepare before the promise is on disk, like the PyPI package essential-paxos.
 */
class DeferredWriteAcceptor implements LocalAcceptor {
  private currentState: DurableState;
  private pendingReplies: DriveReply[] = [];

  constructor(
    private readonly disk: Map<string, DurableState>,
    private readonly dir: string,
    private readonly answersBeforeWrite: boolean,
  ) {
    this.currentState = disk.get(dir) ?? { promised: 0, votes: [] };
  }

  deliver(message: DriveRequest): DriveReply[] {
    const ballot = Number(message.ballot);
    const { promised, votes } = this.currentState;
    if (message.kind === 'prepare' && ballot === promised && this.answersBeforeWrite)
      return [{ kind: 'promise', ballot, votes: [...votes] }];
    if (message.kind === 'prepare' ? ballot <= promised : ballot < promised)
      return [{ kind: 'nack', ballot, of: message.kind, promised }];
    // At most one promise and one vote can be waiting to be written to disk. While one is waiting,
    // the acceptor drops further requests of the same kind.
    const kind = message.kind === 'accept' ? 'accepted' : 'promise';
    if (this.pendingReplies.some((pendingReply) => pendingReply.kind === kind)) return [];
    this.currentState = {
      promised: ballot,
      votes: message.kind === 'accept' ? [{ ballot, value: message.value }] : votes,
    };
    const answer: DriveReply =
      message.kind === 'accept'
        ? { kind: 'accepted', ballot, value: message.value }
        : { kind: 'promise', ballot, votes: [...votes] };
    // Release the newest reply first, so a promise precedes the vote that it reports. An older
    // reply of the same kind is dropped.
    this.pendingReplies = [
      answer,
      ...this.pendingReplies.filter(({ kind }) => kind !== answer.kind),
    ];
    return [];
  }

  persist(): DriveReply[] {
    this.disk.set(this.dir, this.currentState);
    const releasedReplies = this.pendingReplies;
    this.pendingReplies = [];
    return releasedReplies;
  }
}

function driveDeferredAcceptor(
  answersBeforeWrite: boolean,
  options: DriveOptions,
): Promise<AcceptorReport> {
  const disk = new Map<string, DurableState>();
  const module: AcceptorModule = {
    capabilities: { crash: true, persist: true },
    disks: 'names',
    createAcceptor: ({ dir }) => new DeferredWriteAcceptor(disk, dir, answersBeforeWrite),
  };
  return driveModule(module, 'deferred', { ballots: 2, ...options });
}

describe('acceptors with a separate persist step', () => {
  test(
    'accepts a promise released in the same answer as, but before, ' +
      'its reported vote (A=3 B=2 V=1) [promise-kept]',
    async () => {
      const report = await driveDeferredAcceptor(false, { length: 2, values: 1 });

      expect(report.rules.filter(({ result }) => result === 'broken')).toEqual([]);
      expect(report).toMatchObject({
        verdict: 'conforms',
        bounds: { restarts: 'crash', safeAtAnyLength: true, cluster: { complete: true } },
      });
    },
  );

  test(
    'finds a promise sent before its write even if three copies exceed ' +
      'the state limit (A=3 B=2 V=2) [restart-remembers]',
    async () => {
      const report = await driveDeferredAcceptor(true, { length: 2, maxStates: 50_000 });
      expect(report).toMatchObject({
        verdict: 'unsafe',
        consequence: {
          property: 'Agreement',
          actions: 15,
          cluster: 'a1 behaves like this acceptor; the other 2 are correct',
        },
      });
      expect(report.consequence?.run.join('\n')).toContain('crashes and restarts');
    },
  );
});

test('finds a promise sent before its write when the reply queue is unbounded [restart-remembers]', async () => {
  const disks = new Map<
    string,
    { promised: number; votes: { ballot: number; value: unknown }[] }
  >();
  const createAcceptor: AcceptorModule['createAcceptor'] = ({ dir }) => {
    let state = disks.get(dir) ?? { promised: 0, votes: [] };
    const pendingReplies: DriveReply[] = [];
    return {
      deliver(message) {
        const ballot = Number(message.ballot);
        if (ballot < state.promised) return [];
        if (message.kind === 'prepare' && ballot === state.promised)
          return { kind: 'promise', ballot, votes: state.votes };
        state = {
          promised: ballot,
          votes: message.kind === 'accept' ? [{ ballot, value: message.value }] : state.votes,
        };
        pendingReplies.push(
          message.kind === 'accept'
            ? { kind: 'accepted', ballot, value: message.value }
            : { kind: 'promise', ballot, votes: state.votes },
        );
        return [];
      },
      persist() {
        disks.set(dir, state);
        return pendingReplies.splice(0);
      },
    };
  };
  expect(
    await driveModule(
      { capabilities: { persist: true, crash: true }, disks: 'names', createAcceptor },
      'queue',
    ),
  ).toMatchObject({ verdict: 'unsafe' });
});
