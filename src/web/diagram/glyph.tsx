/** The signs of the page. A value is always colour, sign and letter; a step is always shape and text. */
import type { JSX } from 'preact';
import { REGISTER_NAMES } from '../../../model/register.js';
import type { Ballot, Names, Value } from '../../../model/words.js';
import { LOG_NAMES } from '../run/config.js';
import type { Row } from '../playback/story.js';

const SIGNS = ['◆', '★', '▲', '✚'];

/** Of a register each ballot has a value of its own, whatever it was made from; of a log all commands have one sign, and all no-ops another. */
const ownNumber = (value: Value, ballot: Ballot | null, names: Names): number =>
  (names === REGISTER_NAMES && ballot !== null ? ballot - 1 : value) %
  (names === LOG_NAMES ? 2 : SIGNS.length);

/** `◆ x` in the colour of the value. */
export const ValueChip = ({
  value,
  ballot,
  names,
}: {
  readonly value: Value;
  readonly ballot: Ballot;
  readonly names: Names;
}) => (
  <span class={`value v${ownNumber(value, ballot, names)}`}>
    <span aria-hidden="true">{SIGNS[ownNumber(value, ballot, names)]} </span>
    {names.value(value)}
  </span>
);

const RADIUS = 11;

/** What a step is in the diagram: what is in it is the ballot, or the letter of the value. */
export function Glyph({
  row,
  x,
  y,
  names,
}: {
  readonly row: Pick<Row, 'shape' | 'ballot' | 'value'>;
  readonly x: number;
  readonly y: number;
  readonly names: Names;
}) {
  const { shape, value, ballot } = row;
  const colour = value === null ? '' : `v${ownNumber(value, ballot, names)}`;
  const label = (text: string): JSX.Element => (
    <text x={x} y={y + 4.5}>
      {text}
    </text>
  );
  const inside =
    value === null
      ? ballot === null
        ? ''
        : names.ballot(ballot)
      : names === REGISTER_NAMES
        ? `v${ballot}`
        : names.value(value);
  const cross = <path d={`M${x - 6} ${y - 6}l12 12m0-12l-12 12`} />;
  switch (shape) {
    case 'prepare':
    case 'promise':
      return (
        <g class={`glyph ring ${shape}`}>
          <circle cx={x} cy={y} r={RADIUS} />
          {label(short(inside))}
        </g>
      );
    case 'accept':
      return (
        <g class={`glyph solid ${colour}`}>
          <circle cx={x} cy={y} r={RADIUS} />
          {label(short(inside))}
        </g>
      );
    case 'vote':
      return (
        <g class={`glyph solid ${colour}`}>
          <rect
            x={x - RADIUS + 1}
            y={y - RADIUS + 1}
            width={2 * RADIUS - 2}
            height={2 * RADIUS - 2}
          />
          {label(short(inside))}
        </g>
      );
    case 'refusal':
      return (
        <g class="glyph refusal">
          <circle cx={x} cy={y} r={RADIUS} />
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
          <circle cx={x} cy={y} r={RADIUS} />
          {cross}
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

/** Of a value in quotes the first letter. */
const short = (text: string): string =>
  text.length <= 2 ? text : `${text.replace('"', '').slice(0, 1)}…`;
