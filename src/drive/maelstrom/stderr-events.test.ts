import { expect, test } from 'vitest';
import { buildHeader, colocated } from '../../testing/traces.js';
import { StderrEvents, toNodeTrace } from './stderr-events.js';

test.each([
  { at: 'n1', kinds: ['lost', 'prepare'], invalidLines: [] },
  { at: 'stranger', kinds: [], invalidLines: [2] },
])('a gap counts as lost events only at a declared node ($at)', ({ at, ...expected }) => {
  const stderr = new StderrEvents('n1', 'n1.log');
  stderr.addLine(JSON.stringify(buildHeader({ nodes: colocated(['n1', 'n2', 'n3']) })));
  stderr.addGap();
  stderr.addLine(JSON.stringify({ at, kind: 'prepare', ballot: 1 }));

  const invalidLines: number[] = [];
  const { events } = toNodeTrace(stderr.events[0]!.header!, stderr.events, (_, { line }) =>
    invalidLines.push(line),
  );
  expect({ kinds: events.map(({ event }) => event.kind), invalidLines }).toEqual(expected);
});
