/** Evaluates every property along a run, recording the step and reason of its first violation. */

import { chosenWasRequested } from '../../../model/properties/client-validity.js';
import { propertiesOf } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import type { Execution, ExecutedStep } from './run.js';

export interface PropertyVerdict {
  readonly property: Property;
  /**
   * The number of the step at which the property was first violated, or null if it never was. For a
   * reachability property (kind `possibility`), it is instead the step at which the property was
   * first satisfied.
   */
  readonly firstStep: number | null;
  readonly violationReason: string;
}

const verdictCache = new WeakMap<Execution, readonly PropertyVerdict[]>();

/**
 * Returns the result of every property for a run, in the order in which the model lists the
 * properties. The results are cached.
 */
export function propertyVerdicts(execution: Execution): readonly PropertyVerdict[] {
  const cached = verdictCache.get(execution);
  if (cached !== undefined) return cached;
  const { protocol, unrequestedValues = [] } = execution;
  const validity = chosenWasRequested((value) => !unrequestedValues.includes(value));
  const properties = [
    ...propertiesOf(protocol),
    ...(unrequestedValues.length > 0 ? [validity] : []),
  ];
  const verdicts = properties.map((property) => evaluateProperty(execution, property));
  verdictCache.set(execution, verdicts);
  return verdicts;
}

function evaluateProperty(execution: Execution, property: Property): PropertyVerdict {
  const { protocol, names, start, steps } = execution;
  if (property.kind !== 'step') {
    const isPossibility = property.kind === 'possibility';
    if (property.holds(protocol, start) === isPossibility)
      return {
        property,
        firstStep: 0,
        violationReason: isPossibility ? '' : property.because(protocol, start, names),
      };
  }
  for (const [index, step] of steps.entries()) {
    const reason = checkStep(execution, property, step);
    if (reason !== null) return { property, firstStep: index + 1, violationReason: reason };
  }
  return { property, firstStep: null, violationReason: '' };
}

function checkStep(
  { protocol, names }: Execution,
  property: Property,
  { before, after, transition }: ExecutedStep,
): string | null {
  if (transition === null) return null;
  switch (property.kind) {
    case 'step':
      return property.holds(before, transition)
        ? null
        : property.because(before, transition, names);
    case 'state':
      return before === after || property.holds(protocol, after)
        ? null
        : property.because(protocol, after, names);
    case 'possibility':
      return property.holds(protocol, after) ? '' : null;
  }
}

/**
 * Maps each step number to the properties that are first violated at that step. Reachability
 * properties are ignored.
 */
export function firstViolationsByStep(
  execution: Execution,
): ReadonlyMap<number, readonly string[]> {
  const violations = new Map<number, string[]>();
  for (const { property, firstStep } of propertyVerdicts(execution)) {
    if (firstStep === null || property.kind === 'possibility') continue;
    violations.set(firstStep, [...(violations.get(firstStep) ?? []), property.name]);
  }
  return violations;
}

/**
 * Returns the first step after `currentStep` at which a property is newly violated, wrapping around
 * to the start of the run. Returns null if the run has no violation.
 */
export function nextViolationStep(execution: Execution, currentStep: number): number | null {
  const violationSteps = [...firstViolationsByStep(execution).keys()].sort((a, b) => a - b);
  return violationSteps.find((step) => step > currentStep) ?? violationSteps[0] ?? null;
}

/** The formulas of these invariants say what their sentences do only if quorums overlap. */
const NEED_OVERLAP: readonly string[] = ['SafeAt', 'VotesSafe', 'SafeOrigin'];

export type InvariantStatus = 'holds' | 'broken' | 'unjudged';

export function statusAt(
  { property, firstStep }: PropertyVerdict,
  verdicts: readonly PropertyVerdict[],
  cursor: number,
): InvariantStatus {
  if (firstStep !== null && firstStep <= cursor) return 'broken';
  const lacksOverlap = verdicts.some(
    (other) => other.property.name === 'QuorumsIntersect' && other.firstStep !== null,
  );
  return lacksOverlap && NEED_OVERLAP.includes(property.name) ? 'unjudged' : 'holds';
}
