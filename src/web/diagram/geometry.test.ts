import { describe, expect, it } from 'vitest';
import type { Point } from '../../report/html/arrow.js';
import { runOfAnswer, runOfLesson } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import type { PlaybackRow } from '../playback/playback.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { createDiagramLayout, visibleArrows } from './geometry.js';

const LANE_WIDTHS = [21, 25, 32, 44, 64, 110];

const LESSON_ROWS = LESSONS.flatMap(({ runs }) => runs)
  .flatMap((run) => [
    runOfLesson(run),
    ...run.answerOptions.flatMap((option) => (option.actions ? runOfAnswer(run, option) : [])),
  ])
  .map((run) => playbackOfRun(run).rows);

/** A trace on seven lanes, in which messages are delayed by up to 60 steps. */
const LONG_ROWS = Array.from({ length: 150 }, (_, index): PlaybackRow => ({
  ...LESSON_ROWS[0]![0]!,
  shape: index % 3 === 0 ? 'promise' : 'vote',
  laneIndex: Math.floor(index ** 2 / 11) % 7,
  causeStepIndexes: index === 0 ? [] : [Math.max(0, index - 1 - ((index * 37) % 60))],
}));

/** Returns points at most two units apart on a path's lines, including its arrowhead. */
const pointsOn = (path: string): Point[] =>
  path.split('M').flatMap((line) => {
    const stops = line.split('L').map((stop) => stop.split(' ').map(Number) as [number, number]);
    return stops.slice(1).flatMap(([x, y], index) => {
      const [dx, dy] = [stops[index]![0] - x, stops[index]![1] - y];
      const count = Math.ceil(Math.hypot(dx, dy) / 2);
      return Array.from({ length: count + 1 }, (_, at) => ({
        x: x + (dx * at) / count,
        y: y + (dy * at) / count,
      }));
    });
  });

function collisions(rows: readonly PlaybackRow[], laneWidth: number): string[] {
  const layout = createDiagramLayout(laneWidth);
  return visibleArrows(rows, 0, rows.length, layout).flatMap(
    ({ fromStepIndex, toStepIndex, path }) => {
      const collision = pointsOn(path).find(({ x, y }) => {
        const index = Math.floor(y / 40) - 1;
        const { laneIndex, shape } = rows[index]!;
        const [dx, dy] = [Math.abs(x - layout.x(laneIndex)), y - layout.y(index + 1)];
        const isEnd = index === fromStepIndex || index === toStepIndex;
        const isOnSymbol = !isEnd && dx < 14 && Math.abs(dy) < 14;
        const isOnBar = shape === 'promise' && dx < 12 && Math.abs(dy - 15) < 2.5;
        return isOnSymbol || isOnBar || !(x >= 0 && x <= 9 * laneWidth);
      });
      return collision ? `${fromStepIndex + 1} to ${toStepIndex + 1}: ${path}` : [];
    },
  );
}

describe.each(LANE_WIDTHS)('arrows between lanes of width %i', (laneWidth) => {
  it('avoid promise bars and the symbols of other steps in every lesson', { tags: 'long' }, () => {
    expect(LESSON_ROWS.flatMap((rows) => collisions(rows, laneWidth))).toEqual([]);
  });

  it('avoid them in a long trace with delayed messages', { tags: 'long' }, () => {
    expect(collisions(LONG_ROWS, laneWidth)).toEqual([]);
  });
});
