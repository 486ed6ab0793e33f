/** Formats the result of `paxcheck drive` as JUnit XML, SARIF, GitHub annotations or HTML. */
import type { SeverityRank } from '../../../model/rules/rules.js';
import { renderHtmlPage } from '../html/html-page.js';
import type { Html } from '../html/html.js';
import { html, EMPTY_HTML } from '../html/html.js';
import type { SubjectFailure, SubjectFinding, SubjectReport } from './subject-report.js';
import { formatSubjectFinding, programNounOf } from './subject-report.js';
import type { SarifResult } from './sarif.js';
import { SARIF_LEVELS, sarifLocation, sarifMessage, formatSarif } from './sarif.js';
import type { SummaryRow } from './github-actions.js';
import {
  createAnnotation,
  escapeMarkdownCell,
  selectAnnotations,
  summaryTable,
} from './github-actions.js';
import { formatJunitTime, escapeXmlAttribute, escapeXmlText } from './xml.js';

/**
 * An output format of `paxcheck drive`, which renders either a completed run or an adapter failure.
 */
export interface SubjectFormat {
  readonly report: (report: SubjectReport) => string;
  readonly failure: (failure: SubjectFailure) => string;
}

/**
 * Returns true if a finding fails the test. Known issues never fail it, and harmless deviations
 * fail it only if `isStrict` is true.
 */
const isFailingFinding = ({ severityRank, issue }: SubjectFinding, isStrict: boolean): boolean =>
  issue === undefined && (severityRank === 0 || (severityRank === 1 && isStrict));

/**
 * Renders a JUnit test case. The test cases are not timed individually, so callers assign the
 * duration of the whole `drive` run to the first one.
 */
const testCaseXml = (
  subject: string,
  role: string,
  name: string,
  milliseconds: number,
  content: string,
): string =>
  `  <testcase classname="${escapeXmlAttribute(`${subject} (${role})`)}" ` +
  `name="${escapeXmlAttribute(name)}" ` +
  `time="${formatJunitTime(milliseconds)}">${content}</testcase>`;

const testSuiteXml = (
  name: string,
  role: string,
  testCount: number,
  counts: Readonly<Record<'failures' | 'errors' | 'skipped', number>>,
  cases: readonly string[],
): string =>
  [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="${escapeXmlAttribute(`paxcheck drive: ${name} (${role})`)}" ` +
      `tests="${testCount}" failures="${counts.failures}" errors="${counts.errors}" ` +
      `skipped="${counts.skipped}" time="${formatJunitTime(performance.now())}">`,
    ...cases,
    '</testsuite>',
  ].join('\n');

/**
 * Creates the JUnit format. It writes one test case for the overall verdict, one for each rule, and
 * one for each violated property that is not a rule.
 */
export function junitFormat(isStrict: boolean): SubjectFormat {
  return {
    report({ name, role, verdict, summary, findings, rules, textLines }) {
      const namedCase = (id: string, content: string, milliseconds = 0): string =>
        testCaseXml(name, role, id, milliseconds, content);
      const failureXml = (type: string, message: string, text: string): string =>
        `<failure type="${escapeXmlAttribute(type)}" ` +
        `message="${escapeXmlAttribute(message)}">${escapeXmlText(text)}` +
        '</failure>';
      const counts = { failures: 0, errors: 0, skipped: 0 };
      const findingsXml = (id: string): string | undefined => {
        const matchingFindings = findings.filter((finding) => finding.id === id);
        if (matchingFindings.length === 0) return undefined;
        const text = matchingFindings.map(formatSubjectFinding).join('\n');
        if (!matchingFindings.some((finding) => isFailingFinding(finding, isStrict)))
          return `<system-out>${escapeXmlText(text)}</system-out>`;
        counts.failures++;
        return failureXml(id, matchingFindings[0]!.title, text);
      };
      const skippedXml = (message: string): string => {
        counts.skipped++;
        return `<skipped message="${escapeXmlAttribute(message)}"/>`;
      };
      const hasOnlyToleratedFindings =
        findings.length > 0 && !findings.some((finding) => isFailingFinding(finding, true));
      const isFailure =
        !hasOnlyToleratedFindings && (verdict === 'unsafe' || (verdict === 'deviates' && isStrict));
      if (isFailure) counts.failures++;
      const outputXml = `<system-out>${escapeXmlText(textLines.join('\n'))}</system-out>`;
      const verdictXml = isFailure
        ? failureXml(verdict, `${verdict}: ${summary}`, textLines.join('\n'))
        : verdict === 'inconclusive'
          ? skippedXml(`${verdict}: ${summary}`) + outputXml
          : outputXml;
      const ruleCases = rules.map(({ id, result }) =>
        namedCase(id, findingsXml(id) ?? (result === 'not tested' ? skippedXml('not tested') : '')),
      );
      const otherCases = [...new Set(findings.map(({ id }) => id))]
        .filter((id) => !rules.some((rule) => rule.id === id))
        .map((id) => namedCase(id, findingsXml(id)!));
      const cases = [
        namedCase('verdict', verdictXml, performance.now()),
        ...ruleCases,
        ...otherCases,
      ];
      return testSuiteXml(name, role, cases.length, counts, cases);
    },
    failure: ({ name, role, code, message, lines }) =>
      testSuiteXml(name, role, 1, { failures: 0, errors: 1, skipped: 0 }, [
        testCaseXml(
          name,
          role,
          'adapter',
          performance.now(),
          `<error type="${escapeXmlAttribute(code)}" ` +
            `message="${escapeXmlAttribute(message)}">` +
            `${escapeXmlText(lines.join('\n'))}</error>`,
        ),
      ]),
  };
}

/**
 * Creates the SARIF format. Code scanning requires a location, so every result points at line 1 of
 * the adapter's `file`.
 */
export function sarifFormat(version: string, file: string): SubjectFormat {
  const sarifResult = (
    ruleId: string,
    severityRank: SeverityRank,
    text: string,
    name: string,
    extraFields: object,
  ): SarifResult => ({
    ruleId,
    level: SARIF_LEVELS[severityRank],
    message: sarifMessage(text),
    locations: [
      { ...sarifLocation({ file, line: 1 }), logicalLocations: [{ name, kind: 'module' }] },
    ],
    ...extraFields,
  });
  return {
    report: ({ name, role, verdict, summary, findings }) => {
      const findingResults = findings.map((finding) =>
        sarifResult(finding.id, finding.severityRank, formatSubjectFinding(finding), name, {
          properties: { verdict, role },
          ...(finding.issue !== undefined && {
            suppressions: [{ kind: 'external', justification: finding.issue }],
          }),
        }),
      );
      return formatSarif(
        version,
        findingResults.length > 0 || verdict === 'conforms'
          ? findingResults
          : [sarifResult(verdict, 1, summary, name, { properties: { verdict, role } })],
      );
    },
    failure: ({ name, role, code, message, lines }) =>
      formatSarif(version, [
        sarifResult(code, 0, [message, ...lines].join('\n'), name, { properties: { role } }),
      ]),
  };
}

export interface SubjectGithubFormat extends SubjectFormat {
  /** Returns the Markdown step summary for the workflow run's page. */
  readonly summary: (maxBytes?: number) => string;
}

export function githubFormat(): SubjectGithubFormat {
  const rows: SummaryRow[] = [];
  return {
    report({ name, role, verdict, summary, findings }) {
      const rowTexts = [
        `| ${escapeMarkdownCell(name)} (${role}) | ${verdict} | ${escapeMarkdownCell(summary)} |`,
        ...findings.map(
          ({ id, title, issue }) =>
            `| | ${escapeMarkdownCell(id)} | ${escapeMarkdownCell(title)}` +
            `${issue === undefined ? '' : `; known failure: ${escapeMarkdownCell(issue)}`} |`,
        ),
      ];
      for (const text of rowTexts) rows.push({ priorityRank: 0, text });
      const findingAnnotations = findings.map((finding) =>
        createAnnotation(
          finding.issue === undefined ? finding.severityRank : 2,
          null,
          `${finding.id}: ${name}`,
          formatSubjectFinding(finding),
        ),
      );
      const annotations =
        findingAnnotations.length > 0 || verdict === 'conforms'
          ? findingAnnotations
          : [createAnnotation(1, null, `${verdict}: ${name}`, summary)];
      return selectAnnotations(annotations).join('\n');
    },
    failure({ name, role, code, message, lines }) {
      rows.push({
        priorityRank: 0,
        text:
          `| ${escapeMarkdownCell(name)} (${role}) | the ${programNounOf(role)} failed | ` +
          `${escapeMarkdownCell(`${message} [${code}]`)} |`,
      });
      return createAnnotation(0, null, code, [message, ...lines].join('\n')).text;
    },
    summary: (maxBytes) => summaryTable('implementation', rows, maxBytes),
  };
}

export function htmlFormat(version: string): SubjectFormat {
  const renderPage = (
    { name, role }: SubjectReport | SubjectFailure,
    verdict: SubjectReport['verdict'] | undefined,
    summary: string,
    main: Html,
    extraStyle?: string,
  ): string =>
    renderHtmlPage({
      version,
      title: `paxcheck: ${name}: ${verdict === undefined ? '' : `${verdict}: `}${summary}`,
      heading: `paxcheck drive: ${name} (${role})`,
      summary:
        verdict === undefined
          ? summary
          : html`<span class="${verdict}">${verdict}</span>: ${summary}`,
      main,
      extraStyle,
    }).text.trimEnd();
  return {
    report: (report) =>
      renderPage(
        report,
        report.verdict,
        report.summary,
        html`${report.findings.map((finding, index) => findingSection(finding, `f${index + 1}`))}
${report.illustration?.section ?? EMPTY_HTML}${rulesTable(report)}
<section aria-labelledby="whole"><h2 id="whole">Full report, with bounds and assumptions</h2><pre class="scroll" tabindex="0">${report.textLines.map(
          (line) => html`${line}
`,
        )}</pre></section>`,
        report.illustration?.style,
      ),
    failure: (failure) =>
      renderPage(
        failure,
        undefined,
        failure.message,
        html`<section aria-labelledby="e"><h2 id="e"><span class="not-understood">The test could not run</span> [${failure.code}]\
</h2><pre class="scroll" tabindex="0">${failure.lines.map(
          (line) => html`${line}
`,
        )}</pre></section>`,
      ),
  };
}

const RULE_RESULT_LABELS = { kept: 'passed', broken: 'violated', 'not tested': 'not tested' };

function rulesTable({ rules, findings }: SubjectReport): Html {
  const ruleLink = (id: string): Html => {
    const index = findings.findIndex((finding) => finding.id === id);
    return index < 0
      ? html`<code>${id}</code>`
      : html`<a href="#f${index + 1}"><code>${id}</code></a>`;
  };
  return html`<table><caption>Rules</caption>
<thead><tr><th scope="col">Rule</th><th scope="col">Result</th><th scope="col">Requirement</th></tr></thead>
<tbody>
${rules.map(
  ({ id, sentence, result }) => html`<tr><th scope="row">${ruleLink(id)}</th><td${
    result === 'broken'
      ? html` \
class="wrong-word"`
      : EMPTY_HTML
  }>${RULE_RESULT_LABELS[result]}</td><td>${sentence}</td></tr>
`,
)}</tbody></table>`;
}

function findingSection(
  { id, severityRank, title, lines, labelledDetails, issue }: SubjectFinding,
  anchor: string,
): Html {
  const name = html`<span class="${severityRank === 0 ? 'wrong-word' : 'deviates'}">${id}</span>`;
  // Most titles already name the violated rule, which the heading should not repeat.
  const nameIndex = title.indexOf(id);
  const heading =
    nameIndex < 0
      ? html`${name}: ${title}`
      : html`${title.slice(0, nameIndex)}${name}${title.slice(nameIndex + id.length)}`;
  return html`<section aria-labelledby="${anchor}"><h2 id="${anchor}">${heading}</h2>
<pre class="scroll" tabindex="0">${lines.map(
    (line) => html`${line}
`,
  )}</pre>
<dl>${labelledDetails.map(([term, text]) => html`<dt>${term}</dt><dd>${text}</dd>`)}${
    issue === undefined ? EMPTY_HTML : html`<dt>Known failure</dt><dd>${issue}</dd>`
  }</dl>
</section>
`;
}
