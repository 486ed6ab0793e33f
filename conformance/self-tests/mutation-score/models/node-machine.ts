/** Runs the handlers of one node, mutated or not, as an implementation. */

import { type RandomNumbers, randomBelow } from '../../../../src/base/random.js';
import type { NodeContext, NodeGroup, NodeOutcome, NodeOutcomes } from '../../../../src/model.js';
import type { Adapter } from '../../../vectors/typescript/runner.js';
import { type NodeInput, type Send, choose, keyOf, outputKeyOf, within } from './cluster-graph.js';

/** A local state. Equal states are one object, which remembers its answers by input. */
export interface MachineState {
  readonly key: string;
  readonly answers: Map<string, readonly Answer[] | HandlerError>;
}

export interface Answer {
  readonly sends: readonly Send[];
  readonly outputKey: string;
  readonly next: MachineState;
}

/** A handler threw an exception, or did not return. */
export class HandlerError extends Error {}

const listOf = <T>(items: T | readonly T[] | undefined): readonly T[] =>
  [items ?? []].flat() as readonly T[];

export class NodeMachine {
  readonly initial: MachineState;
  private readonly states = new Map<string, MachineState>();

  constructor(
    readonly node: string,
    private readonly group: NodeGroup<unknown, unknown, NodeContext>,
    private readonly bounded: <Result>(action: () => Result) => Result = (action) => action(),
  ) {
    this.initial = this.stateOf(group.initial);
  }

  /** Returns every choice that the handler has. A handler without an outcome stays silent. */
  answersTo(
    state: MachineState,
    input: NodeInput,
    inputKey: string,
  ): readonly Answer[] | HandlerError {
    let answers = state.answers.get(inputKey);
    if (answers === undefined) {
      try {
        const outcomes = listOf(this.bounded(() => this.callHandler(JSON.parse(state.key), input)));
        answers = (outcomes.length > 0 ? outcomes : [{}]).map((one) => this.answerOf(state, one));
      } catch (error) {
        answers = new HandlerError(String(error));
      }
      state.answers.set(inputKey, answers);
    }
    return answers;
  }

  /** Returns an adapter for one case, which makes a random choice among the outcomes. */
  start(random: RandomNumbers): Adapter {
    let state = this.initial;
    return (input) => {
      const answers = this.answersTo(state, input as NodeInput, JSON.stringify(input));
      if (answers instanceof HandlerError) throw answers;
      const { sends, next } = answers[randomBelow(random, answers.length)]!;
      state = next;
      return [...sends];
    };
  }

  private callHandler(local: unknown, original: NodeInput): NodeOutcomes<unknown, unknown> {
    const { node: self, group } = this;
    // A mutant may modify its arguments.
    const input = structuredClone(original);
    switch (input.command) {
      case 'deliver':
        return group.receive?.(local, input.message, { self, within, choose, from: input.from });
      case 'step':
        return group.steps?.[input.name]?.(local, {
          self,
          within,
          choose,
          inbox: input.inbox ?? [],
        });
      case 'restart':
        return { state: group.restart?.(local, { self, within, choose }) };
    }
  }

  private answerOf(previous: MachineState, { state, send }: NodeOutcome<unknown, unknown>): Answer {
    const sends = listOf(send).flatMap(({ to, message }) =>
      listOf(to).map((name) => JSON.parse(keyOf({ kind: 'send', to: name, message })) as Send),
    );
    const next = state === undefined ? previous : this.stateOf(state);
    return { sends, outputKey: outputKeyOf(sends), next };
  }

  private stateOf(local: unknown): MachineState {
    const key = keyOf(local ?? null);
    if (!this.states.has(key)) this.states.set(key, { key, answers: new Map() });
    return this.states.get(key)!;
  }
}
