import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { count } from '../../../base/base.js';
import { cloneAcceptors } from '../../../check/diagnosis/testing/clone-acceptors.js';
import { type Limits, DEFAULT_LIMITS } from '../../../check/evidence/limits.js';
import { check } from '../../../check/testing/harness.js';
import { describeCheck } from '../../../report/check/check-report.js';
import { sampleOf } from '../../../testing/sample.js';
import { eventOf } from '../../../trace-generator/notation.js';
import { ruleEntries } from '../../../trace-generator/rule-entries.js';
import { parseLimitOption } from './limit-option.js';

const checkLines = (texts: readonly string[], limits?: Limits) =>
  check(
    cloneAcceptors(
      {
        file: 'test.ndjson',
        header: { ...ruleEntries()[0]!.lines[0], complete: ['promise', 'accept', 'accepted'] },
        headerLine: 1,
        warnings: [],
        events: texts.map((text, index) => ({ event: eventOf('synod', text), line: index + 2 })),
      },
      7,
    )!,
    { limits },
  );

describe('--limit', () => {
  it('collects repeated options', () => {
    expect(parseLimitOption('slots=7', { events: 3 })).toEqual({ events: 3, slots: 7 });
  });

  it.each(['slots', 'slots=0', 'slots=many', 'slot=7', 'constructor=1'])('refuses %s', (text) => {
    expect(() => parseLimitOption(text, undefined)).toThrow('Expected');
  });

  it('has every limit and its default in the manual', () => {
    const manual = readFileSync(new URL('../../../../docs/reference/limits.md', import.meta.url));
    for (const [name, value] of Object.entries(DEFAULT_LIMITS))
      expect(String(manual)).toContain(`| \`${name}\` | ${count(value)} |`);
  });

  // x is chosen, and two promises misreport only the ballot of the vote.
  const harmless = [
    ...['a1 promise 1', 'a2 promise 1', 'p1 accept 1 x', 'a1 accepted 1 x', 'a2 accepted 1 x'],
    ...['a1 promise 2 1:x', 'a2 promise 2 1:x', 'p1 accept 2 x', 'a1 accepted 2 x'],
    ...['a1 promise 3 1:x', 'a2 accepted 2 x', 'a2 promise 3 1:x'],
  ];

  const harmful = [...harmless.slice(0, 7), 'p1 accept 2 y'];

  it.each(
    sampleOf(1, [
      ['impact-searches', harmless, 'deviates'],
      ['impact-ballots', harmless, 'deviates'],
      ['impact-values', harmful, 'unsafe'],
      ['impact-states', harmful, 'unsafe'],
    ] as const),
  )('is named with %s in a report, and raising it gives a verdict', (name, lines, verdict) => {
    const result = checkLines(lines, { [name]: 1 });
    expect(result.verdict).toBe('inconclusive');
    expect(describeCheck(result).join(' ')).toContain(`--limit ${name}=N`);
    expect(checkLines(lines, { [name]: 2 * DEFAULT_LIMITS[name] }).verdict).toBe(verdict);
  });
});
