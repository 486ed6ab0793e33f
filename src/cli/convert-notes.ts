/** Says what an import from TLC or ITF has assumed or left out. */

import { joinWithAnd } from '../base/join-with-and.js';
import { checkTrace } from '../check/pipeline.js';
import { isSafetyFinding } from '../check/rules/finding.js';
import type { ImportedTrace } from '../convert/from-states.js';
import { toPrintable } from '../trace/parse/show.js';
import { withoutImpactSearch } from './check/runs/run.js';

const MAX_LISTED_VARIABLES = 8;

function describeVariables(names: readonly string[]): string {
  const listed = names.slice(0, MAX_LISTED_VARIABLES).map((name) => toPrintable(name));
  if (names.length > listed.length) listed.push(`${names.length - listed.length} more`);
  return `the ${names.length === 1 ? 'variable' : 'variables'} ${joinWithAnd(listed)}`;
}

const violatesSafetyRule = (trace: ImportedTrace): boolean =>
  checkTrace(trace, 'log', withoutImpactSearch()).findings.some(isSafetyFinding);

/** Returns the lines for standard error. */
export function describeImport(trace: ImportedTrace): string[] {
  if (trace.notes === undefined) return [];
  const { ignoredVariables, assumesMajorities, hasLaterRuns, isViolation } = trace.notes;
  return [
    ignoredVariables.length > 0 &&
      `Only the messages were imported, without ${describeVariables(ignoredVariables)}.`,
    assumesMajorities && 'Quorums are assumed to be majorities. If yours differ, pass --quorums.',
    hasLaterRuns === true && 'Only the first counterexample was imported.',
    isViolation &&
      !violatesSafetyRule(trace) &&
      'Warning: The source calls this run a violation, but its messages violate no safety rule. ' +
        'Unless the run is a mere witness, look for the fault in the quorums, or in what is not ' +
        'a message, such as a decision.',
  ].flatMap((line) => (line === false ? [] : `paxcheck: ${line}`));
}
