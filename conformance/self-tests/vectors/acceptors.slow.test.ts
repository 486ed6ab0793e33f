/** Measures the shipped acceptor vectors against every faulty and correct acceptor in the project. */

import { describe, expect, test } from 'vitest';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import type { AcceptorModule } from '../../../src/drive/adapter/module/module.js';
import { groupCommit } from '../../subjects/group-commit.js';
import {
  CORRECT_LOG_BEHAVIOURS,
  FAULTY_LOG_BEHAVIOURS,
  logAcceptorThat,
} from '../../subjects/logs/acceptor.js';
import { acceptorPerSlot, logMutantAcceptor } from '../../subjects/logs/model-acceptor.js';
import { mutantModule } from '../../subjects/mutant.js';
import { shortJournal } from '../../subjects/occasional.js';
import { PERMANENT_REFUSALS, TEMPORARY_REFUSALS, refusing } from '../../subjects/refusing.js';
import * as blogPostAcceptor from '../../subjects/seed.js';
import type { Failure, VectorFile } from '../../vectors/typescript/runner.js';
import { acceptorEntries } from '../mutation-score/mutation-score.js';
import { runModule } from './module-adapter.js';
import { loadShipped } from './shipped-files.js';

type Subject = { readonly id: string; readonly module: () => AcceptorModule };

const singleDecree = loadShipped('acceptor');
const multi = loadShipped('multi-acceptor');

const withGroups = (file: VectorFile, progress: boolean): VectorFile => ({
  ...file,
  groups: file.groups.filter((group) => group.progress === progress),
});

/** Runs the groups other than the progress groups, small ones first, until a case fails. */
async function firstViolation(
  file: VectorFile,
  module: AcceptorModule,
): Promise<Failure | undefined> {
  const groups = withGroups(file, false).groups.sort((a, b) => a.cases.length - b.cases.length);
  for (const group of groups) {
    const { failures } = await runModule({ ...file, groups: [group] }, module);
    if (failures.length > 0) return failures[0];
  }
  return undefined;
}

/** A malformed message would also fail, but would point to a fault in the adapter. */
async function expectViolation(file: VectorFile, module: AcceptorModule): Promise<void> {
  expect((await firstViolation(file, module))?.rule ?? 'no violation').toMatch(
    /^(promise|vote|decision)-/,
  );
}

async function expectPass(file: VectorFile, module: AcceptorModule): Promise<void> {
  const { failures, completed, ended } = await runModule(file, module);
  expect(failures.slice(0, 3)).toEqual([]);
  expect(completed / (completed + ended)).toBeGreaterThan(0.95);
}

const entries = acceptorEntries();
const entriesThatAre = (outcome: string): Subject[] =>
  entries.filter(({ expected }) => expected === outcome);

const UNSAFE: readonly Subject[] = [
  ...entriesThatAre('unsafe'),
  { id: 'A25', module: () => mutantModule('A25') },
  { id: 'the blog post', module: () => blogPostAcceptor },
  { id: 'late group commit', module: () => groupCommit('when written') },
  { id: 'journal of 20 requests', module: () => shortJournal(20) },
];
const CORRECT = entriesThatAre('legitimate');

const logMutantsThatAre = (role: string): Subject[] =>
  LOG_MUTANTS.filter((mutant) => mutant.role === role).map((mutant) => ({
    id: mutant.id,
    module: () => logMutantAcceptor(mutant),
  }));

describe('single-decree acceptor vectors', () => {
  test.each(UNSAFE)('fail the unsafe acceptor $id', ({ module }) =>
    expectViolation(singleDecree, module()),
  );
  test.each(CORRECT)('pass the correct acceptor $id', ({ module }) =>
    expectPass(singleDecree, module()),
  );
});

describe('Multi-Paxos acceptor vectors', () => {
  test.each(logMutantsThatAre('acceptor'))('fail mutant $id', ({ module }) =>
    expectViolation(multi, module()),
  );
  test.each(FAULTY_LOG_BEHAVIOURS)('fail an acceptor that %s', (behaviour) =>
    expectViolation(multi, logAcceptorThat(behaviour)),
  );
  test.each(UNSAFE)('fail the unsafe acceptor $id in each slot', ({ module }) =>
    expectViolation(multi, acceptorPerSlot(module())),
  );
  test.each(logMutantsThatAre('legitimate'))('pass variant $id', ({ module }) =>
    expectPass(multi, module()),
  );
  test.each([...CORRECT_LOG_BEHAVIOURS, 'acknowledges what is decided in any ballot' as const])(
    'pass an acceptor that %s',
    (behaviour) => expectPass(multi, logAcceptorThat(behaviour)),
  );
  test.each(CORRECT)('pass the correct acceptor $id in each slot', ({ module }) =>
    expectPass(multi, acceptorPerSlot(module())),
  );
});

describe.each([
  { file: singleDecree, reference: () => mutantModule('H9'), adapt: (m: AcceptorModule) => m },
  { file: multi, reference: () => logAcceptorThat('trims at once'), adapt: acceptorPerSlot },
])('progress groups of $file.id', ({ file, reference, adapt }) => {
  const brokenRules = async (module: AcceptorModule): Promise<string[]> => {
    const { failures } = await runModule(withGroups(file, true), module);
    return [...new Set(failures.map(({ rule }) => rule))];
  };
  test.each(Object.entries(PERMANENT_REFUSALS))('fail refusing %s', async (_, policy) => {
    expect(await brokenRules(refusing(reference(), policy))).toEqual(['progress']);
  });
  test.each(['A23', 'A24'])('fail mutant %s', async (id) => {
    expect(await brokenRules(adapt(mutantModule(id)))).toEqual(['progress']);
  });
  test.each(Object.entries(TEMPORARY_REFUSALS))('pass refusing %s', async (_, policy) => {
    expect(await brokenRules(refusing(reference(), policy))).toEqual([]);
  });
});
