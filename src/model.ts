/**
 * The `paxcheck/model` entry point: the rules of acceptors, leaders and learners, the properties,
 * and the mutant catalogue. Start with `synod`.
 */
export * from '../model/acceptor.js';
export * from '../model/guard.js';
export * from '../model/history.js';
export * from '../model/leader.js';
export * from '../model/learner.js';
export * from '../model/lease/lease.js';
export * from '../model/lease/mutants.js';
export * from '../model/log.js';
export * from '../model/mutants/mutant.js';
export * from '../model/mutants/mutants.js';
export * from '../model/names.js';
export { linearizable } from '../model/nodes/linearizable.js';
export type {
  HistoryInvoke,
  HistoryReturn,
  HistoryState,
  LinearizabilityCheck,
  SequentialSpecification,
} from '../model/nodes/linearizable.js';
export { nodeProtocol } from '../model/nodes/node-protocol.js';
export type * from '../model/nodes/types.js';
export * from '../model/properties/invariants.js';
export * from '../model/properties/properties.js';
export * from '../model/protocol.js';
export * from '../model/quorum.js';
export * from '../model/register.js';
export * from '../model/refinement/consensus.js';
export * from '../model/refinement/refinement.js';
export * from '../model/refinement/voting.js';
export * from '../model/replica/mutants.js';
export * from '../model/replica/replica.js';
export * from '../model/rules/acceptor-rules.js';
export * from '../model/rules/cluster-rules.js';
export * from '../model/rules/rules.js';
export * from '../model/slots.js';
export * from '../model/synod.js';
export * from '../model/types.js';
export { wholeCluster } from '../model/whole-log/cluster.js';
export type { WholeAction, WholeBounds, WholeState } from '../model/whole-log/cluster.js';
export * from './deprecated-model.js';
