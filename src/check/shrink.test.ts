import { describe, expect, it } from 'vitest';
import { storedCorpus, traceIn } from '../corpus/testing/stored-node.js';
import { writeTrace } from '../trace/write.js';
import { check, checkWithBlindSpots } from './testing/harness.js';
import { compileTrace } from './rules/compile.js';
import { insufficientQuorumLines, findViolations } from './diagnosis/contradiction.js';
import { mergeIntoTotalOrder } from './run-in-order.js';
import { shrink } from './shrink.js';

/** The fast mode tests every fifth trace of the corpus. */
const SAMPLE_INTERVAL = process.env.PAXCHECK_SLOW === undefined ? 5 : 1;
const corpus = await Promise.all(
  storedCorpus()
    .filter(
      ([, { file }], index) =>
        (index % SAMPLE_INTERVAL === 0 &&
          (SAMPLE_INTERVAL === 1 || !file.endsWith('mutant-F1.ndjson'))) ||
        file.endsWith('mutant-A1.ndjson'),
    )
    .map(async ([, trace]) => [trace.file, (await mergeIntoTotalOrder([trace])).trace] as const),
);
const violatingTraces = corpus.filter(([, trace]) => shrink(trace) !== null);
const isSerious = ({ severity }: { severity: string }): boolean =>
  severity === 'safety' || severity === 'consensus';

describe('trace minimization', () => {
  it('minimizes most rejected traces, and returns null for traces without a violation', () => {
    expect(violatingTraces.length).toBeGreaterThan(60 / SAMPLE_INTERVAL);
    for (const [file, trace] of corpus)
      if (check(trace).verdict === 'conforms' && check(trace).findings.length === 0)
        expect(shrink(trace), file).toBeNull();
  });

  it.each(violatingTraces)(
    'minimizes %s to a readable trace that violates the same rule and needs every line',
    (file, trace) => {
      const { header, events, finding } = shrink(trace)!;
      const minimized = traceIn(writeTrace(header, events), file);
      const minimizedAgain = shrink(minimized)!;
      expect([
        minimizedAgain.finding.rule,
        minimizedAgain.finding.at,
        minimizedAgain.events.length,
      ]).toEqual([finding.rule, finding.at, events.length]);
      expect(minimizedAgain.finding.line).toBe(minimized.events.at(-1)!.line);
      const evidenceLines = insufficientQuorumLines(minimizedAgain.finding);
      for (let removed = 0; removed < events.length - 1; removed++) {
        if (evidenceLines.includes(minimized.events[removed]!.line)) continue;
        const remainingEvents = events.filter((_, index) => index !== removed);
        const reducedTrace = {
          ...minimized,
          header: { ...header, events: remainingEvents.length },
          events: remainingEvents.map((event, index) => ({ event, line: index + 2 })),
        };
        const reducedResult = shrink(reducedTrace);
        // Removing the last event of a complete kind makes the finding unresolved, and in Fast
        // Paxos only decisions are then checked. Neither counts as the same violation.
        const checked = checkWithBlindSpots(reducedTrace);
        const isSame =
          reducedResult?.finding.rule === finding.rule &&
          reducedResult.finding.line === remainingEvents.length + 1 &&
          !checked.evidence!.gaps.some(({ kind }) => kind === 'unresolved') &&
          checked.findings.some(({ rule }) => rule === finding.rule);
        expect(isSame, `line ${removed + 2} of the small trace can go`).toBe(false);
      }
    },
  );
});

it('keeps one event of each kind that the finding needs, so that the minimized trace has the same verdict', () => {
  const [, trace] = violatingTraces.find(([file]) => file.endsWith('mutant-A1.ndjson'))!;
  const { header, events } = shrink(trace)!;
  expect([
    check(trace).verdict,
    checkWithBlindSpots(traceIn(writeTrace(header, events), 'small')).verdict,
  ]).toEqual(['unsafe', 'unsafe']);
});

it('drops event kinds without remaining events from `complete`, unless the finding needs them', () => {
  const [, trace] = violatingTraces.find(([file]) => file.endsWith('mutant-A1.ndjson'))!;
  const { header, events } = shrink(trace)!;
  expect(trace.header.complete).toContain('decided');
  expect(new Set(header.complete)).toEqual(new Set(events.map(({ kind }) => kind)));
});

describe('the causes of a finding (`because`)', () => {
  it.each(violatingTraces)(
    'lists lines of %s that suffice for the violation and are all necessary',
    (_file, trace) => {
      const result = check(trace);
      // explain.test.ts covers the contradictions that only a search finds.
      if (result.explanation?.outcome === 'none') return;
      // `findingsIn` checks neither the whole-log rules nor linearizability.
      if (trace.header.profile === 'whole-log' || result.first?.rule === 'linearizable') return;
      for (const finding of result.findings.filter(isSerious)) {
        const { line, slot, because, blocked } = finding;
        // Line numbers refer to the merged order in per-node traces, and to the slot's trace in
        // Multi-Paxos.
        const checked = slot === undefined ? result.trace : result.slots!.get(slot)!;
        const compiled = compileTrace(checked);
        const { events } = checked;
        const reproduces = (lines: readonly number[]): boolean =>
          findViolations(
            compiled,
            events.filter((event) => lines.includes(event.line)),
          ).some(
            (candidate) =>
              candidate.line === line &&
              String(candidate.blocked.map(({ conjunct }) => conjunct)) ===
                String(blocked.map(({ conjunct }) => conjunct)),
          );
        if (line === trace.headerLine || !events.some((event) => event.line === line)) continue;
        expect(reproduces([...because, line])).toBe(true);
        for (const removed of because.filter(
          (cause) => !insufficientQuorumLines(finding).includes(cause),
        ))
          expect(
            reproduces([...because.filter((otherLine) => otherLine !== removed), line]),
            `line ${removed} can go`,
          ).toBe(false);
      }
    },
  );
});
