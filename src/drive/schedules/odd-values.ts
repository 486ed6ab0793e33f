/** A value that programs take for none, or that files cut, is chosen; then another leader has to take it over. All other schedules have letters for values. */
import { canonicalJson } from '../../trace/wire/values.js';
import type { Lab, Ran } from '../cluster/lab.js';
import { valueNumbered } from '../cluster/options.js';
import { isPairQuorum, play } from './half-way.js';

const STRINGS = ['', '0', 'a b,\nü'];
const ODD = { word: [], string: STRINGS, json: [...STRINGS, 0, false, null, []] } as const;

/** Those that these nodes are asked for: what they take, but for their no-op. */
export function oddValuesFor(lab: Lab): readonly unknown[] {
  const { values, noop } = lab.hosts.hello;
  if (!isPairQuorum(lab) || lab.options.schedules === 0) return [];
  return ODD[values?.kind ?? 'string'].filter(
    (value) => noop === undefined || canonicalJson(value) !== canonicalJson(noop),
  );
}

/** Two runs; in the second the vote is read from a disk. */
export async function* takenOver(lab: Lab, value: unknown): AsyncGenerator<Ran> {
  const {
    nodes: [first = '', common = '', last = ''],
    options,
    hosts,
  } = lab;
  const [before, after] = [
    [first, common],
    [last, common],
  ] as const;
  const rival = { pair: after, voters: after, request: { value: valueNumbered(1) } };
  yield play(lab, [{ pair: before, voters: before, request: { value } }, rival]);
  if (hosts.canCrash && options.crashes > 0)
    yield play(lab, [
      { pair: before, voters: before, request: { value }, restarts: common },
      rival,
    ]);
}
