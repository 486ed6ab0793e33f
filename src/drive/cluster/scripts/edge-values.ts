/**
 * Scripted schedules in which an edge-case value is chosen and must then be adopted by another
 * leader. Edge-case values are those that programs mistake for "no value" or truncate on disk. All
 * other schedules use letters as values.
 */

import type { Schedule } from '../../../schedule/schedule.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import { DriverError } from '../../adapter/error.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { clientValueAt } from '../options/options.js';
import { isAssertion } from '../recording/node-failure.js';
import { ALL_WAVES } from '../simulation/policies/waves.js';
import { handoverGroupsOf, runHandover, supportsHandovers } from './handovers.js';

const EDGE_STRINGS = ['', '0', 'a b,\nü'];
const EDGE_VALUES_BY_KIND = {
  word: [],
  string: EDGE_STRINGS,
  json: [...EDGE_STRINGS, 0, false, null, []],
} as const;

/** Returns the edge-case values that the nodes support, except their no-op. */
export function edgeValuesFor(harness: ClusterHarness): readonly unknown[] {
  const { values, noop } = harness.hosts.hello;
  if (!supportsHandovers(harness) || harness.options.schedules === 0) return [];
  if (harness.hosts.operationTypes.size > 0) return [];
  return EDGE_VALUES_BY_KIND[values?.kind ?? 'string'].filter(
    (value) => noop === undefined || canonicalJson(value) !== canonicalJson(noop),
  );
}

/**
 * Yields two runs in which a second leader must adopt the value. In the second run, the vote is
 * recovered from disk. A node can refuse the value only by failing on the client's request.
 */
export async function* valueAdoptionRuns(
  harness: ClusterHarness,
  value: unknown,
  onRefusal: (reason: string) => void,
): AsyncGenerator<ClusterRun> {
  const mayRestart = harness.canCrash && harness.options.crashes > 0;
  const { first, second } = handoverGroupsOf(harness);
  try {
    for (const endsWithRestart of mayRestart ? [false, true] : [false])
      yield await runHandover(harness, [
        { electors: first, request: { value }, waves: ALL_WAVES, endsWithRestart },
        {
          electors: second,
          request: { value: clientValueAt(1) },
          waves: ALL_WAVES,
          endsWithRestart: false,
        },
      ]);
  } catch (error) {
    if (!(error instanceof DriverError) || !isAssertion(error)) throw error;
    const action = harness.latestSchedule.actions.at(-1);
    if (action?.do !== 'propose' || action.value !== value) throw error;
    await harness.hosts.recover(action.node);
    onRefusal(error.message.split('\n')[0]!);
  }
}

/** Returns the edge-case value that the schedule proposes, if any. */
export const findEdgeValue = (harness: ClusterHarness, { actions }: Schedule): unknown =>
  edgeValuesFor(harness).find((value) =>
    actions.some((action) => action.do === 'propose' && action.value === value),
  );
