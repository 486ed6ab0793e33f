/**
 * Decides what a report says about one trace, and in which order. The text, JUnit and HTML formats
 * render this summary; the JSON, SARIF and GitHub formats quote its parts.
 */

import type { Verdict } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';
import { type Finding, firstOfEachRule, isSafetyFinding } from '../../check/rules/finding.js';
import { historyProvenanceOf } from '../../trace/provenance.js';
import { slotSuffix } from '../text/event.js';
import { describeJumps } from '../text/replica-jumps.js';
import { findConflictingValues } from './agreement.js';
import { describeCoverage, formatList } from './evidence.js';
import {
  type ConsequenceSummary,
  findingWithImpact,
  summarizeImpact,
  unknownImpactReason,
} from './impact.js';
import { formatTraceName } from './places.js';
import { describeSafetyFailure, findObservedFailure } from './safety-failure.js';
import { summarizeUsedQuorums } from './used-quorums.js';
import { type ViolationSummary, findingLabel, summarizeViolation } from './violation.js';

export interface TraceSummary {
  readonly verdict: Verdict;
  readonly name: string;
  /** The rest of the headline, as in "two values chosen in slot 1". */
  readonly outcome: string;
  /** The cause first, then the violations and consequences that lead to the verdict. */
  readonly blocks: readonly (ViolationSummary | ConsequenceSummary)[];
  /** The findings that `blocks` does not show. Only a verbose report lists them all. */
  readonly otherFindings: readonly Finding[];
}

export function describeOutcome(result: CheckResult): string {
  const { verdict, first, evidence } = result;
  const hasGaps = (evidence?.gaps.length ?? 0) > 0;
  if (verdict === 'unsafe') return describeSafetyFailure(result);
  if (verdict === 'conforms')
    return `no violations${describeJumps(evidence?.assumptions.map(({ kind }) => kind))}; ${describeCoverage(result)}`;
  if (first === undefined)
    return hasGaps
      ? 'no definite violation, but the evidence is incomplete'
      : describeUntested(result);
  return `${first.rule} violated${slotSuffix(first.slot)}; ${describeSeverity(result)}`;
}

const describeUntested = ({ trace }: CheckResult): string =>
  historyProvenanceOf(trace.header)?.lacksObservedWrite === true
    ? 'no client saw a write, so nothing was tested; record a read that returns a new value'
    : 'the trace exercises no safety rule, so nothing was checked';

/** Says how serious the violation of a trace is, if the trace is not known to be unsafe. */
export function describeSeverity(result: CheckResult): string {
  if (result.usedQuorums?.kind === 'unsafe-sizes')
    return 'quorums of the sizes in use need not intersect';
  const exception = result.findings.find((finding) => finding.exception !== undefined)?.exception;
  if (exception !== undefined)
    return `the header does not list the exception ${result.first?.exception ?? exception}`;
  if (result.verdict === 'deviates') return 'no safety impact found';
  return unknownImpactReason(result) !== undefined || (result.evidence?.gaps.length ?? 0) === 0
    ? 'safety impact unknown'
    : 'missing evidence may hide other violations';
}

/** Returns the earliest violation that explains the verdict. */
export function findCause({ first, findings }: CheckResult): Finding | undefined {
  if (first?.severity !== 'consensus') return first;
  // One event can violate a rule and complete a safety failure. The rule is the better explanation.
  return (
    findings.find(({ line, severity }) => line === first.line && severity === 'safety') ?? first
  );
}

/**
 * Returns the violation that leads to the reported consequence. This is not the cause if the cause
 * is harmless or concerns another slot.
 */
function findDecisiveViolation(result: CheckResult, cause: Finding): Finding | undefined {
  const failure = findObservedFailure(result);
  if (failure === undefined) return findingWithImpact(result);
  if (failure.slot === undefined || cause.slot === undefined || failure.slot === cause.slot)
    return undefined;
  const earliest = result.findings.find(
    (finding) => finding.slot === failure.slot && isSafetyFinding(finding),
  );
  return earliest === failure ? undefined : earliest;
}

function summarizeFailure(
  result: CheckResult,
  failure: Finding,
  cause: Finding,
  verbose: boolean,
): TraceSummary['blocks'] {
  const heading = 'Consequence, observed in this trace';
  const facts = findConflictingValues(result, failure).map(({ text }) => text);
  if (facts.length > 0) return [{ heading, facts, steps: [] }];
  return failure === cause ? [] : [summarizeViolation(result, failure, verbose, heading)];
}

const describeSlips = ({ slips = [], first }: CheckResult): ViolationSummary['facts'] =>
  slips.map(({ condition, remedy, violationsRemain }, index) => [
    'Hint',
    `${index === 0 ? `${violationsRemain ? 'this event' : 'the run'} may only be misreported` : 'it needs another correction too'}. ` +
      `If ${condition}, ${remedy}.` +
      (first && !first.unresolved ? ' Otherwise the violation is real.' : '') +
      (violationsRemain && index === slips.length - 1
        ? ' Other violations remain either way.'
        : ''),
  ]);

export function summarizeTrace(result: CheckResult, verbose: boolean): TraceSummary {
  const { verdict, findings } = result;
  const headline = { verdict, name: formatTraceName(result), outcome: describeOutcome(result) };
  const cause = findCause(result);
  if (cause === undefined) {
    const hints = describeSlips(result).map(([heading, text]) => ({
      heading,
      facts: [text],
      steps: [],
    }));
    return { ...headline, blocks: hints, otherFindings: findings };
  }
  const failure = findObservedFailure(result);
  const decisive = findDecisiveViolation(result, cause);
  // A safety failure without an earlier violation has no known cause.
  const isExplanation = cause.unresolved !== true && cause.severity !== 'consensus';
  const label = isExplanation ? 'Cause' : findingLabel(cause);
  const violation = summarizeViolation(result, cause, verbose, label);
  const facts = [...violation.facts, ...describeSlips(result)];
  const values = cause === failure ? findConflictingValues(result, cause) : [];
  // A schedule follows, which shows the events. So the two values are all that is left to say.
  const isOnlyDisagreement =
    result.trace.steps !== undefined && !verbose && values.length > 0 && cause.unresolved !== true;
  if (isOnlyDisagreement) {
    const hints = facts.filter(([name]) => name === 'Hint').map((fact) => fact.join(': '));
    const disagreement = {
      heading: `The nodes disagree${slotSuffix(cause.slot)}`,
      facts: [...values.map(({ text }) => text), ...hints],
      steps: [],
    };
    return {
      ...headline,
      blocks: [disagreement, ...summarizeUsedQuorums(result)],
      otherFindings: findings.filter(({ rule }) => rule !== cause.rule),
    };
  }
  const blocks = [
    { ...violation, facts },
    ...(decisive === undefined || decisive.line === cause.line
      ? []
      : [summarizeViolation(result, decisive, verbose, 'Later violation')]),
    ...(failure === undefined
      ? summarizeImpact(result)
      : summarizeFailure(result, failure, cause, verbose)),
    ...summarizeUsedQuorums(result),
  ];
  const shown = blocks.flatMap((block) => ('finding' in block ? block.finding : []));
  const otherFindings = findings.filter(
    (finding) => !shown.includes(finding) && (verbose || finding !== failure),
  );
  return { ...headline, blocks, otherFindings };
}

/** Returns one violation of each rule that the blocks leave out, if possible in the harmed slot. */
export function findOtherViolatedRules(
  result: CheckResult,
  { blocks, otherFindings }: TraceSummary,
): Finding[] {
  const failure = findObservedFailure(result);
  const shownRules = blocks.flatMap((block) => ('finding' in block ? block.finding.rule : []));
  return firstOfEachRule(
    otherFindings.filter(
      ({ rule, severity }) =>
        severity !== 'warning' && rule !== failure?.rule && !shownRules.includes(rule),
    ),
    (failure ?? findingWithImpact(result))?.slot,
  );
}

/**
 * Counts findings and names their rules, as in "at least 2 more violations (agreement)". The count
 * is a lower bound, because the checkers drop repetitions and follow-on violations.
 */
export function describeOtherFindings({ blocks, otherFindings }: TraceSummary): string {
  const noun = otherFindings.every(({ severity }) => severity === 'warning')
    ? 'warning'
    : 'violation';
  const rules = formatList([...new Set(otherFindings.map(({ rule }) => rule))]);
  return `at least ${plural(otherFindings.length, blocks.length > 0 ? `more ${noun}` : noun)} (${rules})`;
}

/** Returns a key that is equal for traces with the same cause, which reports show together. */
export function causeKeyOf(result: CheckResult): string {
  const { verdict, evidence } = result;
  if (verdict === 'conforms') return verdict;
  const gapKinds = [...new Set(evidence?.gaps.map(({ kind }) => kind))].sort();
  return findCause(result)?.rule ?? `gaps: ${gapKinds.join()}`;
}
