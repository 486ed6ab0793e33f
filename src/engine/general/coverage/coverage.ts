/** Action coverage: how often each part of a model ran, as plain data that threads can exchange. */

export interface CoverageRow {
  /** `action` is for a plain protocol. The other kinds are for a node model. */
  readonly kind: 'action' | 'step' | 'receive' | 'lose' | 'restart';
  readonly group?: string;
  /** The name of the action or step, or the type of the message. Absent for a restart. */
  readonly name?: string;
  /** The number of such steps from the explored states, and in a counterexample to `everyRun`. */
  taken: number;
  /**
   * How many of them had an effect. An action has one if it changes the state, and a handler if it
   * changes its node's state or sends a message. A loss always has one.
   */
  effective: number;
  /** Present if `receive` never acted on the message, but a step used it through `inbox`. */
  readBySteps?: true;
}

export type Coverage = readonly Readonly<CoverageRow>[];

const KIND_ORDER: readonly CoverageRow['kind'][] = ['action', 'step', 'receive', 'lose', 'restart'];

/** Adds up the coverage of several frontiers, and sorts the rows by group, kind and name. */
export function sumCoverage(parts: readonly Coverage[]): Coverage {
  const sums = new Map<string, CoverageRow>();
  for (const row of parts.flat()) {
    const key = [row.group, KIND_ORDER.indexOf(row.kind), row.name].join('\0');
    const sum = sums.get(key) ?? { ...row, taken: 0, effective: 0 };
    sum.taken += row.taken;
    sum.effective += row.effective;
    if (sum.effective > 0) delete sum.readBySteps;
    else if (row.readBySteps) sum.readBySteps = true;
    sums.set(key, sum);
  }
  return [...sums.keys()].sort().map((key) => sums.get(key)!);
}
