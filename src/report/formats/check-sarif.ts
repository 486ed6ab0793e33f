/** Findings for tools that show them beside the code: SARIF 2.1.0. */
import { plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { Place, TraceError } from '../../trace/parse/errors.js';
import type { Problem } from '../check/check-problems.js';
import { placeOfProblem, problemsOf, refusalsOf } from '../check/check-problems.js';
import type { CheckReporter } from './formats.js';
import { inPieces } from './formats.js';
import { describeEvent } from '../text/event.js';
import { eventAt } from '../check/neighbours.js';
import { evidenceRows, noteText, rowText } from '../check/evidence-rows.js';
import { inputRows, skippedNote, skippedWithEvents } from './input-rows.js';
import { headerPlace, inputPlace } from '../check/places.js';
import type { SarifNotification, SarifResult } from './sarif.js';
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
        related(inputPlace(trace, earlier), `contradicts it${said}`),
        ...logged(earlier, `logged here${said}`),
      ];
    }),
  ];
}

function resultOf(
  result: CheckResult,
  problem: Problem,
): SarifResult & { readonly relatedLocations: readonly object[]; readonly properties: object } {
  return {
    ruleId: problem.id,
    level: LEVELS[problem.gravity],
    message: { text: problem.text },
    locations: [locationOf(placeOfProblem(result, problem))],
    relatedLocations: relatedTo(problem).slice(0, MAX_PLACES),
    properties: { verdict: result.verdict },
  };
}

const failure = (place: Place, ruleId: string, text: string): SarifResult => ({
  ruleId,
  level: LEVELS[0],
  message: { text },
  locations: [locationOf(place)],
});

const evidenceOf = (result: CheckResult): SarifNotification => ({
  level: LEVELS[2],
  message: { text: [result.verdict, ...evidenceRows(result).map(rowText)].join('\n') },
  locations: [locationOf(headerPlace(result))],
});

/** Bounds the report's size: the most passing traces, and the most others, whose evidence it holds. */
const MAX_NOTIFICATIONS = 1000;

interface Piece {
  readonly results: readonly SarifResult[];
  readonly evidence: SarifNotification;
  readonly outcome: 'passed' | 'other';
}

/** `version`: of paxcheck. */
export function sarifReporter(version: string): CheckReporter {
  const results: SarifResult[] = [];
  const notifications: SarifNotification[] = [];
  const traces = { passed: 0, other: 0 };
  let omitted = 0;
  return {
    ...inPieces<Piece>({
      of: (result) => ({
        results: problemsOf(result).map((problem) => resultOf(result, problem)),
        evidence: evidenceOf(result),
        outcome: result.verdict === 'conforms' ? 'passed' : 'other',
      }),
      add: (piece) => {
        for (const result of piece.results) results.push(result);
        if (traces[piece.outcome]++ < MAX_NOTIFICATIONS) notifications.push(piece.evidence);
        else omitted++;
      },
    }),
    error: (error: TraceError) =>
      void results.push(failure(error.location, error.code, `${error.message}\n${error.hint}`)),
    refused: (trace) =>
      void results.push(
        ...refusalsOf(trace).map(({ place, code, message }) => failure(place, code, message)),
      ),
    inputs: (summary) => {
      const text = inputRows(summary).map(rowText).join('\n');
      if (text !== '') notifications.unshift({ level: LEVELS[2], message: { text } });
      for (const skipped of skippedWithEvents(summary))
        results.push({
          ...failure(skipped, 'inconclusive', `skipped ${noteText(skippedNote(skipped))}`),
          level: LEVELS[1],
        });
    },
    end: () => {
      const text = `The evidence of ${plural(omitted, 'more trace')} is omitted; --format json has all.`;
      const rest = omitted === 0 ? [] : [{ level: LEVELS[2], message: { text } }];
      return sarifText(version, results, [...notifications, ...rest]);
    },
  };
}
