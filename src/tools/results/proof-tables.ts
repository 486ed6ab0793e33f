/**
 * Formats Z3's results as tables: proof obligations grouped by kind and action, with their failures
 * and total time.
 */
import { count } from '../../base/base.js';
import type { RecordedProof } from './proofs.js';

/** Returns an obligation's group, such as "consecution: vote" or "Voting: initiation". */
const obligationGroupOf = (id: string): string =>
  /^(?:\w+: )?(?:consecution: .*(?=: )|initiation|implication|refinement|possible)/.exec(id)?.[0] ??
  id;

const formatTotalSeconds = (milliseconds: readonly number[]): string =>
  `${(milliseconds.reduce((sum, duration) => sum + duration, 0) / 1000).toFixed(1)} s`;

/**
 * Summarizes a group of obligations, such as "15 hold, 1.2 s", and names the obligations that are
 * not proved.
 */
function summarizeGroup(
  { obligations = {}, fails, unknown }: RecordedProof,
  group?: string,
): string {
  const ids = Object.keys(obligations).filter(
    (id) => group === undefined || obligationGroupOf(id) === group,
  );
  const unprovedObligations = [
    ...fails.map((id) => ({ id, word: 'FAILS' })),
    ...unknown.map((id) => ({ id, word: 'unknown' })),
  ].filter(({ id }) => ids.includes(id));
  const time = formatTotalSeconds(ids.map((id) => obligations[id]!));
  return [
    `${count(ids.length - unprovedObligations.length)} hold`,
    ...(group === undefined
      ? [`${unprovedObligations.length} do not`]
      : unprovedObligations.map(({ id, word }) => `${id.slice(group.length + 2)} ${word}`)),
    time,
  ].join(', ');
}

/** Returns one row per obligation group, with one column per proof. */
export function obligationRows(proofs: readonly RecordedProof[]): string[][] {
  const groups = [
    ...new Set(
      proofs.flatMap(({ obligations = {} }) => Object.keys(obligations).map(obligationGroupOf)),
    ),
  ];
  return [
    ...groups.map((group) => [group, ...proofs.map((proof) => summarizeGroup(proof, group))]),
    ['together', ...proofs.map((proof) => summarizeGroup(proof))],
  ];
}

/** Formats the obligations that a mutant fails, grouped by action. */
export function formatFailedObligations({ fails, verdict }: RecordedProof): string {
  const clausesByAction = new Map<string, string[]>();
  for (const id of fails) {
    const parts = id.replace(/^consecution: /, '').split(': ');
    const clause = parts.pop()!;
    clausesByAction.set(parts.join(': '), [
      ...(clausesByAction.get(parts.join(': ')) ?? []),
      clause,
    ]);
  }
  return fails.length === 0
    ? verdict
    : [...clausesByAction]
        .map(([action, clauses]) => `${action}: ${clauses.join(', ')}`)
        .join('; ');
}
