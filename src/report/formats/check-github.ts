/** Findings as annotations of a GitHub workflow. */
import type { Verdict } from '../../../model/rules/rules.js';
import { VERDICTS } from '../../../model/rules/rules.js';
import type { TraceError } from '../../trace/parse/errors.js';
import { placeIn } from '../../trace/trace.js';
import { problemsOf, refusalsOf } from '../check/check-problems.js';
import type { CheckReporter, Pieces } from './formats.js';
import { inPieces } from './formats.js';
import { statementOf } from '../check/check.js';
import type { Annotation, Row } from './workflow.js';
import { annotation, cell, shownAnnotations, summaryTable } from './workflow.js';

interface Notes {
  readonly annotations: readonly Annotation[];
  readonly row: Row;
}

const rowOf = (file: string, verdict: Verdict | 'not understood', statement: string): Row => ({
  weight: (VERDICTS as readonly string[]).indexOf(verdict),
  text: `| ${cell(file)} | ${verdict} | ${cell(statement)} |`,
});

/** The summary is Markdown, for the page of the run. */
export interface GithubReporter extends CheckReporter {
  readonly summary: (mostBytes?: number) => string;
}

export function githubReporter(): GithubReporter {
  const annotations: Annotation[] = [];
  const rows: Row[] = [];
  const addRow = (file: string, statement: string): void =>
    void rows.push(rowOf(file, 'not understood', statement));
  const pieces: Pieces<Notes> = {
    of: (result) => {
      const { trace, verdict } = result;
      const { file, line } = placeIn(trace, trace.headerLine);
      return {
        annotations: problemsOf(result).map((problem) =>
          annotation(problem.gravity, placeIn(trace, problem.line), problem.id, problem.text),
        ),
        row: rowOf(`${file}:${line}`, verdict, statementOf(result)),
      };
    },
    add: (notes) => {
      for (const each of notes.annotations) annotations.push(each);
      rows.push(notes.row);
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
    end: () => shownAnnotations(annotations).join('\n'),
    summary: (most) => summaryTable('trace', rows, most),
  };
}
