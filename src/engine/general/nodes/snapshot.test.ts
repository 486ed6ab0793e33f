import { expect, it } from 'vitest';
import { isUnchanged, snapshotOf } from './snapshot.js';

interface Sample {
  ballot?: number;
  votes: Record<string, number[]>[];
}

it.each<[string, (value: Sample) => unknown]>([
  ['a read', (value) => value.votes.slice()],
  ['writing the same number', (value) => (value.ballot = 1)],
  ['writing another number', (value) => (value.ballot = 2)],
  ['a deleted key', (value) => delete value.ballot],
  ['a deleted last key', (value) => delete value.votes[0]!.a],
  ['a moved key', (value) => delete value.ballot && (value.ballot = 1)],
  ['an added key', (value) => (value.votes[0]!.b = [])],
  ['a longer array', (value) => value.votes[0]!.a!.push(3)],
  ['a shorter array', (value) => value.votes.pop()],
  ['an emptied array', (value) => value.votes[0]!.a!.splice(0)],
  ['a reordered array', (value) => value.votes[0]!.a!.reverse()],
])('agrees with a comparison of JSON after %s', (_, use) => {
  const value: Sample = { ballot: 1, votes: [{ a: [1, 2] }] };
  const text = JSON.stringify(value);
  const snapshot = snapshotOf(value);
  use(value);
  expect(isUnchanged(snapshot)).toBe(JSON.stringify(value) === text);
});
