import { describe, expect, test } from 'vitest';
import { describeCheck } from '../../report/check/check.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { CheckResult } from '../types/result.js';
import { checkAsLog } from '../testing/harness.js';

const header: TraceHeader = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'synod',
  nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'learner'] })),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['promise', 'accepted', 'decided'],
  durable: 'before-send',
  source: { implementation: 'by hand' },
};

/** Two votes for the first value; then somebody decides the second. */
function judged(profile: 'synod' | 'multi', voted: string, decided: string): CheckResult {
  const slot = profile === 'multi' ? { slot: 1 } : {};
  const events: TraceEvent[] = [
    ...['a', 'b'].map((at): TraceEvent => ({
      at,
      kind: 'accepted',
      ballot: 1,
      value: voted,
      ...slot,
    })),
    { at: 'a', kind: 'decided', value: decided, ...slot },
  ];
  return checkAsLog({
    file: 'log',
    header: { ...header, profile },
    headerLine: 1,
    warnings: [],
    events: events.map((event, at) => ({ event, line: at + 2 })),
  });
}

describe.each(['synod', 'multi'] as const)(
  'values known by their size, in the profile %s',
  (profile) => {
    test('prove no agreement if the sizes are equal', () => {
      expect(describeCheck(judged(profile, '412 bytes', '412 bytes')).join('\n')).toContain(
        'values of equal size are equal',
      );
    });

    test('are two values if the sizes are not', () => {
      expect(judged(profile, '412 bytes', '388 bytes')).toMatchObject({ verdict: 'unsafe' });
    });

    test('are not meant by other values', () => {
      expect(judged(profile, 'x', 'x').verdict).toBe('conforms');
      expect(describeCheck(judged(profile, 'x', 'x')).join('\n')).not.toContain('equal size');
    });
  },
);
