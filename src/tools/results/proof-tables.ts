/** What Z3 said, as tables: obligations by kind and move, with what fails and the time they took together. */
import { count } from '../../base/base.js';
import type { RecordedProof } from './proofs.js';

/** A part of the obligations: "consecution: vote", "Voting: initiation", ... */
const partOf = (id: string): string =>
  /^(?:\w+: )?(?:consecution: .*(?=: )|initiation|implication|refinement|possible)/.exec(id)?.[0] ??
  id;

const seconds = (milliseconds: readonly number[]): string =>
  `${(milliseconds.reduce((sum, one) => sum + one, 0) / 1000).toFixed(1)} s`;

/** "15 hold, 1.2 s", or what does not. */
function outcome({ obligations = {}, fails, unknown }: RecordedProof, part?: string): string {
  const ids = Object.keys(obligations).filter((id) => part === undefined || partOf(id) === part);
  const wrong = [
    ...fails.map((id) => ({ id, word: 'FAILS' })),
    ...unknown.map((id) => ({ id, word: 'unknown' })),
  ].filter(({ id }) => ids.includes(id));
  const time = seconds(ids.map((id) => obligations[id]!));
  return [
    `${count(ids.length - wrong.length)} hold`,
    ...(part === undefined
      ? [`${wrong.length} do not`]
      : wrong.map(({ id, word }) => `${id.slice(part.length + 2)} ${word}`)),
    time,
  ].join(', ');
}

/** A row for each part, a column for each rule of quorums. */
export function obligationRows(proofs: readonly RecordedProof[]): string[][] {
  const parts = [
    ...new Set(proofs.flatMap(({ obligations = {} }) => Object.keys(obligations).map(partOf))),
  ];
  return [
    ...parts.map((part) => [part, ...proofs.map((proof) => outcome(proof, part))]),
    ['together', ...proofs.map((proof) => outcome(proof))],
  ];
}

/** The obligations that a mutant fails, each move once. */
export function failing({ fails, verdict }: RecordedProof): string {
  const moves = new Map<string, string[]>();
  for (const id of fails) {
    const parts = id.replace(/^consecution: /, '').split(': ');
    const clause = parts.pop()!;
    moves.set(parts.join(': '), [...(moves.get(parts.join(': ')) ?? []), clause]);
  }
  return fails.length === 0
    ? verdict
    : [...moves].map(([move, clauses]) => `${move}: ${clauses.join(', ')}`).join('; ');
}
