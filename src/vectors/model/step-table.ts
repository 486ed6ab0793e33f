/**
 * Turns a node's inputs and answers into the steps of a vector file. A step is an input together with
 * the answers that the model allows at that point, so one input can occur in several steps.
 */

import { displayOf } from '../../../model/nodes/text.js';
import { hashOfText } from '../../engine/general/fingerprint.js';
import type { NodeInput } from '../../engine/general/nodes/projection/lifted-call.js';
import { type NodeMachine, SILENCE } from '../../engine/general/nodes/projection/node-machine.js';
import type { Exchange } from '../../engine/general/nodes/projection/positions.js';
import { canonicalText } from '../../engine/general/plain-data.js';
import type { Word } from '../cases/separating-words.js';
import type { InputEntry, OutputEntry } from '../table/format.js';

export const MODEL_RULE = 'model-allows';

/** The beginning of a case. Outcomes with equal messages can leave the node in several local states. */
export interface CasePrefix {
  readonly steps: readonly number[];
  /** Empty once the case has stopped at a search bound. */
  readonly locals: readonly number[];
}

export interface CaseSet {
  readonly table: StepTable;
  /** Each case is a list of indices into `table.steps`. */
  readonly cases: readonly Word[];
}

export interface Step {
  readonly name: string;
  readonly entry: InputEntry;
  readonly allowed: readonly number[];
  /** The answer with which the case continues. */
  readonly expected: number;
}

const NAME_LENGTH = 7;
/** A step's name and the space after it. */
export const BYTES_PER_STEP = NAME_LENGTH + 1;

function describeInput(input: NodeInput): string {
  if (input.command === 'restart') return 'crash and restart';
  if (input.command === 'deliver') return `receive ${displayOf(input.message)} from ${input.from}`;
  if (input.inbox === undefined) return `take step ${input.name}`;
  const messages = input.inbox.map(({ from, message }) => `${displayOf(message)} from ${from}`);
  return `take step ${input.name} with ${messages.join(', ') || 'an empty inbox'}`;
}

export class StepTable {
  readonly steps: Step[] = [];
  readonly outputs = new Map<string, OutputEntry>();
  /** The size of the entries in the file. */
  bytes = 0;
  private readonly stepIds = new Map<string, number>();
  private readonly namesByAnswer = new Map<number, readonly string[]>();

  /** The tables of one file share `contentByName`, so that their names do not collide. */
  constructor(
    readonly machine: NodeMachine,
    private readonly contentByName: Map<string, string>,
  ) {}

  /** The model must allow the exchange in one of the prefix's local states. */
  extend({ steps, locals }: CasePrefix, { input, answer }: Exchange): CasePrefix {
    if (locals.length === 0 || locals.some((local) => this.machine.isAtBound(local, input)))
      return { steps, locals: [] };
    const allowed = new Set<number>();
    const nextLocals = new Set<number>();
    for (const local of locals)
      for (const outcome of this.machine.respond(local, input)?.allowed ?? []) {
        allowed.add(outcome.answer);
        if (outcome.answer === answer) nextLocals.add(outcome.local);
      }
    const step = this.stepOf(input, [...allowed], answer);
    return { steps: [...steps, step], locals: [...nextLocals] };
  }

  outputNamesOf(answer: number): readonly string[] {
    if (!this.namesByAnswer.has(answer)) {
      const messages = this.machine.answers[answer]!;
      this.namesByAnswer.set(
        answer,
        messages.map(({ to, message }) => this.outputOf({ kind: 'send', to, message })),
      );
    }
    return this.namesByAnswer.get(answer)!;
  }

  /** Returns the first step at which a node that never sends fails, or -1 if it does not. */
  firstStepThatMustSend(steps: readonly number[]): number {
    const index = steps.findIndex((id) => this.steps[id]!.expected !== SILENCE);
    return index < 0 || this.steps[steps[index]!]!.allowed.includes(SILENCE) ? -1 : index;
  }

  private stepOf(input: number, allowed: number[], expected: number): number {
    const key = `${input} ${expected} ${allowed.sort((a, b) => a - b).join()}`;
    let id = this.stepIds.get(key);
    if (id !== undefined) return id;
    const entry = this.entryOf(input, allowed, expected);
    const content = canonicalText([entry.input, entry.outcomes]);
    // Inputs that differ only in the order of keys are one step.
    id = this.stepIds.get(content);
    if (id === undefined) {
      id = this.steps.push({ name: this.nameOf(content), entry, allowed, expected }) - 1;
      this.bytes += JSON.stringify(entry).length + NAME_LENGTH;
    }
    this.stepIds.set(key, id).set(content, id);
    return id;
  }

  private entryOf(input: number, allowed: readonly number[], expected: number): InputEntry {
    const value = this.machine.describeInput(input);
    const outcomes = allowed
      .map((answer) => ({
        sent: this.outputNamesOf(answer),
        ...(answer !== expected && { ends: true as const }),
      }))
      .sort((a, b) => (a.sent.join() < b.sent.join() ? -1 : 1));
    const facts = new Set(outcomes.flatMap(({ sent }) => sent.map(permissionFor)));
    return { text: describeInput(value), input: value, facts: [...facts], outcomes };
  }

  /** The output's condition is for released runners, which do not know `outcomes`. */
  private outputOf(message: OutputEntry['message']): string {
    const name = this.nameOf(canonicalText(message));
    if (!this.outputs.has(name)) {
      const needs = [{ rule: MODEL_RULE, anyOf: [[permissionFor(name)]] }];
      const entry = { message, facts: [], needs, notAfter: [] };
      this.outputs.set(name, entry);
      this.bytes += JSON.stringify(entry).length + NAME_LENGTH;
    }
    return name;
  }

  /** A name is a hash of the content, so a case keeps its id when other parts of the model change. */
  private nameOf(content: string): string {
    const { low, high } = hashOfText(content);
    const digits = [low, high].map((word) => (word >>> 0).toString(36).padStart(NAME_LENGTH, '0'));
    const shortName = digits[0]!;
    const isTaken = (this.contentByName.get(shortName) ?? content) !== content;
    const name = isTaken ? digits.join('') : shortName;
    this.contentByName.set(name, content);
    return name;
  }
}

const permissionFor = (output: string): string => `may-${output}`;
