import { describe, expect, it } from 'vitest';
import { storedCorpus, traceIn } from '../corpus/stored-node.js';
import { writeTrace } from '../trace/write.js';
import { check } from './testing/harness.js';
import { compile } from './rules/compile.js';
import { evidenceOf, findingsIn } from './diagnosis/contradiction.js';
import { checkAsLog } from './testing/harness.js';
import { inOneOrder } from './run-in-order.js';
import { shrink } from './shrink.js';

/** Of the corpus one in so many, unless there is time. */
const EVERY = process.env.PAXCHECK_SLOW === undefined ? 5 : 1;
const corpus = await Promise.all(
  storedCorpus()
    .filter(
      ([, { file }], at) =>
        (at % EVERY === 0 && (EVERY === 1 || !file.endsWith('mutant-F1.ndjson'))) ||
        file.endsWith('mutant-A1.ndjson'),
    )
    .map(async ([, trace]) => [trace.file, (await inOneOrder([trace])).trace] as const),
);
const wrong = corpus.filter(([, trace]) => shrink(trace) !== null);
const isSerious = ({ severity }: { severity: string }): boolean =>
  severity === 'safety' || severity === 'consensus';

describe('shrinking', () => {
  it('has something to do in most rejected traces, and nothing where no rule is broken', () => {
    expect(wrong.length).toBeGreaterThan(60 / EVERY);
    for (const [file, trace] of corpus)
      if (check(trace).verdict === 'conforms' && check(trace).findings.length === 0)
        expect(shrink(trace), file).toBeNull();
  });

  it.each(wrong)(
    '%s: the same rule in a trace that can be read, of which no line can go',
    (file, trace) => {
      const { header, events, finding } = shrink(trace)!;
      const small = traceIn(writeTrace(header, events), file);
      const again = shrink(small)!;
      expect([again.finding.rule, again.finding.at, again.events.length]).toEqual([
        finding.rule,
        finding.at,
        events.length,
      ]);
      expect(again.finding.line).toBe(small.events.at(-1)!.line);
      const kept = evidenceOf(again.finding);
      for (let out = 0; out < events.length - 1; out++) {
        if (kept.includes(small.events[out]!.line)) continue;
        const without = events.filter((_, index) => index !== out);
        const left = {
          ...small,
          header: { ...header, events: without.length },
          events: without.map((event, index) => ({ event, line: index + 2 })),
        };
        const rest = shrink(left);
        // Without any line of a kind that is said to be complete, nothing is called broken any more; where clients propose, only decisions are judged then.
        const judged = checkAsLog(left);
        const isSame =
          rest?.finding.rule === finding.rule &&
          rest.finding.line === without.length + 1 &&
          !judged.evidence!.gaps.some(({ kind }) => kind === 'unresolved') &&
          judged.findings.some(({ rule }) => rule === finding.rule);
        expect(isSame, `line ${out + 2} of the small trace can go`).toBe(false);
      }
    },
  );
});

it('what is left of a log is judged as the log was: it keeps a line of each kind without which nothing is believed', () => {
  const [, trace] = wrong.find(([file]) => file.endsWith('mutant-A1.ndjson'))!;
  const { header, events } = shrink(trace)!;
  expect([
    check(trace).verdict,
    checkAsLog(traceIn(writeTrace(header, events), 'small')).verdict,
  ]).toEqual(['unsafe', 'unsafe']);
});

it('what is left does not claim to have every line of kinds of which it has none, unless the finding needs that', () => {
  const [, trace] = wrong.find(([file]) => file.endsWith('mutant-A1.ndjson'))!;
  const { header, events } = shrink(trace)!;
  expect(trace.header.complete).toContain('decided');
  expect(new Set(header.complete)).toEqual(new Set(events.map(({ kind }) => kind)));
});

describe('the lines that contradict each other', () => {
  it.each(wrong)('%s: suffice, and none of them can go', (_file, trace) => {
    const result = check(trace);
    // Those that only a search contradicts: see explain.test.ts.
    if (result.explanation?.outcome === 'none') return;
    // `findingsIn` checks neither the rules of whole logs nor linearizability.
    if (trace.header.profile === 'whole-log' || result.first?.rule === 'linearizable') return;
    for (const finding of result.findings.filter(isSerious)) {
      const { line, slot, because, blocked } = finding;
      // Without an order between nodes, the lines are those of the order found; of a log, those of the slot.
      const judged = slot === undefined ? result.trace : result.slots!.get(slot)!;
      const compiled = compile(judged);
      const { events } = judged;
      const breaks = (lines: readonly number[]): boolean =>
        findingsIn(
          compiled,
          events.filter((event) => lines.includes(event.line)),
        ).some(
          (found) =>
            found.line === line &&
            String(found.blocked.map(({ conjunct }) => conjunct)) ===
              String(blocked.map(({ conjunct }) => conjunct)),
        );
      if (line === trace.headerLine || !events.some((event) => event.line === line)) continue;
      expect(breaks([...because, line])).toBe(true);
      for (const out of because.filter((each) => !evidenceOf(finding).includes(each)))
        expect(
          breaks([...because.filter((other) => other !== out), line]),
          `line ${out} can go`,
        ).toBe(false);
    }
  });
});
