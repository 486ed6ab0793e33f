import { describe, expect, it } from 'vitest';
import { mayDeleteVote } from '../../model/deletion/guard.js';
import { commandsAreIntact } from '../../model/rules/entry-contents.js';
import { storedCorpus, traceIn } from '../testing/stored.nodejs.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import { writeTrace } from '../trace/write.js';
import { insufficientQuorumLines, findViolations } from './diagnosis/contradiction.js';
import { compileTrace } from './rules/compile.js';
import type { Finding } from './rules/finding.js';
import { mergeIntoTotalOrder } from './run-in-order.js';
import { shrink } from './shrink.js';
import { check, checkWithBlindSpots } from './testing/harness.js';

const corpus = await Promise.all(
  storedCorpus().map(
    async ([, trace]) => [trace.file, (await mergeIntoTotalOrder([trace])).trace] as const,
  ),
);
const violatingTraces = corpus.filter(([, trace]) => shrink(trace) !== null);
const isSerious = ({ severity }: { severity: string }): boolean =>
  severity === 'safety' || severity === 'consensus';

/** A false answer to a client is a violation only from the line that refutes it. */
const lastLineOf = ({ line, because }: Finding): number => Math.max(line, ...because);
const conjunctsOf = ({ blocked }: Finding): string =>
  blocked.map(({ conjunct }) => conjunct).join();

describe('trace minimization', () => {
  it('keeps a failed request that takes effect when it merges per-node register traces', () => {
    const [, trace] = corpus.find(([file]) => file.includes('register-failed-then-chosen-per'))!;
    expect(shrink(trace)?.finding.rule).toBe('failed-has-no-effect');
  });

  it('minimizes most rejected traces, and returns null for traces without a violation', () => {
    expect(violatingTraces.length).toBeGreaterThan(60);
    for (const [file, trace] of corpus)
      if (check(trace).verdict === 'conforms' && check(trace).findings.length === 0)
        expect(shrink(trace), file).toBeNull();
  });

  it.each(violatingTraces)(
    'minimizes %s to a readable trace that violates the same rule and needs every line',
    (file, trace) => {
      const { header, events, finding } = shrink(trace)!;
      const minimizedTrace = traceIn(writeTrace(header, events), file);
      const twiceMinimizedTrace = shrink(minimizedTrace)!;
      expect([
        twiceMinimizedTrace.finding.rule,
        twiceMinimizedTrace.finding.at,
        twiceMinimizedTrace.events.length,
      ]).toEqual([finding.rule, finding.at, events.length]);
      expect(lastLineOf(twiceMinimizedTrace.finding)).toBe(minimizedTrace.events.at(-1)!.line);
      const evidenceLines = insufficientQuorumLines(twiceMinimizedTrace.finding);
      for (let removedPosition = 0; removedPosition < events.length - 1; removedPosition++) {
        if (evidenceLines.includes(minimizedTrace.events[removedPosition]!.line)) continue;
        const remainingEvents = events.filter((_, index) => index !== removedPosition);
        const reducedTrace = {
          ...minimizedTrace,
          header: { ...header, events: remainingEvents.length },
          events: remainingEvents.map((event, index) => ({ event, line: index + 2 })),
        };
        const reducedResult = shrink(reducedTrace);
        // Removing the last event of a kind that the header declares fully logged makes the verdict
        // inconclusive. In Fast Paxos, such a removal makes the checker compare only the decided
        // values. Neither outcome counts as reproducing the violation.
        const checked = checkWithBlindSpots(reducedTrace);
        const isSameViolation =
          reducedResult?.finding.rule === finding.rule &&
          lastLineOf(reducedResult.finding) === remainingEvents.length + 1 &&
          !checked.evidence!.gaps.some(({ kind }) => kind === 'unresolved') &&
          checked.findings.some(({ rule }) => rule === finding.rule);
        expect(isSameViolation, `line ${removedPosition + 2} of the small trace can go`).toBe(
          false,
        );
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

/** The rules on what replicas and clients do with the chosen values. */
const SERVICE_RULES = [
  ...['executed-once', 'same-commands', 'batch-is-whole', 'snapshot-is-chosen'],
  ...['reply-is-chosen', 'failed-has-no-effect', 'write-follows-reply'],
];
const CONSENSUS_KINDS = ['prepare', 'promise', 'accept', 'accepted'];

/**
 * A finding of a service rule does not cite all that makes its lines valid. That background is the
 * consensus on the values, the other clients' requests, and each replica's earlier steps in a
 * cited slot. With the background, the cited lines must suffice, and each must be necessary.
 */
function expectCausesOfServiceFinding(trace: Trace, finding: Finding): void {
  const cited = trace.events.filter(({ line }) =>
    [finding.line, ...finding.because].includes(line),
  );
  const placeOf = ({ event }: TracedEvent): string =>
    `${event.at} ${'slot' in event ? String(event.slot) : ''}`;
  const isBackground = (entry: TracedEvent): boolean => {
    const { event, line } = entry;
    if (event.kind === 'propose') return event.at !== finding.at;
    if (event.kind === 'executed' || event.kind === 'skipped')
      return cited.some((other) => other.line > line && placeOf(other) === placeOf(entry));
    return CONSENSUS_KINDS.includes(event.kind);
  };
  // `expected` is compared because a line may be cited for the likely cause that it names.
  const keyOf = (candidate: Finding): string =>
    [candidate.line, candidate.rule, conjunctsOf(candidate), candidate.expected].join();
  const reproducesWithout = (removedLine?: number): boolean => {
    const events = trace.events.filter(
      (entry) => entry.line !== removedLine && (cited.includes(entry) || isBackground(entry)),
    );
    return check({ ...trace, events }, { explorations: { left: 0 } })
      .findings.map(keyOf)
      .includes(keyOf(finding));
  };
  expect(reproducesWithout()).toBe(true);
  for (const line of finding.because)
    expect(reproducesWithout(line), `line ${line} can go`).toBe(false);
}

describe('the causes of a finding (`because`)', () => {
  it('cites the line that lists the batch which refutes a reply', () => {
    const [, trace] = corpus.find(([file]) => file.endsWith('multi-reply-outside-batch.ndjson'))!;
    const { line } = trace.events.find(({ event }) => 'ops' in event)!;
    expect(check(trace).first!.because).toContain(line);
  });

  it.each(violatingTraces)(
    'lists lines of %s that suffice for the violation and are all necessary',
    (_file, trace) => {
      const result = check(trace);
      // Skip violations that only the search for unlogged events can detect; explain.slow.test.ts
      // covers them.
      if (result.explanation?.outcome === 'none') return;
      // Skip whole-log and linearizability findings, which `findViolations` does not check.
      if (trace.header.profile === 'whole-log' || result.first?.rule === 'linearizable') return;
      for (const finding of result.findings.filter(isSerious)) {
        if (finding.rule === 'linearizable') continue;
        const isDamage = finding.blocked.some(({ conjunct }) => conjunct in commandsAreIntact);
        if (SERVICE_RULES.includes(finding.rule) || isDamage) {
          expectCausesOfServiceFinding(trace, finding);
          continue;
        }
        const { line, slot, because, blocked } = finding;
        // A faulty deletion is a forgotten vote, whose conditions the register check replaces.
        const isDeletion = blocked.some(({ conjunct }) => conjunct in mayDeleteVote);
        // In per-node traces, a finding's line numbers refer to the merged trace. In Multi-Paxos,
        // they refer to the trace of the finding's slot.
        const checked = slot === undefined ? result.trace : result.slots!.get(slot)!;
        const compiledTrace = compileTrace(checked);
        const { events } = checked;
        const reproduces = (lines: readonly number[]): boolean =>
          findViolations(
            compiledTrace,
            events.filter((event) => lines.includes(event.line)),
          ).some(
            (candidate) =>
              candidate.line === line &&
              (isDeletion
                ? candidate.rule === finding.rule
                : conjunctsOf(candidate) === conjunctsOf(finding)),
          );
        if (line === trace.headerLine || !events.some((event) => event.line === line)) continue;
        expect(reproduces([...because, line])).toBe(true);
        for (const removedPosition of because.filter(
          (cause) => !insufficientQuorumLines(finding).includes(cause),
        ))
          expect(
            reproduces([...because.filter((otherLine) => otherLine !== removedPosition), line]),
            `line ${removedPosition} can go`,
          ).toBe(false);
      }
    },
  );
});
