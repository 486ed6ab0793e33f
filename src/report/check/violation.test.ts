import { describe, expect, it } from 'vitest';
import { checkNodeTraces, type CheckResult } from '../../check/pipeline.js';
import { check } from '../../check/testing/harness.js';
import { sampleOf } from '../../testing/sample.js';
import { buildHeader, buildTrace } from '../../testing/traces.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { traceSection } from '../html/html-trace.js';
import { checkJson, describeCheck } from './check-report.js';
import { summarizeViolation } from './violation.js';

const traceOf = (file: string, header: TraceHeader, events: readonly TraceEvent[]): Trace => ({
  file,
  header,
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ line: index + 2, event })),
});

/** Checks per-node traces in which a1 votes for two values, and no proposal is logged. */
function checkVotesWithoutProposals(trust: 'log' | 'harness'): CheckResult {
  const header = buildHeader({
    version: '1.0',
    nodes: [
      { id: 'a1', roles: ['acceptor'] },
      { id: 'p1', roles: ['leader'] },
    ],
    order: 'per-node',
    complete: ['prepare', 'promise', 'accept', 'accepted'],
  });
  return checkNodeTraces(
    [
      traceOf('a1.ndjson', header, [
        { at: 'a1', i: 0, kind: 'accepted', ballot: 2, value: 'x' },
        { at: 'a1', i: 1, kind: 'accepted', ballot: 3, value: 'y' },
      ]),
      traceOf('p1.ndjson', header, [{ at: 'p1', i: 0, kind: 'prepare', ballot: 1 }]),
    ],
    trust,
  );
}

const verboseText = (result: CheckResult): string =>
  describeCheck(result, { verbose: true }).join('\n');

describe('the condition that a violation requires', () => {
  it('explains its variables in text and HTML, but not in JSON', () => {
    const result = checkVotesWithoutProposals('harness');
    expect(verboseText(result)).toContain(
      "Requires: accept(b, v) was sent (b is this event's ballot, v is this event's value)",
    );
    expect(JSON.stringify(traceSection(result, 't1'))).toContain('was sent (b is this event');
    expect(JSON.stringify(checkJson(result))).toContain('"accept(b, v) was sent"');
  });

  it(
    'has no unexplained variable in the example of any single-decree rule',
    { tags: 'long' },
    () => {
      const conditions = ruleEntries()
        .filter(({ lines: [header] }) => header.profile === 'synod')
        .flatMap(({ id, lines: [header, ...events] }) => {
          const result = check(traceOf(id, header, events));
          return result.findings.flatMap(
            (finding) => summarizeViolation(result, finding, true).facts,
          );
        })
        .flatMap(([label, text]) => (label === 'Requires' ? text : []));
      expect(conditions.length).toBeGreaterThan(15);
      for (const condition of conditions)
        for (const variable of condition.match(/(?<!')\b[b-z]\b/g) ?? [])
          expect(condition).toMatch(new RegExp(`(\\(|, )${variable} is th`));
    },
  );
});

describe('an event that is valid in no interleaving', () => {
  it('is said to lack only logged events, if unlogged events could make it valid', () => {
    expect(verboseText(checkVotesWithoutProposals('log'))).toContain(
      '  Order:    the logged events alone do not justify this event, in any order\n' +
        '  Unproven: events that were not logged could make this event valid',
    );
  });

  it('is called invalid if no events are missing', () => {
    const text = verboseText(checkVotesWithoutProposals('harness'));
    expect(text).toContain('Order:    no interleaving of these traces makes this event valid');
    expect(text).not.toContain('Unproven');
  });
});

it.each([
  [true, 'a2.log:70'],
  [false, 'a2.ndjson:3'],
])('cites an awaited event in the file that the user has (mapped: %s)', (isMapped, place) => {
  const header = {
    ...checkVotesWithoutProposals('harness').trace.header,
    order: 'per-node',
    complete: ['prepare', 'promise'],
    nodes: [
      { id: 'a1', roles: ['acceptor', 'leader'] },
      { id: 'a2', roles: ['acceptor', 'leader'] },
    ],
    'x-mapped': isMapped,
  } as TraceHeader;
  // Each node answers the other's prepare before it sends its own.
  const result = checkNodeTraces(
    ['a1', 'a2'].map((at, index) =>
      traceOf(`${at}.ndjson`, header, [
        { at, i: 0, kind: 'promise', ballot: 2 - index, votes: [], loc: `${at}.log:50` },
        { at, i: 1, kind: 'prepare', ballot: 1 + index, loc: `${at}.log:70` },
      ]),
    ),
    'harness',
  );
  expect(verboseText(result)).toContain(`needs ${place} (prepare)`);
});

describe.each(['synod', 'multi'] as const)('a vote under the promised ballot in %s', (profile) => {
  const complete = ['prepare', 'promise', 'accept', 'accepted', 'decided'];
  const header = buildHeader({ profile, complete });
  const FIRST = 'n1 prepare 1; n1,n2 promise 1; n1 accept 1 x; n1 accepted 1 x';
  const SECOND = 'n2 prepare 2; n2,n3 promise 2; n2 accept 2 y; n2,n3 accepted 2 y';
  const run = (report: string): CheckResult =>
    check(
      buildTrace(
        header,
        `${FIRST}; ${SECOND}; n3 prepare 3; ${report}; n1 promise 3 3:x
        n3 accept 3 x; n3,n1 accepted 3 x; n3 decided x`,
      ),
    );

  it.each(
    sampleOf(1, [
      ['n3 promise 3 3:y', false],
      ['n3 promise 3 chosen:y', true],
      ['n3 promise 3 3:y; n3 decided y', true],
    ]),
  )('after "%s", the node has changed its decision: %s', (report, hasChanged) => {
    const { verdict, findings } = run(report);
    expect(verdict).toBe('unsafe');
    expect(findings.some(({ rule }) => rule === 'decision-stable')).toBe(hasChanged);
  });

  it('is shown beside the real vote', () => {
    const text = describeCheck(run('n3 promise 3 3:y')).join('\n');
    expect(text).toMatch(/line 6 +n1 voted for "x" in ballot 1/);
    expect(text).not.toContain('too late');
  });

  it('is late if its proposal came first', () => {
    const script = `${FIRST}; n2 prepare 2; n2,n3 promise 2; n2 accept 2 y
      n1 promise 2 2:y; n1 accepted 2 y`;
    const result = check(buildTrace(header, script));
    expect(describeCheck(result).join('\n')).toContain('too late');
  });
});
