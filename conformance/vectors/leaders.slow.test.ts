import { describe, expect, it } from 'vitest';
import type { NodeModule } from '../../src/drive/module/module.js';
import { UNSAFE_LEADER_VARIANTS } from '../subjects/leader-habits.js';
import { LOG_SUBJECTS } from '../subjects/logs/logs.js';
import { UNSAFE_STATEFUL_LEADERS } from '../subjects/remembering.js';
import { ROLE_VARIANTS, detectableMutantIds, mutantLeader } from '../subjects/roles.js';
import { loadLeaderFiles } from './testing/leader-files.js';
import { runModule } from './testing/module-adapter.js';
import type { VectorFile } from './typescript/runner.js';

type Subject = readonly [id: string, module: () => NodeModule, files: readonly VectorFile[]];

const SYNOD_FILES = loadLeaderFiles('leader');
const MULTI_FILES = loadLeaderFiles('multi-leader');

const logLeaders = (expected: string): Subject[] =>
  LOG_SUBJECTS.leader
    .filter((subject) => subject.expected === expected)
    .map(({ id, module }) => [id, module, MULTI_FILES]);

const UNSAFE: Subject[] = [
  ...detectableMutantIds('leader').map((id): Subject => [id, () => mutantLeader(id), SYNOD_FILES]),
  ...[...UNSAFE_LEADER_VARIANTS, ...UNSAFE_STATEFUL_LEADERS].map(({ id, module }): Subject => [
    id,
    module,
    SYNOD_FILES,
  ]),
  ...logLeaders('unsafe'),
];

const CORRECT: Subject[] = [
  // The vectors have integer ballots, to which an adapter would translate the pairs.
  ...ROLE_VARIANTS.filter(({ role, id }) => role === 'leader' && id !== 'pairs').map(
    ({ id, module }): Subject => [id, module, SYNOD_FILES],
  ),
  ...logLeaders('legitimate'),
];

/** These leaders need more than one promise from each member of a majority, which few cases give. */
const DEMANDING_LEADERS = ['flexible', 'doubting'];

/** Returns the first violated safety rule. It runs the smallest groups first, to save time. */
async function firstViolation([, module, files]: Subject): Promise<string | undefined> {
  for (const file of files)
    for (const group of [...file.groups].sort((a, b) => a.cases.length - b.cases.length)) {
      const { failures } = await runModule({ ...file, groups: [group] }, module());
      const violation = failures.find(({ rule }) => !['progress', 'message-format'].includes(rule));
      if (violation !== undefined) return violation.rule;
    }
  return undefined;
}

describe('the leader vectors', () => {
  it('let a leader repeat a chosen value in its last ballot', () => {
    for (const { outputs, ownBallots } of SYNOD_FILES)
      expect(Object.keys(outputs)).toContain(`accept($${ownBallots!.count}x)`);
    for (const { outputs, ownBallots } of MULTI_FILES)
      expect(Object.keys(outputs)).toContain(`accept($${ownBallots!.count}x@1)`);
  });

  it.each(UNSAFE)('fail the unsafe leader %s', async (...subject) => {
    expect(await firstViolation(subject)).toBeDefined();
  });

  it.each(CORRECT)('pass the correct leader %s', async (id, module, files) => {
    for (const file of files) {
      const { failures, completed, ended } = await runModule(file, module());
      expect(failures.slice(0, 3)).toEqual([]);
      const minimumShare = DEMANDING_LEADERS.includes(id) ? 0.1 : 0.6;
      expect(completed / (completed + ended)).toBeGreaterThan(minimumShare);
    }
  });
});
