/** Checks whole-log runs that are written in a short notation, in both orders. */

import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../../../testing/traces.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';
import {
  type CheckOptions,
  type CheckResult,
  check,
  checkNodeTraces,
} from '../../../testing/harness.js';

const describeOutcome = ({ verdict, first }: CheckResult): string =>
  first === undefined ? verdict : `${verdict} ${first.rule} ${first.at}`;

/**
 * Returns the verdict, with the first violation's rule and node, for the run in total order and for
 * its per-node traces.
 */
export function outcomesOf(
  script: string,
  fields: Partial<TraceHeader>,
  nodeCount = 3,
  options?: CheckOptions,
): string[] {
  const ids = Array.from({ length: nodeCount }, (_, index) => `n${index + 1}`);
  const header = buildHeader({ profile: 'whole-log', nodes: colocated(ids), ...fields });
  return [
    check(buildTrace(header, script, 'log'), options),
    checkNodeTraces(buildNodeTraces(header, script), options),
  ].map(describeOutcome);
}
