/** Findings as annotations of a GitHub workflow. */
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

interface Notes {
  readonly annotations: readonly Annotation[];
  readonly row: Row;
  /** The trace's verdict and evidence, for the closing notice. */
  readonly evidence: string;
}

const rowOf = (file: string, verdict: Verdict | 'not understood', ...lines: string[]): Row => ({
  weight: (VERDICTS as readonly string[]).indexOf(verdict),
  text: `| ${cell(printable(file))} | ${verdict} | ${lines.map((line) => cell(printable(line))).join('<br>')} |`,
});

/** The most traces whose evidence the closing notice holds. The step summary has the others. */
const MAX_IN_NOTICE = 5;

/** The summary is Markdown, for the page of the run. */
export interface GithubReporter extends CheckReporter {
  readonly summary: (mostBytes?: number) => string;
}

export function githubReporter(): GithubReporter {
  const annotations: Annotation[] = [];
  const rows: Row[] = [];
  const gravest: Notes[] = [];
  let traces = 0;
  let inputs: readonly string[] = [];
  const addRow = (file: string, statement: string): void =>
    void rows.push(rowOf(file, 'not understood', statement));
  const pieces: Pieces<Notes> = {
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
        row: rowOf(`${file}:${line}`, verdict, statementOf(result), ...evidence),
        evidence: [`${titleOf(result)}: ${verdict}`, ...evidence].map(printable).join('\n  '),
      };
    },
    add: (notes) => {
      for (const each of notes.annotations) annotations.push(each);
      rows.push(notes.row);
      traces++;
      gravest.push(notes);
      gravest.sort((one, other) => one.row.weight - other.row.weight).splice(MAX_IN_NOTICE);
    },
  };
  return {
    ...inPieces(pieces),
    error: (error: TraceError) => {
      annotations.push(
        annotation(0, error.location, error.code, `${error.message}\n${error.hint}`),
      );
      addRow(error.location.file, error.message);
    },
    refused: (trace) => {
      for (const { place, code, message } of refusalsOf(trace))
        annotations.push(annotation(0, place, code, message));
      addRow(
        `${trace.file}:${trace.headerLine}`,
        refusalsOf(trace)
          .map(({ message }) => message)
          .join('; '),
      );
    },
    inputs: (summary) => {
      inputs = inputRows(summary).map(rowText).map(printable);
      if (inputs.length > 0)
        rows.push({ weight: -1, text: `| input files | | ${inputs.map(cell).join('<br>')} |` });
      for (const skipped of skippedWithEvents(summary)) {
        const message = printable(`skipped ${noteText(skippedNote(skipped))}`);
        annotations.push(annotation(1, skipped, 'inconclusive', message));
      }
    },
    end: () => {
      const more = traces - gravest.length;
      return shownAnnotations(annotations, [
        ...gravest.map(({ evidence }) => evidence),
        ...(more > 0 ? [`The summary has the evidence of ${plural(more, 'more trace')}.`] : []),
        ...inputs,
      ]).join('\n');
    },
    summary: (most) => summaryTable('trace', rows, most),
  };
}
