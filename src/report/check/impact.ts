/**
 * Formats the safety impact of a rule violation (whether it can lead to a failure such as two
 * chosen values), as text and as JSON.
 */
import type { CheckResult } from '../../check/pipeline.js';
import type { Consequence } from '../../check/diagnosis/impact-search.js';
import type { Finding } from '../../check/rules/finding.js';
import { plural } from '../../base/base.js';
import { describeRun } from '../text/run.js';
import { describeWholeLogImpact, wholeLogImpactJson } from './whole-log-impact.js';

export const formatImpactBounds = ({
  acceptors,
  ballots,
  values,
}: {
  acceptors: number;
  ballots: number;
  values: number;
}): string =>
  `${plural(acceptors, 'acceptor')}, ${plural(ballots, 'ballot')}, ${plural(values, 'value')}`;

/** Returns the finding whose safety impact was analysed, if any. */
export const findingWithImpact = ({ consequence, whole }: CheckResult): Finding | undefined =>
  (consequence ?? whole)?.finding;

/**
 * Returns the report lines that say whether a finding can lead to a safety failure. Returns no
 * lines if that analysis was done for a different finding.
 */
export function describeImpact({ consequence, whole }: CheckResult, finding: Finding): string[] {
  if (finding === consequence?.finding) return describeSingleDecreeImpact(consequence.consequence);
  return finding === whole?.finding ? describeWholeLogImpact(whole.cost) : [];
}

function describeSingleDecreeImpact(consequence: Consequence): string[] {
  switch (consequence.kind) {
    case 'none':
      return [
        '    cost      none: from here, with everybody correct, no run chooses ' +
          `two values (${formatImpactBounds(consequence.bounds)})`,
      ];
    case 'unknown':
      return [`    cost      not known: ${consequence.reason}`];
    case 'disagreement': {
      const { breaks, run, protocol, names, bounds } = consequence;
      const outcome = breaks === 'agreement' ? 'two values' : 'a value that nobody put forward';
      if (run.transitions.length === 0)
        return ['    cost      two values are chosen or decided already'];
      return [
        `    cost      ${breaks}: with everybody correct from here on, ` +
          `${plural(run.transitions.length, 'more action')} ` +
          `${run.transitions.length === 1 ? 'chooses' : 'choose'} ${outcome} ` +
          `(${formatImpactBounds(bounds)}):`,
        ...describeRun(protocol, run, names).map((line) => `      ${line}`),
      ];
    }
  }
}

export const impactJson = ({ consequence, whole }: CheckResult): object =>
  consequence !== undefined
    ? singleDecreeImpactJson(consequence.consequence)
    : whole === undefined
      ? {}
      : wholeLogImpactJson(whole.cost);

function singleDecreeImpactJson(consequence: Consequence): object {
  if (consequence.kind !== 'disagreement') return consequence;
  const { kind, breaks, bounds, run, protocol, names } = consequence;
  return {
    kind,
    breaks,
    bounds,
    length: run.transitions.length,
    actions: run.transitions.map(({ action }) => action),
    text: describeRun(protocol, run, names),
  };
}
