/** Edits a copy of the model as a reader would, and checks that plain `explore` notices. */

import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const clone = temporaryFolder();
const INVARIANTS = 'properties/invariants.ts';

beforeAll(() => {
  for (const name of ['model', 'src', 'spec', 'package.json', 'tsconfig.json'])
    cpSync(name, join(clone, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(clone, 'node_modules'), 'junction');
});

function violatedAfterEdit(file: string, from: string | RegExp, to: string) {
  const path = join(clone, 'model', file);
  const original = readFileSync(path, 'utf8');
  expect(original).toMatch(from);
  writeFileSync(path, original.replace(from, to));
  const { stdout } = runPaxcheck(['explore', '--json'], {
    cwd: clone,
    nodeArgs: ['--import', './src/cli/loader/register.mjs', 'src/cli/main.ts'],
  });
  writeFileSync(path, original);
  const { invariants } = JSON.parse(stdout) as { invariants: { name: string; holds: unknown }[] };
  return invariants.filter(({ holds }) => holds === false).map(({ name }) => name);
}

it('finds nothing after a harmless edit', () => {
  expect(violatedAfterEdit('acceptor.ts', 'ballot > state', 'ballot >= 1 + state')).toEqual([]);
});

it.each([
  ['acceptor.ts', 'ballot > state.promised', 'true', 'Agreement'],
  ['acceptor.ts', 'ballot >= state.promised', 'true', 'Agreement'],
  ['acceptor.ts', 'ballot >= state.promised', 'ballot > state.promised', 'CanChoose'],
  ['acceptor.ts', '...state, promised: ballot', '...state', 'Agreement'],
  ['acceptor.ts', '=> state.vote,', '=> null,', 'Agreement'],
  ['acceptor.ts', 'promised: vote.ballot, vote', '..._state, vote', 'Agreement'],
  ['acceptor.ts', '(state) => state,', '() => referenceParts.initial,', 'Agreement'],
  ['leader.ts', 'Math.max', 'Math.min', 'Agreement'],
  ['leader.ts', 'promise.ballot === ballot', 'promise.ballot <= ballot', 'Agreement'],
  ['leader.ts', 'earlierValue === value', 'true', 'Agreement'],
  ['leader.ts', '=> opened', '=> !opened', 'CanChoose'],
  [
    'leader.ts',
    'holds: (context) => isQuorum',
    'holds: (context) => true || isQuorum',
    'Agreement',
  ],
  [
    'learner.ts',
    '=> chosenValues(messages)',
    '=> messages.accepts.map((a) => a.value)',
    'Agreement',
  ],
  ['learner.ts', 'includesQuorum(', 'true || includesQuorum(', 'Agreement'],
  // New votes now count toward an old ballot. Choosing two values would take a fourth ballot.
  ['learner.ts', 'vote.ballot * MAX_VALUES + vote.value', 'vote.value', 'FreshBallotDecides'],
  ['quorum.ts', 'Math.floor(n / 2) + 1', 'Math.floor(n / 2)', 'Agreement'],
  [INVARIANTS, '.length <= 1', '.length < 1', 'Agreement'],
  [INVARIANTS, ' || cannotVoteAt(history, ballot)', '', 'SafeAt'],
])('notices in %s that "%s" became "%s", which violates %s', (file, from, to, property) => {
  expect(violatedAfterEdit(file, from, to)).toContain(property);
});

it.each([
  [INVARIANTS, 'TypeOK'],
  [INVARIANTS, 'QuorumsIntersect'],
  [INVARIANTS, 'PromiseKept'],
  [INVARIANTS, 'PromiseReportsHighestVote'],
  [INVARIANTS, 'OneVotePerBallot'],
  [INVARIANTS, 'OneValuePerBallot'],
  [INVARIANTS, 'VoteHasProposal'],
  [INVARIANTS, 'VotesSafe'],
  [INVARIANTS, 'DecidedIsChosen'],
  [INVARIANTS, 'Validity'],
  ['properties/possibility.ts', 'CanChoose'],
  ['properties/possibility.ts', 'FreshBallotDecides'],
])('evaluates the definition in %s of %s', (file, name) => {
  const definition = new RegExp(`name: '${name}',.*?holds: .*?=>`, 's');
  expect(violatedAfterEdit(file, definition, '$& false &&')).toEqual([name]);
});
