/** Findings for tools that show them beside the code: SARIF 2.1.0. */
import type { CheckResult } from '../../check/check.js';
import type { Place, TraceError } from '../../trace/parse/errors.js';
import { placeIn } from '../../trace/trace.js';
import type { Problem } from '../check/check-problems.js';
import { problemsOf, refusalsOf } from '../check/check-problems.js';
import type { CheckReporter } from './formats.js';
import { inPieces } from './formats.js';
import { describeEvent } from '../text/event.js';
import { eventAt } from '../check/neighbours.js';
import type { SarifResult } from './sarif.js';
import { LEVELS, locationOf, MAX_PLACES, sarifText, sourcePlace } from './sarif.js';

/** Lines contradicted, and where they and the line itself were logged; a place that is no file and line is in the message. */
function relatedTo({ trace, line, because }: Problem): object[] {
  const related = (place: Place, text: string): object => ({
    ...locationOf(place),
    message: { text },
  });
  const logged = (of: number, text: string): object[] => {
    const place = sourcePlace(eventAt(trace, of)?.loc ?? '');
    return place === undefined ? [] : [related(place, text)];
  };
  return [
    ...logged(line, 'logged here'),
    ...because.flatMap((earlier) => {
      const event = eventAt(trace, earlier);
      const said = event === undefined ? '' : `: ${describeEvent(event)}`;
      return [
        related(placeIn(trace, earlier), `contradicts it${said}`),
        ...logged(earlier, `logged here${said}`),
      ];
    }),
  ];
}

function resultOf(
  { trace, verdict }: CheckResult,
  problem: Problem,
): SarifResult & { readonly relatedLocations: readonly object[]; readonly properties: object } {
  return {
    ruleId: problem.id,
    level: LEVELS[problem.gravity],
    message: { text: problem.text },
    locations: [locationOf(placeIn(trace, problem.line))],
    relatedLocations: relatedTo(problem).slice(0, MAX_PLACES),
    properties: { verdict },
  };
}

const failure = (place: Place, ruleId: string, text: string): SarifResult => ({
  ruleId,
  level: LEVELS[0],
  message: { text },
  locations: [locationOf(place)],
});

/** `version`: of paxcheck. */
export function sarifReporter(version: string): CheckReporter {
  const results: SarifResult[] = [];
  return {
    ...inPieces<readonly SarifResult[]>({
      of: (result) => problemsOf(result).map((problem) => resultOf(result, problem)),
      add: (piece) => {
        for (const result of piece) results.push(result);
      },
    }),
    error: (error: TraceError) =>
      void results.push(failure(error.location, error.code, `${error.message}\n${error.hint}`)),
    refused: (trace) =>
      void results.push(
        ...refusalsOf(trace).map(({ place, code, message }) => failure(place, code, message)),
      ),
    end: () => sarifText(version, results),
  };
}
