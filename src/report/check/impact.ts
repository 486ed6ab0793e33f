/**
 * Formats the safety impact of a rule violation (whether it can lead to a failure such as two
 * chosen values), as text and as JSON.
 */

import { plural } from '../../base/base.js';
import type { Consequence } from '../../check/diagnosis/impact-search.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Finding } from '../../check/rules/finding.js';
import type { WholeLogImpact } from '../../check/types/result.js';
import {
  type StepDescription,
  describeRun,
  describeRunSteps,
  formatNumberedSteps,
} from '../text/run.js';
import { describeWholeLogSteps } from '../text/whole-log-run.js';
import { checkWordingOf } from './profiles.js';
import { raiseLimit } from './remedies.js';

export interface ConsequenceSummary {
  readonly heading: string;
  readonly facts: readonly string[];
  /** The steps of a counterexample that continues the trace. */
  readonly steps: readonly StepDescription[];
}

/** Returns the finding whose safety impact was analysed, if any. */
export const findingWithImpact = ({ consequence, whole }: CheckResult): Finding | undefined =>
  (consequence ?? whole)?.finding;

const searchOutcomeOf = ({
  consequence,
  whole,
}: CheckResult): Consequence | WholeLogImpact | undefined =>
  consequence?.consequence ?? whole?.cost;

/** Returns the reason why the safety impact is unknown, or undefined if the impact is known. */
export function unknownImpactReason(result: CheckResult): string | undefined {
  const impact = searchOutcomeOf(result);
  return impact?.kind === 'unknown' ? impact.reason : undefined;
}

/** Returns the remedy if the safety impact is unknown because a limit was reached. */
export function unknownImpactRemedy(result: CheckResult): { readonly remedy?: string } {
  const impact = searchOutcomeOf(result);
  return impact?.kind === 'unknown' && impact.limit !== undefined
    ? { remedy: raiseLimit(result, impact.limit) }
    : {};
}

function boundsSuffix(impact: Consequence | WholeLogImpact): string {
  if (!('bounds' in impact)) return '';
  const { acceptors, ballots, values } = impact.bounds;
  const limits = [
    plural(acceptors, 'acceptor'),
    plural(ballots, 'ballot'),
    plural(values, 'value'),
  ];
  return ` (search bounds: ${limits.join(', ')})`;
}

/** Describes what a violation can lead to. Returns an empty list if that is unknown or was not searched. */
export function summarizeImpact(result: CheckResult): ConsequenceSummary[] {
  const impact = searchOutcomeOf(result);
  if (impact === undefined || impact.kind === 'unknown') return [];
  if (impact.kind === 'none') {
    const fact =
      'reason' in impact
        ? `This is harmless, because ${impact.reason}.`
        : `If all nodes follow the rules from here on, no run violates agreement${boundsSuffix(impact)}.`;
    return [{ heading: 'No consequence found', facts: [fact], steps: [] }];
  }
  const steps =
    'protocol' in impact
      ? describeRunSteps(impact.protocol, impact.run, impact.names)
      : describeWholeLogSteps(impact);
  if (steps.length === 0) {
    const fact = 'Two conflicting values are already chosen or decided at this point.';
    return [{ heading: 'Consequence', facts: [fact], steps }];
  }
  const fact =
    `Even if all nodes follow the rules from here on, ${checkWordingOf(result).describePossibleFailure(result)} ` +
    `in ${plural(steps.length, 'step')}${boundsSuffix(impact)}:`;
  return [
    { heading: 'Consequence, possible but not observed in this trace', facts: [fact], steps },
  ];
}

export const impactJson = ({ consequence, whole }: CheckResult): object =>
  consequence !== undefined
    ? singleDecreeImpactJson(consequence.consequence)
    : whole === undefined
      ? {}
      : wholeLogImpactJson(whole.cost);

const counterexampleReason = ({
  transitions,
}: {
  readonly transitions: readonly unknown[];
}): string =>
  transitions.length === 0
    ? 'the trace itself contains the counterexample'
    : 'the search found a counterexample that continues the trace';

function singleDecreeImpactJson(consequence: Consequence): object {
  if (consequence.kind !== 'disagreement') return consequence;
  const { kind, breaks, bounds, run, protocol, names } = consequence;
  return {
    kind,
    reason: counterexampleReason(run),
    breaks,
    bounds,
    length: run.transitions.length,
    actions: run.transitions.map(({ action }) => action),
    text: describeRun(protocol, run, names),
  };
}

function wholeLogImpactJson(impact: WholeLogImpact): object {
  if (impact.kind !== 'disagreement') return impact;
  const { run, names } = impact;
  const { acceptors, leaders } = run.transitions.at(-1)?.next ?? run.start;
  const actions = run.transitions.map(({ action }) => ({
    ...action,
    ballot: names.ballot(action.ballot),
  }));
  return {
    kind: impact.kind,
    reason: counterexampleReason(run),
    breaks: 'agreement',
    bounds: { acceptors: acceptors.length, ballots: leaders.length },
    length: actions.length,
    actions,
    text: formatNumberedSteps(describeWholeLogSteps(impact)),
  };
}
