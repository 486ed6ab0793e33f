import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import {
  githubFormat,
  htmlFormat,
  junitFormat,
  sarifFormat,
} from '../../../report/formats/subject-formats.js';
import type { MaelstromOperation } from '../types.js';
import { explainViolation } from './explain.js';
import { describeMaelstromReport } from './report-text.js';
import { maelstromSubjectReport } from './subject-report.js';
import {
  STALE_READ,
  countsOf,
  faultOf,
  operationOf,
  reportOf,
  unsafeReportOf,
} from './testing/results.js';
import { createTimeAxis } from './timeline.js';

const textOf = (...args: Parameters<typeof describeMaelstromReport>) =>
  describeMaelstromReport(...args).join('\n');

describe('the explanation of a violation', () => {
  const failed = { outcome: 'fail', error: { code: 11 } } as const;
  it.each<[string, MaelstromOperation[]]>([
    ['a read found an outdated value', [...STALE_READ.operations]],
    [
      'a read found a written key missing',
      [operationOf('write', 1, [1, 2]), operationOf('read', null, [3, 4])],
    ],
    [
      'a write that was reported as failed took effect',
      [operationOf('write', 1, [1, 2], failed), operationOf('read', 1, [3, 4])],
    ],
    [
      'a cas that was reported as failed took effect',
      [operationOf('read', 2, [2, 3]), operationOf('cas', 2, [1, 4], { ...failed, from: 1 })],
    ],
    [
      'two cas operations replaced the same value',
      [operationOf('cas', 2, [1, 3], { from: 1 }), operationOf('cas', 3, [2, 4], { from: 1 })],
    ],
    ['a read found a value that the key cannot have held', [operationOf('read', 'x', [1, 2])]],
    [
      'a read contradicts an earlier read',
      [operationOf('read', 2, [1, 2]), operationOf('read', 1, [3, 4])],
    ],
    [
      'no order explains the replies',
      [
        operationOf('write', 1, [1, 4]),
        operationOf('write', 2, [2, 3]),
        operationOf('read', 2, [3.5, 6]),
        operationOf('cas', 4, [7, 8], { from: 3 }),
      ],
    ],
  ])('recognizes that %s', (symptom, operations) => {
    expect(explainViolation({ operations, otherOperations: [] }).symptom).toBe(symptom);
  });
});

it('names the write that an outdated value comes from, if the violation omits it', () => {
  const [firstWrite, ...operations] = STALE_READ.operations;
  const { symptom, sentences } = explainViolation({ operations, otherOperations: [firstWrite!] });
  expect(symptom).toBe('a read found an outdated value');
  expect(sentences.at(-1)).toContain('1 comes from history line 1000: write 1 at n0');
});

describe('the text report', () => {
  it('gives the verdict, operations, faults, messages, counts, files and command in order', () => {
    const text = textOf(unsafeReportOf(STALE_READ));
    const positions = [
      /^UNSAFE {2}node\.py: key 7 is not linearizable/,
      /> 3\. .*c3 at n2 +read +returned 1/,
      /Operation 2 wrote 2\. Operation 3 began 120 ms after/,
      /isolate +n2 is cut off from n0, n1/,
      /n0 -> n2 +dropped/,
      /1,200 succeeded, 34 failed, 5 timed out/,
      /after isolate: +30 succeeded, 2 failed, 1 timed out/,
      /Only linearizability was judged/,
      /history\.edn/,
      /paxcheck drive --maelstrom --seed 3 -- python3 .my node\.py./,
      /seed fixes the fault plan, not the nodes' own timing/,
    ].map((pattern) => text.search(pattern));
    expect(positions).not.toContain(-1);
    expect(positions).toEqual([...positions].sort((a, b) => a - b));
  });

  it('does not call a fault active if it had healed before the operations', () => {
    const faults = [faultOf({ startMs: 100, endMs: 900 })];
    expect(textOf(unsafeReportOf({ ...STALE_READ, faults }))).toContain('No fault was active');
  });

  it('shows the reply to a message that names the key, and omits other keys', () => {
    const messages = [
      ['n2', 'lww-kv', '{"type":"read","key":7,"msg_id":6}'],
      ['n2', 'lww-kv', '{"type":"read","key":70,"msg_id":60}'],
      ['lww-kv', 'n2', '{"value":"wanted","in_reply_to":6}'],
      ['lww-kv', 'n2', '{"value":"unrelated","in_reply_to":60}'],
    ].map(([from, to, text]) => ({
      timeMs: 2124,
      from: from!,
      to: to!,
      fate: 'delivered',
      text: text!,
    }));
    const text = textOf(unsafeReportOf({ ...STALE_READ, messages }));
    expect(text).toContain('wanted');
    expect(text).not.toMatch(/unrelated|"key":70/);
  });

  it('suggests paxcheck check, whatever value was read', () => {
    const textForRead = (value: number) =>
      textOf(unsafeReportOf({ ...STALE_READ, operations: [operationOf('read', value, [1, 2])] }));
    expect(textForRead(5)).toContain('paxcheck check out/history.edn');
    expect(textForRead(0)).toContain('paxcheck check out/history.edn');
  });

  it('sums the counts by kind of fault, and lists each fault with verbose', () => {
    const report = reportOf({}, [faultOf(), faultOf({ afterHealing: countsOf(0, 0, 9) })]);
    expect(textOf(report)).toMatch(/30 succeeded, 2 failed, 10 timed out; no success after 1 of/);
    expect(textOf(report, { verbose: true })).toContain(
      'after healing: 0 succeeded, 0 failed, 9 timed out',
    );
  });

  it('reports a violation in the trace events, and does not claim that only the history was judged', () => {
    const rule = 'promise-kept';
    const report = reportOf({
      traces: {
        events: 12,
        verdicts: { conforms: 0, deviates: 0, inconclusive: 0, unsafe: 1 },
        rulesExercised: [rule],
        notes: [],
        violation: {
          verdict: 'unsafe',
          rule,
          file: 'n0.log',
          line: 4,
          report: ['Cause: n0.log:4'],
        },
      },
    });
    expect(textOf(report)).toMatch(/^UNSAFE .*promise-kept.*Cause: n0\.log:4.*12 trace events/s);
    expect(textOf(report)).not.toContain('Only linearizability');
    expect(maelstromSubjectReport(report).findings).toMatchObject([{ id: rule, severityRank: 0 }]);
  });

  it('repeats a given seed once, and ignores a --seed of the node', () => {
    const rerunOf = (...adapterArguments: string[]) =>
      textOf(reportOf(), { invocation: { boundArguments: [], adapterArguments } });
    expect(rerunOf('--seed', '3', '--', 'x')).toContain('--maelstrom --seed 3 -- x\n');
    const separator = process.platform === 'win32' ? '"--"' : '--';
    expect(rerunOf('--', 'x', '--seed', '9')).toContain(
      `--maelstrom --seed 3 ${separator} x --seed 9\n`,
    );
  });
});

it('a run without a success is not tested, and keeps no rule', () => {
  const report = reportOf({ tested: false, counts: countsOf(0, 0, 40) });
  expect(textOf(report)).toMatch(/^INCONCLUSIVE .*no operation succeeded/);
  expect(maelstromSubjectReport(report)).toMatchObject({
    tested: false,
    rules: [{ id: 'linearizable', result: 'not tested' }],
  });
});

describe("a node's text stays text", () => {
  const text = '\u001b[2J\n::error::forged ##[error]<script>"';
  const report = unsafeReportOf({
    ...STALE_READ,
    operations: [
      operationOf('write', 1, [1, 2], { outcome: 'fail', error: { code: 11, text } }),
      operationOf('read', text, [3, 4]),
    ],
    messages: [{ timeMs: 2, from: 'n0', to: text, fate: 'unknown-destination', text }],
  });
  const subject = maelstromSubjectReport(report);
  it.each([
    ['text', textOf(report, { verbose: true })],
    ['html', htmlFormat('1').report(subject)],
    ['junit', junitFormat(false).report(subject)],
    ['sarif', sarifFormat('1', 'node.py').report(subject)],
    ['github', githubFormat().report(subject).replace('::error ', '')],
  ])('in the %s format', (format, output) => {
    expect(output).toContain('forged');
    expect(output).not.toContain('\u001b');
    expect(output).not.toMatch(/^\s*::|##\[/m);
    if (format === 'html' || format === 'junit') expect(output).not.toContain('<script>');
  });
});

describe('the timeline', () => {
  it('shows operations, faults and messages, with styles that the page allows', () => {
    const page = htmlFormat('1').report(maelstromSubjectReport(unsafeReportOf(STALE_READ)));
    const [chart] = /<svg.*<\/svg>/s.exec(page)!;
    for (const text of ['read: returned 1', 'n2 is cut off', 'n0 to n2, dropped'])
      expect(chart).toContain(text);
    expect(chart).not.toMatch(/NaN|Infinity/);
    const style = /<style>(.*)<\/style>/s.exec(page)![1]!;
    expect(page).toContain(`sha256-${createHash('sha256').update(style).digest('base64')}`);
  });

  it('keeps the order of times, and makes a short operation as visible as a long pause', () => {
    const { xOf, widthPx } = createTimeAxis([5000, 1, 0, 1]);
    const positions = [-9, 0, 0.5, 1, 2500, 5000, Infinity].map(xOf);
    expect(positions).toEqual([...positions].sort((a, b) => a - b));
    expect(xOf(1) - xOf(0)).toBe(xOf(5000) - xOf(1));
    expect(xOf(Infinity)).toBeLessThan(widthPx);
  });
});
