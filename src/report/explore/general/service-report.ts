/** Describes the model of clients and commands, for the reports. */

import type { Protocol, ProtocolStep } from '../../../../model/protocol.js';
import type { ServiceMutant } from '../../../../model/replica/service-mutants.js';
import { SERVICE_INVARIANTS } from '../../../../model/replica/service-properties.js';
import type {
  Batch,
  Service,
  ServiceAction,
  ServiceMachine,
} from '../../../../model/replica/service-state.js';
import type { ServiceBounds } from '../../../../model/replica/service.js';
import { ruleNamed } from '../../../../model/rules/rules.js';
import { plural } from '../../../base/base.js';
import { replicaName, requestName, serviceTrace } from '../../../trace/from-service-run.js';
import { numberLines } from '../../text/lines.js';
import { fieldLines, modelName, mutantLines } from '../layout.js';
import type { GeneralModel } from './general-model.js';

type ServiceRule = keyof typeof SERVICE_INVARIANTS;

const HEADLINE_BY_RULE: Readonly<Record<ServiceRule, string>> = {
  'executed-once': 'a request takes effect twice',
  'same-commands': 'two replicas execute a slot differently',
  'batch-is-whole': 'a batch is executed in part',
  'reply-is-chosen': 'a client is answered before its request is chosen',
  'failed-has-no-effect': 'a failed request takes effect',
  'write-follows-reply': 'a request takes effect before one that was already answered',
  'snapshot-is-chosen': 'a snapshot covers a slot that is not chosen',
};

const listRequests = (requests: Batch, ifEmpty: string): string =>
  requests.map(requestName).join(', ') || ifEmpty;

const describeSnapshot = ({ history, table }: ServiceMachine): string =>
  `last slot: ${history.length || 'none'}; duplicate table: ${listRequests(table, 'empty')}`;

function describeStep({ action, next }: ProtocolStep<Service, ServiceAction>): string {
  switch (action.kind) {
    case 'propose': {
      const isRetry = (request: number): boolean =>
        next.log.filter((proposal) => proposal?.batch.includes(request)).length > 1;
      const remarkOn = (request: number): string => {
        if (isRetry(request)) return ' (a retry)';
        const acknowledgedSlot = next.follows[request - 1]!;
        return acknowledgedSlot > 0 ? ` (sent after the reply for slot ${acknowledgedSlot})` : '';
      };
      const commands = action.batch.map((request) => requestName(request) + remarkOn(request));
      return `the leader proposes ${commands.join(', ') || 'a no-op'} in slot ${action.slot}`;
    }
    case 'choose':
      return `a quorum votes, so slot ${action.slot} chooses ${listRequests(next.log[action.slot - 1]!.batch, 'the no-op')}`;
    case 'abandon':
      return `a new leader finds no vote in slot ${action.slot}`;
    case 'reply':
      return `the client is told that ${requestName(action.request)} is chosen in slot ${action.slot}`;
    case 'fail':
      return `the client is told that ${requestName(action.request)} failed`;
    default:
  }
  const { machine, snapshot } = next.nodes[action.node]!;
  const node = replicaName(action.node);
  switch (action.kind) {
    case 'apply': {
      const commands = machine.history
        .at(-1)!
        .map((step) => `${step.isExecuted ? 'executes' : 'skips'} ${requestName(step.request)}`);
      return `${node} applies slot ${action.slot}: ${commands.join(', then ') || 'no commands'}`;
    }
    case 'snapshot':
      return `${node} takes a snapshot (${describeSnapshot(snapshot)})`;
    case 'restart':
      return `${node} crashes and restarts (${describeSnapshot(snapshot)})`;
    case 'install':
      return `${node} installs the snapshot of ${replicaName(action.from)} (${describeSnapshot(snapshot)})`;
  }
}

export function serviceModel(
  protocol: Protocol<Service, ServiceAction>,
  bounds: ServiceBounds,
  mutant: ServiceMutant | undefined,
): GeneralModel<Service, ServiceAction> {
  const boundsText = [
    plural(bounds.nodes, 'node'),
    plural(bounds.slots, 'slot'),
    plural(bounds.requests, 'request'),
  ].join(', ');
  return {
    protocol,
    name: modelName(mutant),
    boundsText,
    setupLines: [...fieldLines('Bounds', boundsText), ...mutantLines(mutant)],
    identityJson: { protocol: 'commands', bounds, mutant: mutant?.id },
    safeText: 'requests take effect at most once and replies are true within these bounds',
    describeViolation(invariant) {
      const rule = (Object.keys(SERVICE_INVARIANTS) as ServiceRule[]).find(
        (id) => SERVICE_INVARIANTS[id].name === invariant,
      )!;
      return { headline: HEADLINE_BY_RULE[rule], sentence: ruleNamed(rule).sentence };
    },
    counterexampleLines: ({ transitions }) => numberLines(transitions.map(describeStep)),
    counterexampleJson: ({ transitions }) => ({ steps: transitions.map(describeStep) }),
    traceOf: ({ transitions }) => serviceTrace(protocol.initial, transitions),
  };
}
