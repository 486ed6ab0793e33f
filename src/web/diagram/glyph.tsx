/**
 * Renders the symbols for values and steps. Colour is never the only cue: a value also has a symbol
 * and a letter, and a step has a shape and text.
 */
import type { JSX } from 'preact';
import type { Ballot, Names, Value } from '../../../model/types.js';
import { LOG_NAMES, REGISTER_NAMES } from '../run/config.js';
import type { PlaybackRow } from '../playback/playback.js';
import { MAX_LABEL_LENGTH } from '../run/value-labels.js';

const VALUE_SYMBOLS = ['◆', '★', '▲', '✚'];

/**
 * Returns the index of the colour and symbol used to draw a value. For a replicated register, the
 * style depends on the ballot that wrote the value. For a replicated log, all commands share one
 * style and all no-ops share another.
 */
const valueStyleIndex = (value: Value, ballot: Ballot | null, names: Names): number =>
  (names === REGISTER_NAMES && ballot !== null ? ballot - 1 : value) %
  (names === LOG_NAMES ? 2 : VALUE_SYMBOLS.length);

/** Renders a value with its symbol and colour, as in `◆ x`. */
export const ValueChip = ({
  value,
  ballot,
  names,
  label = names.value(value),
}: {
  readonly label?: string;
  readonly value: Value;
  readonly ballot: Ballot;
  readonly names: Names;
}) => (
  <span class={`value v${valueStyleIndex(value, ballot, names)}`}>
    <span aria-hidden="true">{VALUE_SYMBOLS[valueStyleIndex(value, ballot, names)]} </span>
    {label}
  </span>
);

const GLYPH_RADIUS = 11;

/** Paths from the centre of a symbol: a clock, two sheets, a diamond and a triangle. */
const ICON_PATHS = {
  timer: 'm-8 0a8 8 0 1 0 16 0a8 8 0 1 0-16 0m8-5v5m0 0h4',
  copy: 'm-8-8h11v11h-11zm5 5h11v11h-11z',
  request: 'm0-9l9 9-9 9-9-9z',
  restart: 'm-6-8l14 8-14 8z',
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
  const colourClass = value === null ? '' : `v${valueStyleIndex(value, ballot, names)}`;
  const renderLabel = (text: string): JSX.Element => (
    <text x={x} y={y + (text.length > 2 ? 3 : 4.5)} class={text.length > 2 ? 'tight' : ''}>
      {text}
    </text>
  );
  const labelText = value === null ? ballotLabel(ballot, names) : valueLabel(value, ballot, names);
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

/** Returns the text inside a value's symbol. A no-op is drawn as ∅ with its slot number. */
function valueLabel(value: Value, ballot: Ballot | null, names: Names): string {
  if (names === REGISTER_NAMES) return `v${ballot}`;
  return names === LOG_NAMES ? names.value(value).replace('noop', '∅') : names.value(value);
}

/** Returns the text inside a ballot's symbol: the first number of a compound ballot, or its end. */
function ballotLabel(ballot: Ballot | null, names: Names): string {
  const text = ballot === null ? '' : names.ballot(ballot);
  if (text.length <= MAX_LABEL_LENGTH) return text;
  const round = /\d+/.exec(text)?.[0] ?? text;
  return round.length <= MAX_LABEL_LENGTH ? round : `…${round.slice(1 - MAX_LABEL_LENGTH)}`;
}
