import { describe, expect, it } from 'vitest';
import { badgeFormat } from './badge.js';
import type { SubjectReport } from './subject-report.js';

const reportOf = (overrides: Partial<SubjectReport>): SubjectReport => ({
  name: 'mine',
  role: 'acceptor',
  verdict: 'conforms',
  tested: true,
  boundsText: '3 ballots, 2 values',
  summary: '',
  findings: [],
  rules: [],
  textLines: [],
  ...overrides,
});
const badgeJson = (overrides: Partial<SubjectReport>): unknown =>
  JSON.parse(badgeFormat('badge-json').report(reportOf(overrides)));

/** Returns the WCAG contrast ratio between an sRGB colour and white. */
function contrastWithWhite(colour: string): number {
  const [r, g, b] = [1, 3, 5]
    .map((offset) => parseInt(colour.slice(offset, offset + 2), 16) / 255)
    .map((channel) =>
      channel <= 0.04045 ? channel / 12.92 : ((channel + 0.055) / 1.055) ** 2.4,
    ) as [number, number, number];
  return 1.05 / (0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05);
}

describe('badge', () => {
  it('shows the role, the verdict and the bounds', () => {
    expect(badgeJson({})).toMatchObject({
      schemaVersion: 1,
      label: 'Paxos acceptor',
      message: 'conforms: 3 ballots, 2 values',
    });
    expect(badgeFormat('badge').report(reportOf({}))).toContain(
      '<title>Paxos acceptor: conforms: 3 ballots, 2 values</title>',
    );
  });

  it('is green only for a tested, conforming implementation, and always has enough contrast', () => {
    const colourOf = (overrides: Partial<SubjectReport>): string =>
      (badgeJson(overrides) as { color: string }).color;
    const greenColour = colourOf({});
    const otherColours = [
      colourOf({ tested: false }),
      ...(['deviates', 'unsafe', 'inconclusive'] as const).map((verdict) => colourOf({ verdict })),
    ];
    expect(otherColours).not.toContain(greenColour);
    for (const colour of [greenColour, ...otherColours])
      expect(contrastWithWhite(colour)).toBeGreaterThan(4.5);
  });

  it('says that nothing was tested or that the adapter failed', () => {
    expect(badgeJson({ tested: false })).toMatchObject({ message: 'nothing was tested' });
    expect(
      JSON.parse(
        badgeFormat('badge-json').failure({
          name: 'mine',
          role: 'acceptor',
          code: 'ADAPTER_EXITED',
          message: '',
          lines: [],
        }),
      ),
    ).toMatchObject({ message: 'the adapter failed' });
  });

  it('escapes markup in its text', () => {
    expect(badgeFormat('badge').report(reportOf({ boundsText: '<script>&' }))).toContain(
      '&lt;script&gt;&amp;',
    );
  });
});
