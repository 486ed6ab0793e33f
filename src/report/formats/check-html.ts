/**
 * Verdicts as one HTML page that needs nothing else: no network, no scripts. Its size is bounded, whatever was checked:
 * the gravest traces are told in full, the others have a row each, as far as there is room.
 */
import { plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';
import { placeIn } from '../../trace/trace.js';
import type { CheckReporter } from './formats.js';
import { refusalsOf } from '../check/check-problems.js';
import { statementOf, titleOf } from '../check/check.js';
import { evidenceRows } from '../check/evidence-rows.js';
import { inputRows } from './input-rows.js';
import { evidenceList } from '../html/html-evidence.js';
import { pageOf } from '../html/html-page.js';
import { errorSection, refusalSection, traceSection } from '../html/html-trace.js';
import type { Html } from '../html/html.js';
import { html, NOTHING } from '../html/html.js';

const MAX_DETAILED = 40;
/** Of those that conform, and of the others. */
const MAX_ROWS = 1000;

const WORDS = ['unsafe', 'not understood', 'deviates', 'inconclusive', 'conforms'] as const;
type Word = (typeof WORDS)[number];

interface Row {
  readonly id: string;
  readonly word: Word;
  readonly title: string;
  readonly statement: string;
  /** Shown in the row if the trace has no section of its own. */
  readonly evidence: Html;
}

/** `version`: of paxcheck. */
export function htmlReporter(version: string): CheckReporter {
  const rows: Row[] = [];
  const counts = new Map<Word, number>();
  const details = new Map<string, { readonly word: Word; readonly section: Html }>();
  let seen = 0;
  let inputs = NOTHING;
  const add = (
    word: Word,
    title: string,
    statement: string,
    sectionOf: (id: string) => Html,
    evidenceOf = (): Html => NOTHING,
  ): void => {
    const id = `t${++seen}`;
    const before =
      word === 'conforms' ? (counts.get(word) ?? 0) : seen - 1 - (counts.get('conforms') ?? 0);
    counts.set(word, (counts.get(word) ?? 0) + 1);
    const isDetailed = word !== 'conforms' && makeRoom(details, word);
    if (isDetailed) details.set(id, { word, section: sectionOf(id) });
    if (isDetailed || before < MAX_ROWS)
      rows.push({ id, word, title, statement, evidence: evidenceOf() });
  };
  return {
    pieces: null,
    result: (result) =>
      add(
        result.verdict,
        titleOf(result),
        statementOf(result),
        (id) => traceSection(result, id),
        () => collapsedEvidence(result),
      ),
    error: (error) =>
      add(
        'not understood',
        [error.location.file, error.location.line].filter((part) => part !== undefined).join(':'),
        error.message,
        (id) => errorSection(error, id),
      ),
    refused: (trace) =>
      add(
        'not understood',
        `${trace.file}:${placeIn(trace, trace.headerLine).line}`,
        refusalsOf(trace)[0]!.message,
        (id) => refusalSection(trace, id),
      ),
    inputs: (summary) => {
      const listed = inputRows(summary);
      if (listed.length > 0)
        inputs = html`<section aria-labelledby="inputs"><h2 id="inputs">Input files</h2>${evidenceList(listed)}</section>`;
    },
    end: () => page(version, rows, counts, details, inputs).text.trimEnd(),
  };
}

/** The summary counts the limits, so that a reader sees them without opening every row. */
function collapsedEvidence(result: CheckResult): Html {
  const rows = evidenceRows(result);
  const counts = Object.entries({
    gap: 'gap',
    assumed: 'assumption',
    unseen: 'blind spot',
  }).flatMap(([label, noun]) => {
    const { length } = rows.filter((row) => row.label === label);
    return length === 0 ? [] : plural(length, noun);
  });
  return html`<details><summary>Evidence${counts.length === 0 ? '' : `: ${counts.join(', ')}`}</summary>${evidenceList(rows)}</details>`;
}

/** True if there is room for one more of this kind, for which a less grave one may have to go. */
function makeRoom(details: Map<string, { readonly word: Word }>, word: Word): boolean {
  if (details.size < MAX_DETAILED) return true;
  const [id, least] = [...details].reduce((one, other) =>
    WORDS.indexOf(other[1].word) >= WORDS.indexOf(one[1].word) ? other : one,
  );
  if (WORDS.indexOf(least.word) <= WORDS.indexOf(word)) return false;
  return details.delete(id);
}

const classOf = (word: Word): string => word.replace(' ', '-');

function page(
  version: string,
  rows: readonly Row[],
  counts: ReadonlyMap<Word, number>,
  details: ReadonlyMap<string, { readonly section: Html }>,
  inputs: Html,
): Html {
  const traces = [...counts.values()].reduce((sum, times) => sum + times, 0);
  const found = WORDS.flatMap((word) => (counts.has(word) ? [`${counts.get(word)!} ${word}`] : []));
  const problems = traces - (counts.get('conforms') ?? 0);
  return pageOf({
    version,
    title: `paxcheck: ${found.join(', ') || 'no trace'}`,
    heading: 'paxcheck: what the logs show',
    about: `${plural(traces, 'trace')}: ${found.join(', ') || 'nothing was checked'}. A log proves something about its own run, and nothing about others.`,
    main: html`${summaryTable(rows, traces, details)}
${inputs}
${[...details.values()].map(({ section }) => section)}
${problems > details.size ? html`<p class="left-out">Of ${plural(problems, 'trace')} that do not conform, ${details.size} are told in full, the gravest; check the others by themselves, or use --format json.</p>` : NOTHING}`,
  });
}

function summaryTable(
  rows: readonly Row[],
  traces: number,
  details: ReadonlyMap<string, unknown>,
): Html {
  const row = ({
    id,
    word,
    title,
    statement,
    evidence,
  }: Row): Html => html`<tr><th scope="row">${details.has(id) ? html`<a href="#${id}">${title}</a>` : title}</th><td class="${classOf(word)}">${word}</td><td>${statement}${details.has(id) ? NOTHING : evidence}</td></tr>
`;
  return html`<table><caption>What was checked, in the order of the files</caption>
<thead><tr><th scope="col">trace</th><th scope="col">verdict</th><th scope="col">because</th></tr></thead>
<tbody>
${rows.map(row)}</tbody></table>
${traces > rows.length ? html`<p class="left-out">${plural(traces - rows.length, 'more trace')} have no room here; --format json has all.</p>` : NOTHING}`;
}
