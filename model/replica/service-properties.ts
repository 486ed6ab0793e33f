/** The properties of the model in service.ts. Each invariant applies the guard of one rule. */

import { allows } from '../guard.js';
import type { ProtocolProperty } from '../protocol.js';
import { failedHasNoEffect, replyIsChosen, writeFollowsReply } from '../rules/client-rules.js';
import {
  type RequestId,
  batchIsWhole,
  executedOnce,
  sameCommands,
} from '../rules/command-rules.js';
import { snapshotIsChosen } from '../rules/log-rules.js';
import type { Batch, Service, ServiceAction, ServiceMachine } from './service-state.js';

type ServiceProperty = ProtocolProperty<Service, ServiceAction>;

function chosenBatch({ log }: Service, slot: number): Batch {
  const proposal = log[slot - 1];
  return proposal?.isChosen === true ? proposal.batch : [];
}

/** Returns the first slot in which the state executed the request, or undefined. */
function slotOfEffect(history: ServiceMachine['history'], request: RequestId): number | undefined {
  const index = history.findIndex((steps) =>
    steps.some((step) => step.isExecuted && step.request === request),
  );
  return index < 0 ? undefined : index + 1;
}

/** Returns an invariant about the step in which a replica applies a slot. */
const onApply = (
  name: string,
  holds: (
    before: Service,
    steps: ServiceMachine['history'][0],
    slot: number,
    node: number,
  ) => boolean,
): ServiceProperty => ({
  name,
  kind: 'step',
  holds: (before, { action, next }) =>
    action.kind !== 'apply' ||
    holds(before, next.nodes[action.node]!.machine.history.at(-1)!, action.slot, action.node),
});

export const SERVICE_INVARIANTS = {
  'executed-once': onApply('ExecutedOnce', ({ nodes }, steps, _slot, node) =>
    steps.every(
      ({ request, isExecuted }) =>
        !isExecuted ||
        allows(executedOnce, {
          request,
          executedIn: slotOfEffect(nodes[node]!.machine.history, request),
        }),
    ),
  ),
  'same-commands': onApply('SameCommands', ({ nodes }, steps, slot) =>
    nodes.every(({ machine }) =>
      steps.every((step, position) =>
        allows(sameCommands, { step, agreed: machine.history[slot - 1]?.[position] }),
      ),
    ),
  ),
  'batch-is-whole': onApply('BatchIsWhole', (before, steps, slot) =>
    allows(batchIsWhole, {
      omitted: chosenBatch(before, slot).filter(
        (id) => !steps.some(({ request }) => request === id),
      ),
    }),
  ),
  'reply-is-chosen': {
    name: 'ReplyIsChosen',
    kind: 'step',
    holds: (before, { action }) =>
      action.kind !== 'reply' ||
      allows(replyIsChosen, { request: action.request, chosen: chosenBatch(before, action.slot) }),
  },
  'failed-has-no-effect': {
    name: 'FailedHasNoEffect',
    kind: 'state',
    holds: ({ replies, nodes }) =>
      replies.every((reply, index) =>
        allows(failedHasNoEffect, {
          hasEffect: nodes.some(
            ({ machine }) => slotOfEffect(machine.history, index + 1) !== undefined,
          ),
          // The model's one reply answers all copies of a request.
          attempts: 1,
          failedAttempts: reply === 'failed' ? 1 : 0,
        }),
      ),
  },
  'write-follows-reply': onApply('WriteFollowsReply', ({ follows }, steps, slot) =>
    steps.every(
      ({ request, isExecuted }) =>
        !isExecuted ||
        allows(writeFollowsReply, { slot, acknowledgedSlot: follows[Number(request) - 1]! }),
    ),
  ),
  'snapshot-is-chosen': {
    name: 'SnapshotIsChosen',
    kind: 'state',
    holds({ log, nodes }) {
      const index = log.findIndex((proposal) => proposal?.isChosen !== true);
      return nodes.every(({ snapshot }) =>
        allows(snapshotIsChosen, {
          lastCoveredSlot: snapshot.history.length,
          unchosenSlot: index < 0 ? undefined : index + 1,
        }),
      );
    },
  },
} as const satisfies Record<string, ServiceProperty>;

const CAN_SKIP_RETRY: ServiceProperty = {
  name: 'CanSkipRetry',
  kind: 'possibility',
  holds: ({ nodes }) =>
    nodes.every(({ machine }) => machine.history.flat().some(({ isExecuted }) => !isExecuted)),
};

export const serviceProperties = (slots: number): ServiceProperty[] => [
  ...Object.values(SERVICE_INVARIANTS),
  { name: 'CanAnswer', kind: 'possibility', holds: ({ replies }) => replies.includes('returned') },
  // A retry needs a second slot.
  ...(slots > 1 ? [CAN_SKIP_RETRY] : []),
];
