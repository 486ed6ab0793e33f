import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../check/pipeline.js';
import { check, checkNodeTraces, checkMultiPaxos } from '../../check/testing/harness.js';
import { storedCorpus } from '../../testing/stored.nodejs.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import { traceError } from '../../trace/parse/errors.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { describeCheck, describeVerdict } from '../check/check-report.js';
import { htmlReporter } from './check-html.js';

interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: Element[];
  /** The element's text, including that of its descendants. */
  text: string;
}

const unescapeHtml = (text: string): string =>
  text
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&#39;', "'")
    .replaceAll('&amp;', '&');

/**
 * Returns a page's elements in the order in which they close. Fails unless tags match, attributes
 * are quoted and all text is escaped.
 */
function parseElements(page: string): Element[] {
  const closedElements: Element[] = [];
  const openElements: Element[] = [];
  let index = 0;
  for (const match of page
    .replace(/^<!DOCTYPE html>/, '')
    .matchAll(/<(\/?)([A-Za-z][\w-]*)((?: [\w:-]+="[^"<>]*")*)(\/?)>|([^<>]+)|(.)/gs)) {
    const [
      token,
      closingSlash,
      name = '',
      attributes = '',
      selfClosingSlash,
      text,
      strayCharacter,
    ] = match;
    expect(strayCharacter, page.slice(index, index + 80)).toBeUndefined();
    index += token.length;
    const textWithoutEntities = (text ?? attributes).replace(/&(?:amp|lt|gt|quot|#39);/g, '');
    expect(textWithoutEntities).not.toContain('&');
    if (text !== undefined) for (const element of openElements) element.text += unescapeHtml(text);
    else if (closingSlash === '/') {
      expect(openElements.at(-1)?.name).toBe(name);
      closedElements.push(openElements.pop()!);
    } else {
      const element = {
        name,
        attributes: Object.fromEntries(
          [...attributes.matchAll(/ ([\w:-]+)="([^"]*)"/g)].map(([, key, value]) => [
            key!,
            unescapeHtml(value!),
          ]),
        ),
        children: [],
        text: '',
      };
      openElements.at(-1)?.children.push(element);
      if (selfClosingSlash === '/') closedElements.push(element);
      else openElements.push(element);
    }
  }
  expect(openElements).toEqual([]);
  return closedElements;
}

const results = storedCorpus().map(([, trace]) => check(trace));
const renderPage = (feedReporter: (reporter: ReturnType<typeof htmlReporter>) => void): string => {
  const reporter = htmlReporter('1.2.3');
  feedReporter(reporter);
  return reporter.end();
};
const pageOfResults = (...checkResults: readonly CheckResult[]): string =>
  renderPage((reporter) => checkResults.forEach((result) => reporter.result(result)));
const resultById = (id: string): CheckResult =>
  results.find(({ trace }) => trace.header.id === id)!;
const elementsNamed = (pageElements: readonly Element[], name: string): Element[] =>
  pageElements.filter((element) => element.name === name);
const tableRows = (elements: readonly Element[]): string[][] =>
  elementsNamed(elements, 'tr').map((row) => row.children.map((cell) => cell.text));

const forgottenVoteResult = resultById('rule-promise-reports-highest-vote-broken');
const [forgottenVoteFinding] = forgottenVoteResult.findings;

describe('HTML report', () => {
  const page = renderPage((reporter) => {
    results.forEach((result) => reporter.result(result));
    reporter.error(
      traceError(
        'INVALID_JSON',
        { file: 'cut.ndjson', line: 3 },
        { expected: 'JSON', got: '<nothing> & more', hint: 'look at it' },
      ),
    );
    reporter.strictError({
      ...forgottenVoteResult.trace,
      file: 'new.ndjson',
      warnings: [{ line: 5, code: 'UNKNOWN_KIND', message: 'ignored: "vote"' }],
    });
  });
  const pageElements = parseElements(page);

  it('is self-contained, and its content security policy allows only its own style sheet', () => {
    const policy = elementsNamed(pageElements, 'meta').find(
      ({ attributes }) => attributes['http-equiv'] === 'Content-Security-Policy',
    )!.attributes.content!;
    const [style] = elementsNamed(pageElements, 'style');
    expect(policy.split('; ')).toEqual([
      "default-src 'none'",
      `style-src 'sha256-${createHash('sha256')
        .update(/<style>([^]*)<\/style>/.exec(page)![1]!)
        .digest('base64')}'`,
      "base-uri 'none'",
      "form-action 'none'",
    ]);
    expect(style!.text).not.toMatch(/url\(|@import/);
    for (const name of [
      'script',
      'link',
      'img',
      'iframe',
      'object',
      'form',
      'base',
      'use',
      'image',
      'foreignObject',
    ])
      expect(elementsNamed(pageElements, name), name).toEqual([]);
    for (const { attributes } of pageElements)
      for (const [name, value] of Object.entries(attributes)) {
        expect(name).not.toMatch(/^on|^style$|^src|^data$/);
        if (name === 'href') expect(value).toMatch(/^#t\d+[\w-]*$/);
      }
  });

  it('has a row with the verdict and statement for each trace and each unparsable file', () => {
    const cells = elementsNamed(pageElements, 'td').map(({ text }) => text);
    for (const result of results)
      expect(cells.some((text) => text.startsWith(describeVerdict(result)))).toBe(true);
    const verdicts = cells.filter((text) =>
      /^(unsafe|deviates|inconclusive|conforms|not understood)$/.test(text),
    );
    expect([verdicts[0], verdicts.at(-1)]).toEqual(['unsafe', 'conforms']);
    expect(verdicts.sort()).toEqual(
      [
        ...results.map(({ verdict }) => verdict as string),
        'not understood',
        'not understood',
      ].sort(),
    );
  });

  it('has unique IDs, and every link points to one of them', () => {
    const ids = pageElements.flatMap(({ attributes }) => attributes.id ?? []);
    expect(new Set(ids).size).toBe(ids.length);
    const knownIds = new Set(ids);
    expect(elementsNamed(pageElements, 'a').length).toBeGreaterThan(100);
    for (const { attributes } of elementsNamed(pageElements, 'a'))
      expect(knownIds.has(attributes.href!.slice(1)), attributes.href).toBe(true);
    for (const { attributes } of pageElements)
      for (const id of attributes['aria-labelledby']?.split(' ') ?? [])
        expect(knownIds.has(id), id).toBe(true);
  });

  it('is accessible: language, heading levels, table captions and scopes, chart titles and descriptions', () => {
    expect(elementsNamed(pageElements, 'html')[0]!.attributes.lang).toBe('en');
    const levels = [...page.matchAll(/<h([1-6])[ >]/g)].map(([, level]) => Number(level));
    expect(levels.filter((level) => level === 1)).toEqual([1]);
    levels.forEach((level, index) =>
      expect(level - (levels[index - 1] ?? 0)).toBeLessThanOrEqual(1),
    );
    expect(elementsNamed(pageElements, 'caption').length).toBe(
      elementsNamed(pageElements, 'table').length,
    );
    for (const { attributes } of elementsNamed(pageElements, 'th'))
      expect(attributes.scope).toMatch(/^(col|row)$/);
    expect(elementsNamed(pageElements, 'desc').length).toBe(
      elementsNamed(pageElements, 'svg').length,
    );
    for (const match of page.matchAll(/<svg [^>]*>\n<(\w+)/g)) expect(match[1]).toBe('title');
  });
});

describe('a finding in the HTML report', () => {
  const page = pageOfResults(forgottenVoteResult);
  const pageElements = parseElements(page);
  const text = pageElements.at(-1)!.text;

  it('shows the rule, the false conjunct with its numbers, and the expected and actual behaviour', () => {
    const { blocked, expected, got } = forgottenVoteFinding!;
    for (const item of [
      "A promise must report the acceptor's highest-ballot vote.",
      blocked[0]!.formula,
      blocked[0]!.numbers,
      expected,
      got,
    ])
      expect(text).toContain(item);
  });

  // The promise in line 9 omits the vote in line 7. The vote replies to the accept in line 5, and
  // the promise replies to the prepare in line 8.
  it('charts the contradicted lines and the messages that they answer, with arrows between lanes', () => {
    const parts = elementsNamed(pageElements, 'g')
      .filter(({ attributes }) => attributes.id !== undefined)
      .map(({ attributes }) => [attributes.id, attributes.class]);
    expect(parts).toEqual([
      ['t1-f1-l4', 'context'],
      ['t1-f1-l5', 'context'],
      ['t1-f1-l7', 'core'],
      ['t1-f1-l8', 'context'],
      ['t1-f1-l9', 'wrong'],
    ]);
    expect(
      elementsNamed(pageElements, 'g')
        .filter(({ attributes }) => attributes.class === 'lane')
        .map((lane) => lane.text.slice(0, 2)),
    ).toEqual(['a2', 'p1', 'p2']);
    expect(
      elementsNamed(pageElements, 'path').filter(({ attributes }) => attributes.class === 'arrow'),
    ).toHaveLength(3);
    expect(elementsNamed(pageElements, 'desc')[0]!.text).toContain(
      'Line 9 (violating event): a2 promise 2, no vote, a reply to line 8.',
    );
  });

  it('links from the rule to the violating and contradicted lines, and back', () => {
    const links = elementsNamed(pageElements, 'a').map(({ attributes }) => attributes.href);
    expect(links).toEqual(expect.arrayContaining(['#t1-f1-l9', '#t1-f1-l7', '#t1-f1-rule']));
  });

  it('shows the node states before and after the violating line', () => {
    const rows = tableRows(pageElements);
    expect(rows).toContainEqual([
      'a2',
      'promised ballot 1, "x" in ballot 1',
      'promised ballot 2, no vote (changed)',
    ]);
    expect(rows).toContainEqual(['a3', 'nothing promised, no vote', 'nothing promised, no vote']);
    expect(rows).toContainEqual(['chosen', '"x"', '"x"']);
  });

  it('lists the steps of the safety impact counterexample and its outcome', () => {
    const steps = elementsNamed(pageElements, 'li')
      .map((step) => step.text)
      .filter((step) => step.includes('another value'));
    expect(steps).toHaveLength(3);
    expect(steps.at(-1)).toMatch(/⇒ "another value" is chosen in ballot 2$/);
  });

  it('names validity, not agreement, as the consequence of a validity violation', () => {
    const validityPage = pageOfResults(resultById('rule-validity-broken'));
    expect(validityPage).toContain('a value that was never proposed was chosen');
    expect(validityPage).not.toMatch(/two values/i);
  });

  it('has no chart for a header finding, and explains a missing chart if events were not retained', () => {
    expect(pageOfResults(resultById('rule-quorums-intersect-broken'))).not.toContain('<svg');
    const pageWithoutEvents = pageOfResults({
      ...forgottenVoteResult,
      trace: { ...forgottenVoteResult.trace, events: [] },
    });
    parseElements(pageWithoutEvents);
    expect(pageWithoutEvents).not.toContain('<svg');
    expect(pageWithoutEvents).toContain('the checker did not keep these events');
  });
});

it('a finding in a replicated log shows the chart and node states of its slot', () => {
  const { header, events } = forgottenVoteResult.trace;
  const eventsInSlot = (slot: number, firstLine: number): Trace['events'] =>
    events
      .filter(({ event }) => event.kind !== 'decided')
      .map(({ event }, index) => ({
        line: firstLine + index,
        event: { ...event, slot } as TraceEvent,
      }));
  const earlierSlotEvents = eventsInSlot(3, 2).slice(0, 5);
  const multiTrace: Trace = {
    ...forgottenVoteResult.trace,
    header: { ...header, profile: 'multi' },
    events: [...earlierSlotEvents, ...eventsInSlot(4, 7)],
  };
  const result = checkMultiPaxos(multiTrace);
  expect(result).toMatchObject({
    verdict: 'unsafe',
    trace: { events: [] },
    first: { rule: 'promise-reports-highest-vote', slot: 4, line: 14, because: [12] },
  });
  expect(describeCheck(result)).toContain('    line 12  a2 voted for "x" in ballot 1');
  const pageElements = parseElements(pageOfResults(result));
  expect(elementsNamed(pageElements, 'h3').map(({ text }) => text)).toContainEqual(
    expect.stringMatching(/^Cause: .*:14 \[promise-reports-highest-vote\] at a2 in slot 4$/),
  );
  expect(
    elementsNamed(pageElements, 'g').flatMap(({ attributes }) =>
      attributes.id === undefined ? [] : [attributes.id],
    ),
  ).toEqual(expect.arrayContaining(['t1-f1-l12', 't1-f1-l14']));
  expect(tableRows(pageElements)).toContainEqual([
    'a2',
    'promised ballot 1, "x" in ballot 1',
    'promised ballot 2, no vote (changed)',
  ]);
});

it('a trace from several files identifies each line by file and line number', () => {
  const { header, events } = forgottenVoteResult.trace;
  const nodes = [...new Set(events.map(({ event }) => event.at))];
  const parts = nodes.map((node): Trace => {
    const nodeEvents = events.filter(({ event }) => event.at === node);
    return {
      file: `${node}.ndjson`,
      header: { ...header, order: 'per-node' },
      headerLine: 1,
      warnings: [],
      events: nodeEvents.map(({ event }, i) => ({ line: i + 2, event: { ...event, i } })),
    };
  });
  const pageElements = parseElements(pageOfResults(checkNodeTraces(parts)));
  expect(elementsNamed(pageElements, 'h3').map(({ text }) => text)).toContain(
    'Cause: a2.ndjson:4 [promise-reports-highest-vote] at a2',
  );
  expect(
    elementsNamed(pageElements, 'text')
      .map(({ text }) => text)
      .join('\n'),
  ).toMatch(/● +a2\.ndjson:3 {2}a2 accepted 1 "x"/);
});

describe('hostile input', () => {
  const hostileText = `"'><script>alert(1)</script><img src=x onerror=alert(1)>&lt;&#0;]]>-->\u0000\u001b\u202e\ud800`;

  it('is escaped in values, IDs, ballots, file names, titles, source locations and messages', () => {
    const { trace } = forgottenVoteResult;
    const hostileTrace = JSON.parse(
      JSON.stringify({ header: trace.header, events: trace.events }),
      (_, item: unknown) =>
        item === 'a2' || item === 'p2' || item === 'x' ? `${item}${hostileText}` : item,
    ) as Pick<Trace, 'header' | 'events'>;
    const hostileEvents = JSON.parse(JSON.stringify(hostileTrace.events), (key, item: unknown) =>
      key === 'ballot' ? `${String(item)}${hostileText}` : item,
    ) as Trace['events'];
    const header: Trace['header'] = {
      ...hostileTrace.header,
      id: hostileText,
      title: hostileText,
      ballots: { kind: 'list', order: [`1${hostileText}`, `2${hostileText}`] },
    };
    const result = check({
      ...trace,
      header,
      file: hostileText,
      warnings: [{ line: 2, code: 'UNKNOWN_KIND', message: hostileText }],
      events: hostileEvents.map(({ line, event }) => ({
        line,
        event: { ...event, loc: hostileText },
      })),
    });
    expect(result.first?.rule).toBe('promise-reports-highest-vote');
    const page = renderPage((reporter) => {
      reporter.result(result);
      reporter.strictError(result.trace);
      reporter.error(
        traceError(
          'INVALID_JSON',
          { file: hostileText, line: 3, field: hostileText },
          { expected: hostileText, got: hostileText, hint: hostileText },
        ),
      );
    });
    const pageElements = parseElements(page);
    expect(
      pageElements.filter(
        ({ name, attributes }) => name === 'script' || name === 'img' || 'onerror' in attributes,
      ),
    ).toEqual([]);
    expect(page.match(/alert\(1\)/g)!.length).toBeGreaterThan(20);
    // oxlint-disable-next-line no-control-regex -- these are what must not get through
    expect(page).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u202e\ud800-\udfff]/);
  });
});

describe('HTML report size limits', () => {
  it('shows only the events around the finding of a long trace', () => {
    const [header, ...events] = ruleEntries().find(
      ({ id }) => id === 'rule-promise-reports-highest-vote-broken',
    )!.lines;
    const fillerEvents = Array.from({ length: 20_000 }, (_, index): TraceEvent => ({
      at: 'c1',
      kind: 'propose',
      value: `idle ${index}`,
    }));
    const longEvents = [...events.slice(0, 6), ...fillerEvents, ...events.slice(6)].map(
      (event, index) => ({
        line: index + 2,
        event,
      }),
    );
    const result = check({
      ...forgottenVoteResult.trace,
      header: { ...header, events: longEvents.length },
      events: longEvents,
    });
    expect(result.first).toMatchObject({ line: 20_009, because: [7] });
    const page = pageOfResults(result);
    expect(page.length).toBeLessThan(2 * pageOfResults(forgottenVoteResult).length);
    expect(page).toContain('<title>20,000 events omitted</title>');
  });

  it('details only the most severe of many traces and counts the rest', () => {
    const deviationResult = resultById('rule-promise-monotone-broken');
    const [deviatingResults, conformingResults] = [
      Array.from({ length: 1500 }, () => deviationResult),
      Array.from({ length: 1500 }, () => resultById('run-01')),
    ];
    expect([deviationResult.verdict, resultById('run-01').verdict]).toEqual([
      'deviates',
      'conforms',
    ]);
    const page = pageOfResults(...deviatingResults, ...conformingResults, forgottenVoteResult);
    const pageElements = parseElements(page);
    expect(elementsNamed(pageElements, 'h2')).toHaveLength(40);
    expect(
      elementsNamed(pageElements, 'h2').filter(({ text }) => text.startsWith('UNSAFE')),
    ).toHaveLength(1);
    expect(
      elementsNamed(pageElements, 'tr').filter(({ text }) => text.includes('.ndjson')),
    ).toHaveLength(2001);
    expect(page).toContain('3,001 traces: 1 unsafe, 1500 deviates, 1500 conforms');
    expect(page).toContain('The tables omit 1,000 traces');
    expect(page).toContain('the 40 most severe of 1,501 traces that do not conform');
  });

  it('truncates huge values, titles and lists of findings', () => {
    const hugeText = 'v'.repeat(100_000);
    const trace = {
      ...forgottenVoteResult.trace,
      header: { ...forgottenVoteResult.trace.header, title: hugeText },
      warnings: Array.from({ length: 5000 }, () => ({
        line: 2,
        code: 'UNKNOWN_KIND' as const,
        message: hugeText,
      })),
    };
    const page = pageOfResults({
      ...forgottenVoteResult,
      trace,
      findings: [
        ...forgottenVoteResult.findings,
        ...Array.from({ length: 5000 }, () => ({ ...forgottenVoteFinding!, got: hugeText })),
      ],
    });
    parseElements(page);
    expect(page.length).toBeLessThan(150_000);
    expect(page).toContain('4,995 more violations not shown');
    expect(page).toContain('4,990 more warnings not shown');
  });
});
