import { describe, expect, it } from 'vitest';
import { storedCorpus } from '../../testing/stored.nodejs.js';
import { check } from '../testing/harness.js';
import { cloneAcceptors } from './testing/clone-acceptors.js';

describe.each([7, 9, 15] as const)('a corpus trace with its acceptors cloned to %i', (size) => {
  const cases = storedCorpus().flatMap(([{ id, verdict }, trace]) => {
    // The default fast quorums are all of three acceptors, but not all of seven. A violation that is
    // harmless with three may therefore be unsafe with more.
    const isComparable =
      verdict === 'unsafe' || (verdict === 'deviates' && !id.startsWith('fast-'));
    // The search for unlogged events does not use symmetry, and reaches its limit on this trace.
    const cloned =
      isComparable && id !== 'hidden-promises-report-another-value'
        ? cloneAcceptors(trace, size)
        : undefined;
    return cloned === undefined ? [] : [{ id, verdict, cloned }];
  });

  it('exists for more than 80 traces', () => expect(cases.length).toBeGreaterThan(80));

  it.each(cases)('$id stays $verdict', ({ cloned, verdict }) => {
    expect(check(cloned).verdict).toBe(verdict);
  });
});
