import { expect, it } from 'vitest';
import { RELEASE_NAMES, releaseOf, selectorsOf } from './releases.js';

const undoneLibrariesOf = (word: string): string[] =>
  RELEASE_NAMES.filter((name) => selectorsOf(name).includes(word)).flatMap(
    (name) => releaseOf(name).undoneFix?.library ?? [],
  );

it.each(['omnipaxos', 'tikv-raft'])(
  'selects the ten undone fixes of %s with one word',
  (library) => {
    expect(undoneLibrariesOf(`undo-${library}`)).toEqual(Array(10).fill(library));
    expect(undoneLibrariesOf(library)).toEqual([]);
  },
);
