import { describe, expect, it } from 'vitest';
import type { SubjectReport } from './subject-report.js';
import { badgeFormat } from './badge.js';

const reportOf = (more: Partial<SubjectReport>): SubjectReport => ({
  name: 'mine',
  role: 'acceptor',
  verdict: 'conforms',
  tested: true,
  within: '3 ballots, 2 values',
  summary: '',
  findings: [],
  rules: [],
  whole: [],
  ...more,
});
const json = (more: Partial<SubjectReport>): unknown =>
  JSON.parse(badgeFormat('badge-json').report(reportOf(more)));

/** Relative luminance of sRGB, as WCAG defines it. */
function contrastWithWhite(colour: string): number {
  const [r, g, b] = [1, 3, 5]
    .map((at) => parseInt(colour.slice(at, at + 2), 16) / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4)) as [
    number,
    number,
    number,
  ];
  return 1.05 / (0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05);
}

describe('a badge', () => {
  it('says what was judged, and within which bounds', () => {
    expect(json({})).toMatchObject({
      schemaVersion: 1,
      label: 'Paxos acceptor',
      message: 'conforms: 3 ballots, 2 values',
    });
    expect(badgeFormat('badge').report(reportOf({}))).toContain(
      '<title>Paxos acceptor: conforms: 3 ballots, 2 values</title>',
    );
  });

  it('is green for nothing but what was tested and conforms', () => {
    const colourOf = (more: Partial<SubjectReport>): string =>
      (json(more) as { color: string }).color;
    const green = colourOf({});
    const others = [
      colourOf({ tested: false }),
      ...(['deviates', 'unsafe', 'inconclusive'] as const).map((verdict) => colourOf({ verdict })),
    ];
    expect(others).not.toContain(green);
    for (const colour of [green, ...others]) expect(contrastWithWhite(colour)).toBeGreaterThan(4.5);
  });

  it('says so when nothing was tested, or the adapter failed', () => {
    expect(json({ tested: false })).toMatchObject({ message: 'nothing was tested' });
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

  it('keeps text text', () => {
    expect(badgeFormat('badge').report(reportOf({ within: '<script>&' }))).toContain(
      '&lt;script&gt;&amp;',
    );
  });
});
