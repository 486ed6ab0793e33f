/** Highlights a step in which a node goes wrong, in the timeline and in the exported figure. */

import type { PlaybackRow } from '../playback/playback.js';
import { type DiagramLayout, ROW_HEIGHT } from './geometry.js';

const FRAME_SIZE = 36;

/** Renders a band from `left` to `right` behind a cause, and a frame on the faulty node's lane. */
export function CauseBand({
  row: { fault, laneIndex },
  y,
  left,
  right,
  layout,
}: {
  readonly row: PlaybackRow;
  readonly y: number;
  readonly left: number;
  readonly right: number;
  readonly layout: DiagramLayout;
}) {
  const faultyLane = fault === undefined ? laneIndex : fault.laneIndex;
  const x = layout.x(faultyLane ?? 0);
  const width = Math.min(FRAME_SIZE, layout.laneWidth + 6);
  return (
    <g class="cause-band">
      <rect x={left} y={y - ROW_HEIGHT / 2} width={right - left} height={ROW_HEIGHT} />
      {faultyLane !== null && (
        <rect
          class="faulty"
          x={x - width / 2}
          y={y - FRAME_SIZE / 2}
          width={width}
          height={FRAME_SIZE}
          rx={6}
        />
      )}
      {faultyLane !== null && faultyLane !== laneIndex && (
        <text x={x} y={y + 7}>
          ✗
        </text>
      )}
    </g>
  );
}
