import { expect, test } from 'vitest';
import {
  createThreeNodeHarness,
  withDistortedMessages,
} from '../../../conformance/subjects/nodes/test-cluster.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import { createMemoryStore } from '../module/model-acceptor.js';
import type { NodeModule } from '../module/node.js';
import { twoDigitBallotRuns } from './two-digit-ballots.js';

interface PromiseFields {
  readonly kind: string;
  readonly vote?: { readonly ballot: number } | null;
}

/**
 * Nodes that compare the ballots of votes as text. This is simulated by turning each reported
 * ballot into a decimal fraction, so that 7 (0.7) ranks above 14 (0.14).
 */
const textComparingNodes = withDistortedMessages((message) => {
  const promiseMessage = message as PromiseFields;
  return promiseMessage.kind === 'promise' && promiseMessage.vote
    ? {
        ...promiseMessage,
        vote: { ...promiseMessage.vote, ballot: Number(`0.${promiseMessage.vote.ballot}`) },
      }
    : message;
});

async function violatedRules(module: NodeModule): Promise<(string | undefined)[]> {
  const rules = [];
  for await (const {
    cluster: { recorder },
  } of twoDigitBallotRuns(await createThreeNodeHarness(module)))
    rules.push(recorder.firstViolation?.rule);
  return rules;
}

test('catches nodes that compare ballots as text and adopt the lower vote', async () => {
  expect((await violatedRules(textComparingNodes))[0]).toBe('accept-takes-highest-vote');
});

test('catches nodes that sort the votes on their disk as text and recover the lower one', async () => {
  const disks = createMemoryStore();
  const save = (dir: string, state: object): void => {
    const votes = [disks.load(dir), state].flatMap(
      (disk) => (disk as { vote?: { ballot: number } | null } | undefined)?.vote ?? [],
    );
    disks.save(dir, {
      ...state,
      vote: votes.sort((a, b) => (String(a.ballot) < String(b.ballot) ? -1 : 1)).at(-1) ?? null,
    });
  };
  expect(await violatedRules(nodeModule('right', { ...disks, save }))).toEqual([
    undefined,
    'restart-remembers',
  ]);
});

test('correct nodes violate no rule with two-digit ballots', async () => {
  expect(await violatedRules(nodeModule('right'))).toEqual([undefined, undefined]);
});
