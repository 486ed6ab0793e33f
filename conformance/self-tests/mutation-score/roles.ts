/** Computes the mutation score of the leader and learner suites. */

import { mutantNamed } from '../../../model/mutants/mutants.js';
import { driveRoleModule, type RoleReport } from '../../../src/drive/drive.js';
import type { RoleName } from '../../../src/drive/leader-learner/scenario/subject.js';
import { UNSAFE_LEADER_VARIANTS } from '../../subjects/leader-habits.js';
import { UNSAFE_LEARNER_VARIANTS } from '../../subjects/learner-habits.js';
import { LOG_SUBJECTS } from '../../subjects/logs/logs.js';
import { type RegisterLeaderBug, registerLeader } from '../../subjects/registers/leader.js';
import { REGISTER_LEADERS } from '../../subjects/registers/registers.js';
import { UNSAFE_STATEFUL_LEADERS } from '../../subjects/remembering.js';
import {
  UNDETECTABLE_MUTANTS,
  ROLE_VARIANTS,
  detectableMutantIds,
  mutantLeader,
  mutantLearner,
} from '../../subjects/roles.js';
import { type ExpectedOutcome, type Score, type SuiteName, titleOf } from './mutation-score.js';

export interface SuiteEntry {
  readonly suite: SuiteName;
  readonly id: string;
  readonly title: string;
  readonly expected: ExpectedOutcome;
  readonly score: () => Promise<Score>;
}

type ScoreHeading = Pick<Score, 'suite' | 'id' | 'title' | 'expected'>;

/**
 * Returns the implementations of a role: the mutants, then the undetectable mutants, then the
 * legitimate variants.
 */
export function roleEntries(role: RoleName): SuiteEntry[] {
  const module = role === 'leader' ? mutantLeader : mutantLearner;
  const entry = (
    id: string,
    title: string,
    expected: ExpectedOutcome,
    subject: () => Parameters<typeof driveRoleModule>[1],
  ): SuiteEntry => {
    const heading = { suite: role, id, title, expected };
    return {
      ...heading,
      score: async () => scoreOfRole(heading, await driveRoleModule(role, subject(), id)),
    };
  };
  return [
    ...detectableMutantIds(role).map((id) =>
      entry(id, mutantNamed(id)!.title, 'unsafe', () => module(id)),
    ),
    ...(role === 'leader'
      ? [...UNSAFE_STATEFUL_LEADERS, ...UNSAFE_LEADER_VARIANTS]
      : UNSAFE_LEARNER_VARIANTS
    ).map(({ id, title, module: createModule }) => entry(id, title, 'unsafe', createModule)),
    ...LOG_SUBJECTS[role].map(({ id, title, expected, module: createModule }) =>
      entry(id, title, expected, createModule),
    ),
    ...(role === 'leader' ? Object.entries(REGISTER_LEADERS) : []).map(([id, title]) =>
      entry(`register-${id}`, title, id === 'right' ? 'legitimate' : 'unsafe', () =>
        registerLeader(id as RegisterLeaderBug),
      ),
    ),
    ...Object.entries(UNDETECTABLE_MUTANTS[role]).map(([id, reason]) =>
      entry(id, `${mutantNamed(id)!.title}: ${reason}`, 'hidden', () => module(id)),
    ),
    ...ROLE_VARIANTS.filter((variant) => variant.role === role).map(
      ({ id, title, difference, module: createModule }) =>
        entry(id, titleOf(title, difference), 'legitimate', createModule),
    ),
  ];
}

function scoreOfRole(
  heading: ScoreHeading,
  { verdict, symptom, proof, consequence, nondeterministic, rules }: RoleReport,
): Score {
  const hasViolation = rules.some(({ result }) => result === 'broken');
  return {
    ...heading,
    verdict,
    nondeterministic: nondeterministic !== undefined,
    sequence: (proof ?? symptom)?.inputs.length ?? null,
    cluster: consequence?.actions ?? null,
    byMachine: false,
    asExpected:
      heading.expected === 'unsafe'
        ? verdict === 'unsafe'
        : verdict === 'conforms' && !hasViolation,
  };
}
