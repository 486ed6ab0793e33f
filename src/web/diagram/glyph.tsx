/**
 * Renders the symbols for steps. Colour is never the only cue: a step has a shape and text.
 */

import type { JSX } from 'preact';
import type { Names } from '../../../model/types.js';
import type { PlaybackRow } from '../playback/playback.js';
import { ballotLabel, valueColour, valueLabel } from './labels.js';

const GLYPH_RADIUS = 11;

/** Paths from the centre of a symbol: a clock, two sheets, a diamond, a triangle and two wires. */
const ICON_PATHS = {
  timer: 'm-8 0a8 8 0 1 0 16 0a8 8 0 1 0-16 0m8-5v5m0 0h4',
  copy: 'm-8-8h11v11h-11zm5 5h11v11h-11z',
  request: 'm0-9l9 9-9 9-9-9z',
  restart: 'm-6-8l14 8-14 8z',
  cut: 'm-12 0h8m2-7l-4 14m12-14l-4 14m2-7h8',
  mend: 'm-12 0h8m0-4h8v8h-8zm8 4h8',
};

/** Renders the diagram symbol for one step of a run, labelled with the step's ballot or value. */
export function Glyph({
  row,
  x,
  y,
  names,
}: {
  readonly row: Pick<PlaybackRow, 'shape' | 'ballot' | 'value'>;
  readonly x: number;
  readonly y: number;
  readonly names: Names;
}) {
  const { shape, value, ballot } = row;
  const colourClass = value === null ? '' : valueColour({ ballot, value }, names);
  const renderLabel = (text: string): JSX.Element => (
    <text x={x} y={y + (text.length > 2 ? 3 : 4.5)} class={text.length > 2 ? 'tight' : ''}>
      {text}
    </text>
  );
  const labelText =
    value === null ? ballotLabel(ballot, names) : valueLabel({ ballot, value }, names);
  const cross = <path d={`M${x - 6} ${y - 6}l12 12m0-12l-12 12`} />;
  switch (shape) {
    case 'prepare':
    case 'promise':
      return (
        <g class={`glyph ring ${shape}`}>
          <circle cx={x} cy={y} r={GLYPH_RADIUS} />
          {renderLabel(labelText)}
        </g>
      );
    case 'accept':
      return (
        <g class={`glyph solid ${colourClass}`}>
          <circle cx={x} cy={y} r={GLYPH_RADIUS} />
          {renderLabel(labelText)}
        </g>
      );
    case 'vote':
      return (
        <g class={`glyph solid ${colourClass}`}>
          <rect
            x={x - GLYPH_RADIUS + 1}
            y={y - GLYPH_RADIUS + 1}
            width={2 * GLYPH_RADIUS - 2}
            height={2 * GLYPH_RADIUS - 2}
          />
          {renderLabel(labelText)}
        </g>
      );
    case 'refusal':
      return (
        <g class="glyph refusal">
          <circle cx={x} cy={y} r={GLYPH_RADIUS} />
          <path d={`M${x - 7} ${y + 7}l14 -14`} />
        </g>
      );
    case 'crash':
      return (
        <g class="glyph crash">
          <circle cx={x} cy={y} r={9} />
          {cross}
        </g>
      );
    case 'loss':
      return (
        <g class="glyph loss">
          <circle cx={x} cy={y} r={GLYPH_RADIUS} />
          {cross}
        </g>
      );
    case 'timer':
    case 'copy':
    case 'request':
    case 'restart':
    case 'cut':
    case 'mend':
      return (
        <g class="glyph icon">
          <path d={`M${x} ${y}${ICON_PATHS[shape]}`} />
        </g>
      );
    default:
      return (
        <g class="glyph dot">
          <circle cx={x} cy={y} r={6} />
        </g>
      );
  }
}
