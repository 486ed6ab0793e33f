/** An implementation that was driven, for what shows test results, findings or annotations, and as a page for people. */
import type { Gravity } from '../../../model/rules/rules.js';
import { pageOf } from '../html/html-page.js';
import type { Html } from '../html/html.js';
import { html, NOTHING } from '../html/html.js';
import type { SubjectFailure, SubjectFinding, SubjectReport } from './subject-report.js';
import { findingText } from './subject-report.js';
import type { SarifResult } from './sarif.js';
import { LEVELS, locationOf, sarifText } from './sarif.js';
import type { Row } from './workflow.js';
import { annotation, cell, shownAnnotations, summaryTable } from './workflow.js';
import { secondsText, xmlAttribute, xmlText } from './xml.js';

/** Each takes the version of paxcheck where the format has a place for it. */
export interface SubjectFormat {
  readonly report: (report: SubjectReport) => string;
  readonly failure: (failure: SubjectFailure) => string;
}

/** Not told as failures: what is known, and what is no failure unless one is strict. */
const fails = ({ gravity, issue }: SubjectFinding, strict: boolean): boolean =>
  issue === undefined && (gravity === 0 || (gravity === 1 && strict));

/** A test case; all of the time is that of the first, for all come from the same run. */
const testCase = (
  subject: string,
  role: string,
  name: string,
  milliseconds: number,
  content: string,
): string =>
  `  <testcase classname="${xmlAttribute(`${subject} (${role})`)}" name="${xmlAttribute(name)}" time="${secondsText(milliseconds)}">${content}</testcase>`;

const suite = (
  name: string,
  role: string,
  tests: number,
  counts: Readonly<Record<'failures' | 'errors' | 'skipped', number>>,
  cases: readonly string[],
): string =>
  [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="${xmlAttribute(`paxcheck drive: ${name} (${role})`)}" tests="${tests}" failures="${counts.failures}" errors="${counts.errors}" skipped="${counts.skipped}" time="${secondsText(performance.now())}">`,
    ...cases,
    '</testsuite>',
  ].join('\n');

/** A test case for the verdict, one for each rule, and one for everything else that was found. */
export function junitFormat(strict: boolean): SubjectFormat {
  return {
    report({ name, role, verdict, summary, findings, rules, whole }) {
      const caseOf = (id: string, content: string, milliseconds = 0): string =>
        testCase(name, role, id, milliseconds, content);
      const failure = (type: string, message: string, text: string): string =>
        `<failure type="${xmlAttribute(type)}" message="${xmlAttribute(message)}">${xmlText(text)}</failure>`;
      const counts = { failures: 0, errors: 0, skipped: 0 };
      const foundOf = (id: string): string | undefined => {
        const own = findings.filter((finding) => finding.id === id);
        if (own.length === 0) return undefined;
        const text = own.map(findingText).join('\n');
        if (!own.some((finding) => fails(finding, strict)))
          return `<system-out>${xmlText(text)}</system-out>`;
        counts.failures++;
        return failure(id, own[0]!.title, text);
      };
      const skipped = (message: string): string => {
        counts.skipped++;
        return `<skipped message="${xmlAttribute(message)}"/>`;
      };
      const isKnown = findings.length > 0 && !findings.some((finding) => fails(finding, true));
      const isFailure = !isKnown && (verdict === 'unsafe' || (verdict === 'deviates' && strict));
      if (isFailure) counts.failures++;
      const told = `<system-out>${xmlText(whole.join('\n'))}</system-out>`;
      const first = isFailure
        ? failure(verdict, `${verdict}: ${summary}`, whole.join('\n'))
        : verdict === 'inconclusive'
          ? skipped(`${verdict}: ${summary}`) + told
          : told;
      const ofRules = rules.map(({ id, result }) =>
        caseOf(id, foundOf(id) ?? (result === 'not tested' ? skipped('not tested') : '')),
      );
      const others = [...new Set(findings.map(({ id }) => id))]
        .filter((id) => !rules.some((rule) => rule.id === id))
        .map((id) => caseOf(id, foundOf(id)!));
      const cases = [caseOf('verdict', first, performance.now()), ...ofRules, ...others];
      return suite(name, role, cases.length, counts, cases);
    },
    failure: ({ name, role, code, message, lines }) =>
      suite(name, role, 1, { failures: 0, errors: 1, skipped: 0 }, [
        testCase(
          name,
          role,
          'adapter',
          performance.now(),
          `<error type="${xmlAttribute(code)}" message="${xmlAttribute(message)}">${xmlText(lines.join('\n'))}</error>`,
        ),
      ]),
  };
}

/** `file`: of the adapter. There is no line to point at, and code scanning takes no result without a file. */
export function sarifFormat(version: string, file: string): SubjectFormat {
  const result = (
    ruleId: string,
    gravity: Gravity,
    text: string,
    name: string,
    more: object,
  ): SarifResult => ({
    ruleId,
    level: LEVELS[gravity],
    message: { text },
    locations: [{ ...locationOf({ file, line: 1 }), logicalLocations: [{ name, kind: 'module' }] }],
    ...more,
  });
  return {
    report: ({ name, role, verdict, summary, findings }) => {
      const found = findings.map((finding) =>
        result(finding.id, finding.gravity, findingText(finding), name, {
          properties: { verdict, role },
          ...(finding.issue !== undefined && {
            suppressions: [{ kind: 'external', justification: finding.issue }],
          }),
        }),
      );
      return sarifText(
        version,
        found.length > 0 || verdict === 'conforms'
          ? found
          : [result(verdict, 1, summary, name, { properties: { verdict, role } })],
      );
    },
    failure: ({ name, role, code, message, lines }) =>
      sarifText(version, [
        result(code, 0, [message, ...lines].join('\n'), name, { properties: { role } }),
      ]),
  };
}

export interface SubjectGithub extends SubjectFormat {
  /** Markdown, for the page of the run. */
  readonly summary: (mostBytes?: number) => string;
}

export function githubFormat(): SubjectGithub {
  const rows: Row[] = [];
  return {
    report({ name, role, verdict, summary, findings }) {
      const texts = [
        `| ${cell(name)} (${role}) | ${verdict} | ${cell(summary)} |`,
        ...findings.map(
          ({ id, title, issue }) =>
            `| | ${cell(id)} | ${cell(title)}${issue === undefined ? '' : `; known: ${cell(issue)}`} |`,
        ),
      ];
      for (const text of texts) rows.push({ weight: 0, text });
      const notes = findings.map((finding) =>
        annotation(
          finding.issue === undefined ? finding.gravity : 2,
          null,
          `${finding.id}: ${name}`,
          findingText(finding),
        ),
      );
      const whole =
        notes.length > 0 || verdict === 'conforms'
          ? notes
          : [annotation(1, null, `${verdict}: ${name}`, summary)];
      return shownAnnotations(whole).join('\n');
    },
    failure({ name, role, code, message, lines }) {
      rows.push({
        weight: 0,
        text: `| ${cell(name)} (${role}) | the adapter failed | ${cell(`${code}: ${message}`)} |`,
      });
      return annotation(0, null, code, [message, ...lines].join('\n')).text;
    },
    summary: (most) => summaryTable('driven', rows, most),
  };
}

export function htmlFormat(version: string): SubjectFormat {
  const page = (name: string, role: string, about: string, main: Html): string =>
    pageOf({
      version,
      title: `paxcheck: ${name}: ${about}`,
      heading: `paxcheck: ${name} as ${role}`,
      about,
      main,
    }).text.trimEnd();
  return {
    report: (report) =>
      page(
        report.name,
        report.role,
        `${report.verdict}: ${report.summary}`,
        html`${rulesTable(report)}
${report.findings.map((finding, at) => findingSection(finding, `f${at + 1}`))}
<section aria-labelledby="whole"><h2 id="whole">Everything</h2><pre class="scroll" tabindex="0">${report.whole.map(
          (line) => html`${line}
`,
        )}</pre></section>`,
      ),
    failure: ({ name, role, code, message, lines }) =>
      page(
        name,
        role,
        `the adapter failed: ${message}`,
        html`<section aria-labelledby="e"><h2 id="e"><span class="not-understood">${code}</span></h2><pre class="scroll" tabindex="0">${lines.map(
          (line) => html`${line}
`,
        )}</pre></section>`,
      ),
  };
}

function rulesTable({ verdict, summary, rules, findings }: SubjectReport): Html {
  const link = (id: string): Html => {
    const at = findings.findIndex((finding) => finding.id === id);
    return at < 0 ? html`<code>${id}</code>` : html`<a href="#f${at + 1}"><code>${id}</code></a>`;
  };
  return html`<p><span class="${verdict}">${verdict}</span>: ${summary}.</p>
<table><caption>The rules</caption>
<thead><tr><th scope="col">rule</th><th scope="col">result</th><th scope="col">what it asks for</th></tr></thead>
<tbody>
${rules.map(
  ({
    id,
    sentence,
    result,
  }) => html`<tr><th scope="row">${link(id)}</th><td${result === 'broken' ? html` class="wrong-word"` : NOTHING}>${result}</td><td>${sentence}</td></tr>
`,
)}</tbody></table>`;
}

function findingSection(
  { id, gravity, title, lines, facts, issue }: SubjectFinding,
  anchor: string,
): Html {
  return html`<section aria-labelledby="${anchor}"><h2 id="${anchor}"><span class="${gravity === 0 ? 'wrong-word' : 'deviates'}">${id}</span>: ${title}</h2>
<pre class="scroll" tabindex="0">${lines.map(
    (line) => html`${line}
`,
  )}</pre>
<dl>${facts.map(([term, text]) => html`<dt>${term}</dt><dd>${text}</dd>`)}${issue === undefined ? NOTHING : html`<dt>known</dt><dd>${issue}</dd>`}</dl>
</section>
`;
}
