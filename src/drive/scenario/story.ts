/**
 * What happened so far, in order: steps of the simulated cluster, and inputs of the subject with what came of them.
 *
 * This folder tells what happens to a leader or learner (subject.ts) among simulated nodes (world.ts). runner.ts runs a story on the
 * subject, trace.ts makes a trace of it, and judge.ts has the trace checker judge that.
 */
import type { Transition } from '../../../model/synod.js';
import type { Ballot, Reply, Value } from '../../../model/words.js';
import type { RoleInput, RoleOutcome } from './subject.js';

/** A message of the subject to acceptors; `to`: their places. */
export type Sent =
  | { readonly kind: 'prepare'; readonly ballot: Ballot; readonly to: readonly number[] }
  | {
      readonly kind: 'accept';
      readonly ballot: Ballot;
      readonly value: Value;
      readonly to: readonly number[];
    };

/** An answer of an acceptor that has reached the subject, or is on its way. */
export interface Letter {
  readonly from: number;
  /** Several promises are one that reports votes in several slots. */
  readonly replies: readonly Reply[];
  /** What the acceptor had promised when it refused. */
  readonly promised: Ballot;
}

/** A part of a story. An announcement comes with what the subject had been told until then. */
export type Part =
  | {
      readonly kind: 'step';
      readonly transition: Transition;
      readonly asked?: { readonly value: Value };
    }
  | {
      readonly kind: 'input';
      readonly input: RoleInput;
      readonly told: readonly Letter[];
      readonly outcome: RoleOutcome;
    };

export type Story = readonly Part[];

/** What the subject was given, in order. */
export function inputsOf(story: Story): readonly RoleInput[] {
  const inputs: RoleInput[] = [];
  for (const part of story) if (part.kind === 'input') inputs.push(part.input);
  return inputs;
}

const texts = new WeakMap<object, string>();

/** As JSON, which is made once for each object: states of a search have most of theirs in common. */
export function textOf(part: object): string {
  let known = texts.get(part);
  if (known === undefined) texts.set(part, (known = JSON.stringify(part)));
  return known;
}

/** Equal for stories in which the subject was given the same. */
export const inputsText = (story: Story): string => inputsOf(story).map(textOf).join();
