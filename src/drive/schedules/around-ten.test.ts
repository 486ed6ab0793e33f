import { expect, test } from 'vitest';
import { labOf, mishearing } from '../../../conformance/subjects/nodes/lab.js';
import { nodeModule } from '../../../conformance/subjects/node.js';
import { memoryStore } from '../module/model-acceptor.js';
import type { NodeModule } from '../module/node.js';
import { aroundTen } from './around-ten.js';

interface Promised {
  readonly kind: string;
  readonly vote?: { readonly ballot: number } | null;
}

/** Of two votes it takes for the higher what is so as text: 0.7 is above 0.14. */
const comparesText = mishearing((message) => {
  const promised = message as Promised;
  return promised.kind === 'promise' && promised.vote
    ? { ...promised, vote: { ...promised.vote, ballot: Number(`0.${promised.vote.ballot}`) } }
    : message;
});

async function broken(module: NodeModule): Promise<(string | undefined)[]> {
  const found = [];
  for await (const {
    cluster: { journal },
  } of aroundTen(await labOf(module)))
    found.push(journal.broken?.rule);
  return found;
}

test('nodes that compare ballots as text take the lower of two votes for the higher', async () => {
  expect((await broken(comparesText))[0]).toBe('accept-takes-highest-vote');
});

test('nodes that sort the votes on their disk as text come back with the lower', async () => {
  const disks = memoryStore();
  const save = (dir: string, state: object): void => {
    const votes = [disks.load(dir), state].flatMap(
      (disk) => (disk as { vote?: { ballot: number } | null } | undefined)?.vote ?? [],
    );
    disks.save(dir, {
      ...state,
      vote:
        votes.sort((one, other) => (String(one.ballot) < String(other.ballot) ? -1 : 1)).at(-1) ??
        null,
    });
  };
  expect(await broken(nodeModule('right', { ...disks, save }))).toEqual([
    undefined,
    'restart-remembers',
  ]);
});

test('correct nodes break no rule there', async () => {
  expect(await broken(nodeModule('right'))).toEqual([undefined, undefined]);
});
