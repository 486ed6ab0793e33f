import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { SERVICE_RULES } from '../../../model/rules/service-rules.js';
import {
  DECIDED_INDEX_RULE,
  MEMBERSHIP_RULES,
  WHOLE_LOG_RULES,
} from '../../../model/rules/whole-log-rules.js';
import { check } from '../../check/testing/harness.js';
import { traceIn } from '../../testing/stored.nodejs.js';
import { writeTrace } from '../../trace/write.js';
import { wholeLogEntries } from './entries.js';

const RULE_IDS = [
  ...WHOLE_LOG_RULES,
  DECIDED_INDEX_RULE,
  ...MEMBERSHIP_RULES,
  ...SERVICE_RULES,
].map(({ id }) => id);
const specification = readFileSync(new URL('../../../spec/whole-logs.md', import.meta.url), 'utf8');
const entries = wholeLogEntries();

// src/check/check.slow.test.ts compares the verdict of each stored trace with its expectation.
describe.each(RULE_IDS)('the whole-log rule %s', (rule) => {
  it('has a row in the specification', () => {
    expect(specification).toMatch(new RegExp(`^\\| [^|]*\`${rule}\``, 'm'));
  });

  it('is the first violation of a rejected trace', () => {
    expect(entries.map(({ firstViolation }) => firstViolation?.rule)).toContain(rule);
  });

  it('is exercised by an accepted trace', () => {
    const { lines } =
      entries.find(({ id }) => id.startsWith(`whole-log-${rule}-`) && id.endsWith('-kept')) ??
      entries.find(({ id }) => id === 'whole-log-leader-change')!;
    const [header, ...events] = lines;
    const { verdict, exercised } = check(traceIn(writeTrace(header, events)));
    expect(verdict).toBe('conforms');
    expect(exercised[rule]).toBeGreaterThan(0);
  });
});
