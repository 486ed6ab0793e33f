import { describe, expect, test } from 'vitest';
import { driveLeader } from '../../../src/drive.js';
import { type Adapter, type Failure, type Message, run } from '../../vectors/typescript/runner.js';
import { FRESH_LEADERS } from './fresh-leaders/fresh-leaders.js';
import { loadLeaderFiles } from './leader-files.js';
import { logLeaderModule } from './log-leader-designs.js';
import { abilitiesOf, runModule, startModule } from './module-adapter.js';

const FILES_BY_PREFIX: Record<string, ReturnType<typeof loadLeaderFiles>> = {
  leader: loadLeaderFiles('leader'),
  'multi-leader': loadLeaderFiles('multi-leader'),
};

/** Presents slot 1 of a Multi-Paxos leader as a single-decree leader. */
const inFirstSlot =
  (adapter: Adapter): Adapter =>
  async (input) => {
    const message = input.message as (Message & { votes?: Message[] }) | undefined;
    const messageInSlot = message && {
      ...message,
      ...(message.kind === 'accepted' && { slot: 1 }),
      ...(message.votes && { votes: message.votes.map((vote) => ({ ...vote, slot: 1 })) }),
    };
    const outputs = await adapter({ ...input, message: messageInSlot });
    return outputs.filter(({ slot = 1 }) => slot === 1).map(({ slot: _, ...output }) => output);
  };

describe.each(FRESH_LEADERS)('$name', ({ isWrong, filePrefix, createModule }) => {
  test(isWrong ? 'violates a safety rule in the vectors' : 'passes the vectors', async () => {
    const failures: Failure[] = [];
    for (const file of FILES_BY_PREFIX[filePrefix]!)
      failures.push(...(await runModule(file, createModule())).failures);
    if (isWrong) expect(failures.some(({ rule }) => rule !== 'progress')).toBe(true);
    else expect(failures.slice(0, 3).map(({ text }) => text)).toEqual([]);
  });

  if (filePrefix === 'multi-leader' && !isWrong)
    test('passes the single-decree vectors in its first slot', async () => {
      const module = createModule();
      const { completed, ended, failures } = await run(
        FILES_BY_PREFIX.leader![0]!,
        async (init) => inFirstSlot(await startModule(module, init)),
        abilitiesOf(module, 'leader'),
      );
      expect(failures.slice(0, 3).map(({ text }) => text)).toEqual([]);
      expect(completed).toBeGreaterThan(ended);
    });

  test.runIf(process.env.PAXCHECK_SLOW === 'all')('gets the same verdict from drive', async () => {
    const { verdict } = await driveLeader(createModule());
    expect(verdict).toBe(isWrong ? 'unsafe' : 'conforms');
  });
});

describe('drive tests a leader with an election no-op', () => {
  test.each([
    'takes the next slot from the slots that it proposes again',
    'compares slots as text',
  ] as const)('and finds that it %s', async (bug) => {
    const module = logLeaderModule({ skipsDecided: true, electionNoop: 'first' }, bug);
    expect((await driveLeader(module)).verdict).toBe('unsafe');
  });
});
