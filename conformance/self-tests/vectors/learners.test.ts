import { describe, expect, it } from 'vitest';
import { majorities } from '../../../model/quorum.js';
import { sampleOf } from '../../../src/testing/sample.js';
import { canBeCast, deliveries } from '../../../src/vectors/cases/learner-deliveries.js';
import { UNSAFE_LEARNER_VARIANTS } from '../../subjects/learner-habits.js';
import { LOG_SUBJECTS } from '../../subjects/logs/logs.js';
import { modelLearner } from '../../subjects/model-learner.js';
import { ROLE_VARIANTS, detectableMutantIds, mutantLearner } from '../../subjects/roles.js';
import { type Adapter, type Message, type Summary, run } from '../../vectors/typescript/runner.js';
import { runModule, startModule } from './module-adapter.js';
import { loadShipped } from './shipped-files.js';

const SIZES = process.env.PAXCHECK_SLOW ? [3, 4, 5] : [3];

/** With three acceptors, a majority of two or more acceptors is a real quorum. */
const isCorrectWith = (id: string, size: number): boolean => id === 'of-those-heard' && size === 3;

const rulesOf = ({ failures }: Summary): string[] => [...new Set(failures.map(({ rule }) => rule))];

const multiSubjects = (expected: string) =>
  LOG_SUBJECTS.learner.filter((subject) => subject.expected === expected);

describe.each(SIZES)('the learner vectors for %i acceptors', (size) => {
  const [single, multi] = [loadShipped(`learner-${size}`), loadShipped(`multi-learner-${size}`)];
  const unsafe = [
    ...[
      ...detectableMutantIds('learner').map((id) => ({ id, module: () => mutantLearner(id) })),
      ...UNSAFE_LEARNER_VARIANTS.filter(({ id }) => !isCorrectWith(id, size)),
    ].map((subject) => ({ ...subject, file: single })),
    ...multiSubjects('unsafe').map((subject) => ({ ...subject, file: multi })),
  ];
  const correct = [
    ...ROLE_VARIANTS.filter(({ role }) => role === 'learner').map((subject) => ({
      ...subject,
      file: single,
    })),
    ...multiSubjects('legitimate').map((subject) => ({ ...subject, file: multi })),
  ];

  it.each(sampleOf(1, unsafe))('fail the unsafe learner $id', async ({ file, module }) => {
    expect(rulesOf(await runModule(file, module()))).toContain('decision-has-quorum');
  });

  it.each(sampleOf(1, correct))('pass the correct learner $id', async ({ file, module }) => {
    expect(await runModule(file, module())).toMatchObject({ failures: [], ended: 0 });
  });

  it('fail a learner that never decides, in every progress group', async () => {
    for (const file of [single, multi]) {
      const summary = await run(file, () => () => [], ['restart', 'wide-ballots', 'any-strings']);
      expect(rulesOf(summary)).toEqual(['progress']);
      expect(summary.failures).toHaveLength(file.groups.filter(({ progress }) => progress).length);
    }
  });

  it('pass a learner that needs every vote twice', async () => {
    const start = async (init: Message): Promise<Adapter> => {
      const learner = await startModule(modelLearner(), init);
      const received = new Set<string>();
      return (input) => {
        if (received.has(JSON.stringify(input))) return learner(input);
        received.add(JSON.stringify(input));
        return [];
      };
    };
    expect(await run(single, start)).toMatchObject({ failures: [], ended: 0 });
  });

  it('fail a learner that takes the empty value for no value', async () => {
    const start = async (init: Message): Promise<Adapter> => {
      const learner = await startModule(modelLearner(), init);
      return async (input) => (await learner(input)).filter(({ value }) => value !== '');
    };
    const { failures } = await run(single, start, ['any-strings']);
    expect(failures.map(({ id }) => id)).toEqual([`${single.id}/decides-EMPTY+any-strings`]);
  });
});

describe('the enumeration of deliveries', () => {
  const vote = (acceptor: number, ballot: number, value: string) =>
    ({ kind: 'accepted', acceptor, vote: { ballot, value } }) as const;

  it('allows another value only if a quorum can have missed the earlier votes', () => {
    const votes = [vote(0, 1, 'x'), vote(1, 1, 'x'), vote(2, 2, 'y')];
    expect([3, 4, 5].map((size) => canBeCast(votes, majorities(size)))).toEqual([
      false,
      false,
      true,
    ]);
  });

  it('allows one value per ballot', () => {
    expect(canBeCast([vote(0, 1, 'x'), vote(1, 1, 'y')], majorities(5))).toBe(false);
  });

  it('finds ten deliveries of two votes', () => {
    // The second vote is from the same or another acceptor. It is equal to the first, or it is in a
    // lower or higher ballot with the same or another value: 2 * (1 + 2 * 2).
    const bounds = { acceptors: 3, length: 2, ballots: 3, repeatsAcceptors: true };
    expect(deliveries({ ...bounds, slots: [undefined] })).toHaveLength(10);
  });
});
