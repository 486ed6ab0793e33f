import { expect, test } from 'vitest';
import type { NodeModule } from '../drive.js';
import { driveModule, driveRoleModule } from '../drive.js';

interface Changing {
  kind: string;
  ballot?: unknown;
  value?: unknown;
  votes?: unknown;
  of?: string;
}

/** What it was told becomes its answer, and what it has answered goes on changing. */
const reusing: NodeModule = {
  createAcceptor() {
    const votes: unknown[] = [];
    let promised = 0;
    return {
      deliver(message) {
        const told = message as unknown as Changing;
        const { kind, ballot, value } = told;
        const refused = kind === 'prepare' ? Number(ballot) <= promised : Number(ballot) < promised;
        if (!refused) promised = Number(ballot);
        if (kind === 'accept' && !refused) votes.push({ ballot, value });
        if (refused) delete told.value;
        return Object.assign(
          told,
          refused
            ? { kind: 'nack', of: kind }
            : kind === 'prepare'
              ? { kind: 'promise', votes }
              : { kind: 'accepted' },
        ) as never;
      },
    };
  },
  createLearner({ nodes }) {
    const voters = new Map<unknown, Set<string>>();
    return {
      deliver(message, from) {
        const told = message as unknown as Changing;
        const those = (voters.get(told.ballot) ?? new Set()).add(from);
        voters.set(told.ballot, those);
        if (those.size * 2 <= nodes.length) return [];
        delete told.ballot;
        return Object.assign(told, { kind: 'decided' }) as never;
      },
    };
  },
};

test('an acceptor may change what it was given, and what it has answered', async () => {
  expect(
    await driveModule({ createAcceptor: reusing.createAcceptor! }, 'reusing', {
      length: 3,
      ballots: 2,
    }),
  ).toMatchObject({ verdict: 'conforms' });
});

test.runIf(process.env.PAXCHECK_SLOW)('so may a learner', async () => {
  expect(await driveRoleModule('learner', reusing, 'reusing', { length: 3 })).toMatchObject({
    verdict: 'conforms',
  });
});

test('what cannot be sent is an error of the module, and says so', async () => {
  const large = {
    createAcceptor: () => ({
      deliver: () => ({ kind: 'nack', ballot: 1n, of: 'prepare' }) as never,
    }),
  };
  await expect(driveModule(large, 'large')).rejects.toMatchObject({
    code: 'ADAPTER_ERROR',
    message: expect.stringContaining('BigInt') as string,
  });
});
