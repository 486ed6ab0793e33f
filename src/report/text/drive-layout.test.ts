import { describe, expect, it } from 'vitest';
import { formatHeadline, layOutDriveReport, violationDetails } from './drive-layout.js';

describe('the layout of drive reports', () => {
  it.each([
    ['c < b', "c < b (b is this event's ballot, c is the ballot that the value is taken from)"],
    ['1..B, 0..V-1', '1..B, 0..V-1 (B is the highest ballot used, V is the number of values)'],
    ['a ballot has one value', 'a ballot has one value'],
  ])('explains exactly the variables of the condition "%s"', (formula, explained) => {
    const violation = { expected: '', got: '', formula, numbers: '' };
    expect(violationDetails(violation, '', true)).toContainEqual(['Requires', explained]);
  });

  it('lets no name from the adapter act as a command of a CI runner', () => {
    const lines = layOutDriveReport(
      {
        verdict: 'unsafe',
        implementation: { name: '##[error]' },
        summary: '',
        rules: [],
        assumptions: [],
        notChecked: [],
        next: [],
      },
      {
        failure: ['Settings: ##[error] = 1.', '  ::stop'],
        commands: [],
        otherViolations: [],
        bounds: [],
        statistics: [],
      },
      {},
    );
    expect(lines).toContain('Settings: ##\\u005berror] = 1.');
    expect(lines.join('\n')).not.toMatch(/^\s*::|##\[/m);
  });

  it("keeps the verdict's colour, and escapes the implementation's name", () => {
    expect(
      formatHeadline(
        { verdict: 'unsafe', implementation: { name: 'a\u001b[2J' }, summary: 'summary' },
        { paint: (verdict) => `\u001b[31m${verdict}\u001b[39m` },
      ),
    ).toBe('\u001b[31mUNSAFE\u001b[39m  a\\u001b[2J: summary');
  });
});
