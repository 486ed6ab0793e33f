/** What was judged, small enough for the first lines of a README: as a picture, and as the JSON that badge services draw one from. */
import type { Verdict } from '../../../model/rules/rules.js';
import type { SubjectFormat } from './subject-formats.js';
import type { SubjectReport } from './subject-report.js';
import { xmlText } from './xml.js';

/** Dark enough for white text (WCAG AA). Green is for what was tested and conforms, and for nothing else. */
const COLOURS: Readonly<Record<Verdict, string>> = {
  conforms: '#2a7a2a',
  deviates: '#8a6100',
  unsafe: '#b3261e',
  inconclusive: '#5f6368',
};
const GREY = COLOURS.inconclusive;

interface Badge {
  readonly label: string;
  readonly message: string;
  readonly colour: string;
}

function badgeOf({
  role,
  verdict,
  tested,
  within,
}: Pick<SubjectReport, 'role' | 'verdict' | 'tested' | 'within'>): Badge {
  const label = `Paxos ${role}`;
  return tested || verdict === 'unsafe'
    ? { label, message: `${verdict}: ${within}`, colour: COLOURS[verdict] }
    : { label, message: 'nothing was tested', colour: GREY };
}

const HEIGHT = 20;
const PAD = 6;
/** Of a letter, on average, in what most readers have for 11 px sans-serif; the text is fitted to it. */
const LETTER = 6.2;

function svgOf({ label, message, colour }: Badge): string {
  const [left, right] = [label, message].map(
    (text) => Math.ceil(text.length * LETTER) + 2 * PAD,
  ) as [number, number];
  const part = (text: string, x: number, width: number, fill: string): string =>
    `<rect x="${x}" width="${width}" height="${HEIGHT}" fill="${fill}"/><text x="${x + PAD}" y="14" textLength="${width - 2 * PAD}">${xmlText(text)}</text>`;
  const whole = xmlText(`${label}: ${message}`);
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${left + right}" height="${HEIGHT}" role="img"><title>${whole}</title><g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11">${part(label, 0, left, '#3c4043')}${part(message, left, right, colour)}</g></svg>`;
}

/** The schema of badge services for a badge from an address. */
const jsonOf = ({ label, message, colour }: Badge): string =>
  JSON.stringify({
    schemaVersion: 1,
    label,
    message,
    color: colour,
    ...(colour === COLOURS.unsafe && { isError: true }),
  });

/** `as`: `badge` for the picture. */
export function badgeFormat(as: 'badge' | 'badge-json'): SubjectFormat {
  const write = as === 'badge' ? svgOf : jsonOf;
  return {
    report: (report) => write(badgeOf(report)),
    failure: ({ role }) =>
      write({ label: `Paxos ${role}`, message: 'the adapter failed', colour: GREY }),
  };
}
