/** Attaches the steps that the student can take to the nodes and messages of a scene. */
import type { Names } from '../../../model/types.js';
import type { ActionChoice, ActorChoices } from '../run/choices.js';
import type { Delivery, RunAction } from '../run/run-action.js';
import { formatRequest, isSameRunAction } from '../run/run-action.js';
import type { Request } from './paxos-messages.js';
import type { Scene, SceneAction, SceneMessage } from './scene.js';

const isRequest = (message: SceneMessage): message is Request => 'acceptor' in message;

const deliveryOf = ({ acceptor, ballot, value }: Request): Delivery =>
  value === null
    ? { kind: 'promise', acceptor, ballot }
    : { kind: 'vote', acceptor, ballot, value };

function labelOf({ action, label }: ActionChoice, names: Names): string {
  if (action.kind === 'crash') return 'Restart';
  if (action.kind === 'prepare' || action.kind === 'accept') return `Send ${label}`;
  return action.kind === 'promise' || action.kind === 'vote'
    ? `Receive a copy of ${formatRequest(action, names)}`
    : label;
}

export function withActions(
  { groups, messages }: Scene,
  choiceGroups: readonly ActorChoices[],
  names: Names,
  takeStep: (action: RunAction) => void,
): Scene {
  const taking = (label: string, ...actions: RunAction[]): SceneAction => ({
    label,
    perform: () => actions.forEach((action) => takeStep(action)),
  });
  const actionsOfRequest = (request: Request): SceneAction[] => {
    const delivery = deliveryOf(request);
    return request.status === 'in flight'
      ? [
          taking('Deliver', delivery),
          taking('Drop', { kind: 'lose', delivery }),
          taking('Duplicate: deliver twice', delivery, delivery),
        ]
      : [taking('Deliver a copy', delivery)];
  };
  const shownDeliveries = messages.filter(isRequest).map(deliveryOf);
  const actionsOfNode = (id: string): SceneAction[] =>
    choiceGroups
      .filter(({ actor }) => actor === id)
      .flatMap(({ choices }) => choices)
      .filter(({ kind }) => kind !== 'blocked')
      .filter(({ action }) => !shownDeliveries.some((shown) => isSameRunAction(shown, action)))
      .map((choice) => taking(labelOf(choice, names), choice.action));
  return {
    groups: groups.map((group) => ({
      ...group,
      nodes: group.nodes.map((node) => ({ ...node, actions: actionsOfNode(node.id) })),
    })),
    messages: messages.map((message) =>
      isRequest(message) ? { ...message, actions: actionsOfRequest(message) } : message,
    ),
  };
}
