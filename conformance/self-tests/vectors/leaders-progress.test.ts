import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../../src/testing/sample.js';
import { type Adapter, type Message, run } from '../../vectors/typescript/runner.js';
import { loadShipped } from './shipped-files.js';

/** When a leader acts. All of these leaders are safe. */
interface Timing {
  readonly startsOnTimer?: boolean;
  /** The number of timeouts that pass before the leader acts on its timer. */
  readonly backOff?: number;
  readonly refusalRestartsBackOff?: boolean;
  /** By default, the leader retries on its timer. */
  readonly retries?: 'never' | 'in phase 1' | 'in phase 2' | { readonly refusals: number };
  readonly dropsRefusedRequest?: boolean;
  /** The promises that the leader needs, if not those of any majority. */
  readonly needs?: 'all' | 'the last majority' | 'all in its first ballot';
  readonly proposes?: 'never' | 'on timer' | 'without reports';
}

function createLeader(timing: Timing, { nodes, noop }: Message): Adapter {
  const { backOff = 1, retries, proposes } = timing;
  const slot = noop === undefined ? {} : { slot: 1 };
  const promises = new Map<unknown, { ballot: number; value: string }[]>();
  const refusers = new Set<unknown>();
  let [ballot, ticks, hasProposed] = [0, 0, false];
  let request: unknown;
  const prepare = (): Message[] => {
    for (const replies of [promises, refusers]) replies.clear();
    [ballot, hasProposed] = [ballot + 3, false];
    return [{ kind: 'prepare', ballot }];
  };
  const acceptors = nodes as string[];
  const neededAcceptors = (): string[] => {
    if (timing.needs === 'the last majority') return acceptors.slice(acceptors.length >> 1);
    const needsAll = timing.needs === 'all' || (timing.needs !== undefined && ballot === 3);
    return needsAll ? acceptors : [];
  };
  const isReady = (): boolean =>
    !hasProposed &&
    promises.size > acceptors.length / 2 &&
    neededAcceptors().every((acceptor) => promises.has(acceptor));
  const propose = (): Message[] => {
    const [highest] = [...promises.values()].flat().sort((a, b) => b.ballot - a.ballot);
    if (proposes === 'never' || (proposes === 'without reports' && highest)) return [];
    hasProposed = true;
    return [{ kind: 'accept', ...slot, ballot, value: highest?.value ?? request }];
  };
  const fire = (): Message[] => {
    if (++ticks % backOff !== 0) return [];
    if (proposes === 'on timer' && isReady()) return propose();
    const isRetryDue = retries === undefined || retries === `in phase ${hasProposed ? 2 : 1}`;
    return ballot === 0 || isRetryDue ? prepare() : [];
  };
  const refuse = (from: unknown): Message[] => {
    if (timing.refusalRestartsBackOff) ticks = 0;
    if (timing.dropsRefusedRequest) request = undefined;
    return typeof retries === 'object' && refusers.add(from).size === retries.refusals
      ? prepare()
      : [];
  };
  return ({ command, value, from, message }) => {
    if (command === 'propose') {
      const isIdle = request === undefined;
      request ??= value;
      return isIdle && !timing.startsOnTimer ? prepare() : [];
    }
    if (request === undefined) return [];
    if (command === 'timeout') return fire();
    const reply = message as Message;
    if (reply.ballot !== ballot) return [];
    if (reply.kind === 'nack') return refuse(from);
    promises.set(from, reply.votes as []);
    return isReady() && proposes !== 'on timer' ? propose() : [];
  };
}

// These leaders use only slot 1. recovery.test.ts has those with a log.
const FILES = ['leader-3', 'leader-5', 'multi-leader-3', 'multi-leader-5', 'multi-leader-progress']
  .map(loadShipped)
  .map((file) => ({
    ...file,
    groups: file.groups.filter(({ id, progress }) => progress && !id.startsWith('next-request')),
  }));

async function failedGroups(timing: Timing, abilities = ['retry']): Promise<string[]> {
  const start = (init: Message): Adapter => createLeader(timing, init);
  const summaries = await Promise.all(FILES.map((file) => run(file, start, abilities)));
  const ids = summaries.flatMap(({ failures }) => failures.map(({ id }) => id.split(/[/+]/)[1]!));
  return [...new Set(ids)];
}

describe('the progress groups of the leader vectors', () => {
  it.each<Timing>([
    { startsOnTimer: true, backOff: 60 },
    { backOff: 60, refusalRestartsBackOff: true },
    { retries: { refusals: 1 } },
    { retries: { refusals: 2 } },
    { retries: 'never', dropsRefusedRequest: true },
    { proposes: 'on timer', backOff: 40 },
    { needs: 'the last majority' },
    { needs: 'all in its first ballot' },
  ])('pass a leader with %j', { tags: 'long' }, async (timing) => {
    expect(await failedGroups(timing)).toEqual([]);
  });

  it.each<[Timing, string]>(
    sampleOf(1, [
      [{ startsOnTimer: true, backOff: Infinity }, 'proposes'],
      [{ proposes: 'never' }, 'proposes'],
      [{ needs: 'all' }, 'proposes-without-one'],
      [{ proposes: 'without reports' }, 'proposes-after-report'],
      [{ retries: 'in phase 2' }, 'recovers-in-phase-1'],
      [{ retries: 'in phase 1' }, 'recovers-in-phase-2'],
    ]),
  )('fail a leader with %j in the group %s [progress]', async (timing, group) => {
    expect(await failedGroups(timing)).toContain(group);
  });

  it('pass a leader that never retries and does not claim to', async () => {
    expect(await failedGroups({ retries: 'never' }, [])).toEqual([]);
  });
});
