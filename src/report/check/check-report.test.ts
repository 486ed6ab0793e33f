import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../check/pipeline.js';
import { check } from '../../check/testing/harness.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { Trace } from '../../trace/trace.js';
import { checkJson, describeCheck } from './check-report.js';

/** Returns a rule's example trace with a source location (`loc`) on every event. */
function traceWithLocations(
  id: string,
  sourceLocationOf: (line: number) => string = (line) => `acceptor.go:${line + 100}`,
): Trace {
  const [header, ...events] = ruleEntries().find((entry) => entry.id === id)!.lines;
  return {
    file: 'test.ndjson',
    header,
    headerLine: 1,
    warnings: [],
    events: events.map((event, index) => ({
      line: index + 2,
      event: { ...event, loc: sourceLocationOf(index + 2) },
    })),
  };
}

const forgottenVoteResult = check(traceWithLocations('rule-promise-reports-highest-vote-broken'));
// Acceptor a2 promises in line 4, votes in line 7, and omits that vote from its promise in line 9.
const reportLines = describeCheck(forgottenVoteResult);

describe('text report of a finding', () => {
  it('shows the cause, the related events and the source locations that logged them', () => {
    expect(reportLines[2]).toBe('Cause: test.ndjson:9 [promise-reports-highest-vote] at a2');
    expect(reportLines).toContain('    line 7  a2 voted for "x" in ballot 1 (acceptor.go:107)');
    expect(reportLines).toContain(
      '  > line 9  a2 promised ballot 2 and reported no vote (acceptor.go:109)',
    );
  });

  it("shows the node's preceding events only if verbose, without repeating a line", () => {
    const verboseLines = describeCheck(forgottenVoteResult, { verbose: true });
    const precedingLine = '    line 4  a2 promised ballot 1 and reported no vote (acceptor.go:104)';
    expect(reportLines).not.toContain(precedingLine);
    expect(verboseLines).toContain(precedingLine);
    expect(verboseLines.filter((line) => line.includes('line 7 '))).toHaveLength(1);
  });

  it('shows only the line number of an event that was not retained', () => {
    const { trace } = forgottenVoteResult;
    const lines = describeCheck({ ...forgottenVoteResult, trace: { ...trace, events: [] } });
    expect(lines).toContain('    line 7  (see the file)');
  });

  it('lists 6 related events, or 12 if verbose, and counts the rest', () => {
    const first = {
      ...forgottenVoteResult.first!,
      because: Array.from({ length: 40 }, (_, index) => index + 100),
    };
    const result: CheckResult = { ...forgottenVoteResult, first, findings: [first] };
    expect(describeCheck(result)).toContain('    and 34 more related events; --json lists all');
    expect(describeCheck(result, { verbose: true })).toContain(
      '    and 28 more related events; --json lists all',
    );
  });

  it('wraps to the given width, except for heading lines', () => {
    const wrappedLines = describeCheck(forgottenVoteResult, { width: 60 });
    expect(wrappedLines.slice(0, 3)).toEqual(reportLines.slice(0, 3));
    for (const line of wrappedLines.slice(3)) expect(line.length).toBeLessThanOrEqual(60);
    expect(wrappedLines.join(' ').replace(/ +/g, ' ')).toBe(
      reportLines.join(' ').replace(/ +/g, ' '),
    );
  });

  it('escapes terminal control characters that come from the trace', () => {
    const controlCharacters = '\u001b[2J\u202e';
    const trace = traceWithLocations('rule-promise-kept-broken', () => controlCharacters);
    const hostileTrace = JSON.parse(
      JSON.stringify(trace)
        .replaceAll('"a2"', JSON.stringify(`a2${controlCharacters}`))
        .replaceAll('"x"', JSON.stringify(`x${controlCharacters}`)),
    ) as Trace;
    const lines = describeCheck(check({ ...hostileTrace, file: `${controlCharacters}.ndjson` }));
    expect(lines.length).toBeGreaterThan(8);
    expect(lines.join('')).toContain('\\u001b');
    // oxlint-disable-next-line no-control-regex -- these are what must not get through
    expect(lines.filter((line) => /[\u0000-\u001f\u007f-\u009f\u202e]/.test(line))).toEqual([]);
  });
});

describe('JSON report of a finding', () => {
  const { findings } = checkJson(forgottenVoteResult) as {
    findings: {
      line: number;
      loc?: string;
      because: number[];
      see: { line: number; text: string; loc?: string }[];
    }[];
  };

  it('includes its source location, and the text and source location of each contradicted line', () => {
    expect(findings[0]).toMatchObject({
      line: 9,
      loc: 'acceptor.go:109',
      because: [7],
      see: [{ line: 7, text: 'a2 accepted 1 "x"', loc: 'acceptor.go:107' }],
    });
  });

  it('omits `loc` if the trace has no source locations', () => {
    const { trace } = forgottenVoteResult;
    const eventsWithoutLoc = trace.events.map(({ line, event: { loc: _, ...event } }) => ({
      line,
      event,
    }));
    expect(JSON.stringify(checkJson(check({ ...trace, events: eventsWithoutLoc })))).not.toContain(
      '"loc"',
    );
  });
});
