import assert from 'node:assert';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DriverError } from '../../adapter/error.js';
import type { NodeModule } from '../../adapter/module/module.js';
import { driveRoleModule } from '../drive.js';
import { CasePlayer } from './player.js';

/** A leader that asserts a limit on its ballots, either before it sends one or only afterwards. */
const leaderChecking = (moment: 'before' | 'after'): NodeModule => ({
  createLeader: (init) => {
    const { node, nodes } = init;
    const leaders: readonly string[] = init.leaders ?? [];
    let [ballot, seen] = [0, 0];
    let wanted: unknown;
    const promises = new Map<string, readonly { ballot: unknown; value?: unknown }[]>();
    const hasQuorum = (): boolean => 2 * promises.size > nodes.length;
    const open = () => {
      if (wanted === undefined) return undefined;
      const round = Math.ceil(Math.max(seen, ballot) / leaders.length);
      ballot = round * leaders.length + leaders.indexOf(node) + 1;
      assert(moment === 'after' || ballot < 2 ** 31, 'overflow');
      promises.clear();
      return { kind: 'prepare', ballot } as const;
    };
    return {
      propose: (value) => {
        wanted ??= value;
        return ballot === 0 ? open() : undefined;
      },
      fire: open,
      deliver: (message, from) => {
        assert(ballot < 2 ** 31, 'overflow');
        if (message.kind === 'nack') seen = Math.max(seen, Number(message.promised ?? 0));
        if (message.kind !== 'promise' || message.ballot !== ballot || hasQuorum())
          return undefined;
        promises.set(from, message.votes);
        if (!hasQuorum()) return undefined;
        const [vote] = [...promises.values()]
          .flat()
          .sort((a, b) => Number(b.ballot) - Number(a.ballot));
        return { kind: 'accept', ballot, value: vote === undefined ? wanted : vote.value };
      },
    };
  },
});

const drive = (moment: 'before' | 'after') =>
  driveRoleModule('leader', leaderChecking(moment), 'leader', { length: 1 });

test('a leader may overflow before it sends a high ballot', { tags: 'long' }, async () => {
  expect(await drive('before')).toMatchObject({
    verdict: 'conforms',
    notChecked: expect.arrayContaining([expect.stringMatching(/^competing ballots.*overflow/)]),
  });
});

test('an error after it has sent one is a failure', async () => {
  await expect(drive('after')).rejects.toMatchObject({ hint: expect.stringContaining('2^31') });
});

/** The leader's first errors stand in for timeouts, so that a test needs no clock. */
function turnErrorsIntoTimeouts(count: number): void {
  let remaining = count;
  const play = Reflect.get(CasePlayer.prototype, 'play');
  const spy = vi.spyOn(CasePlayer.prototype, 'play').mockImplementation(function (
    this: CasePlayer,
  ) {
    return play.call(this).catch((error: unknown) => {
      throw remaining-- > 0 ? new DriverError('ADAPTER_TIMEOUT', 'no answer') : error;
    });
  });
  onTestFinished(() => spy.mockRestore());
}

test(
  'a timeout after it has sent one only leaves high ballots untested',
  { tags: 'long' },
  async () => {
    turnErrorsIntoTimeouts(Infinity);
    expect(await drive('after')).toMatchObject({
      verdict: 'conforms',
      notChecked: expect.arrayContaining([expect.stringMatching(/^competing ballots.*timed out/)]),
    });
  },
);

test('a timeout that does not recur hides no failure', { tags: 'long' }, async () => {
  turnErrorsIntoTimeouts(1);
  await expect(drive('after')).rejects.toMatchObject({ hint: expect.stringContaining('2^31') });
});
