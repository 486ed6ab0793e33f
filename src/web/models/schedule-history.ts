/** Follows the nodes and messages of a schedule from step to step. */
import { literalOf } from '../../../model/nodes/text.js';
import type {
  Envelope,
  NodeAction,
  RecordedStep,
  Schedule,
} from '../../report/schedule/schedule.js';
import { actingNode, nodeIds } from '../../report/schedule/schedule.js';
import type { TraceEvent } from '../../trace/wire/wire.js';

export interface NodeStatus {
  readonly state?: unknown;
  readonly lastEvent?: TraceEvent;
  readonly isDown?: boolean;
  /** The nodes that a partition separates from this one. */
  readonly cutOffFrom?: readonly string[];
}

/** The start of a run or one of its steps, with the cluster after it. */
export interface Moment {
  readonly action?: NodeAction;
  /** What the nodes did. The start has a record for each node. */
  readonly records: readonly RecordedStep[];
  readonly sent: readonly Envelope[];
  /** The number of the step that sent the action's message, if the recording has it. */
  readonly sentIn?: number | undefined;
  readonly nodes: ReadonlyMap<string, NodeStatus>;
  readonly lastEventNumber: number;
}

const keyOf = ({ from, to, message }: Envelope): string => literalOf([from, to, message]);

const sentBy = ({ node, out = [] }: RecordedStep): Envelope[] =>
  node === undefined ? [] : out.map(({ to, message }) => ({ from: node, to, message }));

/** Returns the start of the run, and then one moment for each action. */
export function historyOf({ nodes, actions, start = [], steps = [] }: Schedule): Moment[] {
  const ids = nodeIds(nodes);
  const history: Moment[] = [];
  /** For each message, the steps that sent its copies in flight, oldest first. */
  const inFlight = new Map<string, number[]>();
  const copiesOf = (envelope: Envelope): number[] => {
    const key = keyOf(envelope);
    if (!inFlight.has(key)) inFlight.set(key, []);
    return inFlight.get(key)!;
  };
  const takeMessage = (action: NodeAction): number | undefined => {
    if (!('message' in action)) return undefined;
    const copies = copiesOf(action);
    if (action.do !== 'duplicate') return copies.shift();
    copies.push(...copies.slice(0, 1));
    return copies[0];
  };
  const addMoment = (records: readonly RecordedStep[], action?: NodeAction): void => {
    const previous = history.at(-1);
    const sentIn = action && takeMessage(action);
    const sent = records.flatMap(sentBy);
    for (const envelope of sent) copiesOf(envelope).push(history.length);
    const events = records.flatMap((record) => record.events ?? []);
    const statusOf = (id: string): NodeStatus => {
      const state = records.find(({ node }) => node === id)?.state;
      const lastEvent = events.filter(({ event }) => event.at === id).at(-1)?.event;
      return {
        ...previous?.nodes.get(id),
        ...(action && faultsAfter(action, id, ids)),
        ...(state !== undefined && { state }),
        ...(lastEvent && { lastEvent }),
      };
    };
    history.push({
      ...(action && { action }),
      records,
      sent,
      sentIn,
      nodes: new Map(ids.map((id) => [id, statusOf(id)])),
      lastEventNumber: events.at(-1)?.number ?? previous?.lastEventNumber ?? 0,
    });
  };
  addMoment(start.map((record, index) => ({ node: ids[index]!, ...record })));
  for (const [index, action] of actions.entries()) {
    const node = actingNode(action);
    addMoment([{ ...(node !== null && { node }), ...steps[index] }], action);
  }
  return history;
}

function faultsAfter(action: NodeAction, node: string, nodes: readonly string[]): NodeStatus {
  switch (action.do) {
    case 'crash':
    case 'restart':
      return action.node === node ? { isDown: action.do === 'crash' } : {};
    case 'partition': {
      const groupOf = (id: string) => action.groups.find((group) => group.includes(id));
      return { cutOffFrom: nodes.filter((other) => groupOf(other) !== groupOf(node)) };
    }
    case 'heal':
      return { cutOffFrom: [] };
    case 'quiet':
      return { cutOffFrom: [], isDown: action.down?.includes(node) === true };
    default:
      return {};
  }
}
