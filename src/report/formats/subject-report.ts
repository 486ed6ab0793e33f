/** What reports say of an implementation that was driven, whatever its role. */
import type { Gravity, Verdict } from '../../../model/rules/rules.js';

/** A rule or property that it broke, as it was seen. */
export interface SubjectFinding {
  /** The rule or property. */
  readonly id: string;
  readonly gravity: Gravity;
  readonly title: string;
  /** What was done, line by line. */
  readonly lines: readonly string[];
  readonly facts: readonly (readonly [term: string, text: string])[];
  /** Where it is known, and not mended yet. */
  readonly issue?: string;
}

export interface SubjectRule {
  readonly id: string;
  readonly sentence: string;
  readonly result: 'kept' | 'broken' | 'not tested';
}

export interface SubjectReport {
  readonly name: string;
  readonly role: string;
  readonly verdict: Verdict;
  /** Whether anything was put to the test. */
  readonly tested: boolean;
  /** What the verdict is about, in a few words: `3 ballots, 2 values`. */
  readonly within: string;
  readonly summary: string;
  /** The gravest first. */
  readonly findings: readonly SubjectFinding[];
  readonly rules: readonly SubjectRule[];
  /** All there is to say, for people. */
  readonly whole: readonly string[];
}

/** The adapter failed: nothing follows for what is behind it. */
export interface SubjectFailure {
  readonly name: string;
  readonly role: string;
  readonly code: string;
  readonly message: string;
  readonly lines: readonly string[];
}

export const findingText = ({ title, lines, facts, issue }: SubjectFinding): string =>
  [
    title,
    ...lines,
    ...facts.map(([term, text]) => `${term.padEnd(9)} ${text}`),
    ...(issue === undefined ? [] : [`known     ${issue}`]),
  ].join('\n');
