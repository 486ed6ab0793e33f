/** Renders a `drive` verdict as a README badge, either as SVG or as JSON for a badge service. */

import type { Verdict } from '../../../model/rules/rules.js';
import { isFailure } from '../../base/exit-code.js';
import type { SubjectFormat } from './subject-formats.js';
import { type SubjectReport, outcomeOfSubject, programNounOf } from './subject-report.js';
import { escapeXmlText } from './xml.js';

/**
 * Badge colours, all dark enough for white text (WCAG AA). Only a tested, conforming implementation
 * gets green.
 */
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
  readonly isError?: boolean;
}

/** A Maelstrom node may implement any protocol, so its badge does not say Paxos. */
const labelOf = (role: string): string =>
  role === 'maelstrom' ? 'Maelstrom lin-kv' : `Paxos ${role}`;

function badgeOf(report: SubjectReport, isStrict: boolean): Badge {
  const { role, verdict, tested, boundsText } = report;
  const label = labelOf(role);
  const isError = isFailure(outcomeOfSubject(report), isStrict);
  return tested || isError
    ? { label, message: `${verdict}: ${boundsText}`, colour: COLOURS[verdict], isError }
    : { label, message: 'nothing was tested', colour: GREY };
}

const HEIGHT_PX = 20;
const PADDING_PX = 6;
/**
 * The estimated average width of a character in an 11 px sans-serif font. The badge's SVG stretches
 * its text to the estimated width.
 */
const CHARACTER_WIDTH_PX = 6.2;

function renderSvg({ label, message, colour }: Badge): string {
  const [labelWidth, messageWidth] = [label, message].map(
    (text) => Math.ceil(text.length * CHARACTER_WIDTH_PX) + 2 * PADDING_PX,
  ) as [number, number];
  const renderSegment = (text: string, x: number, width: number, fill: string): string =>
    `<rect x="${x}" width="${width}" height="${HEIGHT_PX}" fill="${fill}"/><text ` +
    `x="${x + PADDING_PX}" y="14" ` +
    `textLength="${width - 2 * PADDING_PX}">${escapeXmlText(text)}</text>`;
  const title = escapeXmlText(`${label}: ${message}`);
  return (
    `<svg xmlns="http://www.w3.org/2000/svg" width="${labelWidth + messageWidth}" ` +
    `height="${HEIGHT_PX}" role="img"><title>${title}</title><g fill="#fff" ` +
    'font-family="Verdana,DejaVu Sans,sans-serif" ' +
    `font-size="11">${renderSegment(label, 0, labelWidth, '#3c4043')}` +
    `${renderSegment(message, labelWidth, messageWidth, colour)}</g></svg>`
  );
}

/** Renders a badge in the endpoint JSON schema of badge services. */
const renderJson = ({ label, message, colour, isError = false }: Badge): string =>
  JSON.stringify({
    schemaVersion: 1,
    label,
    message,
    color: colour,
    ...(isError && { isError }),
  });

/** Creates the badge format: `badge` writes SVG and `badge-json` writes JSON. */
export function badgeFormat(format: 'badge' | 'badge-json', isStrict = false): SubjectFormat {
  const render = format === 'badge' ? renderSvg : renderJson;
  return {
    report: (report) => render(badgeOf(report, isStrict)),
    failure: ({ role }) =>
      render({ label: labelOf(role), message: `the ${programNounOf(role)} failed`, colour: GREY }),
  };
}
