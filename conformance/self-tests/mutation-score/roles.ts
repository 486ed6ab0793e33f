/** Computes the mutation score of the leader, learner and cluster suites. */
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { driveClusterModule, driveRoleModule } from '../../../src/drive/drive.js';
import type { ClusterReport, RoleReport } from '../../../src/drive/drive.js';
import type { ExpectedOutcome, Score, SuiteName } from './mutation-score.js';
import { titleOf } from './mutation-score.js';
import { NODE_BUGS, nodeModule } from '../../subjects/node.js';
import type { NodeBug } from '../../subjects/node.js';
import type { RaftBug } from '../../subjects/nodes/raft.js';
import { RAFT_NODES, raftModule } from '../../subjects/nodes/raft.js';
import { NODE_VARIANTS } from '../../subjects/node-habits.js';
import {
  UNDETECTABLE_MUTANTS,
  ROLE_VARIANTS,
  detectableMutantIds,
  mutantLeader,
  mutantLearner,
} from '../../subjects/roles.js';
import { UNSAFE_STATEFUL_LEADERS } from '../../subjects/remembering.js';
import { UNSAFE_LEADER_VARIANTS } from '../../subjects/leader-habits.js';
import { LOG_SUBJECTS } from '../../subjects/logs/logs.js';
import { UNSAFE_LEARNER_VARIANTS } from '../../subjects/learner-habits.js';
import type { RegisterLeaderBug } from '../../subjects/registers/leader.js';
import { registerLeader } from '../../subjects/registers/leader.js';
import type { RegisterBug, RegisterVariantId } from '../../subjects/registers/node.js';
import { registerModule } from '../../subjects/registers/node.js';
import {
  REGISTER_LEADERS,
  REGISTER_NODES,
  REGISTER_VARIANTS,
} from '../../subjects/registers/registers.js';
import type { RoleName } from '../../../src/drive/leader-learner/scenario/subject.js';
import type { NodeModule } from '../../../src/drive/adapter/module/node.js';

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

/** The description and expected outcome of each node bug. */
const NODE_EXPECTATIONS: Readonly<
  Record<NodeBug, readonly [title: string, expected: ExpectedOutcome]>
> = {
  right: ['a correct node', 'legitimate'],
  'forgets-promise': ['does not persist its promise', 'unsafe'],
  'counts-twice': ['counts a duplicated vote twice', 'unsafe'],
  'own-value': ['proposes its own value, ignoring the reported votes', 'unsafe'],
  overwrites: ['a vote does not raise the promise, so a lower vote can overwrite it', 'unsafe'],
  minority: ['decides with one vote fewer than a majority', 'unsafe'],
  half: ['treats half of the nodes as a quorum', 'unsafe'],
  'never-retries': ['never retries', 'wrong'],
  invents: ['decides a value that no client requested', 'unsafe'],
  'shares-ballots': ['two leaders may use the same ballot', 'unsafe'],
  'reuses-ballot': ['does not persist the ballot that it started', 'unsafe'],
  'keeps-votes': ['counts votes from different ballots together', 'unsafe'],
  'keeps-ballot': [
    "does not update its vote's ballot when it votes for the same value again",
    'unsafe',
  ],
  'promise-of-vote': ["resets its promise to its last vote's ballot on restart", 'unsafe'],
  'drops-empty': ['treats a vote for an empty value as no vote', 'unsafe'],
  'keeps-promises': ['counts promises for its earlier ballots', 'unsafe'],
  'nack-as-promise': ['counts a nack as a promise without a vote', 'unsafe'],
  'late-promise': ['counts a late promise for an earlier ballot', 'unsafe'],
  'ballots-as-text': ['compares the ballots of reported votes as text', 'unsafe'],
  'stores-as-text': ['sorts its stored votes as text, and recovers the wrong one', 'unsafe'],
};

export function clusterEntries(): SuiteEntry[] {
  const entry = (
    id: string,
    title: string,
    expected: ExpectedOutcome,
    module: () => NodeModule,
  ): SuiteEntry => {
    const heading = { suite: 'cluster' as const, id, title, expected };
    return {
      ...heading,
      score: async () => scoreOfCluster(heading, await driveClusterModule(module(), id)),
    };
  };
  return [
    ...NODE_BUGS.map((bug) => entry(bug, ...NODE_EXPECTATIONS[bug], () => nodeModule(bug))),
    ...Object.entries({ ...REGISTER_NODES, ...REGISTER_VARIANTS }).map(([id, title]) =>
      entry(
        `register-${id}`,
        title,
        id === 'right' || id in REGISTER_VARIANTS ? 'legitimate' : 'unsafe',
        () => registerModule(id as RegisterBug | RegisterVariantId),
      ),
    ),
    ...Object.entries(RAFT_NODES).map(([id, title]) =>
      entry(`raft-${id}`, title, id === 'right' ? 'legitimate' : 'unsafe', () =>
        raftModule(id as RaftBug),
      ),
    ),
    ...NODE_VARIANTS.map(({ id, title, difference, module }) =>
      entry(id, titleOf(title, difference), 'legitimate', module),
    ),
  ];
}

function scoreOfCluster(heading: ScoreHeading, { verdict, findings }: ClusterReport): Score {
  const expectedVerdict = { unsafe: 'unsafe', wrong: 'deviates', legitimate: 'conforms' }[
    heading.expected as 'unsafe' | 'wrong' | 'legitimate'
  ];
  return {
    ...heading,
    verdict,
    nondeterministic: findings.some(({ differs }) => differs !== undefined),
    sequence: findings[0]?.actions.length ?? null,
    cluster: null,
    byMachine: false,
    asExpected: verdict === expectedVerdict,
  };
}
