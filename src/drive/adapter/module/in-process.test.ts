import { expect, test } from 'vitest';
import { type NodeModule, driveModule, driveRoleModule } from '../../drive.js';

interface MutableMessage {
  kind: string;
  ballot?: unknown;
  value?: unknown;
  votes?: unknown;
  of?: string;
}

/**
 * A module that mutates each request into its reply, and later mutates arrays that it has returned.
 */
const mutatingModule: NodeModule = {
  createAcceptor() {
    const votes: unknown[] = [];
    let promisedBallot = 0;
    return {
      deliver(message) {
        const mutableMessage = message as unknown as MutableMessage;
        const { kind, ballot, value } = mutableMessage;
        const isRefused =
          kind === 'prepare' ? Number(ballot) <= promisedBallot : Number(ballot) < promisedBallot;
        if (!isRefused) promisedBallot = Number(ballot);
        if (kind === 'accept' && !isRefused) votes.push({ ballot, value });
        if (isRefused) delete mutableMessage.value;
        return Object.assign(
          mutableMessage,
          isRefused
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
        const mutableMessage = message as unknown as MutableMessage;
        const ballotVoters = (voters.get(mutableMessage.ballot) ?? new Set()).add(from);
        voters.set(mutableMessage.ballot, ballotVoters);
        if (ballotVoters.size * 2 <= nodes.length) return [];
        delete mutableMessage.ballot;
        return Object.assign(mutableMessage, { kind: 'decided' }) as never;
      },
    };
  },
};

test(
  'an acceptor may mutate the messages that it received and returned',
  { tags: 'long' },
  async () => {
    expect(
      await driveModule({ createAcceptor: mutatingModule.createAcceptor! }, 'reusing', {
        length: 3,
        ballots: 2,
      }),
    ).toMatchObject({ verdict: 'conforms' });
  },
);

test.runIf(process.env.PAXCHECK_SLOW)(
  'a learner may mutate the messages that it received and returned',
  async () => {
    expect(
      await driveRoleModule('learner', mutatingModule, 'reusing', { length: 3 }),
    ).toMatchObject({
      verdict: 'conforms',
    });
  },
);

test('reports an answer that cannot be serialized as an adapter error', async () => {
  const bigintModule = {
    createAcceptor: () => ({
      deliver: () => ({ kind: 'nack', ballot: 1n, of: 'prepare' }) as never,
    }),
  };
  await expect(driveModule(bigintModule, 'large')).rejects.toMatchObject({
    code: 'ADAPTER_ERROR',
    message: expect.stringContaining('BigInt') as string,
  });
});
