/** Reads a sequence of inputs as reports write it (acceptor/wording.ts). */
import type { BallotToken } from '../../trace/wire/wire.js';
import type { Input } from '../acceptor/alphabet.js';
import { byOrder, readToken, readValue, sameJson, showToken } from '../module/token-text.js';
import type { Naming } from '../module/tokens.js';

/** Inputs with what their ballots and values are called. */
export interface NamedInputs extends Naming {
  readonly inputs: readonly Input[];
  /** Of a log: the highest that is named. Each has all values. */
  readonly slots?: number;
}

const BALLOT = String.raw`(?<ballot>\d+|\[[^\]]*\])`;
const SLOT = String.raw`slot\s+(?<slot>[1-9]\d{0,2})`;
const VALUE = String.raw`(?<value>\w+|"(?:[^"\\]|\\.)*"(?:\*\d+)?|-?\d[\d.]*(?:e[-+]?\d+)?|[[{].*?[\]}])(?:\s+in\s+${SLOT})?`;
const FORMS = [
  String.raw`(?<kind>prepare)\(\s*${BALLOT}(?:\s*,\s*from\s+${SLOT})?\s*\)`,
  String.raw`(?<kind>accept)\(\s*${BALLOT}\s*,\s*${VALUE}\s*\)`,
  String.raw`(?<kind>decided)\(\s*${VALUE}\s*\)`,
  String.raw`(?<kind>trim|install)\(\s*up to\s+${SLOT}\s*\)`,
  '(?:crash and )?(?<kind>restart)',
  '(?<kind>persist)',
].map((form) => new RegExp(String.raw`^\s*${form}\s*(?:[;,]|$)`, 's'));
const MAX_INPUTS = 1000;

/** An input in the words of the wire; its slot from 0. */
interface Named {
  readonly kind: Input['kind'] | 'trim' | 'install';
  readonly ballot: BallotToken | undefined;
  readonly value: unknown;
  readonly slot: number;
}

/** The inputs that the text names, or the place from which on it is not understood. */
export function inputsIn(text: string): NamedInputs | { readonly wrongAt: number } {
  const steps: Named[] = [];
  for (let at = 0; at < text.length || steps.length === 0;) {
    const found = FORMS.map((form) => form.exec(text.slice(at))).find((one) => one !== null);
    const step = found === undefined ? null : stepFrom(found.groups!);
    const isOther =
      step?.ballot !== undefined &&
      steps.some(
        ({ ballot }) =>
          ballot !== undefined && Array.isArray(ballot) !== Array.isArray(step.ballot),
      );
    if (step === null || isOther || steps.push(step) > MAX_INPUTS) return { wrongAt: at };
    at += found![0].length;
  }
  return ranked(steps);
}

function stepFrom(parts: Readonly<Record<string, string | undefined>>): Named | null {
  const ballot = parts.ballot === undefined ? undefined : readToken(parts.ballot);
  const value = parts.value === undefined ? undefined : readValue(parts.value);
  return ballot === null || (parts.value !== undefined && value === undefined)
    ? null
    : { kind: parts.kind as Named['kind'], ballot, value, slot: Number(parts.slot ?? 1) - 1 };
}

function ranked(steps: readonly Named[]): NamedInputs {
  const unique = <T>(all: readonly (T | undefined)[], text: (one: T) => string): T[] => [
    ...new Map(all.filter((one) => one !== undefined).map((one) => [text(one), one])).values(),
  ];
  const place = <T>(all: readonly T[], one: T, text: (one: T) => string): number =>
    all.findIndex((each) => text(each) === text(one));
  const slots = Math.max(...steps.map(({ slot }) => slot)) + 1;
  const ballots = unique(
    steps.map(({ ballot }) => ballot),
    showToken,
  ).sort(byOrder);
  const named = unique(
    steps.map(({ value }) => value),
    sameJson,
  );
  // Slots are known by their values.
  const values =
    named.length === 0 &&
    steps.some(({ kind, slot }) => slot > 0 || kind === 'trim' || kind === 'install')
      ? ['x']
      : named;
  const inputs = steps.map(({ kind, slot, ...step }): Input => {
    if (kind === 'restart' || kind === 'persist') return { kind };
    if (kind === 'trim' || kind === 'install')
      return { kind: 'decided', value: slot * values.length, upto: kind };
    const value =
      slot * values.length + (kind === 'prepare' ? 0 : place(values, step.value, sameJson));
    if (kind === 'decided') return { kind, value };
    const ballot = place(ballots, step.ballot!, showToken) + 1;
    return kind === 'prepare'
      ? { kind, ballot, ...(slot > 0 && { from: slot }) }
      : { kind, ballot, value };
  });
  return { inputs, ballots, values, ...(slots > 1 && { slots }) };
}
