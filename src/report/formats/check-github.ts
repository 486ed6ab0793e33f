/** Reports `check` findings as GitHub Actions annotations and a step summary. */
import type { Verdict } from '../../../model/rules/rules.js';
import { VERDICTS } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import type { TraceError } from '../../trace/parse/errors.js';
import { printable } from '../../trace/parse/show.js';
import { placeOfProblem, problemsOf, refusalsOf } from '../check/check-problems.js';
import type { CheckReporter, Pieces } from './formats.js';
import { inPieces } from './formats.js';
import { statementOf, titleOf } from '../check/check.js';
import { evidenceRows, noteText, rowText } from '../check/evidence-rows.js';
import { inputRows, skippedNote, skippedWithEvents } from './input-rows.js';
import { headerPlace } from '../check/places.js';
import type { Annotation, Row } from './workflow.js';
import { annotation, cell, shownAnnotations, summaryTable } from './workflow.js';

interface TraceFragment {
  readonly annotations: readonly Annotation[];
  readonly row: Row;
  /** The trace's verdict and evidence, for the closing notice. */
  readonly evidence: string;
}

const summaryRow = (
  file: string,
  verdict: Verdict | 'not understood',
  ...lines: string[]
): Row => ({
  weight: (VERDICTS as readonly string[]).indexOf(verdict),
  text: `| ${cell(printable(file))} | ${verdict} | ${lines.map((line) => cell(printable(line))).join('<br>')} |`,
});

/**
 * The maximum number of traces whose evidence the closing notice holds. The step summary has the
 * others.
 */
const MAX_TRACES_IN_NOTICE = 5;

/** A reporter that also produces the Markdown step summary for the workflow run's page. */
export interface GithubReporter extends CheckReporter {
  readonly summary: (maxBytes?: number) => string;
}

export function githubReporter(): GithubReporter {
  const annotations: Annotation[] = [];
  const rows: Row[] = [];
  const mostSevereTraces: TraceFragment[] = [];
  let traceCount = 0;
  let inputLines: readonly string[] = [];
  const addErrorRow = (file: string, statement: string): void =>
    void rows.push(summaryRow(file, 'not understood', statement));
  const fragments: Pieces<TraceFragment> = {
    of: (result) => {
      const { verdict } = result;
      const { file, line } = headerPlace(result);
      const evidence = evidenceRows(result).map(rowText);
      return {
        annotations: problemsOf(result).map((problem) =>
          annotation(
            problem.gravity,
            placeOfProblem(result, problem),
            problem.id,
            problem.text.split('\n').map(printable).join('\n'),
          ),
        ),
        row: summaryRow(`${file}:${line}`, verdict, statementOf(result), ...evidence),
        evidence: [`${titleOf(result)}: ${verdict}`, ...evidence].map(printable).join('\n  '),
      };
    },
    add: (fragment) => {
      for (const item of fragment.annotations) annotations.push(item);
      rows.push(fragment.row);
      traceCount++;
      mostSevereTraces.push(fragment);
      mostSevereTraces.sort((a, b) => a.row.weight - b.row.weight).splice(MAX_TRACES_IN_NOTICE);
    },
  };
  return {
    ...inPieces(fragments),
    error: (error: TraceError) => {
      annotations.push(
        annotation(0, error.location, error.code, `${error.message}\n${error.hint}`),
      );
      addErrorRow(error.location.file, error.message);
    },
    refused: (trace) => {
      for (const { place, code, message } of refusalsOf(trace))
        annotations.push(annotation(0, place, code, message));
      addErrorRow(
        `${trace.file}:${trace.headerLine}`,
        refusalsOf(trace)
          .map(({ message }) => message)
          .join('; '),
      );
    },
    inputs: (summary) => {
      inputLines = inputRows(summary).map(rowText).map(printable);
      if (inputLines.length > 0)
        rows.push({ weight: -1, text: `| input files | | ${inputLines.map(cell).join('<br>')} |` });
      for (const skippedFile of skippedWithEvents(summary)) {
        const message = printable(`skipped ${noteText(skippedNote(skippedFile))}`);
        annotations.push(annotation(1, skippedFile, 'inconclusive', message));
      }
    },
    end: () => {
      const omittedCount = traceCount - mostSevereTraces.length;
      return shownAnnotations(annotations, [
        ...mostSevereTraces.map(({ evidence }) => evidence),
        ...(omittedCount > 0
          ? [`The summary has the evidence of ${plural(omittedCount, 'more trace')}.`]
          : []),
        ...inputLines,
      ]).join('\n');
    },
    summary: (maxBytes) => summaryTable('trace', rows, maxBytes),
  };
}
