/**
 * The advice property: in a healthy run, following a printed remedy truthfully changes the input,
 * gets no line blamed, and removes the limitation that the remedy was printed for.
 */

import type { BlindSpot } from '../../../src/check/evidence/types.js';
import type { CheckResult } from '../../../src/index.js';
import {
  blindSpotNotes,
  describeAssumption,
  describeBlindSpots,
  describeGap,
} from '../../../src/report/check/evidence.js';
import type { Case } from './cases.js';
import { type Checker, checkCase, falseBlame } from './properties.js';
import { follow } from './remedies.js';

interface Limitation {
  /** The limitation remains if a later result has one with any of these names. */
  readonly names: readonly string[];
  readonly remedy: string | undefined;
}

function limitationsOf(result: CheckResult): Limitation[] {
  const { gaps, assumptions, blindSpots } = result.evidence!;
  return [
    ...gaps.map((gap) => ({
      names:
        gap.kind === 'unresolved'
          ? gap.blindSpots.map((spot) => `unresolved ${gap.rule} at ${nameOf(spot, result)}`)
          : [gap.kind],
      remedy: describeGap(gap, result).remedy,
    })),
    ...assumptions.map((assumption) => ({
      names: [assumption.kind],
      remedy: describeAssumption(assumption, result).remedy,
    })),
    ...[...new Set(blindSpots.map(({ kind }) => kind))].flatMap((kind) => {
      const group = blindSpots.filter((spot) => spot.kind === kind);
      return blindSpotNotes(group, result).map(({ remedy }) => ({
        names: group.map((spot) => nameOf(spot, result)),
        remedy,
      }));
    }),
  ];
}

/** A remedy answers only for the node, field or kind of event that it names. */
function nameOf(spot: BlindSpot, result: CheckResult): string {
  if (spot.kind === 'absent-member') return `absent ${spot.node}`;
  if (spot.kind === 'omitted-field') return `omitted ${spot.eventKind}.${spot.field}`;
  return spot.kind === 'inferred-events' ? describeBlindSpots([spot], result).text : spot.kind;
}

/** One way to follow a remedy: an alternative of each of its steps, and the input that results. */
interface Attempt {
  readonly steps: readonly string[];
  readonly testCase: Case;
}

function attemptsAt(original: Case, remedy: string): Attempt[] {
  let attempts: Attempt[] = [{ steps: [], testCase: original }];
  for (const step of remedy.split('. Also, '))
    attempts = attempts.flatMap(({ steps, testCase }) =>
      step.split(/; (?:or|otherwise) /).flatMap((alternative) => {
        const followed = follow(testCase, alternative);
        return followed === 'untrue' ? [] : { steps: [...steps, alternative], testCase: followed };
      }),
    );
  return attempts;
}

const QUOTED_WORDS = 6;

const quote = ({ steps }: Attempt): string =>
  steps.map((step) => `'${step.split(' ', QUOTED_WORDS).join(' ')}'`).join(' and ');

export interface BadAdvice {
  readonly problem: string;
  /** The input after the remedy was followed. */
  readonly followed: Case;
}

/** Returns the first remedy in a healthy case's result that does not work, if there is one. */
export async function findBadAdvice(
  checker: Checker,
  testCase: Case,
  result: CheckResult,
): Promise<BadAdvice | undefined> {
  const resultsBySteps = new Map<string, CheckResult[]>();
  for (const { names, remedy } of limitationsOf(result))
    for (const attempt of remedy === undefined ? [] : attemptsAt(testCase, remedy)) {
      const { steps, testCase: followed } = attempt;
      const failure = (outcome: string): BadAdvice => ({
        problem: `advice ${quote(attempt)} ${outcome}`,
        followed,
      });
      if (followed === testCase) return failure(`is already followed, for ${names[0]}`);
      const results = resultsBySteps.get(steps.join()) ?? (await checkCase(checker, followed));
      resultsBySteps.set(steps.join(), results);
      const blame = falseBlame(followed, results);
      if (blame !== undefined) return failure(blame);
      const remaining = results.flatMap(limitationsOf).flatMap((limitation) => limitation.names);
      const kept = names.find((name) => remaining.includes(name));
      if (kept !== undefined) return failure(`leaves ${kept}`);
    }
  return undefined;
}
