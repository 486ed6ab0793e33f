/**
 * Decides whether a mutant differs from its model within the model's bounds. It searches the graph
 * of the unmutated cluster, in which one node also carries the mutant's state as a shadow.
 */

import type { ClusterGraph, Label, NodeInput } from './cluster-graph.js';
import { type MachineState, type NodeMachine, HandlerError } from './node-machine.js';

export type Comparison =
  /** The last input gets an answer that the model does not allow. */
  | { readonly outcome: 'differs'; readonly inputs: readonly NodeInput[]; readonly sent: string }
  /** No wrong answer exists, but a handler throws; or the mutant has too many states; or neither. */
  | { readonly outcome: 'throws' | 'undecided' | 'agrees' };

/** A mutant's state can grow without end, for example if each duplicate extends its log. */
const MAX_SHADOW_STATES = 1_000;

interface Visit {
  readonly state: number;
  readonly shadow: MachineState;
  /** The node's inputs so far, latest first. */
  readonly history: History | undefined;
}
type History = { readonly input: NodeInput; readonly earlier: History | undefined };

const inputsOf = (history: History | undefined): NodeInput[] =>
  history === undefined ? [] : [...inputsOf(history.earlier), history.input];

const allows = (labels: readonly Label[], { node, inputKey }: Label, outputKey: string): boolean =>
  labels.some(
    (other) => other.node === node && other.inputKey === inputKey && other.outputKey === outputKey,
  );

export function compareWithModel(graph: ClusterGraph, machine: NodeMachine): Comparison {
  const queue: Visit[] = [];
  const visitedByShadow = new Map<MachineState, Uint8Array>();
  function visitedWith(shadow: MachineState): Uint8Array {
    if (!visitedByShadow.has(shadow)) visitedByShadow.set(shadow, new Uint8Array(graph.length));
    return visitedByShadow.get(shadow)!;
  }
  function enqueue(visit: Visit): void {
    visitedWith(visit.shadow)[visit.state] = 1;
    queue.push(visit);
  }

  let hasThrown = false;
  enqueue({ state: 0, shadow: machine.initial, history: undefined });
  for (const { state, shadow, history } of queue) {
    if (visitedByShadow.size > MAX_SHADOW_STATES) return { outcome: 'undecided' };
    const { labels, targets } = graph[state]!;
    const visited = visitedWith(shadow);
    for (let edge = 0; edge < labels.length; edge++) {
      const [label, target] = [labels[edge]!, targets[edge]!];
      if (label.node !== machine.node) {
        if (visited[target] === 0) enqueue({ state: target, shadow, history });
        continue;
      }
      const answers = machine.answersTo(shadow, label.input, label.inputKey);
      if (answers instanceof HandlerError) {
        hasThrown = true;
        continue;
      }
      const extended = { input: label.input, earlier: history };
      for (const { outputKey, next } of answers) {
        if (outputKey === label.outputKey) {
          if (visitedWith(next)[target] === 0)
            enqueue({ state: target, shadow: next, history: extended });
        } else if (!allows(labels, label, outputKey))
          return { outcome: 'differs', inputs: inputsOf(extended), sent: outputKey };
      }
    }
  }
  return { outcome: hasThrown ? 'throws' : 'agrees' };
}
