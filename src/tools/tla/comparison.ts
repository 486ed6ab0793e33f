/** Whether two answers to the same question agree. */
import type { Taken } from '../bench/machine.js';
import type { Ours } from './ours.js';
import type { Answer } from './tlc.js';

export interface Comparison {
  readonly name: string;
  /** Null: there is nothing to compare. */
  readonly agrees: boolean | null;
  readonly ours?: Ours;
  readonly tlc?: Answer;
  /** Why nothing was compared. */
  readonly why?: string;
  /** Of the answer of TLC. */
  readonly taken?: Taken;
}

/** As spec/tla/results.json has it. */
export interface Recorded {
  readonly tlc: string;
  readonly seconds: number;
  readonly rows: readonly Comparison[];
  readonly graphs: readonly { readonly name: string; readonly same: boolean }[];
}

/** By states and depth, or by the invariant and the length of a shortest run. Totals differ by how a step is counted. */
export function compare(name: string, ours: Ours, tlc: Answer): Comparison {
  if (tlc.kind === 'not finished')
    return {
      name,
      agrees: null,
      ours,
      tlc,
      why: `TLC did not finish in ${Math.round(tlc.seconds)} s`,
    };
  return { name, agrees: isSame(ours, tlc), ours, tlc };
}

function isSame(ours: Ours, tlc: Answer): boolean {
  if (ours.kind === 'holds')
    return tlc.kind === 'holds' && tlc.distinct === ours.distinct && tlc.depth === ours.depth;
  return tlc.kind === 'broken' && tlc.invariant === ours.invariant && tlc.length === ours.length;
}

export function lineOf({ name, agrees, ours, tlc, why }: Comparison): string {
  if (agrees === null) return `${name}: not compared: ${why ?? ''}`;
  return agrees
    ? `${name}: ${textOf(ours!)}`
    : `${name}: DIFFERS: ours: ${textOf(ours!)}; TLC: ${textOf(tlc!)}`;
}

function textOf(answer: Ours | Answer): string {
  switch (answer.kind) {
    case 'holds':
      return `${answer.distinct} states, depth ${answer.depth}`;
    case 'broken':
      return `${answer.invariant} breaks after ${answer.length} steps`;
    case 'not finished':
      return 'not finished';
    case 'failed':
      return answer.why;
  }
}
