/** Explains a refused line by the closest thing that the model allows. */

import { typeNameOf } from '../../../model/nodes/text.js';
import { candidateAfter, type Candidate } from './candidates.js';
import type { NodeRules } from './line-search.js';
import type { Line } from './pending-lines.js';
import { findOwedSends, isAtLateSend, postponeSends } from './sends.js';
import type { FieldDifference, ModelLine, ModelMismatch, ModelSend } from './types.js';
import { differencesOf } from './values.js';

interface Fit {
  readonly distance: number;
  readonly difference?: FieldDifference | undefined;
}

const bestOf = <T extends Fit>(fits: readonly T[]): T | undefined =>
  fits.reduce<T | undefined>((best, fit) => (fit.distance < best!.distance ? fit : best), fits[0]);

/** Considers only the sends of the same type, because other types differ in most fields. */
export const closestSend = (
  sends: readonly ModelSend[],
  { to, message }: ModelSend,
): (Fit & { readonly send: ModelSend }) | undefined =>
  bestOf(
    sends
      .filter((send) => typeNameOf(send.message) === typeNameOf(message))
      .map((send) => {
        const differences = [
          ...differencesOf(send.message, message, 'message'),
          ...differencesOf(send.to, to, 'to'),
        ];
        return { send, distance: differences.length, difference: differences[0] };
      }),
  );

function fitOf({ move, owed }: Candidate, data: ModelLine): Fit {
  if (data.state !== undefined) {
    const differences = differencesOf(move.local, data.state, 'state');
    return { distance: differences.length, difference: differences[0] };
  }
  if (data.to === undefined) return { distance: owed.length };
  const closest = closestSend(owed, data as ModelSend);
  if (closest !== undefined) return closest;
  const reply = owed.find(({ to }) => to === data.to);
  if (reply === undefined) return { distance: Infinity };
  return {
    distance: Number.MAX_VALUE,
    difference: differencesOf(reply.message, data.message, 'message')[0],
  };
}

function kindOf({ to, state, restart }: ModelLine, { owed }: Candidate): ModelMismatch['kind'] {
  if (to !== undefined) return 'unexpected-send';
  if (state !== undefined) return 'wrong-state';
  if (restart === true) return 'unexpected-restart';
  return owed.length > 0 ? 'missing-send' : 'disabled-step';
}

/** A wrong send that is logged late first shows as a missing one. */
function explainMissingSend(
  candidate: Candidate,
  rules: NodeRules,
): Pick<ModelMismatch, 'kind' | 'expected' | 'difference' | 'similarSend'> {
  const { late, missing } = findOwedSends(candidate, rules);
  const closest = bestOf(
    [...rules.lines.freeSends(late)].flatMap(({ line }) => {
      const fit = closestSend(
        missing.filter(({ to }) => to === line.data.to),
        line.data as ModelSend,
      );
      return fit === undefined ? [] : { ...fit, line };
    }),
  );
  return {
    kind: 'missing-send',
    expected: missing,
    difference: closest?.difference,
    similarSend: closest?.line,
  };
}

export function explainMismatch(
  rules: NodeRules,
  before: readonly Candidate[],
  event: Line,
): { candidate: Candidate; mismatch: Omit<ModelMismatch, 'lastInputs'> } {
  const { handlers, unloggedSteps } = rules;
  const { data } = event;
  const candidates = before.map((candidate) => postponeSends(candidate, rules) ?? candidate);
  const fits = candidates.map((candidate) => ({
    candidate,
    expected: candidate.owed,
    ...fitOf(candidate, data),
  }));
  // An unlogged step is worth showing only if it sends this type of message.
  for (const candidate of candidates) {
    if (data.to === undefined || candidate.owed.length > 0) continue;
    for (const name of unloggedSteps)
      for (const effect of handlers.step(name, candidate)) {
        const { owed } = candidateAfter(candidate, 'step', event, effect);
        const fit = closestSend(owed, data as ModelSend);
        if (fit !== undefined) fits.push({ candidate, expected: owed, ...fit });
      }
  }
  const { candidate, expected, difference } = bestOf(fits)!;
  const kind = kindOf(data, candidate);
  const facts = { event, state: candidate.move.local, candidates: candidates.length };
  if (kind === 'missing-send' || isAtLateSend(candidate, rules))
    return { candidate, mismatch: { ...explainMissingSend(candidate, rules), ...facts } };
  const hasUnloggedSteps = kind === 'unexpected-send' && unloggedSteps.length > 0;
  return { candidate, mismatch: { kind, ...facts, expected, difference, hasUnloggedSteps } };
}
