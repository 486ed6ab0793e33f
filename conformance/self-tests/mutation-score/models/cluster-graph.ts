/**
 * The state graph of a node model, labelled with each node's inputs and outputs. It is built from
 * `protocol.next`, and shares no code with the search engine or the generator of the vectors.
 */

import assert from 'node:assert/strict';
import {
  type NodeAction,
  type NodeContext,
  type NodeEnvelope,
  type NodeModel,
  type NodeState,
  nodeProtocol,
} from '../../../../src/model.js';

export type AnyNodeModel = NodeModel<Record<string, unknown>, unknown, NodeContext>;
type ClusterState = NodeState<Record<string, unknown>, unknown>;
type Inbox = readonly NodeEnvelope<unknown>[];

/** An input of the vectors. */
export type NodeInput =
  | { readonly command: 'deliver'; readonly from: string; readonly message: unknown }
  | { readonly command: 'step'; readonly name: string; readonly inbox?: Inbox }
  | { readonly command: 'restart' };

/** An output of an adapter. */
export type Send = { kind: 'send'; to: string; message: unknown };

/** One input of one node, and one answer that the model allows. Equal labels are one object. */
export interface Label {
  /** Undefined if no node takes part, as in the loss of a message. */
  readonly node: string | undefined;
  readonly input: NodeInput;
  readonly inputKey: string;
  readonly outputKey: string;
}

/** The edges that leave one state. State 0 is the initial state. */
export interface Edges {
  readonly labels: readonly Label[];
  readonly targets: readonly number[];
}
export type ClusterGraph = readonly Edges[];

/** Returns JSON with sorted object keys. */
export const keyOf = (data: unknown): string =>
  JSON.stringify(data, (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

/** The order in which a step sends its messages does not matter. */
export const outputKeyOf = (sends: readonly Send[]): string =>
  `[${sends.map(keyOf).sort().join()}]`;

const sendsOf = ({ sent }: NodeAction<unknown>): Send[] =>
  sent.flatMap(({ to, message }) => to.map((name): Send => ({ kind: 'send', to: name, message })));

/** Numbers equal data alike. Successive states share most of their objects, hence the cache. */
function createNumbering(): (data: unknown) => number {
  const numberByKey = new Map<string, number>();
  const numberByObject = new WeakMap<object, number>();
  return (data) => {
    const isObject = typeof data === 'object' && data !== null;
    const known = isObject ? numberByObject.get(data) : undefined;
    if (known !== undefined) return known;
    const key = keyOf(data);
    if (!numberByKey.has(key)) numberByKey.set(key, numberByKey.size);
    if (isObject) numberByObject.set(data, numberByKey.get(key)!);
    return numberByKey.get(key)!;
  };
}

/** Returns the input that starts a step. It includes the inbox if the handler reads it. */
function stepInput(
  model: AnyNodeModel,
  state: ClusterState,
  { group, node }: { group: string; node: string },
  name: string,
): NodeInput {
  let input: NodeInput = { command: 'step', name };
  model.nodes[group]!.steps![name]!(state.nodes[group]![node], {
    self: node,
    within,
    choose,
    get inbox() {
      input = { command: 'step', name, inbox: state.inboxes[node]! };
      return state.inboxes[node]!;
    },
  });
  return input;
}

export function clusterGraphOf(model: AnyNodeModel): ClusterGraph {
  const protocol = nodeProtocol(model);
  const members = Object.entries(model.nodes).flatMap(([group, { names }]) =>
    names.map((node) => ({ group, node })),
  );
  const isPersistent = (model.network ?? 'persistent') === 'persistent';
  const numberOf = createNumbering();

  const states: ClusterState[] = [];
  const indexByKey = new Map<string, number>();
  function indexOf(state: ClusterState): number {
    const parts = members.map(({ group, node }) => [
      numberOf(state.nodes[group]![node]),
      ...state.inboxes[node]!.map(numberOf),
    ]);
    const key = `${parts.join(';')};${state.crashes}`;
    if (!indexByKey.has(key)) indexByKey.set(key, states.push(state) - 1);
    return indexByKey.get(key)!;
  }

  const labelByKey = new Map<string, Label>();
  function labelOf(
    node: string | undefined,
    input: NodeInput,
    action?: NodeAction<unknown>,
  ): Label {
    const key = JSON.stringify([node, input, action?.sent]);
    if (!labelByKey.has(key))
      labelByKey.set(key, {
        node,
        input,
        inputKey: keyOf(input),
        outputKey: outputKeyOf(action === undefined ? [] : sendsOf(action)),
      });
    return labelByKey.get(key)!;
  }

  function edgesOf(state: ClusterState, index: number): Edges {
    const steps = protocol.next(state);
    const labels: Label[] = [];
    const targets: number[] = [];
    for (const member of members) {
      const { group, node } = member;
      const firstEdge = labels.length;
      const stepNames = Object.keys(model.nodes[group]!.steps ?? {});
      const stepInputs = new Map(
        stepNames.map((name) => [name, stepInput(model, state, member, name)]),
      );
      const inputOf = (action: NodeAction<unknown>): NodeInput => {
        if (action.kind === 'step') return stepInputs.get(action.name)!;
        if (action.kind === 'crash') return { command: 'restart' };
        return { command: 'deliver', from: action.from, message: action.message };
      };

      const localByLabel = new Map<Label, number>();
      for (const { action, next } of steps) {
        if (action.node !== node) continue;
        const label = labelOf(action.kind === 'lose' ? undefined : node, inputOf(action), action);
        const local = numberOf(next.nodes[group]![node]);
        // The reference follows one model state, so an answer must reveal the node's choice.
        assert.equal(localByLabel.get(label) ?? local, local, `${node} makes a hidden choice.`);
        localByLabel.set(label, local);
        labels.push(label);
        targets.push(indexOf(next));
      }

      // `next` omits disabled steps, and the ignored messages of a persistent network.
      const answered = new Set(labels.slice(firstEdge).map(({ inputKey }) => inputKey));
      const deliveries = (isPersistent ? state.inboxes[node]! : []).map((envelope): NodeInput => ({
        command: 'deliver',
        ...envelope,
      }));
      for (const input of [...stepInputs.values(), ...deliveries]) {
        const label = labelOf(node, input);
        if (answered.has(label.inputKey)) continue;
        labels.push(label);
        targets.push(index);
      }
    }
    return { labels, targets };
  }

  const graph: Edges[] = [];
  indexOf(protocol.initial);
  for (const [index, state] of states.entries()) graph.push(edgesOf(state, index));
  return graph;
}

export const within = (amount: number, limit: number): boolean => amount <= limit;

export const choose = <T>(domain: readonly T[] | (() => readonly T[])): readonly T[] =>
  typeof domain === 'function' ? domain() : domain;
