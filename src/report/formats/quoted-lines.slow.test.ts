import { describe, expect, it } from 'vitest';
import { type CheckResult, checkNodeLogs, checkTrace, toNodeLogs } from '../../check/pipeline.js';
import { storedCorpus, traceIn } from '../../testing/stored.nodejs.js';
import { registerEntries } from '../../trace-generator/register-entries.js';
import { type Trace, positionInTrace } from '../../trace/trace.js';
import { checkJson, describeCheck } from '../check/check-report.js';
import { eventAt, traceOfFinding } from '../check/event-lookup.js';
import { buildFindingChart } from '../check/finding-chart.js';
import { summarizeViolation } from '../check/violation.js';
import { narrateEvent } from '../text/event.js';
import { htmlReporter } from './check-html.js';
import { junitReporter } from './check-junit.js';
import { sarifReporter } from './check-sarif.js';

const toTrace = (lines: readonly unknown[], file: string): Trace =>
  traceIn(lines.map((line) => JSON.stringify(line)).join('\n'), file);

const traces = [
  ...storedCorpus().flatMap(([{ rule }, trace]) => (rule === undefined ? [] : [trace])),
  ...registerEntries().map(({ id, lines }) => toTrace(lines, id)),
];
const isRegister = ({ header }: Trace): boolean => header.profile === 'register';

function check(trace: Trace): CheckResult | Promise<CheckResult> {
  // Only a register's quoted lines depend on the impact search, which takes most of the time.
  const options = isRegister(trace) ? {} : { explorations: { left: 0 } };
  return trace.header.order === 'total'
    ? checkTrace(trace, 'log', options)
    : checkNodeLogs(toNodeLogs([trace]), 'log', options);
}

function allFormats(result: CheckResult): string {
  const reports = [htmlReporter('0'), junitReporter(true), sarifReporter('0')].map((reporter) => {
    reporter.result(result);
    return reporter.end();
  });
  const text = describeCheck(result, { verbose: true });
  return [...reports, ...text, JSON.stringify(checkJson(result))].join('\n');
}

describe('the lines that a report quotes', () => {
  it('have the node and kind of the real line, in every rejected trace', async () => {
    let quotedCount = 0;
    for (const input of traces) {
      const result = await check(input);
      for (const finding of result.findings) {
        const trace = traceOfFinding(result, finding);
        const realEvent = (line: number) =>
          input.events.find((traced) => traced.line === positionInTrace(trace, line).line)?.event;
        const citedEvents = summarizeViolation(result, finding, true).events;
        const quoted = [
          ...citedEvents.map(({ line }) => ({ line, event: eventAt(trace, line) })),
          ...(buildFindingChart(trace, finding)?.rows ?? []),
        ];
        for (const { line, event } of quoted) {
          if (event === undefined) continue;
          const { at, kind } = realEvent(line)!;
          expect([event.at, event.kind], `${input.file}:${line}`).toEqual([at, kind]);
          quotedCount += 1;
        }
        if (isRegister(input))
          for (const { line, text } of citedEvents)
            expect(text).toBe(narrateEvent(realEvent(line)!));
      }
      if (!isRegister(input)) continue;
      const reports = allFormats(result).replaceAll('spec/synod.md', '');
      expect(reports, input.file).not.toMatch(/synod/i);
      if (input.events.every(({ event }) => event.kind !== 'state'))
        expect(reports, input.file).not.toMatch(/\b[apc]\d state\b/);
    }
    expect(quotedCount).toBeGreaterThan(traces.length);
  });
});

describe('a declared no-op that no quorum chose', () => {
  const logged = ['prepare', 'promise', 'accept'];
  it.each([
    ['applied', [...logged, 'accepted'], 'applied-is-decided'],
    ['applied', logged, 'decision-has-quorum'],
    ['decided', [...logged, 'accepted'], 'decision-has-quorum'],
    ['decided', logged, 'decision-has-quorum'],
  ])('is not blamed on validity when it is %s and %j are complete', (kind, complete, rule) => {
    const header = {
      ...traces[0]!.header,
      profile: 'multi',
      nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, roles: ['leader', 'acceptor', 'learner'] })),
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      order: 'total',
      complete,
      noop: 'noop',
      events: 6,
    };
    const events = [
      { at: 'n1', kind: 'prepare', ballot: 1 },
      ...['n1', 'n2'].map((at) => ({ at, kind: 'promise', ballot: 1, votes: [] })),
      ...['accept', 'accepted'].map((step) => ({
        at: 'n1',
        kind: step,
        ballot: 1,
        slot: 1,
        value: 'a',
      })),
      { at: 'n2', kind, slot: 1, value: 'noop' },
    ];
    const { verdict, findings } = checkTrace(toTrace([header, ...events], 'hole'), 'log');
    expect([verdict, findings.map((finding) => finding.rule)]).toEqual(['unsafe', [rule]]);
  });
});
