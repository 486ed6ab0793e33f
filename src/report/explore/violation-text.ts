/** Formats a violated property, its counterexample and the commands that show it. */
import { propertyNamed } from '../../../model/properties/invariants.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { Synod } from '../../../model/synod.js';
import { plural } from '../../base/base.js';
import type { PropertyResult } from '../../engine/engine.js';
import { indent } from '../text/lines.js';
import { describeRun } from '../text/run.js';
import { commandLine, fieldLines } from './layout.js';

export interface ExploreTextOptions {
  readonly paint?: (verdict: Verdict) => string;
  /** The invariants that the user selected, or undefined for all. */
  readonly selectedInvariants?: readonly string[] | undefined;
  /** Adds the search statistics and the result of every property. */
  readonly verbose?: boolean | undefined;
  /** The command that repeats the search. Without it, the report suggests no commands. */
  readonly command?: string;
  /** True if the teaching page can show the protocol's counterexamples. */
  readonly canOpen?: boolean;
}

/** Describes a violated property and lists the steps of its counterexample. */
export function violationLines(
  protocol: Synod,
  { name, because, run }: PropertyResult,
  title = 'Shortest counterexample',
): string[] {
  const length = run!.transitions.length;
  return [
    ...fieldLines('Violated', `${name}. ${propertyNamed(name)?.sentence ?? ''}`),
    ...(because === undefined ? [] : fieldLines('Observed', because)),
    '',
    length === 0
      ? 'The initial state already violates this property.'
      : `${title}, ${plural(length, 'step')}:`,
    ...indent(describeRun(protocol, run!)),
  ];
}

/** Counts the violated properties that the report shows only with `--verbose`. */
export function hiddenViolationLines<P extends Pick<PropertyResult, 'holds'>>(
  properties: readonly P[],
  shownViolation: P | undefined,
  verbose = false,
): string[] {
  const hiddenCount = properties.filter(
    (property) => property.holds === false && property !== shownViolation,
  ).length;
  return verbose || hiddenCount === 0
    ? []
    : fieldLines('Hidden', `${plural(hiddenCount, 'other violation')}; use --verbose.`);
}

/** Suggests the commands that show and save a counterexample. */
export const counterexampleCommandLines = ({ command, canOpen }: ExploreTextOptions): string[] =>
  command === undefined
    ? []
    : [
        ...(canOpen === true ? [commandLine('View', `${command} --open`)] : []),
        commandLine('Save', `${command} --save-trace counterexample.ndjson`),
      ];
