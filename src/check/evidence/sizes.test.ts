import { describe, expect, test } from 'vitest';
import { describeCheck } from '../../report/check/check-report.js';
import { buildHeader } from '../../testing/traces.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { checkWithBlindSpots } from '../testing/harness.js';
import type { CheckResult } from '../types/result.js';

const header = buildHeader({
  version: '1.0',
  nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'learner'] })),
  complete: ['promise', 'accepted', 'decided'],
});

/**
 * Checks a trace with two votes for one value, followed by a decision for a possibly different
 * value.
 */
function checkVotesAndDecision(
  profile: 'synod' | 'multi',
  votedValue: string,
  decidedValue: string,
): CheckResult {
  const slot = profile === 'multi' ? { slot: 1 } : {};
  const events: TraceEvent[] = [
    ...['a', 'b'].map((at): TraceEvent => ({
      at,
      kind: 'accepted',
      ballot: 1,
      value: votedValue,
      ...slot,
    })),
    { at: 'a', kind: 'decided', value: decidedValue, ...slot },
  ];
  return checkWithBlindSpots({
    file: 'log',
    header: { ...header, profile },
    headerLine: 1,
    warnings: [],
    events: events.map((event, at) => ({ event, line: at + 2 })),
  });
}

describe.each(['synod', 'multi'] as const)(
  'values logged only by their size, in profile %s',
  (profile) => {
    test('are reported as assumed equal if their sizes are equal', () => {
      expect(
        describeCheck(checkVotesAndDecision(profile, '412 bytes', '412 bytes')).join('\n'),
      ).toContain('values of equal size are equal');
    });

    test('are different values if their sizes differ', () => {
      expect(checkVotesAndDecision(profile, '412 bytes', '388 bytes')).toMatchObject({
        verdict: 'unsafe',
      });
    });

    test('are not assumed when the trace logs ordinary values', () => {
      expect(checkVotesAndDecision(profile, 'x', 'x').verdict).toBe('conforms');
      expect(describeCheck(checkVotesAndDecision(profile, 'x', 'x')).join('\n')).not.toContain(
        'equal size',
      );
    });
  },
);
