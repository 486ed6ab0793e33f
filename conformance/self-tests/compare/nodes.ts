/** The cluster nodes of the comparison: plain, behind the timers of production code, and mutated. */

import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { DESIGNS } from '../../subjects/designs/designs.js';
import { fastNode } from '../../subjects/fast/node.js';
import { logModule } from '../../subjects/log-node.js';
import { reconfiguringModule } from '../../subjects/log-reconfiguration.js';
import { modelNode } from '../../subjects/model-node.js';
import { NODE_VARIANTS } from '../../subjects/node-habits.js';
import { NODE_BUGS, nodeModule } from '../../subjects/node.js';
import { callingModule } from '../../subjects/nodes/calling.js';
import { type RaftBug, RAFT_NODES, raftModule } from '../../subjects/nodes/raft.js';
import { resumingModule } from '../../subjects/nodes/resuming.js';
import { reportingOnlyDecisions } from '../../subjects/nodes/test-cluster.js';
import { TIMER_HABITS } from '../../subjects/nodes/timer-habits.js';
import {
  registerModule,
  type RegisterBug,
  type RegisterVariantId,
} from '../../subjects/registers/node.js';
import { REGISTER_NODES, REGISTER_VARIANTS } from '../../subjects/registers/registers.js';
import { KNOWN_UNSAFE } from '../mutation-score/source/known-unsafe.js';
import type { MutatedSubject } from '../mutation-score/source/subjects.js';
import { observeNode } from './observe.js';
import type { PlantedBug, SearchSubject } from './subject.js';

interface PlantedNode {
  readonly name: string;
  readonly bug?: PlantedBug | undefined;
  readonly create: () => NodeModule | Promise<NodeModule>;
}

/** One round of the systematic search. Timers and mutants get none, to score the simulator. */
const SCHEDULES = 20;
/** Finding one of these bugs, or confirming its harm, takes a minute or more. */
const COSTLY_NODES = ['commands', 'instances first-vote', 'members pipelined first-vote'];
/** By default, one in so many mutants is searched. */
const MUTANT_STRIDE = 4;

const plant = <Name extends string>(
  family: string,
  names: readonly Name[],
  create: (name: Name) => NodeModule,
): PlantedNode[] =>
  names.map((name) => ({
    name: `${family} ${name}`,
    ...(name !== 'right' && { bug: name === 'never-retries' ? 'liveness' : 'safety' }),
    create: () => create(name),
  }));

export const TEXTBOOK_NODES: readonly PlantedNode[] = [
  ...plant('single-decree', NODE_BUGS, nodeModule),
  { name: 'Multi-Paxos right', create: () => logModule({ catchesUp: true }) },
  ...plant('Multi-Paxos', ['ignores-floor'], (bug) =>
    logModule({ bug, trimsOwnDecisions: true, trimInterval: 8 }),
  ),
  ...plant('Multi-Paxos', ['catches-up-as-leader', 'takes-half-for-majority'], (bug) =>
    logModule({ bug, catchesUp: true }),
  ),
  ...plant('register', Object.keys(REGISTER_NODES) as RegisterBug[], registerModule),
  ...plant('Raft', Object.keys(RAFT_NODES) as RaftBug[], raftModule),
  { name: 'Raft reads polled', create: () => raftModule('right', { reads: 'polled' }) },
  ...plant('Raft reads', ['local', 'polled-in-any-term'], (reads) =>
    raftModule('right', { reads }),
  ),
];

export const VARIANTS: readonly PlantedNode[] = [
  ...NODE_VARIANTS.map(({ id, module }) => ({ name: `variant ${id}`, create: module })),
  ...(Object.keys(REGISTER_VARIANTS) as RegisterVariantId[]).map((id) => ({
    name: `register ${id}`,
    create: () => registerModule(id),
  })),
];

const COMMAND_BUGS = [
  'changes-too-early',
  'keeps-phase-1',
  'counts-removed-votes',
  'snapshot-lacks-configuration',
] as const;
const CALLS = {
  calls: 'one by one',
  waitsFor: 'a majority',
  ownAcceptor: 'local',
  decides: 'one value',
} as const;

const OTHER_NODES: readonly PlantedNode[] = [
  ...plant('model', ['L2'], modelNode),
  ...plant('resumed ballot', ['right', 'forgets-proposal'], resumingModule),
  ...plant('Fast Paxos', ['right', 'F1', 'F2', 'F3'], fastNode),
  ...plant('commands', COMMAND_BUGS, reconfiguringModule),
  ...plant('whole-log Raft', ['right', 'truncates-on-append'], (bug) =>
    raftModule(bug, { profile: 'whole-log' }),
  ),
  ...plant('blocking calls, promise', ['not made', 'not saved'], (impliedPromise) =>
    callingModule({ ...CALLS, impliedPromise }),
  ),
  ...plant(
    'only decisions',
    ['keeps-votes', 'keeps-ballot', 'promise-of-vote', 'overwrites', 'nack-as-promise'],
    (bug) => reportingOnlyDecisions(nodeModule(bug)),
  ),
];

const subjectOf = (
  kind: string,
  { name, bug, create }: PlantedNode,
  schedules = 0,
): SearchSubject => ({
  group: `${bug ? 'faulty' : 'correct'} ${kind}`,
  name,
  bug,
  isOptional: COSTLY_NODES.some((start) => name.startsWith(start)),
  search: async (paxcheck, seed) => observeNode(paxcheck, await create(), bug, { seed, schedules }),
});

const PLAIN_SUBJECTS = [...TEXTBOOK_NODES, ...VARIANTS, ...OTHER_NODES, ...DESIGNS].map((node) =>
  subjectOf('nodes', node, SCHEDULES),
);

/** By default, the nodes take the habits in turn. */
const TIMER_SUBJECTS = TEXTBOOK_NODES.flatMap(({ name, bug, create }, nodeIndex) =>
  Object.entries(TIMER_HABITS).map(([habitName, habit], habitIndex, habits) => ({
    ...subjectOf('timers', {
      name: `${name} with ${habitName}`,
      bug,
      create: async () => habit(await create()),
    }),
    isOptional: nodeIndex % habits.length !== habitIndex,
  })),
);

const MUTANT_SUBJECTS = Object.entries(KNOWN_UNSAFE).flatMap(([node, { ids, mutantCount }]) => {
  let mutated: MutatedSubject<NodeModule> | undefined;
  async function load(id: string): Promise<NodeModule> {
    // Imported here, because the instrumenter takes seconds to load.
    const { mutateNode } = await import('../mutation-score/source/subjects.js');
    mutated ??= await mutateNode(node);
    if (mutated.mutants.length !== mutantCount)
      throw new Error(`The mutants of ${node} have changed, so known-unsafe.ts names wrong ones.`);
    return mutated.load(mutated.mutants.find((mutant) => mutant.id === id));
  }
  return ids.map((id, index) => ({
    ...subjectOf('mutants', {
      name: `${node} ${id}`,
      bug: 'safety',
      create: () => load(String(id)),
    }),
    isOptional: index % MUTANT_STRIDE !== 0,
  }));
});

export const NODES: readonly SearchSubject[] = [
  ...PLAIN_SUBJECTS,
  ...TIMER_SUBJECTS,
  ...MUTANT_SUBJECTS,
];
