import { describe, expect, it } from 'vitest';
import type { NodeModule } from '../../../src/drive/adapter/module/module.js';
import { UNSAFE_LEADER_VARIANTS } from '../../subjects/leader-habits.js';
import { LOG_SUBJECTS } from '../../subjects/logs/logs.js';
import { modelLeader } from '../../subjects/model-leader.js';
import { UNSAFE_STATEFUL_LEADERS } from '../../subjects/remembering.js';
import { ROLE_VARIANTS, detectableMutantIds, mutantLeader } from '../../subjects/roles.js';
import {
  type Adapter,
  type Message,
  type VectorFile,
  run,
} from '../../vectors/typescript/runner.js';
import { FRESH_LEADERS } from './fresh-leaders/fresh-leaders.js';
import { loadLeaderFiles } from './leader-files.js';
import { BUGS, logLeaderModule } from './log-leader-designs.js';
import { abilitiesOf, runModule, startModule } from './module-adapter.js';
import { type Pacing, PACINGS } from './pacing.js';
import { loadShipped } from './shipped-files.js';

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

/** The single-decree bugs, which the Multi-Paxos files must find on their own. */
const LIFTED: Subject[] = [
  ...UNSAFE.filter(([, , files]) => files === SYNOD_FILES),
  ...FRESH_LEADERS.filter(({ isWrong, filePrefix }) => isWrong && filePrefix === 'leader').map(
    ({ name, createModule }) => [name, createModule] as const,
  ),
].map(([id, module]) => [id, module, MULTI_FILES]);

const CORRECT: Subject[] = [
  // The vectors have integer ballots, to which an adapter would translate the pairs.
  ...ROLE_VARIANTS.filter(({ role, id }) => role === 'leader' && id !== 'pairs').map(
    ({ id, module }): Subject => [id, module, SYNOD_FILES],
  ),
  ...logLeaders('legitimate'),
];

/** These bugs show only if a reply is duplicated or late. All but the first reuse a ballot. */
const UNMATCHED_REPLY_BUGS = ['doubting-first', 'P10', 'writes-once', 'filing', 'restless'];

/** These leaders need more than one promise from each member of a majority, which few cases give. */
const DEMANDING_LEADERS = ['flexible', 'doubting'];

/** Presents a single-decree leader as a Multi-Paxos leader that works only on slot 1. */
const liftedToFirstSlot =
  (adapter: Adapter): Adapter =>
  async (input) => {
    const { slot = 1, floor, votes, ...message } = (input.message ?? {}) as Message;
    if (slot !== 1 || floor !== undefined) return [];
    if (votes !== undefined)
      message.votes = (votes as Message[]).flatMap(({ slot, ...vote }) => (slot === 1 ? vote : []));
    const outputs = await adapter({ ...input, message });
    return outputs.map((output) => (output.kind === 'prepare' ? output : { ...output, slot: 1 }));
  };

/** Returns the first violated safety rule. It runs the smallest groups first, to save time. */
async function firstViolation(
  [, createModule, files]: Subject,
  {
    translate = (adapter) => adapter,
    assumptions = [],
  }: { translate?: Pacing; assumptions?: string[] } = {},
): Promise<string | undefined> {
  for (const file of files)
    for (const group of [...file.groups].sort((a, b) => a.cases.length - b.cases.length)) {
      const module = createModule();
      const { failures } = await run(
        { ...file, groups: [group] },
        async (init) => translate(await startModule(module, init), init),
        [...abilitiesOf(module, 'leader'), ...assumptions],
      );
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

  it.each(UNSAFE.filter(([id]) => !UNMATCHED_REPLY_BUGS.includes(id)))(
    'fail the unsafe leader %s, even if it declares matched replies',
    async (...subject) => {
      expect(await firstViolation(subject, { assumptions: ['matched-replies'] })).toBeDefined();
    },
  );

  it.each(LIFTED)('fail the unsafe leader %s in slot 1 of Multi-Paxos', async (...subject) => {
    expect(await firstViolation(subject, { translate: liftedToFirstSlot })).toBeDefined();
  });

  it('pass a correct single-decree leader in slot 1 of Multi-Paxos', async () => {
    const subject: Subject = ['reference', () => modelLeader(), MULTI_FILES];
    expect(await firstViolation(subject, { translate: liftedToFirstSlot })).toBeUndefined();
  });

  it.each(CORRECT)('pass the correct leader %s', async (id, module, files) => {
    for (const file of files) {
      const { failures, completed, ended } = await runModule(file, module());
      const needsAll = id === 'flexible' && file.id === 'leader-5';
      expect(failures.slice(0, 3).map((failure) => failure.id)).toEqual(
        needsAll ? ['leader-5/proposes-without-one'] : [],
      );
      const minimumShare = DEMANDING_LEADERS.includes(id) ? 0.1 : 0.6;
      expect(completed / (completed + ended)).toBeGreaterThan(minimumShare);
    }
  });
});

const freshLeaders = (isWrong: boolean): Subject[] =>
  FRESH_LEADERS.filter((leader) => leader.isWrong === isWrong).map(
    ({ name, createModule, filePrefix }) => [
      name,
      createModule,
      filePrefix === 'leader' ? SYNOD_FILES : MULTI_FILES,
    ],
  );

const LOG_FILES = [loadShipped('multi-leader-long'), ...MULTI_FILES];
const ALL_UNSAFE: Subject[] = [
  ...UNSAFE,
  ...freshLeaders(true),
  ...BUGS.map((bug): Subject => [
    bug,
    () => logLeaderModule({ skipsDecided: true }, bug),
    LOG_FILES,
  ]),
];

describe.each(Object.entries(PACINGS))('if a leader %s, the vectors', (pace, translate) => {
  // With both, only a request between the tick that elects it and its next timeout shows this bug.
  const subjects = ALL_UNSAFE.filter(
    ([id]) => pace !== 'does both' || id !== 'StragglersCountingAnswers',
  );
  it.each(subjects)('still fail %s', async (...subject) => {
    expect(await firstViolation(subject, { translate })).toBeDefined();
  });
});

it.each(freshLeaders(false))(
  'the vectors find no violation in %s at that pace',
  async (...subject) => {
    expect(await firstViolation(subject, { translate: PACINGS['does both'] })).toBeUndefined();
  },
);
