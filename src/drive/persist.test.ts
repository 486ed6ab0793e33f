import { describe, expect, test } from 'vitest';
import type { AcceptorReport, DriveOptions } from './drive.js';
import { driveModule } from './drive.js';
import type { AcceptorModule, LocalAcceptor } from './module/module.js';
import type { DriveReply, DriveRequest } from '../trace/wire/wire.js';

interface Kept {
  readonly promised: number;
  readonly votes: readonly { readonly ballot: number; readonly value: unknown }[];
}

/** Writes first and answers later. `hasty`: answers a prepare that it knows at once, written or not, as the PyPI package essential-paxos does. */
class Deferred implements LocalAcceptor {
  private now: Kept;
  private held: DriveReply[] = [];

  constructor(
    private readonly disk: Map<string, Kept>,
    private readonly dir: string,
    private readonly hasty: boolean,
  ) {
    this.now = disk.get(dir) ?? { promised: 0, votes: [] };
  }

  deliver(message: DriveRequest): DriveReply[] {
    const ballot = Number(message.ballot);
    const { promised, votes } = this.now;
    if (message.kind === 'prepare' && ballot === promised && this.hasty)
      return [{ kind: 'promise', ballot, votes: [...votes] }];
    if (message.kind === 'prepare' ? ballot <= promised : ballot < promised)
      return [{ kind: 'nack', ballot, of: message.kind, promised }];
    // One write at a time: what comes meanwhile is as good as lost.
    const kind = message.kind === 'accept' ? 'accepted' : 'promise';
    if (this.held.some((held) => held.kind === kind)) return [];
    this.now = {
      promised: ballot,
      votes: message.kind === 'accept' ? [{ ballot, value: message.value }] : votes,
    };
    const answer: DriveReply =
      message.kind === 'accept'
        ? { kind: 'accepted', ballot, value: message.value }
        : { kind: 'promise', ballot, votes: [...votes] };
    // The newest first: a promise goes out before the vote that it reports. An older answer of its kind is as good as lost.
    this.held = [answer, ...this.held.filter(({ kind }) => kind !== answer.kind)];
    return [];
  }

  persist(): DriveReply[] {
    this.disk.set(this.dir, this.now);
    const out = this.held;
    this.held = [];
    return out;
  }
}

function drive(hasty: boolean, options: DriveOptions): Promise<AcceptorReport> {
  const disk = new Map<string, Kept>();
  const module: AcceptorModule = {
    capabilities: { crash: true, persist: true },
    disks: 'names',
    createAcceptor: ({ dir }) => new Deferred(disk, dir, hasty),
  };
  return driveModule(module, 'deferred', { ballots: 2, ...options });
}

describe('writing is a step of its own', () => {
  test('conforms: what one answer releases has no order, so a promise may come before the vote that it reports (A=3 B=2 V=1) [promise-kept]', async () => {
    const report = await drive(false, { length: 2, values: 1 });

    expect(report.rules.filter(({ result }) => result === 'broken')).toEqual([]);
    expect(report).toMatchObject({
      verdict: 'conforms',
      bounds: { restarts: 'crash', safeAtAnyLength: true, cluster: { complete: true } },
    });
  });

  test.runIf(process.env.PAXCHECK_SLOW)(
    'a duplicate prepare answered before the write is unsafe, also where three of the machine are too many states (A=3 B=2 V=2) [restart-remembers]',
    async () => {
      const report = await drive(true, { length: 2, maxStates: 50_000 });
      expect(report).toMatchObject({
        verdict: 'unsafe',
        consequence: {
          property: 'Agreement',
          actions: 15,
          cluster: 'a1 is one like this; the other 2 are correct',
        },
      });
      expect(report.consequence?.run.join('\n')).toContain('crashes and restarts');
    },
  );
});

test.runIf(process.env.PAXCHECK_SLOW)(
  'a duplicate prepare answered before the write is unsafe where any number of answers can wait, too [restart-remembers]',
  async () => {
    const disks = new Map<
      string,
      { promised: number; votes: { ballot: number; value: unknown }[] }
    >();
    const createAcceptor: AcceptorModule['createAcceptor'] = ({ dir }) => {
      let state = disks.get(dir) ?? { promised: 0, votes: [] };
      const waiting: DriveReply[] = [];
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
          waiting.push(
            message.kind === 'accept'
              ? { kind: 'accepted', ballot, value: message.value }
              : { kind: 'promise', ballot, votes: state.votes },
          );
          return [];
        },
        persist() {
          disks.set(dir, state);
          return waiting.splice(0);
        },
      };
    };
    expect(
      await driveModule(
        { capabilities: { persist: true, crash: true }, disks: 'names', createAcceptor },
        'queue',
      ),
    ).toMatchObject({ verdict: 'unsafe' });
  },
);
