/** Checks one run of three colocated nodes under many ways of logging it. */

import { sampleOf } from '../../testing/sample.js';
import { buildHeader } from '../../testing/traces.js';
import { eventsOf } from '../../trace-generator/notation.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { Trust } from '../evidence/types.js';
import { checkNodeLogs, checkTrace, toNodeLogs } from '../pipeline.js';
import type { CheckResult } from '../types/result.js';

const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];

/**
 * Returns the first violated rule, or else the verdict, under every way of logging the run. A quick
 * run samples the ways, but always checks total order and then per-node order.
 */
export async function outcomesOf(
  steps: readonly string[],
  omissions: readonly string[][] = [[]],
  outcomeOf = ({ first, verdict }: CheckResult): string => first?.rule ?? verdict,
  fields: Partial<TraceHeader> = {},
  trust: Trust = 'harness',
): Promise<string[]> {
  const hasSlotRanges = steps.some((step) => / (?!to=|ballot=)\w+=/.test(step));
  const profiles: TraceHeader['profile'][] = hasSlotRanges ? ['multi'] : ['multi', 'synod'];
  const ways = profiles.flatMap((profile) =>
    omissions.flatMap((omitted) =>
      [steps, [...steps, 'n3 crash']].map((run) => ({ profile, omitted, run })),
    ),
  );
  const sampledWays = sampleOf(Math.ceil(omissions.length / 4), ways, [steps, omissions].join());
  const outcomes = (['total', 'per-node'] as const).flatMap((order) =>
    sampledWays.map(async ({ profile, omitted, run }) => {
      const logged = eventsOf('multi', run).filter(({ kind }) => !omitted.includes(kind));
      const events = logged.map((event, index) => {
        const i = logged.slice(0, index).filter(({ at }) => at === event.at).length;
        const text = JSON.stringify({ ...event, i }, (key, value: unknown) =>
          key === 'slot' && profile === 'synod' ? undefined : value,
        );
        return { event: JSON.parse(text) as TraceEvent, line: index + 2 };
      });
      const header = buildHeader({
        profile,
        order,
        complete: KINDS.filter((kind) => !omitted.includes(kind)),
        ...fields,
      });
      const trace = { file: 'run', headerLine: 1, warnings: [], header, events };
      const result =
        profile === 'multi' && order === 'per-node'
          ? await checkNodeLogs(toNodeLogs([trace]), trust)
          : checkTrace(trace, trust);
      return outcomeOf(result);
    }),
  );
  return [...new Set(await Promise.all(outcomes))];
}

export const OMISSIONS = [
  [],
  ['prepare'],
  ['promise'],
  ['accept'],
  ['accepted'],
  ['accept', 'accepted'],
  ['promise', 'accept'],
  ['prepare', 'promise', 'accept'],
];
