/** The correct and faulty implementations whose behaviour the routes must judge alike. */

import { DESIGN_VARIANTS } from '../../../../model/mutants/design-variants.js';
import { LOG_MUTANTS } from '../../../../model/mutants/log-mutants.js';
import { SHARED_BALLOT_VARIANTS } from '../../../../model/mutants/shared-ballots.js';
import type { NodeModule as RoleModule } from '../../../../src/drive/adapter/module/module.js';
import type { NodeModule } from '../../../../src/drive/adapter/module/node.js';
import {
  type NodeDesign,
  COLOCATED_BUGS,
  CORRECT_NODE_DESIGNS,
  colocatedNode,
} from '../../../subjects/colocated/node.js';
import { fastNode } from '../../../subjects/fast/node.js';
import {
  type FastLeaderOptions,
  fastLeader,
  fastLearner,
  majority,
} from '../../../subjects/fast/roles.js';
import { UNSAFE_LEADER_VARIANTS } from '../../../subjects/leader-habits.js';
import { UNSAFE_LEARNER_VARIANTS } from '../../../subjects/learner-habits.js';
import { logModule } from '../../../subjects/log-node.js';
import {
  CORRECT_LOG_BEHAVIOURS,
  FAULTY_LOG_BEHAVIOURS,
  logAcceptorThat,
} from '../../../subjects/logs/acceptor.js';
import { LOG_SUBJECTS } from '../../../subjects/logs/logs.js';
import { logMutantAcceptor } from '../../../subjects/logs/model-acceptor.js';
import { modelLeader } from '../../../subjects/model-leader.js';
import { NODE_VARIANTS } from '../../../subjects/node-habits.js';
import { NODE_BUGS, nodeModule } from '../../../subjects/node.js';
import { type RaftBug, RAFT_NODES, raftModule } from '../../../subjects/nodes/raft.js';
import { LEADER_BUGS, registerLeader } from '../../../subjects/registers/leader.js';
import {
  REGISTER_BUGS,
  REGISTER_VARIANT_IDS,
  registerModule,
} from '../../../subjects/registers/node.js';
import { UNSAFE_STATEFUL_LEADERS } from '../../../subjects/remembering.js';
import {
  ROLE_VARIANTS,
  detectableMutantIds,
  mutantLeader,
  mutantLearner,
} from '../../../subjects/roles.js';
import { acceptorEntries } from '../../mutation-score/mutation-score.js';
import { FRESH_LEADERS } from '../../vectors/fresh-leaders/fresh-leaders.js';
import { toModule } from '../../vectors/fresh-leaders/host.js';
import { Reminder } from './reminder.js';

export interface Subject<Module = RoleModule> {
  readonly id: string;
  readonly module: () => Module;
}

const subjectsOf = <Id extends string, Module>(
  prefix: string,
  ids: readonly Id[],
  createModule: (id: Id) => Module,
): Subject<Module>[] => ids.map((id) => ({ id: prefix + id, module: () => createModule(id) }));

export const ACCEPTORS: readonly Subject[] = [
  // A nondeterministic acceptor would not show the same behaviour to two routes.
  ...acceptorEntries().filter(({ expected }) => expected !== 'nondeterministic'),
  ...LOG_MUTANTS.filter(({ role }) => role === 'acceptor' || role === 'legitimate').map(
    (mutant) => ({ id: mutant.id, module: () => logMutantAcceptor(mutant) }),
  ),
  ...subjectsOf('', [...CORRECT_LOG_BEHAVIOURS, ...FAULTY_LOG_BEHAVIOURS], logAcceptorThat),
];

const FAST_LEADER_OPTIONS = [
  'prefersReportedValue',
  'waitsForAllPromises',
  'remembersEarlierVotes',
  'adoptsArbitraryValue',
  'adoptsLastReportedValue',
  'alwaysOpensFastBallot',
  'usesMajorityAsFastQuorum',
] satisfies (keyof FastLeaderOptions)[];

export const LEADERS: readonly Subject[] = [
  ...ROLE_VARIANTS.filter(({ role }) => role === 'leader'),
  ...subjectsOf('', detectableMutantIds('leader'), mutantLeader),
  ...DESIGN_VARIANTS.flatMap(({ id, leader }) =>
    leader === undefined || SHARED_BALLOT_VARIANTS.some((variant) => variant.id === id)
      ? []
      : [{ id, module: () => modelLeader({ leader }) }],
  ),
  { id: 'Reminder', module: () => toModule(Reminder) },
  ...UNSAFE_LEADER_VARIANTS,
  ...UNSAFE_STATEFUL_LEADERS,
  ...FRESH_LEADERS.map(({ name, createModule }) => ({ id: name, module: createModule })),
  ...LOG_SUBJECTS.leader,
  ...subjectsOf('register-', LEADER_BUGS, registerLeader),
  ...subjectsOf('fast-', FAST_LEADER_OPTIONS, (option) =>
    fastLeader({ opensFastBallots: true, [option]: true }),
  ),
];

const COLOCATED_DESIGNS: Readonly<Record<string, NodeDesign>> = {
  ...CORRECT_NODE_DESIGNS,
  ...Object.fromEntries(
    (Object.keys(COLOCATED_BUGS) as (keyof typeof COLOCATED_BUGS)[]).map((bug) => [bug, { bug }]),
  ),
};

/** `drive` tests these nodes as leaders. The leader vectors do not apply to them. */
export const COLOCATED_NODES: readonly Subject[] = [false, true].flatMap((isMultiPaxos) =>
  subjectsOf(
    isMultiPaxos ? 'colocated-multi-' : 'colocated-',
    Object.keys(COLOCATED_DESIGNS),
    (id) => colocatedNode({ ...COLOCATED_DESIGNS[id], isMultiPaxos }),
  ),
);

export const LEARNERS: readonly Subject[] = [
  ...ROLE_VARIANTS.filter(({ role }) => role === 'learner'),
  ...subjectsOf('', detectableMutantIds('learner'), mutantLearner),
  ...UNSAFE_LEARNER_VARIANTS,
  ...LOG_SUBJECTS.learner,
  {
    id: 'fast',
    module: () => fastLearner((isFast, count, fastSize) => (isFast ? fastSize : majority(count))),
  },
  { id: 'fast-majority', module: () => fastLearner((_, count) => majority(count)) },
];

export const CLUSTER_NODES: readonly Subject<NodeModule>[] = [
  ...subjectsOf('', NODE_BUGS, nodeModule),
  ...NODE_VARIANTS,
  { id: 'multi', module: logModule },
  ...subjectsOf('register-', [...REGISTER_BUGS, ...REGISTER_VARIANT_IDS], registerModule),
  ...subjectsOf('fast-', ['right', 'F1', 'F2', 'F3'], fastNode),
  ...subjectsOf('raft-', Object.keys(RAFT_NODES) as RaftBug[], raftModule),
];
