/** Describes the model of replicas that execute a replicated log, for the reports. */

import type { Protocol, ProtocolStep } from '../../../../model/protocol.js';
import type { ReplicaMutant } from '../../../../model/replica/mutants.js';
import type { ReplicaAction, Replicas } from '../../../../model/replica/replica.js';
import { plural } from '../../../base/base.js';
import { numberLines } from '../../text/lines.js';
import { fieldLines, modelName, mutantLines } from '../layout.js';
import type { GeneralModel } from './general-model.js';

function describeStep({ action, next }: ProtocolStep<Replicas, ReplicaAction>): string {
  if (action.kind === 'choose') return `a value is chosen in slot ${action.slot}`;
  const { machine, snapshot } = next.nodes[action.node]!;
  const node = `n${action.node + 1}`;
  const state = `executed: ${machine.effects.join(', ') || 'nothing'}; next slot: ${machine.next}`;
  switch (action.kind) {
    case 'learn':
      return `${node} learns the decision of slot ${action.slot}`;
    case 'execute':
      return `${node} executes slot ${action.slot} (${state})`;
    case 'snapshot':
      return `${node} takes a snapshot and trims the slots below ${snapshot.next} (${state})`;
    case 'restart':
      return `${node} crashes and restarts (${state})`;
    case 'install':
      return `${node} installs the snapshot of n${action.from + 1} (${state})`;
  }
}

export function replicaModel(
  protocol: Protocol<Replicas, ReplicaAction>,
  bounds: { readonly nodes: number; readonly slots: number },
  mutant: ReplicaMutant | undefined,
): GeneralModel<Replicas, ReplicaAction> {
  const boundsText = `${plural(bounds.nodes, 'node')}, ${plural(bounds.slots, 'slot')}`;
  return {
    protocol,
    name: modelName(mutant),
    boundsText,
    setupLines: [...fieldLines('Bounds', boundsText), ...mutantLines(mutant)],
    identityJson: { protocol: 'execution', bounds, mutant: mutant?.id },
    safeText: 'slots are executed in order within these bounds',
    describeViolation: () => ({
      headline: 'a node skips or repeats a slot',
      sentence: 'Each node executes each slot once, in slot order.',
    }),
    counterexampleLines: ({ transitions }) => numberLines(transitions.map(describeStep)),
    counterexampleJson: ({ transitions }) => ({ steps: transitions.map(describeStep) }),
  };
}
